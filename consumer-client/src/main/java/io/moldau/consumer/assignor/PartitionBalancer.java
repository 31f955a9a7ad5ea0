package io.moldau.consumer.assignor;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Balances partitions across members. Members and topics are identified by index.
 *
 * <p>An assignment is balanced when no chain of moves improves it. In a chain, each member passes one partition to the
 * next, which subscribes to its topic; the first member has at least two partitions more than the last (Harvey, Ladner,
 * Lovász and Tamir: Semi-matchings for bipartite graphs and load balancing, 2006). So the search takes the shortest
 * chain, and repeats that until there is none.
 */
final class PartitionBalancer {

    static final int NO_MEMBER = -1;

    private final int[][] readers;
    private final int[][] owners;

    /** The previous owner of each partition, according to the members' claims. */
    private final int[][] previousOwners;

    private final int[] sizes;

    /** By member: its partitions, by topic; without empty sets. */
    private final List<Map<Integer, BitSet>> partitionsByMember;

    PartitionBalancer(int members, int[] partitionCounts, int[][] readers) {
        this.readers = readers;
        this.owners = Arrays.stream(partitionCounts).mapToObj(int[]::new).toArray(int[][]::new);
        this.previousOwners = perPartition(NO_MEMBER);
        this.sizes = new int[members];
        this.partitionsByMember = IntStream.range(0, members)
                .mapToObj(member -> (Map<Integer, BitSet>) new TreeMap<Integer, BitSet>())
                .toList();
        for (int[] topic : owners) {
            Arrays.fill(topic, NO_MEMBER);
        }
    }

    int[][] perPartition(int value) {
        int[][] values = new int[owners.length][];
        for (int topic = 0; topic < owners.length; topic++) {
            values[topic] = new int[owners[topic].length];
            Arrays.fill(values[topic], value);
        }
        return values;
    }

    int partitions(int topic) {
        return owners[topic].length;
    }

    int owner(int topic, int partition) {
        return owners[topic][partition];
    }

    void claim(int topic, int partition, int member) {
        previousOwners[topic][partition] = member;
    }

    /** Assigns each partition to its previous owner, if that member still reads the topic. */
    void grantClaims() {
        for (int topic = 0; topic < owners.length; topic++) {
            for (int partition = 0; partition < partitions(topic); partition++) {
                int previous = previousOwners[topic][partition];
                if (previous != NO_MEMBER && reads(previous, topic)) {
                    give(topic, partition, previous);
                }
            }
        }
    }

    /**
     * Assigns the partitions without an owner to the readers with the fewest partitions, beginning with the topics that
     * have the fewest readers.
     */
    void fill() {
        IntStream.range(0, owners.length)
                .boxed()
                .sorted(Comparator.comparingInt(topic -> readers[topic].length))
                .forEach(topic -> {
                    for (int partition = 0; partition < partitions(topic); partition++) {
                        if (owners[topic][partition] == NO_MEMBER) {
                            give(topic, partition, leastLoaded(readers[topic]));
                        }
                    }
                });
    }

    private int leastLoaded(int[] candidates) {
        int best = candidates[0];
        for (int candidate : candidates) {
            if (sizes[candidate] < sizes[best]) {
                best = candidate;
            }
        }
        return best;
    }

    /**
     * Moves partitions along chains until no chain improves the balance. Partitions that are not with their previous
     * owner move first: when these suffice, as in the second rebalance of a cooperative move, no member has to revoke a
     * partition.
     */
    void balance() {
        balance(true);
        balance(false);
    }

    private void balance(boolean movedOnly) {
        boolean moved = true;
        while (moved) {
            moved = false;
            int[] fullestFirst = IntStream.range(0, sizes.length)
                    .boxed()
                    .sorted(Comparator.comparingInt(member -> -sizes[member]))
                    .mapToInt(Integer::intValue)
                    .toArray();
            for (int member : fullestFirst) {
                while (shedPartition(member, movedOnly)) {
                    moved = true;
                }
            }
        }
    }

    private boolean shedPartition(int member, boolean movedOnly) {
        int least = Arrays.stream(sizes).min().orElse(0);
        if (sizes[member] - least < 2) {
            return false;
        }
        Chain chain = new Chain(sizes.length, owners.length, member, movedOnly);
        int target = chain.search();
        if (target == NO_MEMBER) {
            return false;
        }
        chain.apply(target);
        return true;
    }

    /**
     * Returns partitions to their previous owners, where the balance allows it or another partition can be exchanged.
     */
    void returnMoved() {
        for (int topic = 0; topic < owners.length; topic++) {
            for (int partition = 0; partition < partitions(topic); partition++) {
                int previous = previousOwners[topic][partition];
                int owner = owners[topic][partition];
                if (previous == NO_MEMBER || previous == owner || !reads(previous, topic)) {
                    continue;
                }
                if (sizes[previous] < sizes[owner]) {
                    give(topic, partition, previous);
                } else {
                    exchange(topic, partition, previous, owner);
                }
            }
        }
    }

    private void exchange(int topic, int partition, int previous, int owner) {
        for (Map.Entry<Integer, BitSet> entry : partitionsByMember.get(previous).entrySet()) {
            int other = entry.getKey();
            if (!reads(owner, other)) {
                continue;
            }
            for (int p = entry.getValue().nextSetBit(0);
                    p >= 0;
                    p = entry.getValue().nextSetBit(p + 1)) {
                if (previousOwners[other][p] != previous) {
                    give(other, p, owner);
                    give(topic, partition, previous);
                    return;
                }
            }
        }
    }

    private boolean reads(int member, int topic) {
        return Arrays.binarySearch(readers[topic], member) >= 0;
    }

    private void give(int topic, int partition, int member) {
        int before = owners[topic][partition];
        if (before != NO_MEMBER) {
            BitSet left = partitionsByMember.get(before).get(topic);
            if (left != null) {
                left.clear(partition);
                if (left.isEmpty()) {
                    partitionsByMember.get(before).remove(topic);
                }
            }
            sizes[before]--;
        }
        owners[topic][partition] = member;
        partitionsByMember.get(member).computeIfAbsent(topic, t -> new BitSet()).set(partition);
        sizes[member]++;
    }

    /** A breadth-first search for the shortest chain of moves from one member to another with fewer partitions. */
    private final class Chain {

        private final int from;
        private final boolean movedOnly;
        private final int[] givers;
        private final int[] topics;
        private final boolean[] topicsSeen;

        /** @param movedOnly whether to move only partitions that are not with their previous owner */
        Chain(int members, int topicCount, int from, boolean movedOnly) {
            this.from = from;
            this.movedOnly = movedOnly;
            this.givers = new int[members];
            this.topics = new int[members];
            this.topicsSeen = new boolean[topicCount];
            Arrays.fill(givers, NO_MEMBER);
            givers[from] = from;
        }

        /** The member with the fewest partitions at the end of a shortest chain, or {@link #NO_MEMBER}. */
        int search() {
            int[] level = {from};
            while (level.length > 0) {
                int[] next = Arrays.stream(level).flatMap(this::takers).toArray();
                int best = next.length == 0 ? NO_MEMBER : leastLoaded(next);
                if (best != NO_MEMBER && sizes[best] <= sizes[from] - 2) {
                    return best;
                }
                level = next;
            }
            return NO_MEMBER;
        }

        /**
         * The members not reached yet that can take a partition from {@code giver}; first through topics with a
         * partition that is not with its previous owner.
         */
        private IntStream takers(int giver) {
            List<Integer> offered = partitionsByMember.get(giver).entrySet().stream()
                    .filter(entry -> !topicsSeen[entry.getKey()])
                    .filter(entry -> !movedOnly || hasMoved(giver, entry.getKey(), entry.getValue()))
                    .sorted(Comparator.comparing(entry -> !hasMoved(giver, entry.getKey(), entry.getValue())))
                    .map(Map.Entry::getKey)
                    .toList();
            IntStream.Builder takers = IntStream.builder();
            for (int topic : offered) {
                topicsSeen[topic] = true;
                for (int reader : readers[topic]) {
                    if (givers[reader] == NO_MEMBER) {
                        givers[reader] = giver;
                        topics[reader] = topic;
                        takers.add(reader);
                    }
                }
            }
            return takers.build();
        }

        private boolean hasMoved(int giver, int topic, BitSet partitions) {
            return partitions.stream().anyMatch(partition -> previousOwners[topic][partition] != giver);
        }

        void apply(int target) {
            for (int taker = target; taker != from; taker = givers[taker]) {
                int topic = topics[taker];
                give(topic, choose(topic, givers[taker], taker), taker);
            }
        }

        /** A partition that returns to its previous owner, else one that does not leave it, else any. */
        private int choose(int topic, int giver, int taker) {
            BitSet choice = partitionsByMember.get(giver).getOrDefault(topic, new BitSet());
            return choice.stream()
                    .boxed()
                    .min(Comparator.comparingInt(partition -> previousOwners[topic][partition] == taker
                            ? 0
                            : previousOwners[topic][partition] == giver ? 2 : 1))
                    .orElseThrow();
        }
    }
}
