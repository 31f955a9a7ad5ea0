package io.moldau.broker.coordinator.group.consumer;

import io.moldau.broker.coordinator.group.common.GroupCaller;
import io.moldau.protocol.runtime.Loop;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;

/** The client behind a heartbeat. The coordinator keeps it until the next one. Any thread. */
public interface MemberClient {
    GroupCaller caller();

    /** Passes on those of the topics that a pattern may show it; on {@code loop}, now or later. */
    void describable(List<String> topics, Loop loop, Consumer<List<String>> then);

    /** Whether the authorizer has failed, so that {@link #describable} may have left out topics on which it has not decided. */
    default boolean lacksDecisions() {
        return false;
    }

    /** Whether {@link #describable} answers as it did for an earlier heartbeat. */
    boolean hasRightsOf(MemberClient earlier);

    /** The client's end of the heartbeat's connection. */
    InetSocketAddress peer();

    /** Whether the connection of the heartbeat is still open. */
    boolean isConnected();
}
