package io.moldau.broker.tier.read;

import io.moldau.broker.log.TimestampedOffset;
import io.moldau.broker.log.index.TimeIndex;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.ManifestPage;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.protocol.record.BatchFilter;
import io.moldau.protocol.record.InvalidBatchException;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One search by timestamp in the bucket. The manifest leads to a segment, its time index to a chunk, and another thread
 * reads that. As in a local search, a batch whose records cannot be decompressed, or are older than its header claims,
 * is the result itself: a consumer that starts there misses nothing. On the partition's loop.
 */
final class TimeSearch {
    private static final int MAX_BATCH_BYTES = 16 << 20;

    /** Loads the first chunk of a segment that ends after an offset. */
    interface Loader {
        CompletableFuture<ChunkCache.Entry> load(Manifest manifest, RemoteSegment segment, long offset);
    }

    private final RemoteSegmentFinder catalog;
    private final ChunkCache chunks;
    private final Loader loader;
    private final Manifest manifest;
    private final long fromOffset;
    private final long upperOffset;

    /** @param upperOffset exclusive */
    TimeSearch(
            RemoteSegmentFinder catalog,
            ChunkCache chunks,
            Loader loader,
            Manifest manifest,
            long fromOffset,
            long upperOffset) {
        this.catalog = catalog;
        this.chunks = chunks;
        this.loader = loader;
        this.manifest = manifest;
        this.fromOffset = fromOffset;
        this.upperOffset = upperOffset;
    }

    /** The first record whose timestamp is at least this one. */
    CompletableFuture<@Nullable TimestampedOffset> first(long timestamp) {
        return first(timestamp, fromOffset);
    }

    private CompletableFuture<@Nullable TimestampedOffset> first(long timestamp, long offset) {
        if (offset >= upperOffset) {
            return CompletableFuture.completedFuture(null);
        }
        return catalog.from(manifest, offset, timestamp).thenCompose(segments -> {
            RemoteSegment segment = segments.stream()
                    .filter(each -> each.maxTimestampMs() >= timestamp)
                    .findFirst()
                    .orElse(null);
            if (segment == null) {
                return first(
                        timestamp,
                        segments.isEmpty()
                                ? upperOffset
                                : segments.get(segments.size() - 1).endOffset());
            } else if (segment.baseOffset() >= upperOffset) {
                return CompletableFuture.completedFuture(null);
            }
            return startIn(segment, timestamp, Math.max(offset, segment.baseOffset()))
                    .thenCompose(start -> firstIn(segment, timestamp, start));
        });
    }

    /** Where the time index says that all records before are older, if the batch there confirms the entry. */
    private CompletableFuture<Long> startIn(RemoteSegment segment, long timestamp, long offset) {
        return catalog.index(segment, SegmentFiles.TIME_INDEX).thenCompose(index -> {
            int at = 0;
            while (at + TimeIndex.ENTRY_BYTES <= index.limit() && index.getLong(at) < timestamp) {
                at += TimeIndex.ENTRY_BYTES;
            }
            at -= TimeIndex.ENTRY_BYTES;
            long near = at < 0 ? offset : segment.baseOffset() + index.getInt(at + Long.BYTES);
            if (near <= offset || near >= segment.endOffset()) {
                return CompletableFuture.completedFuture(offset);
            }
            long claimed = index.getLong(at);
            return loader.load(manifest, segment, near)
                    .thenCompose(entry -> chunks.examine(entry, () -> claimAt(entry.chunk(), near)))
                    .thenApply(found -> found == claimed ? near : offset);
        });
    }

    private CompletableFuture<@Nullable TimestampedOffset> firstIn(RemoteSegment segment, long timestamp, long offset) {
        if (offset >= Math.min(segment.endOffset(), upperOffset)) {
            return first(timestamp, offset);
        }
        return loader.load(manifest, segment, offset)
                .thenCompose(entry -> chunks.examine(entry, () -> firstIn(entry.chunk(), timestamp, offset))
                        .thenCompose(found -> found.isEmpty()
                                ? firstIn(segment, timestamp, entry.chunk().endOffset())
                                : CompletableFuture.<@Nullable TimestampedOffset>completedFuture(
                                        found.get(0).offset() < upperOffset ? found.get(0) : null)));
    }

    /** At most one record. Blocks. */
    private static List<TimestampedOffset> firstIn(CachedChunk chunk, long timestamp, long offset) throws IOException {
        List<TimestampedOffset> found = new ArrayList<>(1);
        chunk.visit(offset, batch -> {
            if (batch.lastOffset() >= offset && batch.maxTimestamp() >= timestamp) {
                TimestampedOffset record = firstIn(batch, timestamp, offset);
                if (record != null) {
                    found.add(record);
                }
            }
            return found.isEmpty();
        });
        return found;
    }

    private static @Nullable TimestampedOffset firstIn(RecordBatch batch, long timestamp, long offset) {
        var whole = new TimestampedOffset(
                batch.maxTimestamp(), Math.max(offset, batch.baseOffset()), batch.partitionLeaderEpoch());
        try (var records = new BatchFilter(MAX_BATCH_BYTES)) {
            for (records.open(batch); records.next(); ) {
                if (records.offset() >= offset && records.timestamp() >= timestamp) {
                    return new TimestampedOffset(records.timestamp(), records.offset(), whole.leaderEpoch());
                }
            }
            return batch.baseOffset() < offset || batch.recordCount() == 0 ? null : whole;
        } catch (InvalidBatchException e) {
            return whole;
        }
    }

    /** The first record with the largest timestamp, if that is at least {@code least}. */
    CompletableFuture<@Nullable TimestampedOffset> newest(long least) {
        return catalog.from(manifest, fromOffset, Long.MIN_VALUE).thenCompose(segments -> {
            if (segments.isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            RemoteSegment first = segments.get(0);
            long later = LongStream.concat(
                            Stream.concat(segments.stream(), manifest.segments().stream())
                                    .filter(segment -> segment.baseOffset() >= fromOffset)
                                    .mapToLong(RemoteSegment::maxTimestampMs),
                            manifest.pages().stream()
                                    .filter(page -> page.baseOffset() >= fromOffset)
                                    .mapToLong(ManifestPage::maxTimestampMs))
                    .max()
                    .orElse(RecordBatch.NO_TIMESTAMP);
            // The largest timestamp of the first segment may be that of a deleted record.
            boolean mayWin = first.baseOffset() < fromOffset && first.maxTimestampMs() >= Math.max(least, later + 1);
            return (mayWin ? largestIn(first, fromOffset, later) : CompletableFuture.completedFuture(later))
                    .thenCompose(largest -> largest < Math.max(0, least)
                            ? CompletableFuture.<@Nullable TimestampedOffset>completedFuture(null)
                            : first(largest));
        });
    }

    private CompletableFuture<Long> largestIn(RemoteSegment segment, long offset, long known) {
        if (offset >= segment.endOffset() || known >= segment.maxTimestampMs()) {
            return CompletableFuture.completedFuture(known);
        }
        return loader.load(manifest, segment, offset)
                .thenCompose(entry -> chunks.examine(entry, () -> largestFrom(entry.chunk(), offset))
                        .thenCompose(found -> largestIn(segment, entry.chunk().endOffset(), Math.max(known, found))));
    }

    /** The largest timestamp from an offset on. Blocks. */
    private static long largestFrom(CachedChunk chunk, long offset) throws IOException {
        long[] largest = {RecordBatch.NO_TIMESTAMP};
        chunk.visit(offset, batch -> {
            if (batch.lastOffset() >= offset && batch.maxTimestamp() > largest[0]) {
                largest[0] = Math.max(
                        largest[0], batch.baseOffset() < offset ? largestFrom(batch, offset) : batch.maxTimestamp());
            }
            return true;
        });
        return largest[0];
    }

    private static long largestFrom(RecordBatch batch, long offset) {
        long largest = RecordBatch.NO_TIMESTAMP;
        try (var records = new BatchFilter(MAX_BATCH_BYTES)) {
            for (records.open(batch); records.next(); ) {
                largest = records.offset() < offset ? largest : Math.max(largest, records.timestamp());
            }
            return largest;
        } catch (InvalidBatchException e) {
            return batch.maxTimestamp();
        }
    }

    /** The timestamp in the header of the first batch that reaches an offset. Blocks. */
    private static long claimAt(CachedChunk chunk, long offset) throws IOException {
        long[] claim = {RecordBatch.NO_TIMESTAMP};
        chunk.visit(offset, batch -> {
            claim[0] = batch.maxTimestamp();
            return batch.lastOffset() < offset;
        });
        return claim[0];
    }
}
