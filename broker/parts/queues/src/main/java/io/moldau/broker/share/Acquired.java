package io.moldau.broker.share;

import io.moldau.broker.log.segment.LogSlice;
import io.moldau.protocol.api.ErrorCode;
import java.util.List;

/**
 * The records that a member has locked, or an error.
 *
 * @param slice from the first to the last batch with such a record; the receiver closes it
 * @param ranges in the order of their offsets
 * @param count the number of offsets in the ranges
 * @param lockMs how long the locks last; 0 without ranges
 */
public record Acquired(ErrorCode error, LogSlice slice, List<Range> ranges, int count, int lockMs) {
    static final Acquired NOTHING = failed(ErrorCode.NONE);

    /**
     * Consecutive offsets. Those that compaction has removed from within a batch are among them.
     *
     * @param lastOffset inclusive
     */
    public record Range(long firstOffset, long lastOffset, int deliveryCount) {}

    static Acquired failed(ErrorCode error) {
        return new Acquired(error, LogSlice.empty(-1), List.of(), 0, 0);
    }

    public boolean isEmpty() {
        return count == 0;
    }
}
