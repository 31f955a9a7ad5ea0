package io.moldau.consumer;

/**
 * The name that version 0.1.0 has for {@link io.moldau.consumer.fetch.OffsetAndTimestamp}. What {@link
 * Consumer#offsetsForTimes} finds is of both classes, so a program may use either name.
 */
public final class OffsetAndTimestamp extends io.moldau.consumer.fetch.OffsetAndTimestamp {

    public OffsetAndTimestamp(long offset, long timestampMs, int leaderEpoch) {
        super(offset, timestampMs, leaderEpoch);
    }
}
