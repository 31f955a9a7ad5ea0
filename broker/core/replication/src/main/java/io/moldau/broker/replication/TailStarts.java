package io.moldau.broker.replication;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Loop;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Replicas that wait to begin where the bucket ends, so that they copy only the tail. The next fetch compares the
 * bucket's leader epochs with the leader's, as it does for any log. Belongs to one {@link ReplicaFetcher}.
 */
final class TailStarts {
    /** How long a replica waits for the store before it copies everything that the leader has. */
    private static final long PATIENCE_MS = 5_000;

    private static final long LOOK_MS = 100;

    /** Takes a replica that cannot continue for now. */
    interface Failures {
        void fail(FetchedReplica replica, ErrorCode error, @Nullable String message);
    }

    private final Loop loop;
    private final Consumer<FetchedReplica> resume;
    private final Failures failures;

    /** The current attempt of each waiting replica. */
    private final Map<FetchedReplica, Object> attempts = new HashMap<>();

    TailStarts(Loop loop, Consumer<FetchedReplica> resume, Failures failures) {
        this.loop = loop;
        this.resume = resume;
        this.failures = failures;
    }

    /** For a replica that has not asked its leader yet: it resumes whether or not the bucket helps. */
    void prefer(FetchedReplica replica) {
        Object attempt = new Object();
        attempts.put(replica, attempt);
        Runnable end = () -> {
            if (attempts.remove(replica, attempt)) {
                resume.accept(replica);
            }
        };
        Loop.Timer patience = loop.schedule(PATIENCE_MS, end);
        // In a task of its own: the replica is in the middle of taking its role, and has no bucket before that ends.
        loop.execute(() -> restart(replica, -1, attempt, (restarted, error) -> {
            patience.cancel();
            end.run();
        }));
    }

    /**
     * Keeps a replica out of the ISR until a first segment has returned from the bucket, or the recall has had the time to
     * find the objects gone and to set the log aside.
     */
    void awaitRecall(FetchedReplica replica) {
        Object attempt = new Object();
        attempts.put(replica, attempt);
        awaitRecall(replica, attempt, replica.log().unrecalledEnd(), PATIENCE_MS);
    }

    private void awaitRecall(FetchedReplica replica, Object attempt, long end, long leftMs) {
        if (leftMs > 0 && attempt.equals(attempts.get(replica)) && replica.log().unrecalledEnd() == end) {
            loop.schedule(LOOK_MS, () -> awaitRecall(replica, attempt, end, leftMs - LOOK_MS));
        } else if (attempts.remove(replica, attempt)) {
            resume.accept(replica);
        }
    }

    /** For a replica whose next records only the bucket has. */
    void require(FetchedReplica replica, long leaderStart) {
        Object attempt = new Object();
        attempts.put(replica, attempt);
        restart(replica, leaderStart, attempt, (restarted, error) -> {
            if (!attempts.remove(replica, attempt)) {
                return;
            }
            // The same start again means that the leader has refused it: its manifest is not corrected yet.
            if (error == null && restarted && replica.isNewTail()) {
                resume.accept(replica);
            } else {
                failures.fail(replica, ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE, reason(error));
            }
        });
    }

    /** Does nothing if the replica does not wait. */
    void remove(FetchedReplica replica) {
        attempts.remove(replica);
    }

    private void restart(
            FetchedReplica replica, long leaderStart, Object attempt, BiConsumer<Boolean, @Nullable Throwable> done) {
        BooleanSupplier isCurrent = () -> attempt.equals(attempts.get(replica));
        if (isCurrent.getAsBoolean()) {
            var unused = replica.log().restartAtTail(leaderStart, isCurrent).whenComplete(done);
        }
    }

    private static @Nullable String reason(@Nullable Throwable error) {
        if (error == null) {
            return "the bucket's manifest does not reach the leader's segments";
        }
        return (error instanceof CompletionException && error.getCause() != null ? error.getCause() : error)
                .getMessage();
    }
}
