package io.moldau.broker.coordinator.txn;

import io.moldau.broker.coordinator.TransactionalProducer;
import io.moldau.protocol.api.TopicPartition;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's state for a transactional id. Immutable: each method with a {@code nowMs} parameter returns the
 * metadata after one transition, and the caller has made sure that the transition is allowed.
 *
 * @param producer the one producer that may use the id
 * @param previous the producer id and epoch before the last epoch bump, by InitProducerId (KIP-360) or by EndTxn
 *     (KIP-890); used to recognise a retry of that request. Null if there is none. It survives a change of coordinator
 *     only in the second case
 * @param timeoutMs how long a transaction may last
 * @param partitions the partitions of the open transaction
 * @param startMs wall time when the last transaction began, −1 before the producer's first
 * @param updateMs wall time of the last transition
 * @param hasOwnEpoch whether the open or the next transaction may be of version 2 (KIP-890). No other transaction has
 *     had the producer's epoch then, so every batch with that epoch is part of this one
 */
public record TransactionMetadata(
        TransactionalProducer producer,
        @Nullable TransactionalProducer previous,
        int timeoutMs,
        TransactionState state,
        Set<TopicPartition> partitions,
        long startMs,
        long updateMs,
        boolean hasOwnEpoch) {

    private static final long NEVER = -1;

    /**
     * Producers never get the highest epoch, so that the coordinator can always raise theirs to abort a transaction.
     */
    static final short LAST_EPOCH = Short.MAX_VALUE - 1;

    /** The metadata of an id whose producer has a new producer id. */
    static TransactionMetadata of(
            long producerId, @Nullable TransactionalProducer previous, int timeoutMs, long nowMs) {
        return initialized(new TransactionalProducer(producerId, (short) 0), previous, timeoutMs, nowMs);
    }

    private static TransactionMetadata initialized(
            TransactionalProducer producer, @Nullable TransactionalProducer previous, int timeoutMs, long nowMs) {
        return new TransactionMetadata(
                producer, previous, timeoutMs, TransactionState.EMPTY, Set.of(), NEVER, nowMs, false);
    }

    /** The same state, for a producer that has just been initialized. */
    TransactionMetadata withOwnEpoch(boolean isOwn) {
        return new TransactionMetadata(producer, previous, timeoutMs, state, partitions, startMs, updateMs, isOwn);
    }

    /**
     * Whether a caller may initialize the id: a new producer always may, and a producer that sends its id and epoch
     * must not have been fenced. A retry is refused once the new epoch is in use.
     *
     * @param expected the caller's previous producer id and epoch, or null for a new one
     */
    boolean admits(@Nullable TransactionalProducer expected) {
        return expected == null || expected.equals(producer) || expected.equals(previous);
    }

    /** Whether the next initialization needs a new producer id, as there is no epoch left. */
    boolean needsProducerId(@Nullable TransactionalProducer expected) {
        return isExhausted() || (producer.epoch() >= LAST_EPOCH && (expected == null || expected.equals(producer)));
    }

    /** Bumps the producer epoch, unless the request is a retry. */
    TransactionMetadata initialized(@Nullable TransactionalProducer expected, int newTimeoutMs, long nowMs) {
        return expected != null && expected.equals(previous)
                ? initialized(producer, previous, newTimeoutMs, nowMs)
                : initialized(nextEpoch(), expected, newTimeoutMs, nowMs);
    }

    /** Whether the end of the last transaction bumped the epoch from {@code previous} to {@code producer}. */
    boolean hasEndedWithNextEpoch() {
        return previous != null && state.isDecided();
    }

    /** Whether a caller repeats the request whose end of the last transaction bumped its epoch. */
    boolean wasEndedBy(TransactionalProducer caller) {
        return hasEndedWithNextEpoch() && caller.equals(previous);
    }

    /** Whether the next transaction needs a new producer id, as the last one has ended with the highest epoch. */
    boolean isExhausted() {
        return producer.epoch() == Short.MAX_VALUE;
    }

    private TransactionalProducer nextEpoch() {
        return new TransactionalProducer(producer.id(), (short) Math.min(producer.epoch() + 1, Short.MAX_VALUE));
    }

    /** Adds partitions, and begins a transaction if none is open. */
    TransactionMetadata withPartitions(Set<TopicPartition> added, long nowMs) {
        // Sorted: two runs with the same input write the same records.
        Set<TopicPartition> all = new TreeSet<>(partitions);
        all.addAll(added);
        long beganMs = state == TransactionState.ONGOING ? startMs : nowMs;
        return new TransactionMetadata(
                producer,
                null,
                timeoutMs,
                TransactionState.ONGOING,
                Collections.unmodifiableSet(all),
                beganMs,
                nowMs,
                hasOwnEpoch);
    }

    /** The producer has ended its transaction. */
    TransactionMetadata prepared(boolean commit, long nowMs) {
        TransactionState decided = commit ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT;
        return new TransactionMetadata(producer, null, timeoutMs, decided, partitions, startMs, nowMs, false);
    }

    /**
     * Like {@link #prepared}, but bumps the epoch, so that no delayed request can affect the next transaction
     * (KIP-890).
     */
    TransactionMetadata preparedWithNextEpoch(boolean commit, long nowMs) {
        return prepared(commit, nowMs).withProducer(nextEpoch());
    }

    /** The producer goes on under a new producer id. */
    TransactionMetadata withProducerId(long producerId) {
        return new TransactionMetadata(
                new TransactionalProducer(producerId, (short) 0),
                previous,
                timeoutMs,
                state,
                partitions,
                startMs,
                updateMs,
                hasOwnEpoch);
    }

    private TransactionMetadata withProducer(TransactionalProducer next) {
        return new TransactionMetadata(next, producer, timeoutMs, state, partitions, startMs, updateMs, true);
    }

    /** The coordinator aborts the transaction, and the producer is fenced by a higher epoch. */
    TransactionMetadata fenced(long nowMs) {
        return new TransactionMetadata(
                nextEpoch(), null, timeoutMs, TransactionState.PREPARE_ABORT, partitions, startMs, nowMs, false);
    }

    /** Every partition has the marker. */
    TransactionMetadata completed(long nowMs) {
        TransactionState next = state.isCommit() ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT;
        return new TransactionMetadata(producer, previous, timeoutMs, next, Set.of(), startMs, nowMs, hasOwnEpoch);
    }
}
