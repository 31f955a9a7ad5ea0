package io.moldau.report;

import io.moldau.admin.Admin;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Partitions as a user names them: {@code orders} for all partitions of a topic, {@code orders:0,3} for some.
 *
 * @param numbers empty for all
 */
public record PartitionChoice(String topic, List<Integer> numbers) {

    private static final String NUMBERS = "\\d{1,9}(,\\d{1,9})*";

    /**
     * Parses one choice.
     *
     * @throws RefusalException when it is invalid
     */
    public static PartitionChoice parse(String text) {
        int colon = text.indexOf(':'); // topic names have no colon
        if (colon < 0) {
            return new PartitionChoice(text, List.of());
        }
        String numbers = text.substring(colon + 1);
        if (!numbers.matches(NUMBERS)) {
            throw new RefusalException("'" + text + "' is not a list of partitions: use topic or topic:0,1");
        }
        return new PartitionChoice(
                text.substring(0, colon),
                Arrays.stream(numbers.split(",", -1)).map(Integer::valueOf).toList());
    }

    /** The {@link #text}s that choose exactly these partitions, one for each topic. */
    public static List<String> texts(Collection<TopicPartition> partitions) {
        Map<String, List<Integer>> byTopic = new TreeMap<>();
        partitions.forEach(each ->
                byTopic.computeIfAbsent(each.topic(), any -> new ArrayList<>()).add(each.partition()));
        return byTopic.entrySet().stream()
                .map(each -> new PartitionChoice(each.getKey(), each.getValue()).text())
                .toList();
    }

    /** The choice as {@link #parse} reads it. */
    public String text() {
        return numbers.isEmpty()
                ? topic
                : numbers.stream().map(String::valueOf).collect(Collectors.joining(",", topic + ":", ""));
    }

    /**
     * The chosen partitions of the cluster.
     *
     * @throws RefusalException when the topic or a partition does not exist
     */
    public List<TopicPartition> find(Admin admin) {
        return of(TopicFinder.find(admin, topic));
    }

    /** Like {@link #find}, for a topic that is already described. */
    public List<TopicPartition> of(TopicDescription found) {
        List<Integer> all =
                found.partitions().stream().map(PartitionDescription::partition).toList();
        for (int number : numbers) {
            if (!all.contains(number)) {
                throw new RefusalException(topic + " has no partition " + number + ", only 0 to " + (all.size() - 1));
            }
        }
        return (numbers.isEmpty() ? all : numbers)
                .stream().map(number -> new TopicPartition(topic, number)).toList();
    }
}
