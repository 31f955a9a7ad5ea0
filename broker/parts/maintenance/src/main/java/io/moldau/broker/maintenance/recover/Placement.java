package io.moldau.broker.maintenance.recover;

import io.moldau.controller.cluster.Assignment;
import io.moldau.protocol.message.BrokerInventory;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Chooses the replicas of recovered partitions, and remembers the brokers that are named but have no inventory. */
final class Placement {

    private final NavigableSet<Integer> described = new TreeSet<>();

    /** Those that can have replicas, unlike a mere member of the quorum. */
    private final NavigableSet<Integer> brokers = new TreeSet<>();

    /** Those without any log: they have probably lost their disks, and had replicas before. */
    private final NavigableSet<Integer> blank = new TreeSet<>();

    private final NavigableSet<Integer> absent = new TreeSet<>();
    private final Map<Integer, Integer> preferred = new HashMap<>();
    private final Map<Integer, Integer> added = new HashMap<>();

    Placement(List<BrokerInventory> inventories) {
        for (BrokerInventory inventory : inventories) {
            described.add(inventory.brokerId());
            if (inventory.quorumOnly()) {
                continue;
            }
            brokers.add(inventory.brokerId());
            if (inventory.logs().isEmpty()) {
                blank.add(inventory.brokerId());
            }
        }
    }

    void expect(int broker) {
        if (!described.contains(broker)) {
            absent.add(broker);
        }
    }

    boolean hasBlankBroker() {
        return !blank.isEmpty();
    }

    boolean hasGapInIds() {
        return !brokers.isEmpty() && brokers.last() - brokers.first() >= brokers.size();
    }

    Set<Integer> absent() {
        return absent;
    }

    /**
     * The replicas of a partition that the tree has: every broker with a log, and as many of the stored replicas as keep
     * their number. An absent broker comes first among those, since it may have the log.
     */
    List<Integer> correct(Assignment stored, Set<Integer> holders) {
        stored.replicas().forEach(this::expect);
        Set<Integer> chosen = new TreeSet<>(holders);
        int size =
                holders.isEmpty() ? stored.replicas().size() : stored.target().size();
        stored.replicas().stream()
                .filter(id -> !holders.contains(id))
                .sorted(Comparator.comparing(described::contains))
                .limit(Math.max(0, size - holders.size()))
                .forEach(chosen::add);
        return Stream.concat(stored.replicas().stream().filter(chosen::contains), chosen.stream())
                .distinct()
                .toList();
    }

    /**
     * The replicas of a partition that the tree lacks: every broker with a log, and blank ones up to {@code size}.
     *
     * @param longest the holders of the longest log; the preferred leaders are spread over them
     */
    List<Integer> place(Set<Integer> holders, Set<Integer> longest, int size) {
        Set<Integer> replicas = new LinkedHashSet<>(leastUsed(longest, preferred, 1));
        replicas.addAll(holders);
        replicas.addAll(leastUsed(holders.isEmpty() ? brokers : blank, added, size - replicas.size()));
        return List.copyOf(replicas);
    }

    private static List<Integer> leastUsed(Set<Integer> candidates, Map<Integer, Integer> uses, int count) {
        List<Integer> chosen = candidates.stream()
                .sorted(Comparator.comparing(id -> uses.getOrDefault(id, 0)))
                .limit(Math.max(0, count))
                .toList();
        chosen.forEach(id -> uses.merge(id, 1, Integer::sum));
        return chosen;
    }
}
