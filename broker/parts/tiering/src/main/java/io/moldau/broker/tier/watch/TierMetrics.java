package io.moldau.broker.tier.watch;

import io.moldau.broker.metrics.MetricGroup;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.tier.read.CacheMetric;
import io.moldau.broker.tier.watch.TierMeters.Meter;
import io.moldau.broker.tier.watch.TierStatus.Remote;
import io.moldau.protocol.metrics.Counters;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The {@code BrokerTopicMetrics} of Kafka's tiered storage: the totals, and those of each topic with a tiered replica
 * here. The gauges count what this broker leads. On the metrics thread.
 */
public final class TierMetrics {
    private static final Map<String, ToLongFunction<TierStatus>> GAUGES = Map.of(
            "RemoteCopyLagBytes", replica -> replica.lag().bytes(),
            "RemoteCopyLagSegments", replica -> replica.lag().segments(),
            "RemoteLogSizeBytes", ofManifest(Remote::bytes),
            "RemoteLogMetadataCount", ofManifest(Remote::segments),
            "RemoteDeleteLagBytes", ofManifest(Remote::expiredBytes),
            "RemoteDeleteLagSegments", ofManifest(Remote::expiredSegments));

    private final TierMeters meters;
    private final Supplier<List<TierStatus>> replicas;
    private final Predicate<String> exists;
    private final MetricGroup group;
    private final Set<String> registered = new HashSet<>();
    private volatile Map<String, List<TierStatus>> byTopic = Map.of();

    /** Adds the totals to a table. {@code replicas} does not block; {@code exists} says whether the cluster has a topic. */
    public TierMetrics(
            TierMeters meters, Supplier<List<TierStatus>> replicas, Predicate<String> exists, MetricTable table) {
        this.meters = meters;
        this.replicas = replicas;
        this.exists = exists;
        this.group = table.server("BrokerTopicMetrics");
        add(meters::total, replicas);
    }

    /** Adds the metrics of the cache of remote records, which Kafka lacks. */
    public static void addCache(Counters<CacheMetric> cache, MetricTable table) {
        MetricGroup group = table.group("moldau", "RemoteCache");
        group.meter("HitsPerSec", () -> cache.get(CacheMetric.HITS));
        group.meter("MissesPerSec", () -> cache.get(CacheMetric.MISSES));
        group.meter("DownloadsPerSec", () -> cache.get(CacheMetric.DOWNLOADS));
        group.meter("DownloadedBytesPerSec", () -> cache.get(CacheMetric.DOWNLOADED_BYTES));
        group.gauge("SizeBytes", () -> cache.get(CacheMetric.SIZE_BYTES));
    }

    private static ToLongFunction<TierStatus> ofManifest(ToLongFunction<Remote> amount) {
        return replica -> replica.remote() == null ? 0 : amount.applyAsLong(replica.remote());
    }

    /** Adds the metrics of new topics, and removes those of topics that are gone. */
    public void update() {
        byTopic = replicas.get().stream()
                .collect(Collectors.groupingBy(each -> each.partition().topic()));
        for (String topic : List.copyOf(registered)) {
            if (!byTopic.containsKey(topic)) {
                registered.remove(topic);
                Stream.concat(
                                GAUGES.keySet().stream(),
                                Stream.of(Meter.values()).map(meter -> meter.metric))
                        .forEach(metric -> group.table().remove(group.name(metric, "topic", topic)));
            }
        }
        meters.forget(topic -> !registered.contains(topic) && !exists.test(topic));
        for (String topic : byTopic.keySet()) {
            if (registered.add(topic)) {
                add(() -> meters.of(topic), () -> byTopic.getOrDefault(topic, List.of()), "topic", topic);
            }
        }
    }

    private void add(Supplier<Counters<Meter>> counters, Supplier<List<TierStatus>> rows, String... tags) {
        for (Meter meter : Meter.values()) {
            group.meter(meter.metric, () -> counters.get().get(meter), tags);
        }
        GAUGES.forEach((name, amount) ->
                group.gauge(name, () -> rows.get().stream().mapToLong(amount).sum(), tags));
    }
}
