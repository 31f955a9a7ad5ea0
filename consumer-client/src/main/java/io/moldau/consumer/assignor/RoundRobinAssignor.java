package io.moldau.consumer.assignor;

import io.moldau.protocol.api.TopicPartition;
import java.util.List;
import java.util.Map;

/** Assigns the partitions of all topics to the members in turn; a member that does not read a topic is skipped. */
final class RoundRobinAssignor implements Assignor {

    @Override
    public String name() {
        return "roundrobin";
    }

    @Override
    public Map<String, List<TopicPartition>> assign(Map<String, Integer> partitionCounts, List<Member> members) {
        Map<String, List<TopicPartition>> assignment = Topics.emptyAssignment(members);
        List<Member> circle = members.stream()
                .filter(member -> !member.subscription().topics().isEmpty())
                .sorted()
                .toList();
        int turn = 0;
        for (String topic : Topics.subscribed(partitionCounts, members)) {
            for (int partition = 0; partition < Topics.count(partitionCounts, topic); partition++) {
                while (!circle.get(turn).subscribesTo(topic)) {
                    turn = (turn + 1) % circle.size();
                }
                Topics.of(assignment, circle.get(turn)).add(new TopicPartition(topic, partition));
                turn = (turn + 1) % circle.size();
            }
        }
        return assignment;
    }
}
