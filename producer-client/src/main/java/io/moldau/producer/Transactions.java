package io.moldau.producer;

import io.moldau.producer.Cluster.Assigned;
import io.moldau.producer.ProduceException.Reason;
import io.moldau.protocol.api.ConsumerGroupMetadata;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transactions of a producer, one after the other (KIP-98); on the producer's loop.
 *
 * <p>A record that fails leaves a gap, so its transaction can only be aborted. After an abort the producer has a new
 * epoch: partitions then accept sequence numbers from 0, and reject late requests of the aborted transaction. Where
 * every broker supports KIP-890, a commit bumps the epoch as well.
 */
final class Transactions {

    private static final Logger LOG = LoggerFactory.getLogger(Transactions.class);

    private enum Phase {
        /** No producer id yet. */
        NEW,
        /** Between two transactions. */
        READY,
        OPEN,
        COMMITTING,
        ABORTING,
        /** Another producer with the same transactional id has started. */
        FENCED
    }

    /** The operations of the {@link Sender} that transactions need. */
    interface Records {

        /** Sends everything without lingering; completes when every record has completed or failed. */
        CompletableFuture<Void> flush();

        /** Fails every record; requests that are in flight stay so. */
        void abandon(ProduceException cause);

        /** Whether a request with records is in flight. */
        boolean isInFlight();

        /** Sends what can be sent now. */
        void run();
    }

    private final TransactionCoordinator coordinator;
    private final Records records;
    private final Loop loop;
    private final RetryingRequests requests;
    private final TransactionParticipants participants;
    private Phase phase = Phase.NEW;
    private @Nullable Assigned id;

    /** Why the open transaction can only be aborted. */
    private @Nullable ProduceException failure;

    /** The phase transition in progress. */
    private CompletableFuture<Void> step = CompletableFuture.completedFuture(null);

    /** Runs when nothing of the transaction is in flight any more. */
    private @Nullable Runnable onSettled;

    /** @param backoffMs the delay before a retry, by the number of failures in a row */
    Transactions(TransactionCoordinator coordinator, Records records, Loop loop, IntToLongFunction backoffMs) {
        this.coordinator = coordinator;
        this.records = records;
        this.loop = loop;
        this.requests = new RetryingRequests(loop, backoffMs);
        this.participants =
                new TransactionParticipants(coordinator, requests, this::isActive, this::fail, records::run);
    }

    /** Gets a producer id; the coordinator then refuses every earlier producer with the same transactional id. */
    CompletableFuture<Void> init() {
        if (phase == Phase.FENCED) {
            return failed(ProduceException.fenced());
        }
        if (phase == Phase.NEW && step.isDone()) {
            step = new CompletableFuture<>();
            renewId(step);
        }
        return phase == Phase.NEW ? step : CompletableFuture.completedFuture(null);
    }

    CompletableFuture<Void> begin() {
        return init().thenCompose(ready -> {
            if (phase != Phase.READY) {
                return failed(new IllegalStateException("a transaction is open: commit or abort it first"));
            }
            phase = Phase.OPEN;
            participants.begin();
            return CompletableFuture.completedFuture(null);
        });
    }

    /** Whether records may be sent. */
    boolean isOpen() {
        return phase == Phase.OPEN && failure == null;
    }

    /** Why {@link #isOpen} is false. */
    ProduceException refusal() {
        ProduceException cause = failure;
        return phase == Phase.FENCED
                ? ProduceException.fenced()
                : cause != null
                        ? ProduceException.aborted(cause)
                        : ProduceException.of(Reason.ABORTED, "no transaction is open: begin one before sending");
    }

    /** The id for batches of a partition; null until the coordinator knows that the partition takes part. */
    @Nullable
    Assigned idFor(TopicPartition partition) {
        return isActive() && participants.admit(id(), partition) ? id : null;
    }

    private boolean isActive() {
        return (phase == Phase.OPEN || phase == Phase.COMMITTING) && failure == null;
    }

    /** Adds the offsets of a group to the transaction: they are committed with it. */
    CompletableFuture<Void> sendOffsets(ConsumerGroupMetadata group, Map<TopicPartition, Long> offsets) {
        if (!isOpen()) {
            return failed(refusal());
        }
        step = participants.sendOffsets(id(), group, offsets);
        return step;
    }

    /** Notes that a record of the transaction failed, or could not be sent. */
    void fail(ProduceException cause) {
        if (isActive()) {
            LOG.info("The transaction can only be aborted: {}", cause.getMessage());
            failure = cause;
            // Later: the code that reports the failure may be in the middle of a walk over the records.
            loop.execute(() -> {
                if (failure == cause) {
                    records.abandon(ProduceException.aborted(cause));
                }
            });
        }
    }

    /**
     * Commits when every record has been written; fails if one was not, and the transaction can only be aborted then.
     */
    CompletableFuture<Void> commit() {
        if (phase == Phase.COMMITTING) {
            return step;
        }
        if (phase != Phase.OPEN) {
            return failed(refusal());
        }
        phase = Phase.COMMITTING;
        CompletableFuture<Void> committed = new CompletableFuture<>();
        step = committed;
        CompletableFuture<?> unused = records.flush().thenRun(() -> {
            onSettled = () -> endCommit(committed);
            onInFlightChanged();
        });
        return committed;
    }

    private void endCommit(CompletableFuture<Void> committed) {
        if (failure != null) {
            refuseCommit(committed, failure);
        } else if (participants.isEmpty()) {
            finish(committed);
        } else {
            requestNextEpoch(done -> coordinator.end(id(), true, done), error -> {
                if (error == ErrorCode.NONE) {
                    finish(committed);
                } else {
                    refuseCommit(committed, ProduceException.refused("the coordinator refuses to commit", error));
                }
            });
        }
    }

    private void refuseCommit(CompletableFuture<Void> committed, ProduceException cause) {
        phase = Phase.OPEN;
        failure = cause;
        committed.completeExceptionally(ProduceException.aborted(cause));
    }

    private void finish(CompletableFuture<Void> ended) {
        phase = Phase.READY;
        failure = null;
        ended.complete(null);
    }

    /** Discards every record of the transaction. */
    CompletableFuture<Void> abort() {
        if (phase == Phase.ABORTING) {
            return step;
        }
        if (phase != Phase.OPEN) {
            return failed(
                    phase == Phase.COMMITTING
                            ? new IllegalStateException("the transaction is being committed: wait for that")
                            : refusal());
        }
        phase = Phase.ABORTING;
        CompletableFuture<Void> aborted = new CompletableFuture<>();
        step = aborted;
        records.abandon(ProduceException.of(Reason.ABORTED, "the application aborted the transaction"));
        onSettled = () -> {
            if (!participants.isAnnounced()) {
                finish(aborted);
            } else {
                Assigned before = id();
                requestNextEpoch(done -> coordinator.end(before, false, done), error -> {
                    // An error means that the coordinator has ended the transaction: the response to InitProducerId has
                    // the reason.
                    if (before.equals(id)) {
                        renewId(aborted);
                    } else {
                        finish(aborted);
                    }
                });
            }
        };
        onInFlightChanged();
        return aborted;
    }

    /** To be called after each change of what is in flight. */
    void onInFlightChanged() {
        Runnable next = onSettled;
        if (next != null && participants.isSettled() && !records.isInFlight()) {
            onSettled = null;
            next.run();
        }
    }

    private void renewId(CompletableFuture<Void> done) {
        Assigned before = id;
        requestNextEpoch(result -> coordinator.initProducerId(before, result), error -> {
            if (error == ErrorCode.NONE) {
                LOG.info("Transactions as producer id {} epoch {}", id().producerId(), id().epoch());
                finish(done);
            } else if (before == null) {
                done.completeExceptionally(ProduceException.refused("the coordinator gives no producer id", error));
            } else {
                phase = Phase.FENCED;
                done.completeExceptionally(ProduceException.fenced());
            }
        });
    }

    /** Sends a request that returns the producer's next id and epoch. */
    private void requestNextEpoch(Consumer<Consumer<Cluster.IdOutcome>> request, Consumer<ErrorCode> done) {
        requests.send(
                result -> request.accept(outcome -> {
                    if (outcome instanceof Assigned assigned) {
                        id = assigned;
                    }
                    result.accept(outcome instanceof Cluster.NotAssigned none ? none.error() : ErrorCode.NONE);
                }),
                () -> true,
                done);
    }

    /**
     * Aborts an open transaction, so that its readers need not wait for its timeout; completes when none is open any
     * more.
     */
    CompletableFuture<Void> end() {
        return switch (phase) {
            case OPEN -> abort();
            case COMMITTING, ABORTING -> step;
            case NEW, READY, FENCED -> CompletableFuture.completedFuture(null);
        };
    }

    void close() {
        requests.close();
    }

    private Assigned id() {
        Assigned current = id;
        if (current == null) {
            throw new IllegalStateException("no producer id yet");
        }
        return current;
    }

    private static <T> CompletableFuture<T> failed(RuntimeException cause) {
        return CompletableFuture.failedFuture(cause);
    }
}
