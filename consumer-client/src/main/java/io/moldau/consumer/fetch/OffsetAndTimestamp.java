package io.moldau.consumer.fetch;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The result of looking up an offset by timestamp. Immutable; part of the API, unlike the rest of this package. It is
 * no record only because {@code io.moldau.consumer.OffsetAndTimestamp} extends it, which no other class may.
 */
public class OffsetAndTimestamp {

    private final long offset;
    private final long timestampMs;
    private final int leaderEpoch;

    public OffsetAndTimestamp(long offset, long timestampMs, int leaderEpoch) {
        this.offset = offset;
        this.timestampMs = timestampMs;
        this.leaderEpoch = leaderEpoch;
    }

    /** The offset of the first record with the requested timestamp or a later one. */
    public long offset() {
        return offset;
    }

    /** The timestamp of that record, in milliseconds since the epoch. */
    public long timestampMs() {
        return timestampMs;
    }

    /** The leader epoch of that record, or −1. */
    public int leaderEpoch() {
        return leaderEpoch;
    }

    @Override
    public final boolean equals(@Nullable Object other) {
        return other instanceof OffsetAndTimestamp that
                && offset == that.offset
                && timestampMs == that.timestampMs
                && leaderEpoch == that.leaderEpoch;
    }

    @Override
    public final int hashCode() {
        return Objects.hash(offset, timestampMs, leaderEpoch);
    }

    @Override
    public final String toString() {
        return "OffsetAndTimestamp[offset=" + offset + ", timestampMs=" + timestampMs + ", leaderEpoch=" + leaderEpoch
                + "]";
    }
}
