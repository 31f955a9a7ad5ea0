package io.moldau.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.metrics.AttributesGauge;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.metrics.ReportedName;
import io.moldau.broker.metrics.ReporterPort;
import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.snapshot.BrokerSnapshot;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.ReporterConfig;
import io.moldau.protocol.metrics.Attributes;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.system.SystemClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReportingTest {

    private record Fake(List<ReportedName> names, @Nullable String problem) implements ReporterPort {
        @Override
        public void follow(Map<ReportedName, Supplier<Object>> metrics) {
            names.addAll(metrics.keySet());
        }
    }

    private final MetricTable table = new MetricTable(SystemClock.INSTANCE, () -> BrokerSnapshot.EMPTY);
    private final Alarms alarms = new Alarms();
    private final List<Plugin<?>> plugins = new ArrayList<>();
    private final List<String> cruiseControl = new ArrayList<>();
    private String classes = "";
    private final Reporting reporting = new Reporting(this::config, table, alarms, () -> plugins, () -> {
        cruiseControl.add("start");
        return () -> cruiseControl.add("stop");
    });

    private BrokerConfig config() {
        return BrokerConfig.of(Map.of(ReporterConfig.KEY, classes));
    }

    private void update(String named) {
        classes = named;
        reporting.update();
    }

    private Fake offer(String className, @Nullable String problem) {
        Fake port = new Fake(new ArrayList<>(), problem);
        plugins.add(new Plugin<>(
                ReporterConfig.KEY,
                className,
                port,
                lane -> {
                    throw new AssertionError("a reporter has its own thread");
                },
                SystemClock.INSTANCE,
                1));
        return port;
    }

    @Test
    void aReporterGetsKafkasNamesAlthoughAnotherHasFailed() {
        AttributesGauge rate = new AttributesGauge(new Attributes(SystemClock.INSTANCE).value("byte-rate", () -> 1.0));
        table.add(table.server("Produce").name("", "client-id", "c"), rate);
        table.add(table.server("app-info").name("", "id", "1"), rate);
        table.server("ReplicaManager").gauge("LeaderCount", () -> 1);
        offer("a.Broken", "it has thrown");
        Fake good = offer("a.Good", null);

        update("a.Broken,a.Good");

        assertThat(good.names())
                .containsExactly(new ReportedName("Produce", "byte-rate", Map.of("user", "", "client-id", "c")));
        assertThat(alarms.raised()).singleElement().satisfies(alarm -> {
            assertThat(alarm.level()).isEqualTo(Alarm.Level.WARNING);
            assertThat(alarm.problem()).isEqualTo("it has thrown");
        });
        update("a.Good");
        assertThat(alarms.raised()).isEmpty();
    }

    @Test
    void aProcessWithoutTheModuleRunsWithAnAlarm() {
        update("a.B");
        LazyPlugins lazy = new LazyPlugins(() -> {
            throw new ConfigException("no jars");
        });
        lazy.prepare(config());
        assertThat(alarms.raised()).isEmpty();

        update("a.B");

        assertThat(alarms.isRaised("metrics-reporter")).isTrue();
    }

    @Test
    void cruiseControlRunsWhileItIsNamed() {
        update(ReporterConfig.CRUISE_CONTROL);
        update(ReporterConfig.CRUISE_CONTROL);
        update("");
        update(ReporterConfig.CRUISE_CONTROL);
        reporting.close();
        update(ReporterConfig.CRUISE_CONTROL);

        assertThat(cruiseControl).containsExactly("start", "stop", "start", "stop");
        assertThat(alarms.raised()).isEmpty();
    }
}
