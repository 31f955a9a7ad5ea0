package io.moldau.producer;

import io.moldau.protocol.metrics.Attributes;
import io.moldau.protocol.metrics.ClientMetrics;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.metrics.Distribution;
import io.moldau.protocol.runtime.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** The producer's metrics, under Kafka's names. Its loop updates them, unless a method says otherwise. */
final class ProducerMetrics {

    /** Ratios are counted in thousandths. */
    private static final double RATIO = 1e-3;

    private enum Count {
        SENT_RECORDS,
        SENT_BYTES,
        RETRIED_RECORDS,
        FAILED_RECORDS
    }

    private record Topic(Counters<Count> counts, Distribution compression) {}

    private final ClientMetrics metrics;
    private final Clock clock;
    private final Counters<Count> total = new Counters<>(Count.class);
    private final Map<String, Topic> topics = new HashMap<>();
    private final Distribution batchBytes = new Distribution();
    private final Distribution recordBytes = new Distribution();
    private final Distribution recordsPerRequest = new Distribution();
    private final Distribution queueMs = new Distribution();
    private final Distribution compression = new Distribution();
    private final LongAdder splits = new LongAdder();
    private final LongAdder exhausted = new LongAdder();
    private final LongAdder waitedNs = new LongAdder();
    private final AtomicLong inFlight = new AtomicLong();
    private volatile long metadataNs;

    ProducerMetrics(ClientMetrics metrics, MemoryBudget budget, Clock clock) {
        this.metrics = metrics;
        this.clock = clock;
        this.metadataNs = clock.nanos();
        describe(metrics.of("metrics"), total)
                .recent("batch-size", batchBytes, 1)
                .recent("record-size", recordBytes, 1)
                .recent("record-queue-time", queueMs, 1)
                .average("records-per-request-avg", recordsPerRequest, 1)
                .average("compression-rate-avg", compression, RATIO)
                .rate("batch-split", splits::sum)
                .rate("buffer-exhausted", exhausted::sum)
                .value("bufferpool-wait-time-ns-total", () -> (double) waitedNs.sum())
                .value("buffer-total-bytes", () -> (double) budget.totalBytes())
                .value("buffer-available-bytes", () -> (double) budget.freeBytes())
                .value("waiting-threads", () -> (double) budget.waitingThreads())
                .value("requests-in-flight", () -> (double) inFlight.get())
                .value("metadata-age", () -> (clock.nanos() - metadataNs) / 1e9);
    }

    private static Attributes describe(Attributes bean, Counters<Count> counts) {
        return bean.rate("record-send", () -> counts.get(Count.SENT_RECORDS))
                .rate("record-retry", () -> counts.get(Count.RETRIED_RECORDS))
                .rate("record-error", () -> counts.get(Count.FAILED_RECORDS));
    }

    private Topic of(String topic) {
        return topics.computeIfAbsent(topic, name -> {
            Topic added = new Topic(new Counters<>(Count.class, total), new Distribution());
            describe(metrics.of("topic-metrics", "topic", name), added.counts)
                    .rate("byte", () -> added.counts.get(Count.SENT_BYTES))
                    .average("compression-rate", added.compression, RATIO);
            return added;
        });
    }

    /** A request with {@code records} records in all its batches is sent. */
    void recordRequest(int records) {
        inFlight.incrementAndGet();
        recordsPerRequest.record(records);
    }

    /** The outcome of a request is known. */
    void recordRequestEnd() {
        inFlight.decrementAndGet();
    }

    /** A batch is sent, perhaps again. */
    void recordBatch(ProducerBatch batch, int bytes) {
        Topic topic = of(batch.partition().topic());
        topic.counts.add(Count.SENT_RECORDS, batch.recordCount());
        topic.counts.add(Count.SENT_BYTES, bytes);
        long ratio = 1_000L * bytes / Math.max(1, batch.uncompressedBytes());
        topic.compression.record(ratio);
        compression.record(ratio);
        batchBytes.record(bytes);
        recordBytes.record(batch.uncompressedBytes() / Math.max(1, batch.recordCount()));
        queueMs.record(clock.monotonicMs() - batch.createdAtMs());
    }

    void recordRetry(ProducerBatch batch) {
        of(batch.partition().topic()).counts.add(Count.RETRIED_RECORDS, batch.recordCount());
    }

    void recordError(ProducerBatch batch) {
        of(batch.partition().topic()).counts.add(Count.FAILED_RECORDS, batch.recordCount());
    }

    void recordSplit() {
        splits.increment();
    }

    void onMetadata() {
        metadataNs = clock.nanos();
    }

    /** A thread has waited for memory since {@code sinceNs}; on that thread. */
    void recordBufferWait(long sinceNs, boolean timedOut) {
        waitedNs.add(clock.nanos() - sinceNs);
        exhausted.add(timedOut ? 1 : 0);
    }

    /** The current values, by MBean name and attribute. Any thread. */
    Map<String, Map<String, Object>> values() {
        return metrics.values();
    }
}
