package io.moldau.broker.log;

import io.moldau.broker.log.segment.OffsetRange;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Checks of the bucket's objects against one replica's log. On the partition's loop, where futures complete. */
public interface RemoteCopy {

    /**
     * Objects that were missing or damaged.
     *
     * @param isRepaired whether the replica has written them again
     */
    record Loss(OffsetRange offsets, String detail, boolean isRepaired) {}

    /**
     * Checks that the partition's objects exist, and uploads again those whose records this disk has. Fails if the store
     * does.
     */
    CompletableFuture<List<Loss>> audit();

    /** Whether the bucket has the records of every segment that its manifest lists. Changes nothing. */
    CompletableFuture<Boolean> isWhole();

    /** Why the log's committed records must not be deleted; empty if the bucket has just shown them. */
    CompletableFuture<Optional<String>> againstDeletion();
}
