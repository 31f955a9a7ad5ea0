package io.moldau.broker.metrics;

import io.moldau.broker.metrics.MetricTable.Named;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The name under which Kafka gives a metric to its reporters.
 *
 * @param tags in Kafka's order
 */
public record ReportedName(String group, String name, Map<String, String> tags) {

    /**
     * The metrics that Kafka has in the registry of its reporters: the attributes of its MBeans that have no name. Any
     * thread. A metric has the same supplier in each result; reading it may wait for the loops.
     */
    public static Map<ReportedName, Supplier<Object>> allOf(MetricTable table) {
        Map<ReportedName, Supplier<Object>> all = new LinkedHashMap<>();
        for (Named each : table.registered()) {
            MetricName bean = each.name();
            boolean isOnlyInJmx = bean.type().equals("app-info") && !bean.tags().isEmpty();
            if (each.metric() instanceof AttributesGauge gauge
                    && bean.domain().equals("kafka.server")
                    && !isOnlyInJmx) {
                Map<String, String> tags = tagsOf(bean);
                gauge.attributes()
                        .suppliers()
                        .forEach((name, value) -> all.put(new ReportedName(bean.type(), name, tags), value));
            }
        }
        return all;
    }

    private static Map<String, String> tagsOf(MetricName bean) {
        Map<String, String> tags = new LinkedHashMap<>();
        if (!bean.tags().isEmpty() && bean.tags().get(0).matches("user|client-id")) {
            // The name of an MBean leaves out the part that a quota lacks, and that of a metric does not.
            tags.put("user", "");
            tags.put("client-id", "");
        }
        for (int i = 0; i < bean.tags().size(); i += 2) {
            tags.put(bean.tags().get(i), bean.tags().get(i + 1));
        }
        return Collections.unmodifiableMap(tags);
    }
}
