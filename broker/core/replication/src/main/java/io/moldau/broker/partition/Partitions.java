package io.moldau.broker.partition;

import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The partitions of this broker, in shards of one loop each. Immutable; safe from any thread. */
public final class Partitions {

    private final int brokerId;
    private final List<PartitionShard> shards;
    private final PartitionMetrics metrics = new PartitionMetrics();

    /**
     * Creates an empty shard for each loop.
     *
     * @param loops at least one
     * @param replication what the partitions need to replicate
     * @param observers the observer of the partitions of a loop; called once per loop
     * @param existsElsewhere whether the cluster may have a partition that this broker lacks; called on the loops
     */
    public Partitions(
            int brokerId,
            List<? extends Loop> loops,
            Clock clock,
            Replication replication,
            Function<Loop, RoleObserver> observers,
            Predicate<TopicPartition> existsElsewhere) {
        this.brokerId = brokerId;
        this.shards = loops.stream()
                .map(loop -> new PartitionShard(
                        brokerId,
                        loop,
                        clock,
                        replication,
                        observers.apply(loop),
                        metrics,
                        existsElsewhere,
                        loops.size()))
                .toList();
    }

    /** The broker that has these partitions. */
    public int brokerId() {
        return brokerId;
    }

    public List<PartitionShard> shards() {
        return shards;
    }

    /** The metrics of all partitions. */
    public PartitionMetrics metrics() {
        return metrics;
    }

    /**
     * The shard of a partition, even of one that this broker lacks. Successive partitions of a topic belong to
     * different loops.
     */
    public PartitionShard shardOf(TopicPartition id) {
        return shards.get(indexOfShard(id));
    }

    private int indexOfShard(TopicPartition id) {
        return indexOfShard(id, shards.size());
    }

    /** A leader also computes this for its followers' brokers, so every release must agree on it. */
    static int indexOfShard(TopicPartition id, int shardCount) {
        return Math.floorMod(id.topic().hashCode() + id.partition(), shardCount);
    }

    /** The shards whose leaders may call a listener. */
    public List<PartitionShard> callersOf(FollowerCalls.Listener listener) {
        return listener.loops() == shards.size() ? List.of(shards.get(listener.loop())) : shards;
    }

    /** Work on one of several partitions, on the loop that owns it. */
    @FunctionalInterface
    public interface ShardWork {

        /**
         * Does the work for one partition, on the loop of its shard.
         *
         * @param index of the partition in the list given to {@link #forEach}
         */
        void accept(PartitionShard shard, int index);
    }

    /** Does the work for each partition on its loop, in the order of the list, with one task per loop. */
    public void forEach(List<TopicPartition> ids, ShardWork work) {
        // The indexes of each shard form a chain, so that the cost is not that of partitions times loops.
        int[] first = new int[shards.size()];
        int[] next = new int[ids.size()];
        Arrays.fill(first, -1);
        for (int index = ids.size() - 1; index >= 0; index--) {
            int owner = indexOfShard(ids.get(index));
            next[index] = first[owner];
            first[owner] = index;
        }
        for (int owner = 0; owner < first.length; owner++) {
            PartitionShard shard = shards.get(owner);
            int start = first[owner];
            if (start >= 0) {
                shard.loop().run(() -> {
                    for (int index = start; index >= 0; index = next[index]) {
                        work.accept(shard, index);
                    }
                });
            }
        }
    }

    /**
     * Prepares every partition that this broker leads for another leader: when {@code done} runs, every in-sync replica
     * has all acknowledged records, or {@code timeoutMs} have passed.
     *
     * @param done runs on {@code loop}
     */
    public void handOver(int timeoutMs, Loop loop, Runnable done) {
        Gather.each(
                loop,
                shards,
                (PartitionShard shard, Consumer<Boolean> ready) ->
                        shard.loop().execute(() -> shard.handOver(timeoutMs, () -> ready.accept(true))),
                all -> done.run());
    }

    /** Accepts all records again in the partitions that no other broker has taken over. */
    public void keepLeading() {
        onEachShard(shard -> shard.partitions().forEach(Partition::keepLeading));
    }

    /**
     * Lets idle replicas rest; only while every live broker calls its followers.
     *
     * @param rules null wakes them all
     */
    public void allowRest(@Nullable RestRules rules) {
        onEachShard(shard -> shard.allowRest(rules, shards.size()));
    }

    /** Makes those of these followers that rest fetch again, because they have left their ISRs. */
    public void onOutOfSync(List<TopicPartition> ids) {
        forEach(ids, (shard, index) -> {
            Partition partition = shard.find(ids.get(index));
            if (partition != null) {
                partition.onOutOfSync();
            }
        });
    }

    /** Stops replicating to log directories that failed. */
    public void leaveFailedDirs() {
        onEachShard(PartitionShard::leaveFailedDirs);
    }

    /** Applies a topic's changed configuration. */
    public void configure(String topic, TopicConfig config) {
        onEachShard(shard -> shard.configure(topic, config));
    }

    /**
     * Applies changed configurations of all topics.
     *
     * @param configs returns the configuration of a topic; called on the partitions' loops
     */
    public void configure(Function<String, TopicConfig> configs) {
        onEachShard(shard -> shard.configure(configs));
    }

    private void onEachShard(Consumer<PartitionShard> action) {
        shards.forEach(shard -> shard.loop().execute(() -> action.accept(shard)));
    }
}
