package io.moldau.consumer.assignor;

import io.moldau.protocol.api.TopicPartition;
import java.util.List;
import java.util.Map;

/**
 * Divides each topic into one range per member; the first ranges are longer by one if the division has a remainder.
 * Topics with the same size and members are divided alike, on which joins of two topics rely.
 */
final class RangeAssignor implements Assignor {

    @Override
    public String name() {
        return "range";
    }

    @Override
    public Map<String, List<TopicPartition>> assign(Map<String, Integer> partitionCounts, List<Member> members) {
        Map<String, List<TopicPartition>> assignment = Topics.emptyAssignment(members);
        List<Member> sorted = members.stream().sorted().toList();
        for (String topic : Topics.subscribed(partitionCounts, members)) {
            List<Member> readers =
                    sorted.stream().filter(member -> member.subscribesTo(topic)).toList();
            cut(topic, Topics.count(partitionCounts, topic), readers, assignment);
        }
        return assignment;
    }

    private static void cut(
            String topic, int partitions, List<Member> readers, Map<String, List<TopicPartition>> assignment) {
        int least = partitions / readers.size();
        int longer = partitions % readers.size();
        int next = 0;
        for (int i = 0; i < readers.size(); i++) {
            int end = next + least + (i < longer ? 1 : 0);
            List<TopicPartition> range = Topics.of(assignment, readers.get(i));
            for (; next < end; next++) {
                range.add(new TopicPartition(topic, next));
            }
        }
    }
}
