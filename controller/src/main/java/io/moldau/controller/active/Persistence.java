package io.moldau.controller.active;

import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.TransactionSize;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores one decision in as many transactions as it needs; each checks that the controller epoch in the store is still
 * this controller's. Lives on the controller's loop.
 *
 * <p>A new controller can complete any prefix of a decision's operations. Therefore a transaction is sent only when all
 * before it have succeeded, with one exception, which lets thousands of leader changes take one round trip:
 * transactions that only replace the leader and ISR of partitions are pipelined. Each such write checks the version of
 * the state that it replaces and concerns no other partition. When one transaction fails, those after it may still
 * succeed: each partition then has either its old state or the decided one, as if the controller had died after some of
 * the writes.
 *
 * <p>The decision is then neither applied nor published: the first failure is the outcome, the controller epoch ends,
 * and the next one reloads the state. The store handles the requests of one session in their order, so that those reads
 * see the effect of every transaction that was in flight. If another controller was elected in between, the check fails
 * for all of them.
 */
final class Persistence {
    /** Bounds the data in flight to a few megabytes. */
    static final int MAX_IN_FLIGHT = 8;

    private final MetadataStore store;
    private final StoreOp fence;
    private final Optional<StoreOp> digest;
    private final Queue<List<StoreOp>> waiting;
    private final Consumer<Outcome<Boolean>> done;
    private int inFlight;

    /** Whether the transactions in flight only replace the leader and ISR of partitions. */
    private boolean independent = true;

    private boolean ended;

    private Persistence(
            MetadataStore store,
            StoreOp fence,
            Optional<StoreOp> digest,
            List<StoreOp> ops,
            Consumer<Outcome<Boolean>> done) {
        this.store = store;
        this.fence = fence;
        this.digest = digest;
        this.waiting = new ArrayDeque<>(TransactionSize.split(ops));
        if (ops.isEmpty() && digest.isPresent()) {
            waiting.add(ops);
        }
        this.done = done;
    }

    /**
     * Stores a decision.
     *
     * @param fence fails each transaction as soon as another controller is elected
     * @param digest joins every transaction, since any of them may be the only one that succeeds
     * @param done receives the outcome once: success of all transactions, or the first failure, after which others may
     *     have succeeded
     */
    static void store(
            MetadataStore store,
            StoreOp fence,
            Optional<StoreOp> digest,
            List<StoreOp> ops,
            Consumer<Outcome<Boolean>> done) {
        new Persistence(store, fence, digest, ops, done).advance();
    }

    private void advance() {
        while (!ended && maySend(waiting.peek())) {
            send(waiting.remove());
        }
        if (!ended && inFlight == 0) {
            ended = true;
            done.accept(Outcome.done(true));
        }
    }

    private boolean maySend(@Nullable List<StoreOp> next) {
        return next != null && (inFlight == 0 || (inFlight < MAX_IN_FLIGHT && independent && isIndependent(next)));
    }

    private void send(List<StoreOp> transaction) {
        List<StoreOp> fenced = new ArrayList<>(transaction.size() + 2);
        fenced.add(fence);
        fenced.addAll(transaction);
        digest.ifPresent(fenced::add);
        independent = isIndependent(transaction);
        inFlight++;
        store.commit(fenced, this::onOutcome);
    }

    private void onOutcome(Outcome<List<OpResult>> outcome) {
        inFlight--;
        if (ended) {
            return;
        } else if (outcome.isDone()) {
            advance();
        } else {
            ended = true;
            done.accept(outcome.refusal());
        }
    }

    private static boolean isIndependent(List<StoreOp> transaction) {
        return transaction.stream()
                .allMatch(op -> op instanceof StoreOp.SetData set
                        && set.expectedVersion() != StoreOp.ANY_VERSION
                        && StorePaths.isPartitionState(set.path()));
    }
}
