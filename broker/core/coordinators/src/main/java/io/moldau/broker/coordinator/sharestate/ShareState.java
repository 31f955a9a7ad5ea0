package io.moldau.broker.coordinator.sharestate;

import java.util.List;

/**
 * All that survives a failover of one share partition. Each one replaces the one before. Immutable.
 *
 * @param stateEpoch changes when an operator resets the offsets; a group that is created again never repeats one.
 *     Epochs have no order
 * @param startOffset every record below it is done; {@link #UNSET} until the leader has chosen where the group begins
 * @param ranges from the start offset on, in order and without overlap. An offset in none of them is available, and was
 *     never delivered
 * @param logEpoch the newest leader epoch in the log of the leader that has written it, or {@link #NO_EPOCH}. A record of
 *     a later epoch was never delivered, whatever the state says of its offset
 */
public record ShareState(long stateEpoch, long startOffset, List<Range> ranges, int logEpoch) {
    public static final long UNSET = -1;
    public static final int NO_EPOCH = -1;

    /** A state that no leader has written. */
    public ShareState(long stateEpoch, long startOffset, List<Range> ranges) {
        this(stateEpoch, startOffset, ranges, NO_EPOCH);
    }

    /**
     * Consecutive offsets in one state.
     *
     * @param lastOffset inclusive
     */
    public record Range(long firstOffset, long lastOffset, RecordState state, int deliveryCount) {}

    /** The number of offsets from the start offset on that are done: the lag does not count them (KIP-1226). */
    public long done() {
        return ranges.stream()
                .filter(range -> range.state().isDone())
                .mapToLong(range -> range.lastOffset() - range.firstOffset() + 1)
                .sum();
    }

    /** How many offsets below {@code endOffset} are not done (KIP-1226); −1 without a start offset. */
    public long lag(long endOffset) {
        // An operator may have set the start offset beyond the end.
        return startOffset == UNSET ? -1 : Math.max(0, Math.max(0, endOffset - startOffset) - done());
    }
}
