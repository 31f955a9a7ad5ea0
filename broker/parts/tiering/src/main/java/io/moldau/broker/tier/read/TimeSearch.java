package io.moldau.broker.tier.read;

import static java.util.concurrent.CompletableFuture.completedFuture;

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
import java.util.List;
import java.util.Optional;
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

    /** Reads a chunk, on another thread. */
    private interface Question<T> {
        T ask(CachedChunk chunk) throws IOException;
    }

    /** @param nextOffset where the next chunk begins */
    private record Answer<T>(T value, long nextOffset) {}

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
        return searchSegments(timestamp, fromOffset);
    }

    /** Finds the next segment that claims such a record, one page of the manifest at a time. */
    private CompletableFuture<@Nullable TimestampedOffset> searchSegments(long timestamp, long offset) {
        if (offset >= upperOffset) {
            return completedFuture(null);
        }
        return catalog.from(manifest, offset, timestamp).thenCompose(segments -> {
            long next = upperOffset;
            for (RemoteSegment segment : segments) {
                if (segment.maxTimestampMs() < timestamp) {
                    next = segment.endOffset();
                } else if (segment.baseOffset() >= upperOffset) {
                    return completedFuture(null);
                } else {
                    return startIn(segment, timestamp, Math.max(offset, segment.baseOffset()))
                            .thenCompose(start -> searchChunks(segment, timestamp, start));
                }
            }
            return searchSegments(timestamp, next);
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
                return completedFuture(offset);
            }
            long claimed = index.getLong(at);
            return ask(segment, near, chunk -> claimAt(chunk, near))
                    .thenApply(answer -> answer.value() == claimed ? near : offset);
        });
    }

    /** Reads the rest of a segment, and goes on with later segments if the record is not there. */
    private CompletableFuture<@Nullable TimestampedOffset> searchChunks(
            RemoteSegment segment, long timestamp, long offset) {
        if (offset >= Math.min(segment.endOffset(), upperOffset)) {
            return searchSegments(timestamp, offset);
        }
        return ask(segment, offset, chunk -> firstInChunk(chunk, timestamp, offset))
                .thenCompose(answer -> {
                    TimestampedOffset found = answer.value().orElse(null);
                    if (found == null) {
                        return searchChunks(segment, timestamp, answer.nextOffset());
                    }
                    return completedFuture(found.offset() < upperOffset ? found : null);
                });
    }

    private <T> CompletableFuture<Answer<T>> ask(RemoteSegment segment, long offset, Question<T> question) {
        return loader.load(manifest, segment, offset)
                .thenCompose(entry -> chunks.examine(entry, () -> question.ask(entry.chunk()))
                        .thenApply(value -> new Answer<>(value, entry.chunk().endOffset())));
    }

    /** Blocks. */
    private static Optional<TimestampedOffset> firstInChunk(CachedChunk chunk, long timestamp, long offset)
            throws IOException {
        @Nullable TimestampedOffset[] found = {null};
        chunk.visit(offset, batch -> {
            if (batch.lastOffset() >= offset && batch.maxTimestamp() >= timestamp) {
                found[0] = firstInBatch(batch, timestamp, offset);
            }
            return found[0] == null;
        });
        return Optional.ofNullable(found[0]);
    }

    private static @Nullable TimestampedOffset firstInBatch(RecordBatch batch, long timestamp, long offset) {
        var whole = TimestampedOffset.startOf(batch, batch.maxTimestamp(), offset);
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
        return catalog.from(manifest, fromOffset, Long.MIN_VALUE)
                .thenCompose(segments -> largestTimestamp(segments, least))
                .thenCompose(largest -> largest < Math.max(0, least) ? completedFuture(null) : first(largest));
    }

    /** @param segments those of the first page that the search covers */
    private CompletableFuture<Long> largestTimestamp(List<RemoteSegment> segments, long least) {
        if (segments.isEmpty()) {
            return completedFuture(RecordBatch.NO_TIMESTAMP);
        }
        LongStream ofSegments = Stream.concat(segments.stream(), manifest.segments().stream())
                .filter(segment -> segment.baseOffset() >= fromOffset)
                .mapToLong(RemoteSegment::maxTimestampMs);
        LongStream ofPages = manifest.pages().stream()
                .filter(page -> page.baseOffset() >= fromOffset)
                .mapToLong(ManifestPage::maxTimestampMs);
        long later = LongStream.concat(ofSegments, ofPages).max().orElse(RecordBatch.NO_TIMESTAMP);
        // The largest timestamp of the first segment may be that of a deleted record.
        RemoteSegment first = segments.get(0);
        boolean mayWin = first.baseOffset() < fromOffset && first.maxTimestampMs() >= Math.max(least, later + 1);
        return mayWin ? largestInSegment(first, fromOffset, later) : completedFuture(later);
    }

    private CompletableFuture<Long> largestInSegment(RemoteSegment segment, long offset, long known) {
        if (offset >= segment.endOffset() || known >= segment.maxTimestampMs()) {
            return completedFuture(known);
        }
        return ask(segment, offset, chunk -> largestInChunk(chunk, offset))
                .thenCompose(answer -> largestInSegment(segment, answer.nextOffset(), Math.max(known, answer.value())));
    }

    /** The largest timestamp from an offset on. Blocks. */
    private static long largestInChunk(CachedChunk chunk, long offset) throws IOException {
        long[] largest = {RecordBatch.NO_TIMESTAMP};
        chunk.visit(offset, batch -> {
            if (batch.lastOffset() >= offset && batch.maxTimestamp() > largest[0]) {
                largest[0] = Math.max(
                        largest[0], batch.baseOffset() < offset ? largestInBatch(batch, offset) : batch.maxTimestamp());
            }
            return true;
        });
        return largest[0];
    }

    private static long largestInBatch(RecordBatch batch, long offset) {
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
