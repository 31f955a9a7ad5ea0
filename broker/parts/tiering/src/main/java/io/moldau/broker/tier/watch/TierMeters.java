package io.moldau.broker.tier.watch;

import io.moldau.broker.tier.read.ReadMeter;
import io.moldau.broker.tier.upload.UploadMeter;
import io.moldau.protocol.metrics.Counters;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** Counts a broker's work on the bucket, in total and for each topic. Any thread. */
public final class TierMeters implements UploadMeter, ReadMeter {
    /** The meters among Kafka's {@code BrokerTopicMetrics}. */
    enum Meter {
        COPY_REQUESTS("RemoteCopyRequestsPerSec"),
        COPY_BYTES("RemoteCopyBytesPerSec"),
        COPY_ERRORS("RemoteCopyErrorsPerSec"),
        FETCH_REQUESTS("RemoteFetchRequestsPerSec"),
        FETCH_BYTES("RemoteFetchBytesPerSec"),
        FETCH_ERRORS("RemoteFetchErrorsPerSec"),
        DELETE_REQUESTS("RemoteDeleteRequestsPerSec"),
        DELETE_ERRORS("RemoteDeleteErrorsPerSec");

        final String metric;

        Meter(String metric) {
            this.metric = metric;
        }
    }

    private final Counters<Meter> total = new Counters<>(Meter.class);
    private final Map<String, Counters<Meter>> topics = new ConcurrentHashMap<>();

    Counters<Meter> total() {
        return total;
    }

    Counters<Meter> of(String topic) {
        return topics.computeIfAbsent(topic, any -> new Counters<>(Meter.class, total));
    }

    /** Drops the counters of the topics that pass a test; the totals keep their counts. */
    void forget(Predicate<String> isGone) {
        topics.keySet().removeIf(isGone);
    }

    @Override
    public void copyRequested(String topic) {
        of(topic).increment(Meter.COPY_REQUESTS);
    }

    @Override
    public void copied(String topic, long bytes) {
        of(topic).add(Meter.COPY_BYTES, bytes);
    }

    @Override
    public void copyFailed(String topic) {
        of(topic).increment(Meter.COPY_ERRORS);
    }

    @Override
    public void fetchRequested(String topic) {
        of(topic).increment(Meter.FETCH_REQUESTS);
    }

    @Override
    public void fetched(String topic, long bytes) {
        of(topic).add(Meter.FETCH_BYTES, bytes);
    }

    @Override
    public void fetchFailed(String topic) {
        of(topic).increment(Meter.FETCH_ERRORS);
    }

    @Override
    public void deleteRequested(String topic, int segments) {
        of(topic).add(Meter.DELETE_REQUESTS, segments);
    }

    @Override
    public void deleteFailed(String topic) {
        of(topic).increment(Meter.DELETE_ERRORS);
    }
}
