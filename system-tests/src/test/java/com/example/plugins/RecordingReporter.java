package com.example.plugins;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsContext;
import org.apache.kafka.common.metrics.MetricsReporter;

/** Records the steps of its life as "reporter", and its metrics with the types of their values as "metrics". */
public final class RecordingReporter implements MetricsReporter, ClusterResourceListener {

    private static final String LEVEL = "recording.level";

    private final Recorder calls = new Recorder("reporter");
    private final Recorder metrics = new Recorder("metrics");

    @Override
    public void configure(Map<String, ?> settings) {
        calls.record(
                "configure",
                typed(settings.get("broker.id")),
                typed(settings.get(LEVEL)),
                typed(settings.get("num.partitions")));
    }

    private static String typed(Object value) {
        return value == null ? "null" : value.getClass().getSimpleName() + ":" + value;
    }

    @Override
    public void contextChange(MetricsContext context) {
        Map<String, String> labels = new TreeMap<>(context.contextLabels());
        labels.computeIfPresent("kafka.cluster.id", (label, id) -> id.length() + " letters");
        calls.record("contextChange", labels);
    }

    @Override
    public void init(List<KafkaMetric> first) {
        calls.record("init", first.isEmpty() ? "empty" : "with metrics");
        first.forEach(this::metricChange);
    }

    @Override
    public void onUpdate(ClusterResource cluster) {
        calls.record("onUpdate", cluster.clusterId().length());
    }

    @Override
    public void metricChange(KafkaMetric metric) {
        MetricName name = metric.metricName();
        metrics.record(
                name.group(),
                name.name(),
                name.tags(),
                metric.isMeasurable(),
                metric.metricValue().getClass().getSimpleName());
    }

    @Override
    public void metricRemoval(KafkaMetric metric) {}

    @Override
    public Set<String> reconfigurableConfigs() {
        return Set.of(LEVEL);
    }

    @Override
    public void validateReconfiguration(Map<String, ?> settings) {
        if ("wrong".equals(settings.get(LEVEL))) {
            throw new ConfigException("no such level");
        }
    }

    @Override
    public void reconfigure(Map<String, ?> settings) {
        calls.record("reconfigure", typed(settings.get(LEVEL)));
    }

    @Override
    public void close() {
        calls.record("close");
    }
}
