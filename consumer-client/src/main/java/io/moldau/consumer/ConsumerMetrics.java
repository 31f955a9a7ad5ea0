package io.moldau.consumer;

import io.moldau.consumer.fetch.EndOffsets;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.metrics.Attributes;
import io.moldau.protocol.metrics.ClientMetrics;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.metrics.Distribution;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.transport.client.CallMetrics;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;

/** The consumer's metrics, under Kafka's names. The user's thread writes; any thread reads. */
final class ConsumerMetrics {

    private static final double MILLIS = 1e-3;

    private enum Count {
        RECORDS,
        BYTES
    }

    /** The fetch metrics of one topic, or of all topics. */
    private static final class FetchMetrics {

        private final Counters<Count> counts;
        private final Distribution bytes = new Distribution();
        private final Distribution records = new Distribution();

        FetchMetrics(Counters<Count> counts) {
            this.counts = counts;
        }

        void add(int fetchedBytes, int fetchedRecords) {
            bytes.record(fetchedBytes);
            records.record(fetchedRecords);
        }

        Attributes describe(Attributes bean) {
            return bean.rate("records-consumed", () -> counts.get(Count.RECORDS))
                    .rate("bytes-consumed", () -> counts.get(Count.BYTES))
                    .recent("fetch-size", bytes, 1)
                    .average("records-per-request-avg", records, 1);
        }
    }

    /** How far an assigned partition was read. */
    private static final class Progress {

        private final EndOffsets ends;
        private volatile long offset;

        Progress(EndOffsets ends) {
            this.ends = ends;
        }
    }

    private final ClientMetrics metrics;
    private final CallMetrics calls;
    private final Clock clock;
    private final boolean readCommitted;
    private final FetchMetrics total = new FetchMetrics(new Counters<>(Count.class));
    private final Map<String, FetchMetrics> topics = new HashMap<>();
    private final Map<TopicPartition, Progress> partitions = new ConcurrentHashMap<>();
    private final Distribution betweenPollsMs = new Distribution();
    private final LongAdder rebalances = new LongAdder();
    private volatile long lastPollNs;

    /** @param calls of the consumer's connections */
    ConsumerMetrics(ClientMetrics metrics, CallMetrics calls, Clock clock, boolean readCommitted) {
        this.metrics = metrics;
        this.calls = calls;
        this.clock = clock;
        this.readCommitted = readCommitted;
        metrics.of("metrics")
                .recent("time-between-poll", betweenPollsMs, 1)
                .value("last-poll-seconds-ago", () -> lastPollNs == 0 ? -1.0 : (clock.nanos() - lastPollNs) / 1e9);
        Attributes fetches = total.describe(metrics.of("fetch-manager-metrics"))
                .recent("fetch-throttle-time", calls.throttleTimesMs(), 1)
                .value("records-lag-max", () -> maxOverPartitions(this::lag))
                .value("records-lead-min", () -> -maxOverPartitions(progress -> -lead(progress)));
        describe(fetches, "fetch", "fetch-latency", ApiKey.FETCH);
    }

    /** Adds the metrics of group membership. */
    void describeMember() {
        Attributes member = metrics.of("coordinator-metrics")
                .value("assigned-partitions", () -> (double) partitions.size())
                .rate("rebalance-total", "rebalance-rate-per-hour", 3_600, rebalances::sum);
        describe(member, "join", "join-time", ApiKey.JOIN_GROUP);
        describe(member, "sync", "sync-time", ApiKey.SYNC_GROUP);
        describe(member, "heartbeat", "heartbeat-response-time", ApiKey.HEARTBEAT);
        describe(member, "commit", "commit-latency", ApiKey.OFFSET_COMMIT);
    }

    private void describe(Attributes bean, String name, String timeName, ApiKey api) {
        Distribution latencies = calls.latencies(api);
        bean.rate(name, latencies::count).recent(timeName, latencies, MILLIS);
    }

    private double maxOverPartitions(ToLongFunction<Progress> distance) {
        return partitions.values().stream().mapToLong(distance).max().stream()
                .asDoubleStream()
                .findFirst()
                .orElse(Double.NaN);
    }

    private long lag(Progress progress) {
        return Math.max(0, progress.ends.end(readCommitted) - progress.offset);
    }

    private long lead(Progress progress) {
        return Math.max(0, progress.offset - progress.ends.start());
    }

    /** The user polls. */
    void recordPoll() {
        long nowNs = clock.nanos();
        if (lastPollNs != 0) {
            betweenPollsMs.record((nowNs - lastPollNs) / 1_000_000);
        }
        lastPollNs = nowNs;
    }

    /** The group has assigned partitions. */
    void recordRebalance() {
        rebalances.increment();
    }

    /** All records of a fetch were returned. */
    void recordFetch(TopicPartition partition, int bytes, int records) {
        FetchMetrics topic = topics.computeIfAbsent(partition.topic(), name -> {
            FetchMetrics added = new FetchMetrics(new Counters<>(Count.class, total.counts));
            added.describe(metrics.of("fetch-manager-metrics", "topic", name));
            return added;
        });
        topic.counts.add(Count.RECORDS, records);
        topic.counts.add(Count.BYTES, bytes);
        topic.add(bytes, records);
        total.add(bytes, records);
    }

    /** The position of a partition has changed. */
    void updatePosition(PartitionPosition position) {
        Progress progress = partitions.get(position.name());
        if (progress != null) {
            position.offset().ifPresent(offset -> progress.offset = offset);
        }
    }

    /** A partition is assigned. */
    void addPartition(PartitionPosition position) {
        Progress progress = new Progress(position.ends());
        partitions.put(position.name(), progress);
        bean(position.name()).value("records-lag", () -> (double) lag(progress)).value("records-lead", () ->
                (double) lead(progress));
    }

    private Attributes bean(TopicPartition partition) {
        return metrics.of("fetch-manager-metrics", tags(partition));
    }

    private static String[] tags(TopicPartition partition) {
        return new String[] {"topic", partition.topic(), "partition", Integer.toString(partition.partition())};
    }

    /** A partition is not assigned any more. */
    void removePartition(TopicPartition partition) {
        partitions.remove(partition);
        metrics.remove("fetch-manager-metrics", tags(partition));
    }

    /** The current values, by MBean name and attribute. Any thread. */
    Map<String, Map<String, Object>> values() {
        return metrics.values();
    }
}
