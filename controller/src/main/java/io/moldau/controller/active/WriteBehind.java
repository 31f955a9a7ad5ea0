package io.moldau.controller.active;

import io.moldau.controller.cluster.BrokerFact;
import io.moldau.controller.policy.FactReplay;
import io.moldau.controller.store.ControllerEpochNode;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoreTree;
import io.moldau.controller.store.TransactionSize;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Owns the {@link ControllerEpochNode} during one controller epoch: stores facts in it, writes the partitions' states
 * that follow from them, and drops each fact with its last write. Lives on the controller's loop.
 *
 * <p>Only the oldest fact is ever written in part. The caller runs one operation at a time, writes no other state while
 * a fact is left, and ends the epoch after a failure.
 */
final class WriteBehind {

    /** Each fact rewrites the node, and must fit into a string on the wire. */
    private static final int MAX_NODE_BYTES = 32_000;

    /** @param transactions those that are left; at least one */
    private record Pending(BrokerFact fact, Queue<List<StoreOp>> transactions) {}

    private final MetadataStore store;
    private final int epoch;
    private final Queue<Pending> pending = new ArrayDeque<>();

    /** Of the node. It rises only with an answer: a version that is merely expected may be that of a successor. */
    private int version;

    private boolean writing;

    WriteBehind(MetadataStore store, ElectedEpoch elected) {
        this.store = store;
        this.epoch = elected.epoch();
        this.version = elected.epochVersion();
    }

    /** Fails a transaction once another controller is elected. */
    StoreOp fence() {
        return new StoreOp.Check(StorePaths.CONTROLLER_EPOCH, version);
    }

    /** Whether no transaction is left to send. */
    boolean isEmpty() {
        return pending.isEmpty();
    }

    boolean isWriting() {
        return writing;
    }

    boolean hasRoomFor(BrokerFact fact) {
        return encode(Stream.concat(facts(), Stream.of(fact))).length <= MAX_NODE_BYTES;
    }

    /** Stores a fact, together with the digest, in the place of its writes. */
    void defer(BrokerFact fact, List<StoreOp> writes, Optional<StoreOp> digest, Consumer<Outcome<Boolean>> done) {
        pending.add(new Pending(fact, new ArrayDeque<>(TransactionSize.split(writes))));
        commit(rewrite(), digest.stream().toList(), done);
    }

    /** Writes all that follows from the facts of earlier controllers; at once if there are none. */
    void inherit(List<BrokerFact> facts, EpochReads reads, Runnable done) {
        if (facts.isEmpty()) {
            done.run();
            return;
        }
        StoreTree.read(store, List.of(StorePaths.TOPICS), Set.of(), reads.then(nodes -> {
            FactReplay replay = new FactReplay(nodes);
            facts.forEach(fact -> pending.add(new Pending(fact, new ArrayDeque<>(replay.transactionsOf(fact)))));
            writeAll(() -> !reads.lifetime().hasEnded(), reads.then(written -> done.run()));
        }));
    }

    /** Sends the next transaction; only while a fact is left. */
    void writeSome(Consumer<Outcome<Boolean>> done) {
        Queue<List<StoreOp>> transactions = pending.element().transactions();
        List<StoreOp> writes = transactions.remove();
        if (transactions.isEmpty()) {
            pending.remove();
        }
        commit(transactions.isEmpty() ? rewrite() : fence(), writes, done);
    }

    /** Writes until no fact is left, a transaction fails, or the epoch no longer lasts; only while a fact is left. */
    void writeAll(BooleanSupplier lasts, Consumer<Outcome<Boolean>> done) {
        writeSome(outcome -> {
            if (outcome.isDone() && lasts.getAsBoolean() && !isEmpty()) {
                writeAll(lasts, done);
            } else {
                done.accept(outcome);
            }
        });
    }

    /** Frees the writes; the next controller derives them again. */
    void end() {
        pending.clear();
    }

    private Stream<BrokerFact> facts() {
        return pending.stream().map(Pending::fact);
    }

    private byte[] encode(Stream<BrokerFact> facts) {
        return ControllerEpochNode.encode(epoch, facts.toList());
    }

    private StoreOp rewrite() {
        return StoreOp.set(StorePaths.CONTROLLER_EPOCH, encode(facts()), version);
    }

    private void commit(StoreOp ofNode, List<StoreOp> others, Consumer<Outcome<Boolean>> done) {
        writing = true;
        store.commit(Stream.concat(Stream.of(ofNode), others.stream()).toList(), outcome -> {
            writing = false;
            if (outcome.isDone() && ofNode instanceof StoreOp.SetData) {
                version++;
            }
            done.accept(outcome.map(results -> true));
        });
    }
}
