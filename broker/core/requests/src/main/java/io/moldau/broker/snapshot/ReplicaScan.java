package io.moldau.broker.snapshot;

import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.Partitions;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Describes the replicas of one loop in short steps, so that requests which arrive meanwhile run between them. */
final class ReplicaScan<T> {
    /** How many replicas and rows a step handles together, at most; but it finishes a replica. */
    private static final int WORK_PER_STEP = 200;

    private final Loop loop;
    private final Iterator<Partition> remaining;
    private final Function<Partition, List<T>> description;
    private final Consumer<List<T>> done;
    private final List<T> rows = new ArrayList<>();

    private ReplicaScan(PartitionShard shard, Function<Partition, List<T>> description, Consumer<List<T>> done) {
        this.loop = shard.loop();
        this.remaining = List.copyOf(shard.partitions()).iterator();
        this.description = description;
        this.done = done;
    }

    /**
     * Describes all replicas of a broker. Any thread.
     *
     * @param description runs on the loop of the replica
     * @param done runs on {@code replyLoop}
     */
    static <T> void run(
            Partitions partitions, Function<Partition, List<T>> description, Loop replyLoop, Consumer<List<T>> done) {
        runByShard(partitions, shard -> description, replyLoop, done);
    }

    /** The same with a description for each shard, which is made on the shard's loop. */
    static <T> void runByShard(
            Partitions partitions,
            Function<PartitionShard, Function<Partition, List<T>>> descriptions,
            Loop replyLoop,
            Consumer<List<T>> done) {
        Gather.<PartitionShard, List<T>>each(
                replyLoop,
                partitions.shards(),
                (shard, described) -> shard.loop()
                        .execute(() -> new ReplicaScan<>(shard, descriptions.apply(shard), described).step()),
                shards -> {
                    List<T> all = new ArrayList<>();
                    shards.forEach(all::addAll);
                    done.accept(all);
                });
    }

    private void step() {
        int work = 0;
        while (work < WORK_PER_STEP && remaining.hasNext()) {
            List<T> described = description.apply(remaining.next());
            rows.addAll(described);
            work += 1 + described.size();
        }
        if (remaining.hasNext()) {
            loop.execute(this::step);
        } else {
            done.accept(rows);
        }
    }
}
