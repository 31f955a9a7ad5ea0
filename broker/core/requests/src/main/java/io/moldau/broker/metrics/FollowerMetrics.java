package io.moldau.broker.metrics;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.Meter;
import io.moldau.broker.metrics.MetricTable.Named;
import io.moldau.broker.replication.FetcherMetric;
import io.moldau.broker.replication.FetcherMetrics;
import io.moldau.broker.snapshot.ReplicaRow;
import io.moldau.config.HostPort;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.metrics.Counters;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of followers: {@code FetcherLagMetrics} describes each of them, {@code FetcherStats} what is fetched from
 * each leader, {@code ReplicaFetcherManager} sums both up. All fetchers for one leader appear as the single thread that
 * Kafka has by default. On the metrics thread.
 */
public final class FollowerMetrics implements MetricTable.Details {

    /** The fetch counters of one leader; a change of address creates new metrics. */
    private record Source(int leader, HostPort address, Counters<FetcherMetric> counters) {}

    private final FetcherMetrics metrics;
    private final IntFunction<@Nullable HostPort> addresses;
    private final MetricTable table;
    private final MetricGroup lags;
    private final MetricGroup stats;

    /** The meters of requests; any thread reads them. */
    private final Map<Source, Meter> requests = new ConcurrentHashMap<>();

    /** Adds the metrics to a table, which keeps those of the leaders up to date. */
    public static void addTo(MetricTable table, FetcherMetrics metrics, IntFunction<@Nullable HostPort> addresses) {
        var followers = new FollowerMetrics(metrics, addresses, table);
        table.add(followers);
        table.onTick(followers::updateLeaders);
    }

    private FollowerMetrics(FetcherMetrics metrics, IntFunction<@Nullable HostPort> addresses, MetricTable table) {
        this.metrics = metrics;
        this.addresses = addresses;
        this.table = table;
        this.lags = table.server("FetcherLagMetrics");
        this.stats = table.server("FetcherStats");
        MetricGroup manager = table.server("ReplicaFetcherManager");
        manager.gauge("MaxLag", this::maxLag, "clientId", "Replica");
        manager.gauge("MinFetchRate", this::minFetchRate, "clientId", "Replica");
        // Fetchers have no threads that could die, and retry every partition.
        manager.gauge("DeadThreadCount", () -> 0, "clientId", "Replica");
        manager.gauge("FailedPartitionsCount", () -> 0, "clientId", "Replica");
    }

    private long maxLag() {
        return table.snapshot().replicas().values().stream()
                .mapToLong(ReplicaRow::lag)
                .max()
                .orElse(0);
    }

    private double minFetchRate() {
        return requests.values().stream()
                .mapToDouble(Meter::getOneMinuteRate)
                .min()
                .orElse(0);
    }

    @Override
    public long version() {
        return metrics.version();
    }

    @Override
    public void forEach(Consumer<Named> action) {
        new TreeMap<>(metrics.followed()).forEach((partition, leader) -> {
            Gauge<Long> lag = () -> lag(partition);
            action.accept(new Named(lagOf(partition, leader), lag));
        });
    }

    private MetricName lagOf(TopicPartition partition, int leader) {
        return lags.name(
                "ConsumerLag",
                "clientId",
                clientId(leader),
                "topic",
                partition.topic(),
                "partition",
                Integer.toString(partition.partition()));
    }

    private long lag(TopicPartition partition) {
        ReplicaRow replica = table.snapshot().replicas().get(partition);
        return replica == null ? 0 : replica.lag();
    }

    private static String clientId(int leader) {
        return "ReplicaFetcherThread-0-" + leader;
    }

    private void updateLeaders() {
        Set<Source> current = new HashSet<>();
        metrics.byLeader().forEach((leader, counters) -> {
            HostPort address = addresses.apply(leader);
            if (address != null) {
                current.add(new Source(leader, address, counters));
            }
        });
        Set<Source> gone = new HashSet<>(requests.keySet());
        gone.removeAll(current);
        for (Source source : gone) {
            requests.remove(source);
            table.remove(name("RequestsPerSec", source));
            table.remove(name("BytesPerSec", source));
        }
        current.forEach(source -> requests.computeIfAbsent(source, this::add));
    }

    private Meter add(Source source) {
        table.addMeter(name("BytesPerSec", source), () -> source.counters().get(FetcherMetric.BYTES));
        return table.addMeter(
                name("RequestsPerSec", source), () -> source.counters().get(FetcherMetric.REQUESTS));
    }

    private MetricName name(String metric, Source source) {
        return stats.name(
                metric,
                "clientId",
                clientId(source.leader()),
                "brokerHost",
                source.address().host(),
                "brokerPort",
                Integer.toString(source.address().port()));
    }
}
