package io.moldau.broker.partition;

import io.moldau.broker.log.Log;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.runtime.Loop;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Holds back batches that would begin a transaction in this partition until the transaction's coordinator confirms that
 * the partition is part of it (KIP-890). Owned by the partition's loop; bounded by the unanswered requests that
 * connections may have.
 */
final class VerificationGuard {

    /** How many producers with a refused first batch are remembered. */
    private static final int MAX_REFUSED = 1_000;

    private final Log log;
    private final Loop loop;
    private final RecordBatch header = new RecordBatch();
    private final Map<Producer, PendingVerification> pending = new LinkedHashMap<>(0);

    /** By producer, the first sequence number that was refused: no later one may be appended in its place. */
    private final Map<Producer, Integer> refusedSequences = new LinkedHashMap<>(0);

    VerificationGuard(Log log, Loop loop) {
        this.log = log;
        this.loop = loop;
    }

    /** The placeholder for offset commits, which have no sequence number; no batch has a higher one. */
    private static final int NO_SEQUENCE = Integer.MAX_VALUE;

    /** Sequence numbers begin again with each epoch, and the coordinator may accept one epoch and refuse another. */
    private record Producer(long id, short epoch) {}

    /** The batches that wait for one answer of the coordinator. */
    private static final class PendingVerification {
        private final int firstSequence;
        private final boolean hasEpochPerTransaction;
        private final List<Consumer<ErrorCode>> batches = new ArrayList<>(1);

        /** Whether a transaction of the producer has ended since the coordinator was asked. */
        private boolean outdated;

        PendingVerification(int firstSequence, boolean hasEpochPerTransaction) {
            this.firstSequence = firstSequence;
            this.hasEpochPerTransaction = hasEpochPerTransaction;
        }
    }

    /**
     * Whether a batch would begin a transaction here, so that {@link #verify} must follow.
     *
     * @param records as received, not validated yet
     */
    boolean mustVerify(ByteBuffer records) {
        if (records.remaining() < RecordBatch.HEADER_SIZE) {
            return false;
        }
        header.wrap(records, records.position());
        return header.magic() == RecordBatch.MAGIC_V2
                && header.isTransactional()
                && header.hasProducerId()
                && !log.producers().isInTransaction(header.producerId(), header.producerEpoch());
    }

    /**
     * Verifies the batch last passed to {@link #mustVerify}. A producer's batches pass in the order of
     * their arrival.
     *
     * @param callback receives NONE or the reason for a refusal, on this loop, once, now or later
     */
    void verify(TransactionCheck check, Consumer<ErrorCode> callback) {
        Producer producer = new Producer(header.producerId(), header.producerEpoch());
        Integer missing = refusedSequences.get(producer);
        // The log itself finds a gap in the sequence numbers of a producer that it knows.
        if (missing != null
                && header.baseSequence() > missing
                && !log.producers().knows(producer.id())) {
            callback.accept(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
            return;
        }
        hold(producer, header.baseSequence(), check, callback);
    }

    /**
     * Verifies offsets that a group commits in a producer's transaction, and that are appended to this partition next.
     *
     * @param callback as for a batch
     */
    void verifyOffsets(long producerId, short epoch, TransactionCheck check, Consumer<ErrorCode> callback) {
        hold(new Producer(producerId, epoch), NO_SEQUENCE, check, callback);
    }

    private void hold(Producer producer, int firstSequence, TransactionCheck check, Consumer<ErrorCode> callback) {
        PendingVerification waiting = pending.get(producer);
        if (waiting != null) {
            waiting.batches.add(callback);
            return;
        }
        PendingVerification first = new PendingVerification(firstSequence, check.hasEpochPerTransaction());
        first.batches.add(callback);
        pending.put(producer, first);
        check.verify(producer.id(), producer.epoch(), answer -> loop.run(() -> onAnswer(producer, first, answer)));
    }

    private void onAnswer(Producer producer, PendingVerification batches, ErrorCode answer) {
        // Otherwise the batches were dismissed, and the answer may be about a transaction that has ended at another
        // leader.
        if (pending.remove(producer, batches)) {
            boolean outdated = batches.outdated && answer == ErrorCode.NONE;
            complete(producer, batches, outdated ? ErrorCode.INVALID_TXN_STATE : answer);
        }
    }

    private void complete(Producer producer, PendingVerification batches, ErrorCode error) {
        if (error == ErrorCode.NONE) {
            refusedSequences.remove(producer);
        } else {
            if (refusedSequences.size() == MAX_REFUSED) {
                refusedSequences.remove(refusedSequences.keySet().iterator().next());
            }
            refusedSequences.put(producer, batches.firstSequence);
        }
        batches.batches.forEach(callback -> callback.accept(error));
    }

    /**
     * A transaction has ended: an answer on its way may be about that one, and not about the one that a held batch
     * belongs to. With transaction version 2, the marker carries the epoch of the next transaction.
     */
    void onMarker(TransactionMarker end) {
        pending.forEach((producer, batches) -> {
            int lastOutdated = end.producerEpoch() - (batches.hasEpochPerTransaction || end.hasNextEpoch() ? 1 : 0);
            batches.outdated |= producer.id() == end.producerId() && producer.epoch() <= lastOutdated;
        });
    }

    /**
     * Refuses all held batches: this replica does not lead any more, so the markers that end their transactions go to
     * another broker.
     */
    void refuseAll() {
        Map<Producer, PendingVerification> dismissed = new LinkedHashMap<>(pending);
        pending.clear();
        dismissed.forEach((producer, batches) -> complete(producer, batches, ErrorCode.NOT_LEADER_OR_FOLLOWER));
    }

    /** Whether a new guard would decide the same. */
    boolean isBlank() {
        return pending.isEmpty()
                && refusedSequences.keySet().stream()
                        .allMatch(each -> log.producers().knows(each.id()));
    }
}
