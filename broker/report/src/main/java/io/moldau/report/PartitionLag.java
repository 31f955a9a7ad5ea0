package io.moldau.report;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.LogAdmin;
import io.moldau.admin.ShareOffset;
import io.moldau.protocol.api.TopicPartition;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The lag of a group in one partition.
 *
 * @param committed the committed offset, or the start offset of a share group; null when the group has none
 * @param end the log end offset; null when the partition was deleted or has no leader that answers
 * @param lag records between the two, at least 0, without those that a share group is done with; null when either is unknown
 * @param lagSeconds the age of the first record after the committed offset, at least 0; null when that is unknown
 */
public record PartitionLag(
        TopicPartition partition,
        @Nullable Long committed,
        @Nullable Long end,
        @Nullable Long lag,
        @Nullable Long lagSeconds) {

    /** Looks up the lag in each partition, as of {@code now}. */
    public static List<PartitionLag> of(
            Admin admin, Collection<TopicPartition> partitions, Map<TopicPartition, Long> committed, Instant now) {
        LogRange range = LogRange.of(admin.logs(), partitions).all();
        return Futures.await(of(admin.logs(), range, partitions, committed, now));
    }

    /** Looks up the lag in logs whose range is known already. */
    static CompletableFuture<List<PartitionLag>> of(
            LogAdmin logs,
            LogRange range,
            Collection<TopicPartition> partitions,
            Map<TopicPartition, Long> committed,
            Instant now) {
        Map<TopicPartition, Long> waiting = new HashMap<>();
        committed.forEach((partition, offset) -> {
            long end = range.ends().getOrDefault(partition, 0L);
            if (offset < end) {
                waiting.put(partition, Math.max(offset, range.starts().getOrDefault(partition, offset)));
            }
        });
        return logs.timestampsAt(waiting)
                .thenApply(writtenMs -> partitions.stream()
                        .map(partition -> of(partition, committed, range.ends()).withAge(writtenMs.get(partition), now))
                        .toList());
    }

    /** Looks up the lag of a share group in logs whose range is known already. */
    static CompletableFuture<List<PartitionLag>> ofShares(
            LogAdmin logs,
            LogRange range,
            Collection<TopicPartition> partitions,
            Map<TopicPartition, ShareOffset> offsets,
            Instant now) {
        Map<TopicPartition, Long> starts = new HashMap<>();
        offsets.forEach((partition, offset) -> starts.put(partition, offset.startOffset()));
        return of(logs, range, partitions, starts, now)
                .thenApply(lags -> lags.stream()
                        .map(lag -> lag.as(offsets.get(lag.partition())))
                        .toList());
    }

    /** Only the coordinator knows how many records after the start offset are done. */
    private PartitionLag as(@Nullable ShareOffset offset) {
        Long left = offset == null ? null : offset.lag();
        return new PartitionLag(partition, committed, end, left, left == null || left == 0 ? left : lagSeconds);
    }

    /** The lag in records alone. */
    static PartitionLag of(
            TopicPartition partition, Map<TopicPartition, Long> committed, Map<TopicPartition, Long> ends) {
        Long offset = committed.get(partition);
        Long end = ends.get(partition);
        Long distance = distance(offset, end);
        return new PartitionLag(partition, offset, end, distance == null ? null : (Long) Math.max(0, distance), null);
    }

    private PartitionLag withAge(@Nullable Long writtenMs, Instant now) {
        return new PartitionLag(partition, committed, end, lag, lagSeconds(lag, writtenMs, now));
    }

    /** The lag as Kafka's tool shows it: negative if the committed offset is beyond the end. */
    public @Nullable Long distance() {
        return distance(committed, end);
    }

    private static @Nullable Long distance(@Nullable Long committed, @Nullable Long end) {
        return committed == null || end == null ? null : (Long) (end - committed);
    }

    /** The sum of the known lags, in records. */
    public static long sum(List<PartitionLag> lags) {
        return lags.stream()
                .map(PartitionLag::lag)
                .filter(Objects::nonNull)
                .mapToLong(Long::longValue)
                .sum();
    }

    /** The largest known lag, in seconds. */
    public static Optional<Long> maxSeconds(List<PartitionLag> lags) {
        return lags.stream()
                .map(PartitionLag::lagSeconds)
                .filter(Objects::nonNull)
                .max(Long::compare);
    }

    private static @Nullable Long lagSeconds(@Nullable Long lag, @Nullable Long writtenMs, Instant now) {
        if (lag == null || lag == 0) {
            return lag;
        }
        // Producers choose timestamps: a record from the future counts as new, and a negative timestamp as none.
        return writtenMs == null || writtenMs < 0
                ? null
                : (Long) Math.max(0, TimeUnit.MILLISECONDS.toSeconds(now.toEpochMilli() - writtenMs));
    }
}
