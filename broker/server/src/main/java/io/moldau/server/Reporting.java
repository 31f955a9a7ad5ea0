package io.moldau.server;

import io.moldau.broker.Broker;
import io.moldau.broker.Monitoring;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.metrics.ReportedName;
import io.moldau.broker.metrics.ReporterPort;
import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.plugin.Plugins;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.config.HostPort;
import io.moldau.config.ReporterConfig;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.server.cruise.CruiseControlReporter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps the reporters of {@code metric.reporters} supplied, at each tick of the metrics. No loop calls it. */
final class Reporting implements AutoCloseable {

    private static final String ALARM = "metrics-reporter";

    private final Supplier<BrokerConfig> config;
    private final MetricTable table;
    private final Alarms alarms;
    private final Plugins plugins;
    private final Supplier<Runnable> startCruiseControl;

    // Guarded by this object.
    private @Nullable Runnable stopCruiseControl;
    private List<String> absentBefore = List.of();
    private boolean closed;

    /** @param startCruiseControl returns what stops it */
    Reporting(
            Supplier<BrokerConfig> config,
            MetricTable table,
            Alarms alarms,
            Plugins plugins,
            Supplier<Runnable> startCruiseControl) {
        this.config = config;
        this.table = table;
        this.alarms = alarms;
        this.plugins = plugins;
        this.startCruiseControl = startCruiseControl;
    }

    /** @param file the broker's properties, without its dynamic settings */
    static Reporting start(Broker broker, BrokerConfig file, Plugins plugins) {
        Monitoring monitoring = broker.monitoring();
        Reporting reporting =
                new Reporting(broker::currentConfig, monitoring.metrics(), monitoring.alarms(), plugins, () -> {
                    CruiseControlReporter started = CruiseControlReporter.start(
                            broker.id(), monitoring, file.settings().explicit(), firstListener(broker));
                    return started::close;
                });
        reporting.update();
        monitoring.metrics().onTick(reporting::update);
        return reporting;
    }

    private static HostPort firstListener(Broker broker) {
        Endpoint first = broker.currentConfig().network().listeners().get(0);
        int boundPort = broker.advertised().stream()
                .filter(each -> each.listener().equals(first.listener()))
                .mapToInt(Endpoint::port)
                .findFirst()
                .orElse(0);
        return first.resolved(() -> "localhost", boundPort).address();
    }

    synchronized void update() {
        if (!closed) {
            List<String> classes = config.get().settings().getList(ReporterConfig.KEY);
            runCruiseControl(classes.contains(ReporterConfig.CRUISE_CONTROL));
            supply(ReporterConfig.foreign(classes));
        }
    }

    private void runCruiseControl(boolean isWanted) {
        if (isWanted && stopCruiseControl == null) {
            stopCruiseControl = startCruiseControl.get();
        } else if (!isWanted && stopCruiseControl != null) {
            stopCruiseControl.run();
            stopCruiseControl = null;
        }
    }

    private void supply(List<String> classes) {
        Map<ReportedName, Supplier<Object>> metrics = classes.isEmpty() ? Map.of() : ReportedName.allOf(table);
        List<String> problems = new ArrayList<>();
        List<String> absent = new ArrayList<>(classes);
        for (Plugin<?> plugin : plugins.all()) {
            if (plugin.port() instanceof ReporterPort reporter && absent.remove(plugin.className())) {
                String problem = reporter.problem();
                if (problem == null) {
                    reporter.follow(metrics);
                } else {
                    problems.add(problem);
                }
            }
        }
        // One that has just been named may not be created yet.
        absent.stream()
                .filter(absentBefore::contains)
                .forEach(name -> problems.add(ReporterConfig.KEY + "=" + name + ": this process has not loaded it"));
        absentBefore = absent;
        if (problems.isEmpty()) {
            alarms.clear(ALARM);
        } else {
            alarms.raise(
                    ALARM,
                    Alarm.Level.WARNING,
                    String.join("; ", problems),
                    "The broker runs without that reporter. Install its jars and restart the broker, or remove it"
                            + " from metric.reporters; JMX and the HTTP port have all metrics.");
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        runCruiseControl(false);
    }
}
