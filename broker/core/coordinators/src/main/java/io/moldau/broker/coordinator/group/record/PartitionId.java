package io.moldau.broker.coordinator.group.record;

import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;

/** A partition as the consumer protocol names it: a topic that is created again has other partitions. */
public record PartitionId(Uuid topic, int partition) implements Comparable<PartitionId> {
    /** The partitions of messages that list them by topic. */
    public static <T> SortedSet<PartitionId> of(
            List<T> topics, Function<T, Uuid> topicId, Function<T, List<Integer>> numbers) {
        SortedSet<PartitionId> all = new TreeSet<>();
        for (T topic : topics) {
            numbers.apply(topic).forEach(number -> all.add(new PartitionId(topicId.apply(topic), number)));
        }
        return all;
    }

    /** One message for each topic, with the numbers in the order of the collection. */
    public static <T> List<T> byTopic(Collection<PartitionId> partitions, BiFunction<Uuid, List<Integer>, T> message) {
        Map<Uuid, List<Integer>> numbers = new LinkedHashMap<>();
        partitions.forEach(each ->
                numbers.computeIfAbsent(each.topic, topic -> new ArrayList<>()).add(each.partition));
        List<T> topics = new ArrayList<>(numbers.size());
        numbers.forEach((topic, ofTopic) -> topics.add(message.apply(topic, ofTopic)));
        return topics;
    }

    @Override
    public int compareTo(PartitionId other) {
        int order = topic.compareTo(other.topic);
        return order != 0 ? order : Integer.compare(partition, other.partition);
    }
}
