package io.moldau.protocol.api;

import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Identifies a partition; ordered by topic, then partition. Its text is the name of its log directory: {@code topic-0}.
 */
public record TopicPartition(String topic, int partition) implements Comparable<TopicPartition> {

    /**
     * Groups partitions as requests name them.
     *
     * @param content builds the request's entry for a partition
     * @return the entries by topic, sorted by name; within a topic they keep their order
     */
    public static <T> SortedMap<String, List<T>> byTopic(
            Collection<TopicPartition> partitions, Function<TopicPartition, T> content) {
        return partitions.stream()
                .collect(Collectors.groupingBy(
                        TopicPartition::topic, TreeMap::new, Collectors.mapping(content, Collectors.toList())));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TopicPartition that && partition == that.partition && topic.equals(that.topic);
    }

    /** With a record's own factor of 31, the partitions of topics with numbered names would share their codes. */
    @Override
    public int hashCode() {
        return topic.hashCode() * 0x9E3779B1 + partition;
    }

    @Override
    public int compareTo(TopicPartition other) {
        int byTopic = topic.compareTo(other.topic);
        return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
    }

    @Override
    public String toString() {
        return topic + "-" + partition;
    }
}
