package io.moldau.broker.share.state;

import io.moldau.broker.coordinator.sharestate.StateCall;
import io.moldau.broker.coordinator.sharestate.StateReply;
import java.util.List;
import java.util.function.Consumer;

/** The way from one loop to the coordinators of groups. Used on that loop. */
public interface StateChannel {
    int UNKNOWN = -1;

    /** The partition of {@code __consumer_offsets} that has the group, or {@link #UNKNOWN}. */
    int coordinatorOf(String group);

    /** The id of the broker that leads that partition now, or {@link #UNKNOWN}. */
    int brokerOf(int coordinator);

    /**
     * Makes one attempt to pass calls to their coordinator.
     *
     * @param calls at least one, and all of one coordinator
     * @param done receives a reply for each call, in a later task and at most once
     */
    void send(int broker, List<StateCall> calls, Consumer<List<StateReply>> done);
}
