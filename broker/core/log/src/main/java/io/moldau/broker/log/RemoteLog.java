package io.moldau.broker.log;

import io.moldau.broker.log.checkpoint.EpochStart;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What the bucket has of one partition, as its replica uses it. On the partition's loop, where futures complete. */
public interface RemoteLog {
    /**
     * What a replica needs to begin where the bucket ends.
     *
     * @param startOffset of the partition, as far as the bucket knows
     * @param endOffset exclusive
     * @param producers the producer snapshot at {@code endOffset}
     */
    record Tail(long startOffset, long endOffset, List<EpochStart> epochs, ByteBuffer producers) {}

    /** Reads the end of the bucket's records; null if it has none. */
    CompletableFuture<@Nullable Tail> tail();

    /** Reads the offset below which the bucket may have lost records without an order; any, if it has no manifest. */
    default CompletableFuture<Long> assumedStart() {
        return CompletableFuture.completedFuture(Long.MAX_VALUE);
    }

    RemoteRecords records();

    /** The checks of its objects; null if it has none. */
    default @Nullable RemoteCopy copy() {
        return null;
    }
}
