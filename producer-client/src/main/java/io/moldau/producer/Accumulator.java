package io.moldau.producer;

import io.moldau.config.ProducerConfig;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * All records that have been sent to the producer and are not completed yet, by topic and partition; on the producer's
 * loop. Bounded by the {@link MemoryBudget}, in which every record has reserved its bytes.
 */
final class Accumulator {

    private final ProducerConfig config;
    private final @Nullable Partitioner partitioner;
    private final BatchBuffers buffers;
    private final Cluster cluster;
    private final MemoryBudget budget;
    private final RandomGenerator random;
    private final Map<String, TopicRecords> topics = new HashMap<>();

    /** Queues with batches, the least recently served first. */
    private final Set<PartitionQueue> active = new LinkedHashSet<>();

    Accumulator(
            ProducerConfig config,
            @Nullable Partitioner partitioner,
            BatchBuffers buffers,
            Cluster cluster,
            MemoryBudget budget,
            RandomGenerator random) {
        this.config = config;
        this.partitioner = partitioner;
        this.buffers = buffers;
        this.cluster = cluster;
        this.budget = budget;
        this.random = random;
    }

    void add(PendingRecord record) {
        TopicRecords topic = topics.get(record.topic());
        if (topic == null) {
            topic = newTopic(record.topic());
            topics.put(record.topic(), topic);
        }
        topic.add(record);
    }

    /** Queues the records that waited for metadata, as far as it has arrived. */
    void placeWaiting() {
        topics.values().forEach(TopicRecords::placeWaiting);
    }

    /** Fails records whose topic or partition was not found within {@code max.block.ms}. */
    void expireUnplaced(long nowMs) {
        topics.values().forEach(topic -> topic.expire(nowMs - config.maxBlockMs(), config.maxBlockMs()));
    }

    /** Fails the records that wait for metadata. */
    void failUnplaced(ProduceException cause) {
        topics.values().forEach(topic -> topic.failAll(cause));
    }

    /** When the next record without a partition times out; {@link Long#MAX_VALUE} if there is none. */
    long nextUnplacedDeadlineMs() {
        long oldest = Long.MAX_VALUE;
        for (TopicRecords topic : topics.values()) {
            oldest = Math.min(oldest, topic.oldestUnplacedMs());
        }
        return oldest == Long.MAX_VALUE ? oldest : oldest + config.maxBlockMs();
    }

    /** A copy of the queues that have batches, in the order in which they should be served. */
    List<PartitionQueue> activeQueues() {
        return new ArrayList<>(active);
    }

    /** Moves this queue behind the others. */
    void moveToBack(PartitionQueue queue) {
        active.remove(queue);
        active.add(queue);
    }

    /** Removes queues without batches until they get some. */
    void dropIdle() {
        active.removeIf(PartitionQueue::isIdle);
    }

    /** Futures that are all complete when every record taken so far has its result. */
    List<CompletableFuture<Void>> unfinished() {
        List<CompletableFuture<Void>> ends = new ArrayList<>();
        topics.values().forEach(topic -> topic.forEachDelivery(delivery -> ends.add(delivery.ended())));
        for (PartitionQueue queue : active) {
            queue.waiting().forEach(batch -> ends.add(batch.ended()));
            queue.inFlight().forEach(batch -> ends.add(batch.ended()));
        }
        return ends;
    }

    /**
     * Fails all records. Batches in flight keep their places, as their responses decide on the next sequence
     * numbers.
     */
    void abandon(ProduceException cause) {
        failUnplaced(cause);
        for (PartitionQueue queue : active) {
            for (ProducerBatch batch : new ArrayList<>(queue.waiting())) {
                queue.remove(batch);
                fail(batch, cause);
            }
            queue.inFlight().forEach(batch -> fail(batch, cause));
        }
    }

    private static void fail(ProducerBatch batch, ProduceException cause) {
        if (!batch.isDone()) {
            batch.fail(cause);
        }
    }

    /** Fails all records: nothing will be sent any more. */
    void failAll(ProduceException cause) {
        failUnplaced(cause);
        for (PartitionQueue queue : active) {
            List<ProducerBatch> batches = new ArrayList<>(queue.waiting());
            batches.addAll(queue.inFlight());
            for (ProducerBatch batch : batches) {
                queue.remove(batch);
                fail(batch, cause);
            }
        }
        active.clear();
    }

    private TopicRecords newTopic(String topic) {
        BuiltInPartitioner builtIn = new BuiltInPartitioner(random, config.batchBytes(), config.ignoreKeys());
        return new TopicRecords(topic, cluster, partitioner, builtIn, budget, this::newQueue, active::add);
    }

    private PartitionQueue newQueue(TopicPartition partition) {
        return new PartitionQueue(
                partition, config.idempotent(), config.transactionalId() != null, config.batchBytes(), buffers, budget);
    }
}
