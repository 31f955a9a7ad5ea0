package io.moldau.broker.tier;

import java.util.concurrent.CompletableFuture;

/**
 * Whether this cluster is the only one with its id that uses the bucket. A copy from snapshots has the same id, topics
 * and leader epochs. Any thread; times are on the monotonic clock.
 */
public interface SoleWriter {
    /** The era of a bucket that no operator has had to give to one of two writers. */
    int FIRST_ERA = 1;

    /** Why a deletion waits for {@link #isOriginal}. */
    String MAY_BE_COPY = "no broker runs where this cluster has last used the bucket, so the cluster may be a copy";

    /** For a bucket that no other cluster can reach. */
    SoleWriter UNRIVALLED = new SoleWriter() {
        @Override
        public CompletableFuture<Boolean> checked() {
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public boolean hasRenewedSince(long sinceMs) {
            return true;
        }

        @Override
        public boolean isOriginal() {
            return true;
        }

        @Override
        public boolean mayDeleteTopic(long orderedMs) {
            return true;
        }

        @Override
        public int era() {
            return FIRST_ERA;
        }

        @Override
        public boolean disksWin() {
            return false;
        }

        @Override
        public int takeOvers() {
            return 0;
        }
    };

    /** Completes, on any thread, unless a second writer is known or the stores cannot tell. Waits for no grace. */
    CompletableFuture<Boolean> checked();

    /**
     * Whether deletions are allowed, and a copy of the cluster from before a time can no longer write. If not, this call
     * brings that about within seconds, unless there is a second writer.
     */
    boolean hasRenewedSince(long sinceMs);

    /**
     * Whether the cluster is known to be no copy of a stopped one. Until then no order of its users may remove records
     * from the bucket or a manifest. Stays true once it is.
     */
    boolean isOriginal();

    /**
     * Like {@link #hasRenewedSince}, and any other writer has had the time to object since. After a start that includes
     * the time in which the original of a copy is started again.
     */
    boolean mayDeleteTopic(long orderedMs);

    /** Rises whenever an operator settles which cluster writes; 0 until the bucket has been read. */
    int era();

    /** Whether a log wins over a manifest of an earlier era that reaches further: a copy has written that. */
    boolean disksWin();

    /** Changes when another cluster takes one of this cluster's topics over. */
    int takeOvers();
}
