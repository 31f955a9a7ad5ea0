package io.moldau.consumer;

import io.moldau.protocol.api.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@link Consumer#offsetsForTimes}: a map that belongs to the caller. {@link #get} returns a type that
 * fits both classes named {@code OffsetAndTimestamp}.
 */
public final class OffsetsByTime extends HashMap<TopicPartition, io.moldau.consumer.fetch.OffsetAndTimestamp> {

    /** Makes the compiler give {@link Consumer} a bridge method that returns a Map, which compiled programs call. */
    interface Source {
        Map<TopicPartition, io.moldau.consumer.fetch.OffsetAndTimestamp> offsetsForTimes(
                Map<TopicPartition, Long> timestampsMs, Duration timeout);
    }

    OffsetsByTime(Map<TopicPartition, io.moldau.consumer.fetch.OffsetAndTimestamp> found) {
        super(found);
        replaceAll((partition, offset) -> withBothNames(offset));
    }

    @Override
    public @Nullable OffsetAndTimestamp get(@Nullable Object partition) {
        var found = super.get(partition);
        return found == null ? null : withBothNames(found);
    }

    private static OffsetAndTimestamp withBothNames(io.moldau.consumer.fetch.OffsetAndTimestamp found) {
        return found instanceof OffsetAndTimestamp both
                ? both
                : new OffsetAndTimestamp(found.offset(), found.timestampMs(), found.leaderEpoch());
    }
}
