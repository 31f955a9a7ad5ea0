package io.moldau.report.placement;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.placement.Layout.PartitionInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Plans to take replicas or leadership from a broker, and to give them back. Each method changes a {@link Layout}. */
final class BrokerMoves {

    private BrokerMoves() {}

    /**
     * Moves every replica of {@code broker} to the live broker with the lowest load, in another rack than the
     * partition's other replicas if there is one.
     *
     * @return the partitions that already have a replica on every other live broker
     */
    static List<TopicPartition> takeReplicas(Layout layout, int broker) {
        List<TopicPartition> stuck = new ArrayList<>();
        for (PartitionInfo partition : layout.partitions()) {
            List<Integer> replicas = layout.target(partition.id());
            if (replicas.contains(broker)) {
                List<Integer> others = without(replicas, broker);
                Optional<Integer> next = layout.brokers().stream()
                        .filter(id -> !replicas.contains(id))
                        .min(Comparator.<Integer, Boolean>comparing(id -> layout.sharesRack(id, others))
                                .thenComparing(layout::load));
                if (next.isPresent()) {
                    layout.replace(partition.id(), broker, next.get());
                    preferFewest(layout, partition);
                } else {
                    stuck.add(partition.id());
                }
            }
        }
        return stuck;
    }

    /**
     * Makes {@code broker} the last choice for the leadership of its partitions; the first is the in-sync replica that
     * is preferred for the fewest partitions.
     *
     * @return the partitions that it leads without another in-sync replica
     */
    static List<TopicPartition> takeLeadership(Layout layout, int broker) {
        List<TopicPartition> stuck = new ArrayList<>();
        for (PartitionInfo partition : layout.partitions()) {
            List<Integer> replicas = layout.target(partition.id());
            if (replicas.contains(broker) && (partition.leader() == broker || replicas.get(0) == broker)) {
                List<Integer> others = without(replicas, broker);
                Optional<Integer> next = others.stream()
                        .filter(partition.inSync()::contains)
                        .filter(layout::isAlive)
                        .min(Comparator.comparing(layout::preferred));
                if (next.isPresent()) {
                    List<Integer> order = withFirst(next.get(), others);
                    order.add(broker);
                    layout.place(partition.id(), order);
                } else if (partition.leader() == broker) {
                    stuck.add(partition.id());
                }
            }
        }
        return stuck;
    }

    /**
     * Gives {@code broker} its fair share: replicas of brokers that have more than the average, then leadership,
     * including the partitions whose preferred leader it already is.
     */
    static void giveShare(Layout layout, int broker) {
        double average = layout.averageLoad();
        for (PartitionInfo partition : layout.partitions()) {
            List<Integer> replicas = layout.target(partition.id());
            double weight = layout.weight(partition);
            if (!replicas.contains(broker) && layout.load(broker) + weight <= average) {
                replicas.stream()
                        .filter(id -> layout.load(id) > average || !layout.isAlive(id))
                        .filter(id -> mayReplace(layout, id, broker, replicas))
                        .max(Comparator.comparing(layout::load))
                        .ifPresent(id -> {
                            layout.replace(partition.id(), id, broker);
                            preferFewest(layout, partition);
                        });
            }
        }
        giveLeadership(layout, broker);
    }

    /** False if the move brings a second replica into the rack of {@code next}. */
    private static boolean mayReplace(Layout layout, int old, int next, List<Integer> replicas) {
        List<Integer> others = without(replicas, old);
        return !layout.sharesRack(next, others) || layout.sharesRack(old, others);
    }

    /** Prefers the broker that leads the fewest partitions, if the current preferred leader leads at least two more. */
    private static void preferFewest(Layout layout, PartitionInfo partition) {
        List<Integer> replicas = layout.target(partition.id());
        replicas.stream()
                .min(Comparator.comparing(layout::preferred))
                .filter(id -> layout.preferred(replicas.get(0)) > layout.preferred(id) + 1)
                .ifPresent(id -> layout.place(partition.id(), withFirst(id, replicas)));
    }

    /**
     * Takes leadership from brokers that lead more partitions, both overall and in the same topic, so that a busy topic
     * stays spread.
     */
    private static void giveLeadership(Layout layout, int broker) {
        for (PartitionInfo partition : layout.partitions()) {
            List<Integer> replicas = layout.target(partition.id());
            if (replicas.get(0) == broker && partition.inSync().contains(broker)) {
                layout.place(partition.id(), replicas);
            } else if (replicas.contains(broker)
                    && layout.preferred(replicas.get(0)) > layout.preferred(broker) + 1
                    && layout.preferred(replicas.get(0), partition) > layout.preferred(broker, partition)) {
                layout.place(partition.id(), withFirst(broker, replicas));
            }
        }
    }

    private static List<Integer> without(List<Integer> replicas, int broker) {
        return replicas.stream().filter(id -> id != broker).toList();
    }

    private static List<Integer> withFirst(int first, List<Integer> replicas) {
        List<Integer> order = new ArrayList<>(List.of(first));
        order.addAll(without(replicas, first));
        return order;
    }
}
