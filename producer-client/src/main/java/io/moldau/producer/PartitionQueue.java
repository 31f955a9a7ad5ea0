package io.moldau.producer;

import io.moldau.producer.ProducerBatch.WriteStatus;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.record.Codecs;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The batches of one partition in the order of their records; on the producer's loop. A batch waits, is in flight,
 * waits again if it has to be retried, and is removed when its records are delivered or have failed.
 *
 * <p>An idempotent producer keeps the order like this: batches are sent in order, at most five from the first one
 * without a response on, because leaders remember five; but until the leader has confirmed the first batch of a
 * producer epoch, only that one. A batch that has to be retried, and those after it, are sent one at a time. After a
 * gap in the sequence numbers, only batches that may be in the log are sent, with the numbers they have; when there are
 * none left, the others get new numbers.
 */
final class PartitionQueue {
    /** How many of a producer's last batches a leader remembers. */
    static final int MAX_IN_FLIGHT_IDEMPOTENT = 5;

    private final TopicPartition partition;
    private final boolean idempotent;
    private final boolean transactional;
    private final int batchBytes;
    private final BatchBuffers builders;
    private final MemoryBudget budget;
    private final CompressionRatio ratio = new CompressionRatio();
    private final NavigableMap<Long, ProducerBatch> waiting = new TreeMap<>();
    private final NavigableMap<Long, ProducerBatch> inFlight = new TreeMap<>();
    private final SequenceNumbers sequences = new SequenceNumbers();

    /** The last waiting batch, while it may take more records. */
    private @Nullable ProducerBatch filling;

    private long recordsSoFar;
    private long batchesSent;
    private int lastBatchBytes;

    /**
     * @param batchBytes the desired size of batches when they are sent
     * @param builders creates the builders of batches
     */
    PartitionQueue(
            TopicPartition partition,
            boolean idempotent,
            boolean transactional,
            int batchBytes,
            BatchBuffers builders,
            MemoryBudget budget) {
        this.partition = partition;
        this.idempotent = idempotent;
        this.transactional = transactional;
        this.batchBytes = batchBytes;
        this.builders = builders;
        this.budget = budget;
    }

    TopicPartition partition() {
        return partition;
    }

    SequenceNumbers sequences() {
        return sequences;
    }

    void append(PendingRecord record) {
        if (filling == null || !filling.tryAppend(record)) {
            ProducerBatch batch = new ProducerBatch(
                    partition,
                    recordsSoFar,
                    record.delivery().sentAtMs(),
                    builders.begin(lastBatchBytes, ratio.uncompressedBytes(batchBytes)),
                    budget,
                    transactional);
            if (!batch.tryAppend(record)) {
                record.fail(
                        budget,
                        ProduceException.of(
                                ProduceException.Reason.TOO_LARGE, "the record is larger than any batch can be"));
                return;
            }
            waiting.put(batch.firstRecord(), batch);
            filling = batch;
        }
        recordsSoFar++;
    }

    boolean isIdle() {
        return waiting.isEmpty() && inFlight.isEmpty();
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /** The batch that has waited longest; only if a batch waits. */
    ProducerBatch firstWaiting() {
        return waiting.firstEntry().getValue();
    }

    Collection<ProducerBatch> waiting() {
        return waiting.values();
    }

    Collection<ProducerBatch> inFlight() {
        return inFlight.values();
    }

    /**
     * The batch to send next, whether or not it is ready yet, or null if responses must arrive first.
     *
     * @param maxInFlight how many batches may be in flight if their order does not matter
     */
    @Nullable
    ProducerBatch next(int maxInFlight) {
        if (waiting.isEmpty()) {
            return null;
        }
        if (sequences.hasGap()) {
            return inFlight.isEmpty() ? firstUncertain() : null;
        }
        ProducerBatch head = waiting.firstEntry().getValue();
        if (!idempotent) {
            return inFlight.size() < maxInFlight ? head : null;
        }
        boolean alone = head.attempts() > 0 || isRetrying() || !sequences.isConfirmed();
        int window = alone ? 1 : Math.min(maxInFlight, MAX_IN_FLIGHT_IDEMPOTENT);
        return sentSinceOldestUnanswered() < window ? head : null;
    }

    /**
     * How many batches a leader may have had to remember since the first one in flight. This is not the number in
     * flight: after a change of leader, later batches may get their responses first.
     */
    private long sentSinceOldestUnanswered() {
        return inFlight.isEmpty()
                ? 0
                : batchesSent - inFlight.firstEntry().getValue().sendNumber();
    }

    /**
     * Whether a retried batch is in flight: batches sent after it could displace it from those that the leader
     * remembers.
     */
    private boolean isRetrying() {
        return !inFlight.isEmpty() && inFlight.firstEntry().getValue().attempts() > 1;
    }

    /** Whether another batch waits behind this one, which then gets no more records. */
    boolean hasBatchAfter(ProducerBatch batch) {
        return waiting.lastKey() > batch.firstRecord();
    }

    /** Moves a batch to those in flight, and numbers it if that is necessary. The caller sends it. */
    void markInFlight(ProducerBatch batch, Codecs codecs) {
        removeWaiting(batch);
        inFlight.put(batch.firstRecord(), batch);
        if (idempotent && !batch.hasSequence()) {
            batch.assignSequence(
                    codecs, sequences.producerId(), sequences.epoch(), sequences.take(batch.recordCount()));
        }
        if (batch.attempts() == 0) {
            lastBatchBytes = batch.uncompressedBytes();
            ratio.observe(lastBatchBytes, batch.bytes(codecs).remaining());
        }
        batch.markSent(batchesSent++);
    }

    /** Removes a batch permanently. */
    void remove(ProducerBatch batch) {
        inFlight.remove(batch.firstRecord());
        removeWaiting(batch);
    }

    private void removeWaiting(ProducerBatch batch) {
        waiting.remove(batch.firstRecord());
        if (batch == filling) {
            filling = null;
        }
    }

    /** Puts a batch back in its place, to be retried. */
    void putBack(ProducerBatch batch) {
        inFlight.remove(batch.firstRecord());
        waiting.put(batch.firstRecord(), batch);
    }

    /** Replaces a batch by the pieces into which it was split. */
    void replace(ProducerBatch batch, List<ProducerBatch> pieces) {
        inFlight.remove(batch.firstRecord());
        pieces.forEach(this::putBack);
    }

    /** Whether an earlier batch has no result yet: then the leader may lack sequence numbers before this batch. */
    boolean hasUnansweredBefore(ProducerBatch batch) {
        return inFlight.lowerKey(batch.firstRecord()) != null || waiting.lowerKey(batch.firstRecord()) != null;
    }

    /**
     * Prepares the numbering of new batches, and begins a new epoch if that is necessary and safe.
     *
     * @return false if the batches of this partition have to wait for a new producer id
     */
    boolean prepareSequences(Cluster.Assigned id, ProducerIds ids) {
        if (sequences.isUsable(id)) {
            return true;
        }
        if (!inFlight.isEmpty() || firstUncertain() != null) {
            // Batches that have numbers may still be sent with them.
            sequences.markGap();
            return true;
        }
        if (!sequences.startOver(id)) {
            ids.renew(id.producerId());
            return false;
        }
        waiting.values().forEach(ProducerBatch::clearSequence);
        return true;
    }

    private @Nullable ProducerBatch firstUncertain() {
        for (ProducerBatch batch : waiting.values()) {
            if (batch.writeStatus() == WriteStatus.UNCERTAIN) {
                return batch;
            }
        }
        return null;
    }
}
