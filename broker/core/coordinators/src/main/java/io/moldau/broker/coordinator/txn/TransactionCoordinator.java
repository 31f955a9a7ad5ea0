package io.moldau.broker.coordinator.txn;

import io.moldau.broker.coordinator.ActiveCoordinator;
import io.moldau.broker.coordinator.Journal;
import io.moldau.broker.coordinator.TransactionalProducer;
import io.moldau.config.TransactionConfig;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The transaction coordinator of one partition of {@code __transaction_state} while this broker leads it (KIP-98).
 * Every method runs on the partition's loop and replies once, now or later, on that loop. The caller has made sure that
 * the transactional id is this partition's, and that the topics exist.
 *
 * <p>The coordinator confirms a change only when every in-sync replica has its record. A final answer without a
 * change needs a record too: a broker unaware of its successor would otherwise fence a valid producer, or take
 * the commit of an open transaction for a retry of the previous commit.
 */
public final class TransactionCoordinator implements ActiveCoordinator {

    private final TransactionStateManager transactions;
    private final TransactionCompletion completion;
    private final TransactionExpiration expiration;
    private final Consumer<Consumer<OptionalLong>> producerIds;
    private final TransactionConfig config;
    private final Loop loop;
    private final Clock clock;
    private boolean ended;

    /** @param producerIds passes a new producer id to its callback, on any thread; empty when none is available */
    TransactionCoordinator(
            TransactionalIds ids,
            Journal<TransactionRecord> journal,
            TransactionMarkerChannel markers,
            Consumer<Consumer<OptionalLong>> producerIds,
            TransactionConfig config,
            Loop loop,
            Clock clock) {
        this.transactions = new TransactionStateManager(ids, journal);
        this.completion = new TransactionCompletion(transactions, markers, loop, clock);
        this.expiration = new TransactionExpiration(transactions, completion, config, loop, clock);
        this.producerIds = producerIds;
        this.config = config;
        this.loop = loop;
        this.clock = clock;
    }

    /** Continues where the previous coordinator stopped. */
    void begin() {
        completion.begin();
        expiration.begin();
    }

    @Override
    public void end() {
        loop.assertOnLoop();
        ended = true;
        expiration.end();
        completion.end();
    }

    /**
     * Makes the caller the sole producer of a transactional id. An open transaction of the previous producer is aborted
     * first; the caller has to ask again until that is done.
     *
     * @param expected the caller's previous producer id and epoch, when it continues after an error (KIP-360); null for
     *     a new one
     * @param mayUseVersion2 whether the caller may begin its first transaction in transaction version 2
     */
    public void initProducerId(
            String id,
            int timeoutMs,
            @Nullable TransactionalProducer expected,
            boolean mayUseVersion2,
            Consumer<InitProducerIdResult> reply) {
        loop.assertOnLoop();
        TransactionMetadata current = transactions.find(id);
        if (timeoutMs <= 0 || timeoutMs > config.maxTimeoutMs()) {
            reply.accept(InitProducerIdResult.failed(ErrorCode.INVALID_TRANSACTION_TIMEOUT));
        } else if (transactions.isPending(id)) {
            reply.accept(InitProducerIdResult.failed(ErrorCode.CONCURRENT_TRANSACTIONS));
        } else if (current == null) {
            withProducerId(
                    id,
                    producerId -> TransactionMetadata.of(producerId, null, timeoutMs, clock.wallMs())
                            .withOwnEpoch(mayUseVersion2),
                    reply);
        } else if (!current.admits(expected)) {
            refuse(id, ErrorCode.PRODUCER_FENCED, reply);
        } else if (current.state().isPrepared()) {
            reply.accept(InitProducerIdResult.failed(ErrorCode.CONCURRENT_TRANSACTIONS));
        } else if (current.state() == TransactionState.ONGOING) {
            completion.decide(
                    id,
                    current.fenced(clock.wallMs()),
                    error -> reply.accept(InitProducerIdResult.failed(
                            error == ErrorCode.NONE ? ErrorCode.CONCURRENT_TRANSACTIONS : error)));
        } else if (current.needsProducerId(expected)) {
            withProducerId(
                    id,
                    producerId -> TransactionMetadata.of(producerId, expected, timeoutMs, clock.wallMs())
                            .withOwnEpoch(mayUseVersion2),
                    reply);
        } else {
            initialize(
                    id, current.initialized(expected, timeoutMs, clock.wallMs()).withOwnEpoch(mayUseVersion2), reply);
        }
    }

    private void refuse(String id, ErrorCode refusal, Consumer<InitProducerIdResult> reply) {
        transactions.confirm(id, refusal, error -> reply.accept(InitProducerIdResult.failed(error)));
    }

    private void withProducerId(
            String id, LongFunction<TransactionMetadata> next, Consumer<InitProducerIdResult> reply) {
        transactions.reserve(id);
        producerIds.accept(producerId -> loop.run(() -> {
            if (ended) {
                reply.accept(InitProducerIdResult.failed(ErrorCode.NOT_COORDINATOR));
                return;
            }
            transactions.release(id);
            if (producerId.isPresent()) {
                initialize(id, next.apply(producerId.getAsLong()), reply);
            } else {
                reply.accept(InitProducerIdResult.failed(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS));
            }
        }));
    }

    private void initialize(String id, TransactionMetadata next, Consumer<InitProducerIdResult> reply) {
        transactions.append(
                id,
                next,
                error -> reply.accept(
                        error == ErrorCode.NONE
                                ? new InitProducerIdResult(error, next.producer())
                                : InitProducerIdResult.failed(error)));
    }

    /**
     * Adds partitions to the producer's transaction, which begins with the first. While the markers of the previous
     * transaction are written, the reply waits a moment for them.
     */
    public void addPartitions(
            String id, TransactionalProducer producer, Set<TopicPartition> partitions, Consumer<ErrorCode> reply) {
        loop.assertOnLoop();
        TransactionMetadata current = transactions.find(id);
        ErrorCode refusal = check(current, producer);
        if (current == null || refusal != ErrorCode.NONE) {
            transactions.confirm(id, refusal, reply);
        } else if (current.state() == TransactionState.ONGOING
                && current.partitions().containsAll(partitions)) {
            transactions.confirm(id, ErrorCode.NONE, reply);
        } else if (current.state() != TransactionState.ONGOING
                && (transactions.isPending(id) || current.state().isPrepared())) {
            completion.awaitEnd(id, isComplete -> {
                if (isComplete) {
                    addPartitions(id, producer, partitions, reply);
                } else {
                    reply.accept(ErrorCode.CONCURRENT_TRANSACTIONS);
                }
            });
        } else {
            transactions.append(id, current.withPartitions(partitions, clock.wallMs()), reply);
        }
    }

    private static ErrorCode check(@Nullable TransactionMetadata current, TransactionalProducer producer) {
        if (current == null || current.producer().id() != producer.id()) {
            return ErrorCode.INVALID_PRODUCER_ID_MAPPING;
        }
        return current.producer().epoch() == producer.epoch() ? ErrorCode.NONE : ErrorCode.PRODUCER_FENCED;
    }

    /**
     * Checks, for a partition leader, whether partitions are in the producer's transaction (KIP-890).
     *
     * <p>A transaction with its own epoch gets the partitions that it lacks. When the transaction version is lowered, a
     * Java producer changes its protocol as it begins to commit: it sends its remaining batches in the older version,
     * although it has not added their partitions.
     *
     * @param reply receives NONE for each that is, TRANSACTION_ABORTABLE for each that is not, or one error for all
     */
    public void verifyPartitions(
            String id,
            TransactionalProducer producer,
            Set<TopicPartition> partitions,
            Consumer<Map<TopicPartition, ErrorCode>> reply) {
        loop.assertOnLoop();
        TransactionMetadata current = transactions.find(id);
        ErrorCode refusal = check(current, producer);
        if (current == null || refusal != ErrorCode.NONE) {
            transactions.confirm(id, refusal, error -> reply.accept(all(partitions, error)));
        } else if (current.hasOwnEpoch()
                && (current.state() != TransactionState.ONGOING
                        || !current.partitions().containsAll(partitions))) {
            addPartitions(id, producer, partitions, error -> reply.accept(all(partitions, error)));
        } else if (current.state().isPrepared()) {
            reply.accept(all(partitions, ErrorCode.CONCURRENT_TRANSACTIONS));
        } else if (current.partitions().containsAll(partitions)) {
            // The next coordinator must know of a partition before anything is written there. This is the path of every
            // transaction, so it appends no record.
            transactions.await(error -> reply.accept(all(partitions, error)));
        } else {
            transactions.confirm(id, ErrorCode.NONE, error -> {
                Map<TopicPartition, ErrorCode> errors = all(partitions, ErrorCode.TRANSACTION_ABORTABLE);
                errors.replaceAll(
                        (partition, absent) -> current.partitions().contains(partition) ? ErrorCode.NONE : absent);
                reply.accept(error == ErrorCode.NONE ? errors : all(partitions, error));
            });
        }
    }

    private static Map<TopicPartition, ErrorCode> all(Set<TopicPartition> partitions, ErrorCode error) {
        Map<TopicPartition, ErrorCode> errors = new HashMap<>();
        partitions.forEach(partition -> errors.put(partition, error));
        return errors;
    }

    /**
     * Commits or aborts the producer's transaction. The reply does not wait for the markers.
     *
     * <p>The caller may repeat an end of transaction version 2. Flink does so after a restore, with the epoch in its
     * checkpoint and a new producer that knows no features yet.
     */
    public void endTransaction(String id, TransactionalProducer producer, boolean commit, Consumer<ErrorCode> reply) {
        loop.assertOnLoop();
        TransactionMetadata current = transactions.find(id);
        boolean isRepeated = current != null && current.wasEndedBy(producer);
        ErrorCode refusal = isRepeated ? ErrorCode.NONE : check(current, producer);
        if (current == null || refusal != ErrorCode.NONE) {
            transactions.confirm(id, refusal, reply);
        } else if (transactions.isPending(id) || current.state().isPrepared()) {
            reply.accept(ErrorCode.CONCURRENT_TRANSACTIONS);
        } else if (current.state() == TransactionState.ONGOING || (current.hasOwnEpoch() && !isRepeated && !commit)) {
            // Even without partitions: a batch that is still in flight must not join the next transaction.
            completion.decide(id, current.prepared(commit, clock.wallMs()), reply);
        } else if (current.state() == (commit ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT)) {
            // The producer did not receive the first answer.
            transactions.confirm(id, ErrorCode.NONE, reply);
        } else {
            transactions.confirm(id, ErrorCode.INVALID_TXN_STATE, reply);
        }
    }

    /**
     * Commits or aborts the producer's transaction, and gives the producer the next epoch: nothing that it has sent
     * before can touch its next transaction (KIP-890). The reply does not wait for the markers.
     */
    public void endWithNextEpoch(
            String id, TransactionalProducer producer, boolean commit, Consumer<InitProducerIdResult> reply) {
        loop.assertOnLoop();
        TransactionMetadata current = transactions.find(id);
        // The producer did not receive the first answer.
        boolean isRepeated = current != null && current.wasEndedBy(producer);
        ErrorCode refusal = isRepeated ? ErrorCode.NONE : check(current, producer);
        if (current == null || refusal != ErrorCode.NONE) {
            refuse(id, refusal, reply);
        } else if (transactions.isPending(id) || current.state().isPrepared()) {
            reply.accept(InitProducerIdResult.failed(ErrorCode.CONCURRENT_TRANSACTIONS));
        } else if (isRepeated
                ? current.state().isCommit() == commit
                : commit && current.state().isCommit()) {
            continueAs(id, current, reply);
        } else if (!isRepeated && (current.state() == TransactionState.ONGOING || !commit)) {
            // Abort even an empty transaction: a batch of the aborted transaction may still be in flight.
            TransactionMetadata prepared = current.preparedWithNextEpoch(commit, clock.wallMs());
            completion.decide(id, prepared, error -> answerEnd(prepared, error, reply));
        } else {
            refuse(id, ErrorCode.INVALID_TXN_STATE, reply);
        }
    }

    private static void answerEnd(TransactionMetadata decided, ErrorCode error, Consumer<InitProducerIdResult> reply) {
        if (error != ErrorCode.NONE) {
            reply.accept(InitProducerIdResult.failed(error));
        } else if (decided.isExhausted()) {
            // The markers need the old producer id. The producer asks again, and gets a new one when they are written.
            reply.accept(InitProducerIdResult.failed(ErrorCode.CONCURRENT_TRANSACTIONS));
        } else {
            reply.accept(new InitProducerIdResult(ErrorCode.NONE, decided.producer()));
        }
    }

    /** Replies with the producer id and epoch for the next transaction, once the last one is complete. */
    private void continueAs(String id, TransactionMetadata current, Consumer<InitProducerIdResult> reply) {
        if (current.isExhausted()) {
            withProducerId(id, current::withProducerId, reply);
        } else {
            transactions.confirm(id, ErrorCode.NONE, error -> answerEnd(current, error, reply));
        }
    }

    /** The current metadata of a transactional id, or null if it is not known. */
    public @Nullable TransactionMetadata describe(String id) {
        loop.assertOnLoop();
        return transactions.find(id);
    }

    /** An id with its metadata. */
    public record Listed(String id, TransactionMetadata metadata) {}

    /** The transactional ids of this partition whose current metadata matches the filter. */
    public List<Listed> list(Predicate<TransactionMetadata> filter) {
        loop.assertOnLoop();
        List<Listed> listed = new ArrayList<>();
        transactions.all().forEach((id, metadata) -> {
            if (filter.test(metadata)) {
                listed.add(new Listed(id, metadata));
            }
        });
        return listed;
    }
}
