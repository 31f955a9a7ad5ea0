package io.moldau.broker.partition;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.metrics.Counters;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The metrics of this broker's partitions. A topic has counters while the broker has a replica of it. Any thread. */
public final class PartitionMetrics {

    private record Topic(Counters<TopicMetric> counters, int replicas) {}

    private final Counters<TopicMetric> total = new Counters<>(TopicMetric.class);
    private final Counters<IsrMetric> isr = new Counters<>(IsrMetric.class);
    private final ConcurrentMap<String, Topic> topics = new ConcurrentHashMap<>();
    private final Set<TopicPartition> replicas = ConcurrentHashMap.newKeySet();
    private final AtomicLong version = new AtomicLong();

    /** The counters of all topics, including topics that this broker no longer hosts. */
    public Counters<TopicMetric> total() {
        return total;
    }

    /** The counters of ISR changes. */
    public Counters<IsrMetric> isr() {
        return isr;
    }

    /** The counters of a topic; the broker-wide counters if this broker has no replica of it. */
    public Counters<TopicMetric> of(String topic) {
        Topic known = topics.get(topic);
        return known == null ? total : known.counters();
    }

    /** The counters of each topic, by name. */
    public Map<String, Counters<TopicMetric>> byTopic() {
        Map<String, Counters<TopicMetric>> all = new TreeMap<>();
        topics.forEach((name, topic) -> all.put(name, topic.counters()));
        return all;
    }

    /** The replicas on this broker: a live view. */
    public Set<TopicPartition> replicas() {
        return Collections.unmodifiableSet(replicas);
    }

    /** Grows after every change of {@link #replicas}. */
    public long version() {
        return version.get();
    }

    /** Registers a replica that this broker now hosts. */
    void add(TopicPartition replica) {
        replicas.add(replica);
        topics.compute(
                replica.topic(),
                (name, known) -> known == null
                        ? new Topic(new Counters<>(TopicMetric.class, total), 1)
                        : new Topic(known.counters(), known.replicas() + 1));
        version.incrementAndGet();
    }

    /** Unregisters a replica. */
    void remove(TopicPartition replica) {
        replicas.remove(replica);
        topics.computeIfPresent(replica.topic(), PartitionMetrics::without);
        version.incrementAndGet();
    }

    private static @Nullable Topic without(String name, Topic known) {
        return known.replicas() == 1 ? null : new Topic(known.counters(), known.replicas() - 1);
    }
}
