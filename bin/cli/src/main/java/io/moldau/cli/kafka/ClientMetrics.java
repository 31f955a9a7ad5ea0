package io.moldau.cli.kafka;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The metrics of a client, as {@code --print-metrics} of Kafka's tools shows them. */
final class ClientMetrics {

    private ClientMetrics() {}

    /** @param metrics by the names of MBeans, such as {@code kafka.producer:type=producer-metrics,client-id=a} */
    static void print(Map<String, Map<String, Object>> metrics, PrintStream out) {
        Map<String, Object> sorted = new TreeMap<>();
        metrics.forEach((bean, attributes) -> {
            List<String> properties = new ArrayList<>(
                    List.of(bean.substring(bean.indexOf(':') + 1).split(",", -1)));
            String group = properties.remove(0).replace("type=", "");
            attributes.forEach((name, value) ->
                    sorted.put(group + ":" + name + ":{" + String.join(", ", properties) + "}", value));
        });
        int width = sorted.keySet().stream().mapToInt(String::length).max().orElse(1);
        String form = "%-" + width + "s : %s%n";
        out.printf("%n%-" + width + "s   Value%n", "Metric Name");
        sorted.forEach((name, value) -> out.printf(
                form, name, value instanceof Double number ? String.format(Locale.ROOT, "%.3f", number) : value));
    }
}
