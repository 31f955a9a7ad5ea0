package io.moldau.broker.share.watch;

import io.moldau.broker.metrics.MetricGroup;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.share.ShareCount;
import io.moldau.broker.share.ShareShard;
import io.moldau.broker.share.ShareStatus;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;

/** The metrics of what this broker delivers to share groups. */
public final class ShareMetrics {
    private record Place(String group, TopicPartition id) {
        String[] tags() {
            return new String[] {"group", group, "topic", id.topic(), "partition", Integer.toString(id.partition())};
        }
    }

    private static final Map<String, ToIntFunction<ShareStatus>> GAUGES = Map.of(
            "InFlightMessageCount", ShareStatus::inFlightRecords, "InFlightBatchCount", ShareStatus::inFlightRanges);

    private final MetricTable table;
    private final List<ShareShard> shards;
    private final Loop loop;

    /** As of the last tick. */
    private volatile Map<Place, ShareStatus> latest = Map.of();

    /** Those that have gauges; owned by the thread that ticks. */
    private Set<Place> shown = Set.of();

    /** @param loop the controller loop */
    public ShareMetrics(MetricTable table, List<ShareShard> shards, Loop loop) {
        this.table = table;
        this.shards = shards;
        this.loop = loop;
    }

    /** Adds the metrics to the table. */
    public void register() {
        MetricGroup kafka = table.server("ShareGroupMetrics");
        Map.of(
                        "Accept",
                        ShareCount.ACCEPTED,
                        "Release",
                        ShareCount.RELEASED,
                        "Reject",
                        ShareCount.REJECTED,
                        "Renew",
                        ShareCount.RENEWED)
                .forEach((type, what) ->
                        kafka.meter("RecordAcknowledgementsPerSec", () -> count(what), "ackType", type));
        MetricGroup own = table.group("moldau", "ShareGroups");
        own.meter("DeliveriesPerSec", () -> count(ShareCount.ACQUIRED));
        own.meter("ExpiredLocksPerSec", () -> count(ShareCount.EXPIRED));
        own.meter("OverDeliveryLimitPerSec", () -> count(ShareCount.OVER_LIMIT));
        own.meter("DeadLettersPerSec", () -> count(ShareCount.DEAD_LETTERS));
        own.meter("StateWritesPerSec", () -> count(ShareCount.WRITES));
        own.meter("FailedStateWritesPerSec", () -> count(ShareCount.FAILED_WRITES));
        own.gauge(
                "UnwrittenDeadLetters",
                () -> latest.values().stream()
                        .mapToLong(ShareStatus::unwrittenLetters)
                        .sum());
        table.onTick(this::tick);
    }

    private long count(ShareCount what) {
        return shards.stream().mapToLong(shard -> shard.count(what)).sum();
    }

    private void tick() {
        if (count(ShareCount.LOADS) == 0) {
            return;
        }
        MetricGroup partitions = table.server("SharePartitionMetrics");
        Set<Place> now = latest.keySet();
        GAUGES.forEach((name, value) -> {
            shown.stream()
                    .filter(place -> !now.contains(place))
                    .forEach(gone -> table.remove(partitions.name(name, gone.tags())));
            now.stream()
                    .filter(place -> !shown.contains(place))
                    .forEach(added -> partitions.gauge(name, () -> read(added, value), added.tags()));
        });
        shown = now;
        loop.execute(() -> ShareStatus.gather(shards, any -> true, loop, all -> {
            Map<Place, ShareStatus> found = new HashMap<>();
            all.forEach(status -> found.put(new Place(status.key().group(), status.id()), status));
            latest = found;
        }));
    }

    private int read(Place place, ToIntFunction<ShareStatus> value) {
        ShareStatus status = latest.get(place);
        return status == null ? 0 : value.applyAsInt(status);
    }
}
