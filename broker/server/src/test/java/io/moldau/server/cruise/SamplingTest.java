package io.moldau.server.cruise;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.Histogram;
import com.codahale.metrics.Meter;
import com.codahale.metrics.Metric;
import com.codahale.metrics.Timer;
import com.codahale.metrics.UniformReservoir;
import io.moldau.broker.metrics.MetricName;
import io.moldau.broker.metrics.MetricTable.Named;
import io.moldau.broker.partition.TopicMetric;
import io.moldau.protocol.api.TopicPartition;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class SamplingTest {

    private final List<Named> metrics = new ArrayList<>();

    private void add(String type, String name, Metric metric, String... tags) {
        metrics.add(new Named(new MetricName("kafka", type, name, List.of(tags)), metric));
    }

    private static Meter meter(double rate) {
        return new Meter() {
            @Override
            public double getOneMinuteRate() {
                return rate;
            }

            @Override
            public double getFiveMinuteRate() {
                return 5 * rate;
            }

            @Override
            public double getFifteenMinuteRate() {
                return 15 * rate;
            }
        };
    }

    /** The median is {@code base}, the mean 1 more and the maximum 4 more. */
    private static Histogram times(int base) {
        Histogram times = new Histogram(new UniformReservoir());
        List.of(base - 1, base, base + 4).forEach(times::update);
        return times;
    }

    @Test
    void theRecordsAreThoseThatCruiseControlHasRead() throws IOException {
        for (TopicMetric metric : TopicMetric.values()) {
            int rate = metric.metricName().length() + metric.metricName().charAt(0);
            add("BrokerTopicMetrics", metric.metricName(), meter(rate));
            add("BrokerTopicMetrics", metric.metricName(), meter(rate + 0.5), "topic", "a.b");
        }
        int base = 0;
        for (String request : List.of("Produce", "FetchConsumer", "FetchFollower", "Fetch")) {
            for (String time : List.of("RequestQueueTimeMs", "LocalTimeMs", "TotalTimeMs", "RemoteTimeMs")) {
                base += 10;
                add("RequestMetrics", time, times(base), "request", request);
            }
            add("RequestMetrics", "RequestsPerSec", meter(base), "request", request, "version", "3");
            add("RequestMetrics", "RequestsPerSec", meter(0.25), "request", request, "version", "4");
        }
        Timer flushes = new Timer(new UniformReservoir()) {
            @Override
            public double getFiveMinuteRate() {
                return 3;
            }
        };
        List.of(1, 2, 9).forEach(ms -> flushes.update(Duration.ofMillis(ms)));
        add("LogFlushStats", "LogFlushRateAndTimeMs", flushes);
        add("KafkaRequestHandlerPool", "RequestHandlerAvgIdlePercent", meter(0.75));
        add("RequestChannel", "RequestQueueSize", (Gauge<Integer>) () -> 1);
        add("RequestChannel", "ResponseQueueSize", (Gauge<Integer>) () -> 2);
        add("RequestChannel", "ResponseQueueSize", (Gauge<Integer>) () -> 3, "processor", "0");

        List<String> records = Sampling.of(metrics, Map.of(new TopicPartition("a.b", 2), 4096L), 0.125, 60_000).stream()
                .map(sample -> sample.key(7) + " " + HexFormat.of().formatHex(sample.bytes(7, 1_000)))
                .toList();

        assertThat(records).containsExactlyInAnyOrderElementsOf(stored());
    }

    private static List<String> stored() throws IOException {
        try (InputStream in = Objects.requireNonNull(SamplingTest.class.getResourceAsStream("samples.txt"))) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .map(line -> line.replaceFirst(" *#.*", ""))
                    .filter(line -> !line.isEmpty())
                    .toList();
        }
    }

    @Test
    void aLongerIntervalTakesTheRateOfALongerWindow() {
        add("BrokerTopicMetrics", "BytesInPerSec", meter(1));

        assertThat(Sampling.of(metrics, Map.of(), -1, 300_000)).contains(CruiseMetric.ofBroker(0, 5));
        assertThat(Sampling.of(metrics, Map.of(), -1, 300_001)).contains(CruiseMetric.ofBroker(0, 15));
    }
}
