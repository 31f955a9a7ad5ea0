package io.moldau.broker.metrics;

import io.moldau.broker.partition.PartitionMetrics;
import io.moldau.broker.partition.TopicMetric;
import io.moldau.protocol.metrics.Counters;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;

/**
 * {@code BrokerTopicMetrics}: the totals are registered at startup, a topic's meter with its first event. On the
 * metrics thread.
 */
public final class TopicMetrics {

    private final PartitionMetrics metrics;
    private final MetricTable table;
    private final MetricGroup group;

    /** The names of the metrics of each topic. */
    private final Map<String, Topic> topics = new HashMap<>();

    private record Topic(Counters<TopicMetric> counters, Set<MetricName> names) {}

    public TopicMetrics(PartitionMetrics metrics, MetricTable table) {
        this.metrics = metrics;
        this.table = table;
        this.group = table.server("BrokerTopicMetrics");
        for (TopicMetric metric : TopicMetric.values()) {
            group.meter(metric.metricName(), () -> metrics.total().get(metric));
        }
    }

    /** Adds the metrics of topics for which something was counted, and removes those of topics that are gone. */
    public void update() {
        Map<String, Counters<TopicMetric>> current = metrics.byTopic();
        Iterator<Map.Entry<String, Topic>> known = topics.entrySet().iterator();
        while (known.hasNext()) {
            Map.Entry<String, Topic> each = known.next();
            // A topic that was deleted and created again has other counters.
            if (current.get(each.getKey()) != each.getValue().counters()) {
                each.getValue().names().forEach(table::remove);
                known.remove();
            }
        }
        current.forEach((name, counters) ->
                add(name, topics.computeIfAbsent(name, added -> new Topic(counters, new HashSet<>()))));
    }

    /** The topics of which this broker has a replica. Any thread. */
    Set<String> names() {
        return metrics.byTopic().keySet();
    }

    /** The one-minute rate of a topic's metric. Any thread. */
    double rate(String topic, TopicMetric metric) {
        return group.rate(metric.metricName(), "topic", topic);
    }

    /** The count of a topic's metric; 0 if this broker has no replica of it. Any thread. */
    @SuppressWarnings("ReferenceEquality") // the totals stand in for a topic that is gone
    long count(String topic, TopicMetric metric) {
        Counters<TopicMetric> counters = metrics.of(topic);
        return counters == metrics.total() ? 0 : counters.get(metric);
    }

    private void add(String name, Topic topic) {
        for (TopicMetric metric : TopicMetric.values()) {
            if (metric.isPerTopic() && topic.counters().get(metric) > 0) {
                MetricName bean = group.name(metric.metricName(), "topic", name);
                if (topic.names().add(bean)) {
                    table.addMeter(bean, () -> topic.counters().get(metric));
                }
            }
        }
    }
}
