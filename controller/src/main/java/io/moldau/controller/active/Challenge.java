package io.moldau.controller.active;

import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Lifetime;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Asks a broker that answers no ping through the store: the watcher creates a node, which a live broker deletes. So a
 * watcher that is cut off from that broker alone suspects nobody, and neither does one without the store. Lives on the
 * store's loop, for one silence of that broker.
 */
final class Challenge {
    /** Receives the results; none after {@link #end}. */
    interface Listener {
        /** The store has answered a request that was sent at this monotonic time. */
        void onStoreReached(long sentMs);

        /** The broker has deleted the node. */
        void onAnswered();

        /** The broker hangs; repeated with each tick for as long as the store confirms it. */
        void onUnanswered();
    }

    private final MetadataStore store;
    private final Loop loop;
    private final Clock clock;
    private final String path;
    private final long patienceMs;
    private final Listener listener;
    private final Lifetime lifetime = new Lifetime();

    /** In the watcher's ticks, as is {@link #waitedMs}. */
    private long silentMs;

    private boolean asking;
    private long askedMs;
    private long waitedMs;

    /** The node, once the watcher has seen it; another watcher may have created it. */
    private @Nullable StoredNode posed;

    /** How long the broker has for its answer. */
    private long answerMs;

    private Loop.Timer answerTimer = () -> {};
    private boolean overdue;
    private boolean unanswered;

    /**
     * @param silentMs how long the broker has been silent before the first tick
     * @param patienceMs the silence after which the broker may count as hung
     */
    Challenge(
            MetadataStore store,
            Loop loop,
            Clock clock,
            int brokerId,
            long silentMs,
            long patienceMs,
            Listener listener) {
        this.store = store;
        this.loop = loop;
        this.clock = clock;
        this.path = StorePaths.challenge(brokerId);
        this.silentMs = silentMs;
        this.patienceMs = patienceMs;
        this.listener = listener;
        this.answerMs = patienceMs / 4;
    }

    /** The broker has been silent for one more tick. */
    void tick(long tickMs) {
        silentMs += tickMs;
        waitedMs += tickMs;
        if (!asking) {
            ask();
        } else if (waitedMs > patienceMs) {
            onStoreAway();
        }
    }

    /** Leaves the node in the store: to another watcher its deletion would be an answer. */
    void end() {
        lifetime.end();
        answerTimer.cancel();
    }

    private boolean mustPose() {
        return posed == null && silentMs >= patienceMs / 2;
    }

    private boolean mayDecide() {
        return overdue && silentMs >= patienceMs;
    }

    private void ask() {
        asking = true;
        askedMs = clock.monotonicMs();
        waitedMs = 0;
        if (mustPose()) {
            store.commit(List.of(StoreOp.createEphemeral(path, StoreOp.NO_DATA)), lifetime.bind(created -> {
                if (isReached(created, StoreError.NODE_EXISTS)) {
                    store.read(path, lifetime.bind(read -> onPosed(read, created.isDone())));
                }
            }));
        } else if (mayDecide() && !unanswered) {
            // A server of an ensemble may lag behind the answer. A transaction makes it catch up.
            store.commit(List.of(new StoreOp.Check(path, StoreOp.ANY_VERSION)), lifetime.bind(checked -> {
                if (isReached(checked, StoreError.NO_NODE)) {
                    store.read(path, lifetime.bind(read -> onRead(read, true)));
                }
            }));
        } else {
            store.read(path, lifetime.bind(read -> onRead(read, unanswered)));
        }
    }

    private boolean isReached(Outcome<?> outcome, StoreError expected) {
        if (outcome.isDone() || outcome.failedWith(expected)) {
            listener.onStoreReached(askedMs);
            return true;
        }
        asking = false;
        onStoreAway();
        return false;
    }

    /** The broker may need longer than the watcher to find the store again. */
    private void onStoreAway() {
        answerMs = 2 * patienceMs;
        forgetNode();
    }

    private void forgetNode() {
        posed = null;
        overdue = false;
        answerTimer.cancel();
    }

    private void onPosed(Outcome<Optional<StoredNode>> read, boolean created) {
        asking = false;
        if (!read.isDone()) {
            onStoreAway();
        } else if (read.value().isEmpty()) {
            onGone(created);
        } else {
            posed = read.value().get();
            answerTimer = loop.schedule(answerMs, lifetime.bind(() -> {
                overdue = true;
                if (!asking && mayDecide()) {
                    ask();
                }
            }));
        }
    }

    private void onRead(Outcome<Optional<StoredNode>> read, boolean decides) {
        asking = false;
        if (!read.isDone()) {
            onStoreAway();
            return;
        }
        listener.onStoreReached(askedMs);
        StoredNode before = posed;
        if (before != null
                && read.value().filter(node -> node.czxid() == before.czxid()).isEmpty()) {
            onGone(before.ephemeralOwner() == store.sessionId());
        } else if (decides && mayDecide()) {
            unanswered = true;
            listener.onUnanswered();
        } else if (mustPose() || mayDecide()) {
            ask();
        }
    }

    /** The node of another session may have ended with that session, which must not bring a hung broker back. */
    private void onGone(boolean wasOwn) {
        if (wasOwn || !unanswered) {
            listener.onAnswered();
        } else {
            forgetNode();
        }
    }
}
