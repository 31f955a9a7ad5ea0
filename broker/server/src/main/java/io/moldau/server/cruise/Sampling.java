package io.moldau.server.cruise;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.Histogram;
import com.codahale.metrics.Metered;
import com.codahale.metrics.Metric;
import com.codahale.metrics.Snapshot;
import com.codahale.metrics.Timer;
import io.moldau.broker.metrics.MetricName;
import io.moldau.broker.metrics.MetricTable.Named;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** One reading of a broker's metrics as Cruise Control's raw metric types, whose numbers are those of its format. */
final class Sampling {

    private static final int PARTITION_SIZE = 4;
    private static final int CPU = 5;
    private static final int HANDLERS_IDLE = 19;
    private static final int REQUEST_QUEUE = 20;
    private static final int RESPONSE_QUEUE = 21;
    private static final int FLUSH_RATE = 40;
    private static final int FLUSH_MAX = 41;
    private static final int FLUSH_MEDIAN = 61;

    /** Each measure of requests has its types in this order. */
    private static final List<String> REQUESTS = List.of("Produce", "FetchConsumer", "FetchFollower");

    private static final int REQUEST_RATES = 16;

    /** Times of requests begin with two pairs: the maximum and the mean, the median and the 99.9th percentile. */
    private record Times(int max, int median) {}

    private static final Map<String, Times> TIMES = Map.of(
            "RequestQueueTimeMs", new Times(22, 43),
            "TotalTimeMs", new Times(28, 49),
            "LocalTimeMs", new Times(34, 55));

    private record Traffic(int ofBroker, int ofTopic) {}

    private static final Map<String, Traffic> TRAFFIC = Map.of(
            "BytesInPerSec", new Traffic(0, 2),
            "BytesOutPerSec", new Traffic(1, 3),
            "ReplicationBytesInPerSec", new Traffic(6, 11),
            "ReplicationBytesOutPerSec", new Traffic(7, 12),
            "TotalProduceRequestsPerSec", new Traffic(8, 13),
            "TotalFetchRequestsPerSec", new Traffic(9, 14),
            "MessagesInPerSec", new Traffic(10, 15));

    private final List<CruiseMetric> samples = new ArrayList<>();
    private final double[] requestRates = new double[REQUESTS.size()];
    private final long intervalMs;

    private Sampling(long intervalMs) {
        this.intervalMs = intervalMs;
    }

    /**
     * Reads the metrics.
     *
     * @param sizes of the broker's replicas, in bytes
     * @param cpu the share of the processors that the process uses; negative if unknown
     * @param intervalMs the time between readings, which chooses the window of rates
     */
    static List<CruiseMetric> of(List<Named> metrics, Map<TopicPartition, Long> sizes, double cpu, long intervalMs) {
        Sampling sampling = new Sampling(intervalMs);
        metrics.forEach(each -> sampling.read(each.name(), each.metric()));
        // Also when they are 0: Cruise Control skips a leader that has no rate of its followers' requests.
        for (int i = 0; i < REQUESTS.size(); i++) {
            sampling.add(REQUEST_RATES + i, sampling.requestRates[i]);
        }
        if (cpu >= 0) {
            sampling.add(CPU, cpu);
        }
        sizes.forEach((id, bytes) -> sampling.samples.add(
                new CruiseMetric(PARTITION_SIZE, id.topic(), id.partition(), bytes.doubleValue())));
        return sampling.samples;
    }

    private void read(MetricName name, Metric metric) {
        switch (name.type()) {
            case "BrokerTopicMetrics" -> traffic(name, metric);
            case "RequestMetrics" -> requests(name, metric);
            case "KafkaRequestHandlerPool" -> add(HANDLERS_IDLE, rate(metric));
            case "RequestChannel" -> {
                if (name.tags().isEmpty()) {
                    Number size = (Number) ((Gauge<?>) metric).getValue();
                    add(name.name().equals("RequestQueueSize") ? REQUEST_QUEUE : RESPONSE_QUEUE, size.doubleValue());
                }
            }
            case "LogFlushStats" -> {
                Timer flushes = (Timer) metric;
                add(FLUSH_RATE, flushes.getFiveMinuteRate());
                times(FLUSH_MAX, FLUSH_MEDIAN, flushes.getSnapshot(), 1e-6);
            }
            default -> {}
        }
    }

    private void traffic(MetricName name, Metric meter) {
        Traffic types = TRAFFIC.get(name.name());
        if (types != null) {
            samples.add(
                    name.tags().isEmpty()
                            ? CruiseMetric.ofBroker(types.ofBroker(), rate(meter))
                            : new CruiseMetric(types.ofTopic(), name.tags().get(1), -1, rate(meter)));
        }
    }

    private void requests(MetricName name, Metric metric) {
        int kind = REQUESTS.indexOf(name.tags().get(1));
        Times types = TIMES.get(name.name());
        if (kind >= 0 && types != null) {
            times(types.max() + 2 * kind, types.median() + 2 * kind, ((Histogram) metric).getSnapshot(), 1);
        } else if (kind >= 0 && name.name().equals("RequestsPerSec")) {
            requestRates[kind] += rate(metric); // each version has a meter
        }
    }

    private void times(int max, int median, Snapshot times, double toMs) {
        add(max, times.getMax() * toMs);
        add(max + 1, times.getMean() * toMs);
        add(median, times.getMedian() * toMs);
        add(median + 1, times.get999thPercentile() * toMs);
    }

    private double rate(Metric metric) {
        Metered meter = (Metered) metric;
        if (intervalMs <= TimeUnit.MINUTES.toMillis(1)) {
            return meter.getOneMinuteRate();
        }
        return intervalMs <= TimeUnit.MINUTES.toMillis(5) ? meter.getFiveMinuteRate() : meter.getFifteenMinuteRate();
    }

    private void add(int type, double value) {
        samples.add(CruiseMetric.ofBroker(type, value));
    }
}
