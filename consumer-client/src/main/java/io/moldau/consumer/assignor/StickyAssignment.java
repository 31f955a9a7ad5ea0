package io.moldau.consumer.assignor;

import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Finds a sticky assignment in four steps: each member keeps its previous partitions, members with the fewest
 * partitions get the remaining ones, {@link PartitionBalancer} balances the result, and partitions that moved
 * unnecessarily return to their previous owners.
 */
final class StickyAssignment {

    private final List<Member> members;
    private final List<String> topics;
    private final PartitionBalancer balancer;

    private StickyAssignment(Map<String, Integer> partitionCounts, List<Member> unsorted) {
        this.members = unsorted.stream().sorted().toList();
        this.topics = List.copyOf(Topics.subscribed(partitionCounts, members));
        int[] counts = topics.stream()
                .mapToInt(topic -> Topics.count(partitionCounts, topic))
                .toArray();
        int[][] readers = topics.stream().map(this::readers).toArray(int[][]::new);
        this.balancer = new PartitionBalancer(members.size(), counts, readers);
    }

    private int[] readers(String topic) {
        List<Integer> readers = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).subscribesTo(topic)) {
                readers.add(i);
            }
        }
        return readers.stream().mapToInt(Integer::intValue).toArray();
    }

    /**
     * Computes the partitions of each member.
     *
     * @param ownedPartitions the previous partitions of each member; if two members claim the same partition, the later
     *     generation counts, and neither if the generations are equal
     */
    static Map<String, List<TopicPartition>> of(
            Map<String, Integer> partitionCounts,
            List<Member> members,
            Function<Member, OwnedPartitions> ownedPartitions) {
        StickyAssignment assignment = new StickyAssignment(partitionCounts, members);
        assignment.keep(ownedPartitions);
        assignment.balancer.fill();
        assignment.balancer.balance();
        assignment.balancer.returnMoved();
        return assignment.result();
    }

    private void keep(Function<Member, OwnedPartitions> ownedPartitions) {
        Map<String, Integer> numbers = new HashMap<>();
        topics.forEach(topic -> numbers.put(topic, numbers.size()));
        int[][] generations = balancer.perPartition(OwnedPartitions.NO_GENERATION - 1);
        for (int i = 0; i < members.size(); i++) {
            OwnedPartitions claim = ownedPartitions.apply(members.get(i));
            for (TopicPartition partition : claim.partitions()) {
                int topic = numbers.getOrDefault(partition.topic(), -1);
                int number = partition.partition();
                if (topic >= 0
                        && number >= 0
                        && number < generations[topic].length
                        && claim.generation() >= generations[topic][number]) {
                    boolean contested = claim.generation() == generations[topic][number];
                    generations[topic][number] = claim.generation();
                    balancer.claim(topic, number, contested ? PartitionBalancer.NO_MEMBER : i);
                }
            }
        }
        balancer.grantClaims();
    }

    private Map<String, List<TopicPartition>> result() {
        Map<String, List<TopicPartition>> result = Topics.emptyAssignment(members);
        for (int topic = 0; topic < topics.size(); topic++) {
            for (int partition = 0; partition < balancer.partitions(topic); partition++) {
                int owner = balancer.owner(topic, partition);
                if (owner != PartitionBalancer.NO_MEMBER) {
                    Topics.of(result, members.get(owner)).add(new TopicPartition(topics.get(topic), partition));
                }
            }
        }
        result.values().forEach(partitions -> partitions.sort(Comparator.naturalOrder()));
        return result;
    }
}
