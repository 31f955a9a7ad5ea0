package io.moldau.broker.log;

import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.protocol.api.ApiException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The records of a log below its first segment. On the partition's loop, where futures complete; they fail with an
 * {@link ApiException} that names the cause. No method waits.
 */
public interface RemoteRecords {
    /**
     * What a reader wants.
     *
     * @param offset at or above the log start offset, and below the local one
     * @param wholeFirstBatch whether to return the first batch even if it is larger than {@code maxBytes}
     * @param mayBlock whether to read what the page cache may lack; if not, the result has a cold slice for that
     * @param skipsMarkers whether the reader could not get past a slice that has only transaction markers
     */
    record Query(long offset, int maxBytes, boolean wholeFirstBatch, boolean mayBlock, boolean skipsMarkers) {}

    /**
     * What a read has found. The receiver closes the slice.
     *
     * @param aborted at least the aborted transactions with records in the slice
     */
    record Found(LogSlice slice, List<AbortedTransaction> aborted) {}

    /**
     * A segment in the bucket.
     *
     * @param endOffset exclusive
     */
    record Extent(long baseOffset, long endOffset, int sizeInBytes, long lastAppendMs) {}

    /**
     * Reads from the cache. The slice is {@linkplain LogSlice#isPending pending} while the records are on their way, or
     * the store fails; their download goes on whether or not anybody waits.
     *
     * @param wake runs once, later, when it is worth reading again after a pending slice; the same object waits once
     * @return null if the bucket has no record for this reader from the offset on: the first segment has the next
     * @throws ApiException CORRUPT_MESSAGE if the bucket's copy is damaged
     */
    @Nullable
    Found read(Query query, Runnable wake);

    /** Why the last attempt to get an offset has failed; null after one that has succeeded. */
    @Nullable
    String failure();

    /**
     * Why readers wait in vain for an offset, whatever other reads do; null once it has come, or no reader asks any more.
     */
    @Nullable
    String obstacle();

    /** Whether the {@link #obstacle} is an object that is missing or wrong, in a store that answers. */
    boolean suspectsLoss();

    /** The first record with at least this timestamp; null if there is none below the local start offset. */
    CompletableFuture<@Nullable TimestampedOffset> offsetForTimestamp(long timestamp);

    /** The first record with the largest timestamp below the local start offset; null if that is below {@code least}. */
    CompletableFuture<@Nullable TimestampedOffset> offsetOfMaxTimestamp(long least);

    /** The segments that have the offsets from the log start offset to the local one, in their order. */
    CompletableFuture<List<Extent>> segments();

    /** Asks the bucket for the exclusive end of this log's records there; 0 if it has none. */
    CompletableFuture<Long> uploadedEnd();

    /** Makes the next reads download their records again. */
    default void forgetCached() {}
}
