package io.moldau.broker.tier.upload;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.tier.TieredReplica;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A duty's place among the {@link UploadLimiter} of a broker. Its replica does other work while it waits, and gives a turn back
 * that finds it busy. On the partition's loop.
 */
final class Turn {
    private enum State {
        NONE,
        REQUESTED,
        GRANTED
    }

    private final TieredReplica replica;
    private final UploadLimiter turns;
    private State state = State.NONE;

    Turn(TieredReplica replica, UploadLimiter turns) {
        this.replica = replica;
        this.turns = turns;
    }

    /** Begins the work if it is the duty's turn. Otherwise returns null, and has the replica ask again in time. */
    <T> @Nullable CompletableFuture<T> take(long bytes, Supplier<CompletableFuture<T>> work) {
        if (state == State.NONE) {
            state = State.REQUESTED;
            turns.request(bytes, () -> replica.loop().execute(() -> onGranted(bytes)));
        } else if (state == State.GRANTED) {
            state = State.NONE;
            return completedFuture(work).thenCompose(Supplier::get).whenComplete((result, error) -> turns.end(0));
        }
        return null;
    }

    boolean isAwaited() {
        return state != State.NONE;
    }

    private void onGranted(long bytes) {
        state = State.GRANTED;
        try {
            replica.work();
        } finally {
            if (state == State.GRANTED) {
                state = State.NONE;
                turns.end(bytes);
            }
        }
    }
}
