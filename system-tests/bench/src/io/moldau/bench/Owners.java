package io.moldau.bench;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/** Which member of one group owns each partition, as the members see it. Belongs to their loop. */
final class Owners {
    private final int topics;
    private final int partitionsEach;
    private final boolean balancesEachTopic;
    private final BitSet owned = new BitSet();

    /** When each partition was released; 0 if it has an owner, or lost it in a crash. */
    private final long[] releasedNs;

    /** How many partitions of each topic the members have. */
    private final Map<String, int[]> shares = new HashMap<>();

    private List<Double> handOversMs = new ArrayList<>();
    private CompletableFuture<Long> settled = new CompletableFuture<>();

    /** Partitions are numbered through all topics. */
    Owners(int topics, int partitionsEach, boolean balancesEachTopic) {
        this.topics = topics;
        this.partitionsEach = partitionsEach;
        this.balancesEachTopic = balancesEachTopic;
        this.releasedNs = new long[topics * partitionsEach];
    }

    /** Completes with the next moment at which every partition has an owner, and shares differ by one at most. */
    CompletableFuture<Long> nextSettled() {
        settled = new CompletableFuture<>();
        return settled;
    }

    /** The times from a release to the next owner, since the last call. */
    List<Double> takeHandOversMs() {
        List<Double> taken = handOversMs;
        handOversMs = new ArrayList<>();
        return taken;
    }

    void add(String member) {
        shares.put(member, new int[topics]);
    }

    void remove(String member, Set<Integer> partitions, boolean releases) {
        shares.remove(member);
        for (int partition : partitions) {
            owned.clear(partition);
            releasedNs[partition] = releases ? System.nanoTime() : 0;
        }
    }

    /** Throws if a partition gets a second owner. */
    void change(String member, Set<Integer> before, Set<Integer> after) {
        long nowNs = System.nanoTime();
        int[] share = new int[topics];
        for (int partition : before) {
            if (!after.contains(partition)) {
                owned.clear(partition);
                releasedNs[partition] = nowNs;
            }
        }
        for (int partition : after) {
            share[partition / partitionsEach]++;
            if (!before.contains(partition)) {
                take(partition, nowNs);
            }
        }
        shares.put(member, share);
        if (owned.cardinality() == releasedNs.length && isBalanced()) {
            settled.complete(nowNs);
        }
    }

    private void take(int partition, long nowNs) {
        if (owned.get(partition)) {
            throw new IllegalStateException("partition " + partition + " has two owners");
        }
        owned.set(partition);
        if (releasedNs[partition] != 0) {
            handOversMs.add((nowNs - releasedNs[partition]) / 1e6);
            releasedNs[partition] = 0;
        }
    }

    private boolean isBalanced() {
        return balancesEachTopic
                ? IntStream.range(0, topics).allMatch(topic -> isEven(share -> share[topic]))
                : isEven(share -> IntStream.of(share).sum());
    }

    private boolean isEven(ToIntFunction<int[]> count) {
        IntSummaryStatistics counts = shares.values().stream().mapToInt(count).summaryStatistics();
        return counts.getMax() - counts.getMin() <= 1;
    }
}
