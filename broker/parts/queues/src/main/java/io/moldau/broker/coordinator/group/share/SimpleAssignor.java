package io.moldau.broker.coordinator.group.share;

import io.moldau.broker.coordinator.group.record.PartitionId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Spreads the members of a share group over its partitions. The topics that have the same subscribers are one pool.
 * Each partition of a pool gets the same number of members, the least that leaves no member idle, and the numbers of
 * the members' partitions differ by one at most. Members keep what they have as far as that allows. Stateless.
 */
final class SimpleAssignor {
    /** Kafka's name for it. */
    static final String NAME = "simple";

    /**
     * A member before the assignment.
     *
     * @param topics distinct
     * @param had its partitions so far
     */
    record Subscriber(String id, List<String> topics, Set<PartitionId> had) {}

    /** A member's partitions in one pool. */
    private record Hand(int rank, Subscriber member, Set<PartitionId> partitions) {
        static final Comparator<Hand> NEEDIEST =
                Comparator.comparingInt((Hand hand) -> hand.partitions.size()).thenComparingInt(Hand::rank);
    }

    private SimpleAssignor() {}

    /**
     * The partitions of every member, by its id.
     *
     * @param members of those with equally many partitions, an earlier one gets a free partition first
     * @param partitions by topic; without the topics that do not exist
     */
    static Map<String, SortedSet<PartitionId>> assign(
            List<Subscriber> members, Map<String, List<PartitionId>> partitions) {
        Map<String, SortedSet<PartitionId>> assigned = new HashMap<>();
        Map<String, BitSet> subscribers = new TreeMap<>();
        for (int i = 0; i < members.size(); i++) {
            assigned.put(members.get(i).id(), new TreeSet<>());
            for (String topic : members.get(i).topics()) {
                if (partitions.containsKey(topic)) {
                    subscribers.computeIfAbsent(topic, any -> new BitSet()).set(i);
                }
            }
        }
        Map<BitSet, List<PartitionId>> pools = new HashMap<>();
        subscribers.forEach((topic, ranks) -> pools.computeIfAbsent(ranks, any -> new ArrayList<>())
                .addAll(partitions.getOrDefault(topic, List.of())));
        pools.forEach((ranks, pool) -> {
            List<Hand> hands = ranks.stream()
                    .mapToObj(rank -> new Hand(rank, members.get(rank), new HashSet<>()))
                    .toList();
            deal(pool, hands);
            hands.forEach(hand ->
                    Objects.requireNonNull(assigned.get(hand.member.id())).addAll(hand.partitions));
        });
        return assigned;
    }

    private static void deal(List<PartitionId> pool, List<Hand> hands) {
        if (pool.isEmpty()) {
            return;
        }
        int seatsEach = (hands.size() + pool.size() - 1) / pool.size();
        Map<PartitionId, Integer> freeSeats = new LinkedHashMap<>();
        pool.forEach(partition -> freeSeats.put(partition, seatsEach));
        int seats = seatsEach * pool.size();
        int least = seats / hands.size();
        hands.forEach(hand -> keep(hand, least, pool, freeSeats));
        int larger = seats % hands.size();
        for (Hand hand : hands) {
            if (larger > 0 && keep(hand, least + 1, pool, freeSeats)) {
                larger--;
            }
        }
        TreeSet<Hand> queue = new TreeSet<>(Hand.NEEDIEST);
        queue.addAll(hands);
        freeSeats.forEach((partition, free) -> {
            List<Hand> takers = new ArrayList<>(free);
            for (Iterator<Hand> next = queue.iterator(); takers.size() < free; ) {
                Hand hand = next.next();
                if (!hand.partitions.contains(partition)) {
                    next.remove();
                    takers.add(hand);
                }
            }
            takers.forEach(hand -> hand.partitions.add(partition));
            queue.addAll(takers);
        });
    }

    /** Leaves a member former partitions until it has {@code most}; true if it has as many then. */
    private static boolean keep(Hand hand, int most, List<PartitionId> pool, Map<PartitionId, Integer> freeSeats) {
        Set<PartitionId> had = hand.member.had();
        for (PartitionId partition : had.size() < pool.size() ? had : pool) {
            if (hand.partitions.size() == most) {
                break;
            }
            int free = freeSeats.getOrDefault(partition, 0);
            if (free > 0 && had.contains(partition) && hand.partitions.add(partition)) {
                freeSeats.put(partition, free - 1);
            }
        }
        return hand.partitions.size() == most;
    }
}
