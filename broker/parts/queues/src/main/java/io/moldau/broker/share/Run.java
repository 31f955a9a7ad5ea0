package io.moldau.broker.share;

import io.moldau.broker.coordinator.sharestate.RecordState;
import org.jspecify.annotations.Nullable;

/** Consecutive offsets of a {@link Window} that share their state. Times are on the monotonic clock. */
final class Run {
    long first;

    /** Inclusive. */
    long last;

    RecordState state;
    int deliveries;

    /** Who holds the records, or who has held them last. */
    @Nullable
    String member;

    long sinceMs;

    /** The end of the lock or of the back-off. */
    long untilMs;

    /** The sequence of the first write that has this state. */
    long write = Long.MIN_VALUE;

    /** Whether a member has rejected the records. */
    boolean rejected;

    /** The first offset of the range in which the records were first delivered: they come again together. */
    long origin;

    /** The size of that range. */
    long originSize;

    Run(long first, long last, RecordState state, int deliveries, long nowMs) {
        this.first = first;
        this.last = last;
        this.state = state;
        this.deliveries = deliveries;
        this.sinceMs = nowMs;
        this.untilMs = nowMs;
        this.origin = first;
        this.originSize = size();
    }

    long size() {
        return last - first + 1;
    }

    /** Whether a member has the records, or will get them. */
    boolean isOpen() {
        return state == RecordState.AVAILABLE || state == RecordState.ACQUIRED;
    }

    /** Whether the offsets have no records for members: compacted, deleted or aborted ones, and markers. */
    boolean isVoid() {
        return state == RecordState.ARCHIVED && deliveries == 0;
    }

    boolean isHeldBy(String holder) {
        return state == RecordState.ACQUIRED && holder.equals(member);
    }

    /** Ends this run before an offset, and returns the rest. */
    Run splitAt(long offset) {
        var rest = new Run(offset, last, state, deliveries, sinceMs);
        rest.member = member;
        rest.untilMs = untilMs;
        rest.write = write;
        rest.rejected = rejected;
        rest.origin = origin;
        rest.originSize = originSize;
        last = offset - 1;
        return rest;
    }
}
