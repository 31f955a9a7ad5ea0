package io.moldau.broker.metrics;

import io.moldau.protocol.metrics.BeanName;
import java.util.ArrayList;
import java.util.List;

/**
 * The name of a metric, in the parts of Kafka's MBean names.
 *
 * @param name empty for an MBean with several attributes
 * @param tags keys and values in turn, in Kafka's order: scrapers match the whole text. A tag with an empty value is
 *     left out
 */
public record MetricName(String domain, String type, String name, List<String> tags) {

    public MetricName {
        for (int value = tags.indexOf(""); value >= 0; value = tags.indexOf("")) {
            tags = new ArrayList<>(tags);
            tags.subList(value - 1, value + 1).clear();
        }
        tags = List.copyOf(tags);
    }

    /** The name of the MBean without its tags, such as {@code kafka.log:type=Log,name=Size}. */
    public String family() {
        return domain + ":type=" + type + (name.isEmpty() ? "" : ",name=" + name);
    }

    /** The name of the MBean. */
    public String bean() {
        return BeanName.of(family(), tags.toArray(String[]::new));
    }
}
