package io.moldau.broker.coordinator.txn;

import io.moldau.broker.partition.TransactionMarker;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Ends transactions (KIP-98): logs the decision, sends the marker to every partition, then logs the completion. A
 * coordinator that finds a decision in its log continues from there, and sends every marker again. Owned by the
 * partition's loop.
 */
final class TransactionCompletion {

    private static final int RETRY_MS = 500;

    /** The markers of most transactions are written within a few ms. A client that is refused waits 20 ms. */
    static final int MAX_WAIT_MS = 20;

    private record Waiter(Consumer<Boolean> next, Loop.Timer limit) {}

    private final TransactionStateManager transactions;
    private final TransactionMarkerChannel markers;
    private final Loop loop;
    private final Clock clock;

    /** Ids whose decision or completion could not be replicated in time. */
    private final Set<String> delayed = new TreeSet<>();

    private Loop.@Nullable Timer retry;

    /** The callbacks that wait for the end of a transaction, by transactional id. */
    private final Map<String, List<Waiter>> waiters = new HashMap<>();

    /** Read by the loop that sends markers. */
    private volatile boolean ended;

    TransactionCompletion(
            TransactionStateManager transactions, TransactionMarkerChannel markers, Loop loop, Clock clock) {
        this.transactions = transactions;
        this.markers = markers;
        this.loop = loop;
        this.clock = clock;
    }

    /** Completes the transactions that earlier coordinators have decided. */
    void begin() {
        transactions.open().forEach(this::complete);
    }

    void end() {
        ended = true;
        if (retry != null) {
            retry.cancel();
        }
        List.copyOf(waiters.keySet()).forEach(id -> answerWaiters(id, false));
    }

    /**
     * Runs {@code next} when the transaction of an id has ended in every partition, or with {@code false} when that
     * takes longer than {@link #MAX_WAIT_MS}.
     */
    void awaitEnd(String id, Consumer<Boolean> next) {
        waiters.computeIfAbsent(id, key -> new ArrayList<>())
                .add(new Waiter(next, loop.schedule(MAX_WAIT_MS, () -> answerWaiters(id, false))));
    }

    private void answerWaiters(String id, boolean isComplete) {
        List<Waiter> released = waiters.remove(id);
        if (released != null) {
            released.forEach(waiter -> waiter.limit().cancel());
            released.forEach(waiter -> waiter.next().accept(isComplete));
        }
    }

    /**
     * Decides a transaction.
     *
     * @param prepared the metadata with the decision
     * @param onReplicated runs once, now or later: NONE when no failure can change the decision any more
     */
    void decide(String id, TransactionMetadata prepared, Consumer<ErrorCode> onReplicated) {
        transactions.append(id, prepared, error -> {
            onReplicated.accept(error);
            if (error == ErrorCode.NONE) {
                sendMarkers(id, prepared);
            } else {
                complete(id);
            }
        });
    }

    /**
     * Sends the markers of a decision that the log has. They must not be sent before every in-sync replica has the
     * decision: another coordinator could decide otherwise.
     */
    private void complete(String id) {
        TransactionMetadata prepared = transactions.find(id);
        if (ended || prepared == null || !prepared.state().isPrepared()) {
            return;
        }
        transactions.await(error -> {
            if (error == ErrorCode.NONE) {
                sendMarkers(id, prepared);
            } else {
                retryLater(id);
            }
        });
    }

    private void sendMarkers(String id, TransactionMetadata prepared) {
        markers.send(
                marker(prepared), prepared.partitions(), () -> ended, () -> loop.run(() -> onWritten(id, prepared)));
    }

    private TransactionMarker marker(TransactionMetadata prepared) {
        boolean isCommit = prepared.state() == TransactionState.PREPARE_COMMIT;
        return new TransactionMarker(
                prepared.producer().id(),
                prepared.producer().epoch(),
                prepared.hasEndedWithNextEpoch(),
                new ControlRecord(
                        isCommit ? ControlRecord.Type.COMMIT : ControlRecord.Type.ABORT,
                        transactions.coordinatorEpoch()));
    }

    /** Every partition has the marker. */
    private void onWritten(String id, TransactionMetadata prepared) {
        if (ended || !prepared.equals(transactions.find(id))) {
            return;
        }
        transactions.append(id, prepared.completed(clock.wallMs()), error -> {
            // Only a record that the log refused is written again. One that is in the log counts, even if its
            // replication times out: the producer may have begun, and decided, its next transaction.
            if (error != ErrorCode.NONE && prepared.equals(transactions.find(id))) {
                retryLater(id);
            } else {
                answerWaiters(id, true);
            }
        });
    }

    private void retryLater(String id) {
        if (!ended) {
            delayed.add(id);
            if (retry == null) {
                retry = loop.schedule(RETRY_MS, this::retryDelayed);
            }
        }
    }

    private void retryDelayed() {
        retry = null;
        Set<String> due = new TreeSet<>(delayed);
        delayed.clear();
        due.forEach(this::complete);
    }
}
