package io.moldau.consumer.poll;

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

/** What a consumer counts, under the names of Kafka's consumer. The user's thread counts; any thread reads. */
public final class ConsumerMetrics {

    private static final double MILLIS = 1e-3;

    private enum Count {
        RECORDS,
        BYTES
    }

    /** What was read of one topic, or of all. */
    private static final class Read {

        private final Counters<Count> counts;
        private final Distribution bytes = new Distribution();
        private final Distribution records = new Distribution();

        Read(Counters<Count> counts) {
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
    private final Read total = new Read(new Counters<>(Count.class));
    private final Map<String, Read> topics = new HashMap<>();
    private final Map<TopicPartition, Progress> partitions = new ConcurrentHashMap<>();
    private final Distribution betweenPollsMs = new Distribution();
    private final LongAdder rebalances = new LongAdder();
    private volatile long polledNs;

    /** @param calls of the consumer's connections */
    public ConsumerMetrics(ClientMetrics metrics, CallMetrics calls, Clock clock, boolean readCommitted) {
        this.metrics = metrics;
        this.calls = calls;
        this.clock = clock;
        this.readCommitted = readCommitted;
        metrics.of("metrics")
                .recent("time-between-poll", betweenPollsMs, 1)
                .value("last-poll-seconds-ago", () -> polledNs == 0 ? -1.0 : (clock.nanos() - polledNs) / 1e9);
        Attributes fetches = total.describe(metrics.of("fetch-manager-metrics"))
                .recent("fetch-throttle-time", calls.throttleTimesMs(), 1)
                .value("records-lag-max", () -> furthest(this::lag))
                .value("records-lead-min", () -> -furthest(progress -> -lead(progress)));
        describe(fetches, "fetch", "fetch-latency", ApiKey.FETCH);
    }

    /** Adds what only members of a group have. */
    public void describeMember() {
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

    private double furthest(ToLongFunction<Progress> distance) {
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
    void polled() {
        long nowNs = clock.nanos();
        if (polledNs != 0) {
            betweenPollsMs.record((nowNs - polledNs) / 1_000_000);
        }
        polledNs = nowNs;
    }

    /** The group has assigned partitions. */
    void rebalanced() {
        rebalances.increment();
    }

    /** All records of a fetch were returned. */
    void read(TopicPartition partition, int bytes, int records) {
        Read topic = topics.computeIfAbsent(partition.topic(), name -> {
            Read added = new Read(new Counters<>(Count.class, total.counts));
            added.describe(metrics.of("fetch-manager-metrics", "topic", name));
            return added;
        });
        topic.counts.add(Count.RECORDS, records);
        topic.counts.add(Count.BYTES, bytes);
        topic.add(bytes, records);
        total.add(bytes, records);
    }

    /** The position of a partition has changed. */
    void moved(PartitionPosition position) {
        Progress progress = partitions.get(position.name());
        if (progress != null) {
            position.offset().ifPresent(offset -> progress.offset = offset);
        }
    }

    /** A partition is assigned. */
    void added(PartitionPosition position) {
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
    void removed(TopicPartition partition) {
        partitions.remove(partition);
        metrics.remove("fetch-manager-metrics", tags(partition));
    }

    /** The current values, by the names of MBeans and attributes. Any thread. */
    public Map<String, Map<String, Object>> values() {
        return metrics.values();
    }
}
