package io.moldau.broker.coordinator.sharestate;

import io.moldau.protocol.api.ErrorCode;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the states of share partitions with their groups' coordinators, for the partitions of one loop. Every method
 * and callback runs on that loop; a callback runs once, in a later task.
 *
 * <p>The store finds the coordinator, and tries again for some seconds while it moves or loads. It then answers
 * COORDINATOR_NOT_AVAILABLE, and a write may still take effect. The other errors are final: FENCED_LEADER_EPOCH if a later
 * leader has read the state, FENCED_STATE_EPOCH if it was reset, deleted or read again, GROUP_ID_NOT_FOUND,
 * UNKNOWN_TOPIC_ID for a read, and MESSAGE_TOO_LARGE if {@code __consumer_offsets} takes no batch of the state's size.
 */
public interface ShareStateStore {
    /**
     * A state as a leader has read it.
     *
     * @param sequence the leader's next write carries a higher one
     */
    record Loaded(ShareState state, long sequence) {}

    /**
     * Reads a state, and creates it without a start offset if the share group has none of this partition. Every write of
     * a lower leader epoch fails from then on, and so does every write that was sent before this read.
     *
     * @param done receives the state once every in-sync replica has it, or null and the error
     */
    void read(SharePartitionKey key, int leaderEpoch, BiConsumer<@Nullable Loaded, ErrorCode> done);

    /**
     * Replaces a state. Several writes may be in flight: the one with the highest sequence stays, and the store may
     * send only that one.
     *
     * @param sequence grows by one with each write, from the one that was read
     * @param done receives NONE once every in-sync replica has this state, or a later one of the same reader
     */
    void write(SharePartitionKey key, int leaderEpoch, long sequence, ShareState state, Consumer<ErrorCode> done);
}
