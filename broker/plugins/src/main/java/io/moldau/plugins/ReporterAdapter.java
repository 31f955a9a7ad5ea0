package io.moldau.plugins;

import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.ReporterConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.jspecify.annotations.Nullable;

/** Starts and ends the reporters of {@code metric.reporters}. The broker waits for none of them, and needs none. */
final class ReporterAdapter implements Adapter {

    private static final String LABEL = "metrics.context.";

    private final Map<String, RunningReporter> reporters = new ConcurrentHashMap<>();
    private volatile String brokerId = "";
    private volatile String clusterId = "";

    @Override
    public void configure(PluginHost host, int brokerId, String clusterId, BrokerConfig config) {
        this.brokerId = Integer.toString(brokerId);
        this.clusterId = clusterId;
        classesOf(config).forEach(name -> add(host, name, config, Map.of()));
    }

    /** Only new classes: one that is missing since the start must not keep all other settings from changing. */
    @Override
    public void validate(PluginHost host, BrokerConfig proposed) {
        for (String name : classesOf(proposed)) {
            if (!reporters.containsKey(name)) {
                try {
                    var unused = host.load(ReporterConfig.KEY, name, MetricsReporter.class)
                            .getConstructor();
                } catch (NoSuchMethodException | LinkageError e) {
                    throw new ConfigException(ReporterConfig.KEY + "=" + name + ": cannot be created: " + e, e);
                }
            }
        }
    }

    @Override
    public void reconfigure(PluginHost host, BrokerConfig config) {
        List<String> wanted = classesOf(config);
        reporters.forEach((name, reporter) -> {
            if (!wanted.contains(name)) {
                reporters.remove(name);
                reporter.remove();
            }
        });
        // Kafka gives parsed values to a reporter that it adds at run time, and text to one that it starts with.
        wanted.stream()
                .filter(name -> !reporters.containsKey(name))
                .forEach(name -> add(host, name, config, host.values(config)));
    }

    @Override
    public void stop() {
        reporters.values().forEach(RunningReporter::stop);
    }

    private static List<String> classesOf(BrokerConfig config) {
        return ReporterConfig.foreign(config.settings().getList(ReporterConfig.KEY));
    }

    private void add(PluginHost host, String className, BrokerConfig config, Map<String, @Nullable Object> parsed) {
        Map<String, @Nullable Object> settings = new HashMap<>(host.originals(config));
        settings.putAll(parsed);
        settings.put("broker.id", brokerId);
        Map<String, Object> labels = new HashMap<>(Map.of("kafka.cluster.id", clusterId, "kafka.broker.id", brokerId));
        host.originals(config).forEach((name, value) -> {
            if (name.startsWith(LABEL) && !name.equals(LABEL)) {
                labels.put(name.substring(LABEL.length()), value);
            }
        });
        RunningReporter reporter = new RunningReporter(host, className, clusterId);
        reporters.put(className, reporter);
        reporter.start(settings, new KafkaMetricsContext("kafka.server", labels));
    }
}
