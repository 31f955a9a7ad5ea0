package io.moldau.broker.coordinator.sharestate;

import org.jspecify.annotations.Nullable;

/**
 * One read or write on its way from a partition's leader to the group's coordinator. It may arrive late, twice or never.
 *
 * @param sequence of a write: the high bits count the reads of the state, and the others the writes since the last. Of a
 *     read: its id, which is one more than that of the store's read before
 * @param state null for a read
 */
public record StateCall(
        SharePartitionKey key,
        int leaderEpoch,
        long sequence,
        @Nullable ShareState state) {
    private static final int WRITE_BITS = 40;

    /** The sequence that a read hands out, which fences this one; never negative. */
    public static long afterRead(long sequence) {
        return (((sequence >>> WRITE_BITS) + 1) << WRITE_BITS) & Long.MAX_VALUE;
    }

    /** Whether this is a write that follows the same read as that state with its sequence. */
    public boolean sharesReadWith(ShareState other, long otherSequence) {
        return state != null
                && state.stateEpoch() == other.stateEpoch()
                && sequence >>> WRITE_BITS == otherSequence >>> WRITE_BITS;
    }
}
