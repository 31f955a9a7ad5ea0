package io.moldau.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.metrics.ReportedName;
import io.moldau.broker.metrics.ReporterPort;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.server.telemetry.ClientTelemetry;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ReporterAdapterTest {

    private static final BlockingQueue<String> CALLS = new LinkedBlockingQueue<>();
    private static final Semaphore HANG = new Semaphore(0);

    private final PluginHost host = new PluginHost();
    private final ReporterAdapter adapter = new ReporterAdapter();
    private final Supplier<Object> one = new AtomicReference<Object>(1.0)::get;

    /** Throws for the metric "throw", and hangs for "hang". */
    public static final class Reporter implements MetricsReporter {
        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void init(List<KafkaMetric> metrics) {
            CALLS.add("init " + metrics.stream().map(KafkaMetric::metricValue).toList());
        }

        @Override
        public void metricChange(KafkaMetric metric) {
            String name = metric.metricName().name();
            CALLS.add("change " + name);
            if (name.equals("throw")) {
                throw new AssertionError("not even an exception");
            } else if (name.equals("hang")) {
                HANG.acquireUninterruptibly();
            }
        }

        @Override
        public void metricRemoval(KafkaMetric metric) {
            CALLS.add("removal " + metric.metricName().name());
        }

        @Override
        public void close() {
            CALLS.add("close");
        }
    }

    @AfterEach
    void stop() {
        adapter.stop();
        CALLS.clear();
    }

    private static BrokerConfig naming(String classes) {
        return BrokerConfig.of(Map.of("metric.reporters", classes));
    }

    private ReporterPort start(String className) {
        adapter.configure(host, 1, "cluster", naming(className));
        return (ReporterPort) host.plugins().get(0).port();
    }

    private Map<ReportedName, Supplier<Object>> metric(String name) {
        return Map.of(new ReportedName("group", name, Map.of()), one);
    }

    private static void expect(String... calls) throws InterruptedException {
        for (String call : calls) {
            assertThat(CALLS.take()).isEqualTo(call);
        }
    }

    @Test
    void aReporterThatThrowsOrHangsCatchesUpAndIsClosedWhenItIsRemoved() throws InterruptedException {
        ReporterPort port = start(Reporter.class.getName());
        port.follow(metric("first"));
        expect("init [1.0]");
        port.follow(metric("throw"));
        expect("removal first", "change throw");
        port.follow(metric("hang"));
        expect("removal throw", "change hang");

        port.follow(metric("missed"));
        port.follow(metric("last"));
        HANG.release();
        expect("removal hang", "change last");

        adapter.reconfigure(host, naming(""));
        expect("close");
        assertThat(host.plugins()).isEmpty();
    }

    @Test
    void aMissingClassIsAProblemAtTheStartAndRefusedInAChange() throws InterruptedException {
        ReporterPort port = start("a.Missing");

        assertThat(problemOf(port)).contains("metric.reporters=a.Missing");
        adapter.validate(host, naming("a.Missing"));
        for (String other : List.of("a.Other", "java.lang.String")) {
            assertThatThrownBy(() -> adapter.validate(host, naming("a.Missing," + other)))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("metric.reporters=" + other);
        }
    }

    @Test
    void aReporterThatExpectsTheMetricsOfClientsGetsAWarning() {
        interface OfClients extends MetricsReporter, ClientTelemetry {}

        assertThat(RunningReporter.caveatOf(OfClients.class).orElseThrow()).contains("gets no metrics of clients");
        assertThat(RunningReporter.caveatOf(Reporter.class)).isEmpty();
    }

    private static @Nullable String problemOf(ReporterPort port) throws InterruptedException {
        while (port.problem() == null) {
            assertThat(CALLS.poll(10, TimeUnit.MILLISECONDS)).isNull();
        }
        return port.problem();
    }
}
