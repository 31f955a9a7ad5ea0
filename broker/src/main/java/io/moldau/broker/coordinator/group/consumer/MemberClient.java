package io.moldau.broker.coordinator.group.consumer;

import io.moldau.broker.coordinator.group.common.GroupCaller;

/** The client behind a heartbeat. The coordinator keeps it until the next one. Any thread. */
public interface MemberClient {
    GroupCaller caller();

    /** Whether a pattern may show it this topic. */
    boolean mayDescribe(String topic);

    /** Whether {@link #mayDescribe} answers as it did for an earlier heartbeat. */
    boolean hasRightsOf(MemberClient earlier);

    /** Whether the connection of the heartbeat is still open. */
    boolean isConnected();
}
