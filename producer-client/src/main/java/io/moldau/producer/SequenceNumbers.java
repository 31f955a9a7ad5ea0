package io.moldau.producer;

import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.Sequences;

/**
 * The sequence numbers of one partition's batches, by which its leader detects duplicates and gaps (KIP-98); on the
 * producer's loop.
 *
 * <p>After a gap (a batch failed, or the leader lost its producer state) a new epoch starts from 0, as KIP-360 allows a
 * producer without transactions. Leaders keep epochs for each partition, so each partition has its own epoch here, and
 * a gap in one does not affect the others. A transactional producer has one epoch, which its coordinator renews.
 */
final class SequenceNumbers {
    private long producerId = RecordBatch.NO_PRODUCER_ID;
    private short epoch = RecordBatch.NO_PRODUCER_EPOCH;
    private int next;
    private boolean gap;
    private boolean confirmed;

    long producerId() {
        return producerId;
    }

    short epoch() {
        return epoch;
    }

    /** The sequence number of the next new batch, which has this many records. */
    int take(int recordCount) {
        int sequence = next;
        next = Sequences.plus(next, recordCount);
        return sequence;
    }

    /** Whether new batches have to wait for {@link #startOver}. */
    boolean hasGap() {
        return gap;
    }

    /** Notes that there will be a gap, or that the leader expects another number. */
    void markGap() {
        gap = true;
    }

    /** Notes that the leader has accepted a batch, and will detect a gap after it. */
    void confirm() {
        confirmed = true;
    }

    /** Whether the leader has accepted a batch of this epoch. Until then it accepts any sequence number. */
    boolean isConfirmed() {
        return confirmed;
    }

    /** Whether new batches can be numbered under this id. */
    boolean isUsable(Cluster.Assigned id) {
        return !gap && producerId == id.producerId() && epoch >= id.epoch();
    }

    /**
     * Begins a new epoch, or the first one of a new id. No batch with numbers may be in flight.
     *
     * @return false if this id has no epoch left
     */
    boolean startOver(Cluster.Assigned id) {
        boolean sameId = producerId == id.producerId();
        if (sameId && epoch == Short.MAX_VALUE) {
            return false;
        }
        epoch = sameId ? (short) Math.max(epoch + 1, id.epoch()) : id.epoch();
        producerId = id.producerId();
        next = 0;
        gap = false;
        confirmed = false;
        return true;
    }
}
