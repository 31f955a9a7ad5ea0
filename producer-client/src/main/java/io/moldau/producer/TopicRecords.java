package io.moldau.producer;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The records of one topic that have no result yet; on the producer's loop. A record waits here until the topic's
 * partitions are known, then joins its partition's queue.
 */
final class TopicRecords {
    private final String topic;
    private final Cluster cluster;
    private final @Nullable Partitioner partitioner;
    private final BuiltInPartitioner builtIn;
    private final MemoryBudget budget;
    private final Function<TopicPartition, PartitionQueue> newQueue;
    private final Consumer<PartitionQueue> onActive;
    private final List<PartitionQueue> queues = new ArrayList<>();
    private final Deque<PendingRecord> unplaced = new ArrayDeque<>();

    /** No waiting record is for a partition below this one, so later records for those partitions keep their order. */
    private int lowestUnplaced = Integer.MAX_VALUE;

    /** @param onActive receives each idle queue that gets a record */
    TopicRecords(
            String topic,
            Cluster cluster,
            @Nullable Partitioner partitioner,
            BuiltInPartitioner builtIn,
            MemoryBudget budget,
            Function<TopicPartition, PartitionQueue> newQueue,
            Consumer<PartitionQueue> onActive) {
        this.topic = topic;
        this.cluster = cluster;
        this.partitioner = partitioner;
        this.builtIn = builtIn;
        this.budget = budget;
        this.newQueue = newQueue;
        this.onActive = onActive;
    }

    void add(PendingRecord record) {
        if (!place(record)) {
            unplaced.add(record);
        }
    }

    /** Queues the waiting records whose partition is known now; fails them if the topic has a permanent error. */
    void placeWaiting() {
        ErrorCode refusal = unplaced.isEmpty() ? null : cluster.refusal(topic);
        if (refusal != null) {
            fail(record -> true, ProduceException.refused(refusal, "topic " + topic + ": " + refusal.message()));
            return;
        }
        lowestUnplaced = Integer.MAX_VALUE;
        unplaced.removeIf(this::place);
    }

    /** Fails the records that were sent before this time and still have no partition. */
    void expire(long sentBeforeMs, long waitedMs) {
        if (oldestUnplacedMs() > sentBeforeMs) {
            return;
        }
        fail(
                record -> record.delivery().sentAtMs() <= sentBeforeMs,
                ProduceException.of(
                        ProduceException.Reason.NO_METADATA,
                        "no metadata of topic " + topic + " or its requested partition after " + waitedMs + " ms"));
    }

    /** Fails every record without a partition. */
    void failAll(ProduceException cause) {
        fail(record -> true, cause);
    }

    /** When the oldest record without a partition was sent; {@link Long#MAX_VALUE} if all have one. */
    long oldestUnplacedMs() {
        PendingRecord oldest = unplaced.peek();
        return oldest == null ? Long.MAX_VALUE : oldest.delivery().sentAtMs();
    }

    void forEachDelivery(Consumer<Delivery> consumer) {
        unplaced.forEach(record -> consumer.accept(record.delivery()));
    }

    /**
     * Queues the record for its partition, unless that does not exist or an earlier record may wait for the same one.
     * Returns whether the record need not wait: it is queued, or its partitioner has failed.
     */
    private boolean place(PendingRecord record) {
        int partitions = cluster.partitionCount(topic);
        int partition;
        try {
            partition = partitionOf(record, partitions);
        } catch (ProduceException e) {
            record.fail(budget, e);
            return true;
        }
        if (partitions > 0 && partition >= partitions) {
            cluster.refresh(topic);
        }
        if (partition >= partitions || partition >= lowestUnplaced) {
            lowestUnplaced = Math.min(lowestUnplaced, partition);
            return false;
        }
        while (queues.size() <= partition) {
            queues.add(newQueue.apply(new TopicPartition(topic, queues.size())));
        }
        PartitionQueue queue = queues.get(partition);
        if (queue.isIdle()) {
            onActive.accept(queue);
        }
        queue.append(record);
        return true;
    }

    /** The requested or chosen partition; the lowest possible one while the topic's partitions are unknown. */
    private int partitionOf(PendingRecord record, int partitions) {
        Integer requested = record.partition();
        if (requested != null) {
            return requested;
        }
        if (partitions == 0) {
            return 0;
        }
        int chosen = partitioner == null ? Partitioner.BUILT_IN : ask(partitioner, record, partitions);
        return chosen != Partitioner.BUILT_IN
                ? chosen
                : builtIn.choose(
                        record.keyBuffer(),
                        record.delivery().reservedUnits() * MemoryBudget.UNIT_BYTES,
                        partitions,
                        () -> withLeader(partitions));
    }

    private int ask(Partitioner own, PendingRecord record, int partitions) {
        int chosen;
        try {
            chosen = own.partition(topic, record.key(), record.value(), partitions);
        } catch (Throwable e) {
            throw new ProduceException(
                    ProduceException.Reason.SERIALIZATION, "the partitioner failed for topic " + topic, null, e);
        }
        if (chosen != Partitioner.BUILT_IN && (chosen < 0 || chosen >= partitions)) {
            throw ProduceException.of(
                    ProduceException.Reason.SERIALIZATION,
                    "the partitioner chose " + chosen + ", but topic " + topic + " has " + partitions + " partitions");
        }
        return chosen;
    }

    private int[] withLeader(int partitions) {
        int[] found = new int[partitions];
        int count = 0;
        for (int partition = 0; partition < partitions; partition++) {
            if (cluster.leader(new TopicPartition(topic, partition)) != Cluster.NO_LEADER) {
                found[count++] = partition;
            }
        }
        return Arrays.copyOf(found, count);
    }

    private void fail(Predicate<PendingRecord> which, ProduceException cause) {
        for (Iterator<PendingRecord> records = unplaced.iterator(); records.hasNext(); ) {
            PendingRecord record = records.next();
            if (which.test(record)) {
                records.remove();
                record.fail(budget, cause);
            }
        }
        if (unplaced.isEmpty()) {
            lowestUnplaced = Integer.MAX_VALUE;
        }
    }
}
