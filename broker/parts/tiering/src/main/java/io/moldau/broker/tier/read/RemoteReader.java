package io.moldau.broker.tier.read;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.RemoteRecords;
import io.moldau.broker.log.TimestampedOffset;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.tier.bucket.DamagedObjectException;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Backoff;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the records of one replica that only the bucket has. On the partition's loop.
 *
 * <p>The first read of a chunk requests what follows it, also in later segments: one chunk at first, twice as much
 * whenever the reader is close behind the downloads, and half as much when it is not. A failure is tried again after a pause, if a reader still waits.
 */
final class RemoteReader implements RemoteRecords {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteReader.class);
    private static final int MAX_CHUNKS_AHEAD = 8;
    private static final int MAX_SEGMENTS_AHEAD = 32;

    /** Readers of further offsets find out by asking again. */
    private static final int MAX_MISSES = 256;

    private static final int RETRY_MS = 50;
    private static final int MAX_RETRY_MS = 5_000;

    /** Outlasts a pause and a request that times out, and is shorter than the default delay of an alarm. */
    private static final long OBSTACLE_MS = 45_000;

    /** The last failure to get an offset, at a time on the monotonic clock. */
    private record Obstacle(long offset, String reason, long atMs, boolean isOfObjects) {}

    /** An offset that readers wait for. */
    private static final class Miss {
        final Set<Runnable> waiters = new LinkedHashSet<>();

        @Nullable
        ApiException damage;

        void wake() {
            List<Runnable> woken = List.copyOf(waiters);
            waiters.clear();
            woken.forEach(Runnable::run);
        }
    }

    private final Log log;
    private final RemoteSegmentFinder catalog;
    private final ChunkCache chunks;
    private final ReadPorts ports;
    private final Loop loop;
    private final Map<Long, Miss> misses = new HashMap<>(0);
    private int failures;
    private @Nullable String failure;
    private @Nullable Obstacle obstacle;

    RemoteReader(Log log, RemoteSegmentFinder catalog, ChunkCache chunks, ReadPorts ports, Loop loop) {
        this.log = log;
        this.catalog = catalog;
        this.chunks = chunks;
        this.ports = ports;
        this.loop = loop;
    }

    @Override
    public @Nullable Found read(Query query, Runnable wake) {
        for (long offset = query.offset(); offset < log.localStartOffset(); ) {
            ChunkCache.Entry entry = chunks.find(catalog.objects(), log, offset);
            if (entry == null) {
                return await(offset, wake, this::chunkAt);
            }
            readAhead(entry);
            if (query.maxBytes() == 0 && !query.wholeFirstBatch()) {
                return new Found(LogSlice.withheld(offset), List.of());
            } else if (!query.mayBlock() && chunks.isCold(entry)) {
                return new Found(LogSlice.cold(offset, entry.chunk().coldRead(offset, ports.clock())), List.of());
            }
            try {
                Found found = entry.chunk().read(query, offset, log.localStartOffset());
                count(entry, found);
                if (found != null) {
                    return found;
                }
            } catch (IOException | CorruptSegmentException e) {
                chunks.remove(entry);
                return await(offset, wake, lost -> CompletableFuture.failedFuture(new IOException(e.getMessage(), e)));
            }
            offset = entry.chunk().endOffset();
        }
        return null;
    }

    @Override
    public void forgetCached() {
        chunks.removeAll(catalog.objects());
    }

    private void count(ChunkCache.Entry entry, @Nullable Found found) {
        if (found == null) {
            chunks.used(entry, true);
        } else if (!found.slice().isEmpty()) {
            chunks.used(entry, entry.chunk().endsWith(found.slice()));
            ports.counters().increment(CacheMetric.HITS);
            ports.meter().fetchRequested(log.partition().topic());
            ports.meter().fetched(log.partition().topic(), found.slice().sizeInBytes());
        }
    }

    private Found await(long offset, Runnable wake, LongFunction<CompletableFuture<?>> load) {
        Miss miss = misses.get(offset);
        if (miss == null && misses.size() < MAX_MISSES) {
            var added = new Miss();
            miss = added;
            misses.put(offset, added);
            ports.counters().increment(CacheMetric.MISSES);
            var unused = load.apply(offset)
                    .whenComplete((chunk, error) -> loop.execute(() -> {
                        if (error == null) {
                            failures = 0;
                            failure = null;
                            if (obstacle != null && obstacle.offset() == offset) {
                                obstacle = null;
                            }
                            end(offset, added);
                        } else {
                            onFailure(offset, added, error);
                        }
                    }));
        }
        if (miss != null) {
            if (miss.damage != null) {
                throw miss.damage;
            }
            miss.waiters.add(wake);
        }
        return new Found(LogSlice.pending(offset), List.of());
    }

    private void end(long offset, Miss miss) {
        misses.remove(offset);
        miss.wake();
    }

    private void onFailure(long offset, Miss miss, Throwable error) {
        if (offset < log.logStartOffset() || offset >= log.localStartOffset()) {
            // Retention has deleted the records meanwhile, or they have returned to the disk.
            end(offset, miss);
            return;
        }
        ApiException reason = note(error);
        obstacle = new Obstacle(
                offset, String.valueOf(reason.getMessage()), ports.clock().monotonicMs(), isOfObjects(causeOf(error)));
        boolean isDamage = reason.error() == ErrorCode.CORRUPT_MESSAGE;
        long pauseMs = new Backoff(RETRY_MS, MAX_RETRY_MS, ports.random()).delayMs(++failures);
        loop.schedule(pauseMs, () -> end(offset, miss));
        // The first attempt may have met damage on the way, or on the disk of the cache.
        if (isDamage && failures > 1) {
            miss.damage = reason;
            miss.wake();
        }
    }

    /** Counts and logs a failure, and returns the error for clients. */
    private ApiException note(Throwable error) {
        Throwable cause = causeOf(error);
        boolean isDamage = cause instanceof CorruptSegmentException || cause instanceof DamagedObjectException;
        if (cause instanceof RuntimeException defect && !isDamage && !(cause instanceof ApiException)) {
            loop.onContained("reading " + log.partition() + " from the bucket", defect);
        }
        if (isDamage || cause instanceof FileNotFoundException || cause instanceof EOFException) {
            catalog.forgetManifest();
        }
        String reason = "cannot read " + log.partition() + " from "
                + catalog.objects().bucket().store().name() + ": " + cause.getMessage();
        if (!reason.equals(obstacle()) && (failure == null || (isDamage && !reason.equals(failure)))) {
            LOG.warn("Readers have to wait: {}", reason);
        }
        failure = reason;
        ports.meter().fetchFailed(log.partition().topic());
        return new ApiException(isDamage ? ErrorCode.CORRUPT_MESSAGE : ErrorCode.KAFKA_STORAGE_ERROR, reason);
    }

    static Throwable causeOf(Throwable error) {
        Throwable cause = error;
        while ((cause instanceof CompletionException || cause instanceof UncheckedIOException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    @Override
    public @Nullable String failure() {
        return failure;
    }

    @Override
    public @Nullable String obstacle() {
        return obstacle != null
                        && obstacle.offset() >= log.logStartOffset()
                        && ports.clock().monotonicMs() - obstacle.atMs() < OBSTACLE_MS
                ? obstacle.reason()
                : null;
    }

    @Override
    public boolean suspectsLoss() {
        return obstacle != null && obstacle.isOfObjects() && obstacle() != null;
    }

    /** Any other {@link IOException} is a failure of the store, and says nothing about its objects. */
    private static boolean isOfObjects(Throwable cause) {
        return !(cause instanceof IOException)
                || cause instanceof DamagedObjectException
                || cause instanceof FileNotFoundException
                || cause instanceof EOFException;
    }

    /** Loads the first chunk that ends after an offset. */
    private CompletableFuture<ChunkCache.Entry> chunkAt(long offset) {
        return catalog.from(offset)
                .thenCompose(
                        listing -> chunkAt(listing.lineage(), listing.segments().get(0), offset));
    }

    private CompletableFuture<ChunkCache.Entry> chunkAt(ManifestHistory lineage, RemoteSegment segment, long offset) {
        return catalog.mapOf(segment)
                .thenCompose(map -> chunkAt(lineage, map, map.floor(offset), offset))
                .whenComplete((entry, error) -> {
                    if (error != null && causeOf(error) instanceof CorruptSegmentException) {
                        catalog.forgetMap(segment);
                    }
                });
    }

    private CompletableFuture<ChunkCache.Entry> chunkAt(
            ManifestHistory lineage, SegmentMap map, int index, long offset) {
        return chunks.demand(catalog.objects().bucket(), log.dir().disk(), map, index)
                .loaded()
                .thenCompose(entry -> {
                    map.noteEnd(index, entry.chunk().endOffset());
                    chunks.publish(entry, catalog.objects(), lineage, offset);
                    if (entry.chunk().endOffset() > offset) {
                        return CompletableFuture.completedFuture(entry);
                    }
                    chunks.used(entry, true);
                    return chunkAt(lineage, map, index + 1, offset);
                });
    }

    /** Failures are left to the read that needs the chunk. */
    private void readAhead(ChunkCache.Entry entry) {
        if (!entry.isAhead) {
            entry.isAhead = true;
            long bytes = chunks.isFresh(entry) ? 2 * entry.aheadBytes : entry.aheadBytes / 2;
            entry.aheadBytes =
                    Math.max(chunks.chunkBytes(), Math.min(bytes, (long) MAX_CHUNKS_AHEAD * chunks.chunkBytes()));
            readAhead(entry, entry.chunk().endOffset(), entry.aheadBytes);
        }
    }

    private void readAhead(ChunkCache.Entry from, long offset, long bytes) {
        if (offset >= log.localStartOffset()) {
            return;
        }
        var unused = catalog.from(offset).thenAccept(listing -> {
            RemoteSegment first = listing.segments().get(0);
            var unusedToo = catalog.mapOf(first).thenAccept(map -> {
                int index = map.floor(offset);
                long left = bytes - prefetch(from, listing.lineage(), map, index, bytes);
                readSegmentsAhead(from, listing, left);
            });
        });
    }

    /** The segments after the first of a listing; their indexes are read in parallel. */
    private void readSegmentsAhead(ChunkCache.Entry from, RemoteSegmentFinder.Listing listing, long bytes) {
        List<RemoteSegment> segments = listing.segments();
        long left = bytes;
        for (RemoteSegment segment : segments.subList(1, Math.min(segments.size(), MAX_SEGMENTS_AHEAD))) {
            if (left <= 0 || segment.baseOffset() >= log.localStartOffset()) {
                return;
            }
            long share = left;
            var unused = catalog.mapOf(segment).thenAccept(map -> prefetch(from, listing.lineage(), map, 0, share));
            left -= segment.sizeInBytes();
        }
        long end = segments.get(segments.size() - 1).endOffset();
        if (left > 0 && segments.size() < MAX_SEGMENTS_AHEAD && end < log.localStartOffset()) {
            // The next page is there by the time that the reader needs it.
            var unused = catalog.from(end);
        }
    }

    /** Returns the bytes that it has covered; all that were wanted if the cache has no room. */
    private long prefetch(ChunkCache.Entry from, ManifestHistory lineage, SegmentMap map, int first, long bytes) {
        long covered = 0;
        for (int i = first; i < map.chunks() && covered < bytes; i++) {
            ChunkCache.Entry entry =
                    chunks.prefetch(catalog.objects().bucket(), log.dir().disk(), map, i);
            if (entry == null) {
                from.isAhead = false;
                return bytes;
            }
            if (entry.aheadBytes == 0) {
                int index = i;
                var unused = entry.loaded().thenRun(() -> {
                    map.noteEnd(index, entry.chunk().endOffset());
                    chunks.publish(entry, catalog.objects(), lineage, Long.MAX_VALUE);
                });
            }
            entry.aheadBytes = from.aheadBytes;
            covered += map.sizeInBytes(i);
        }
        return covered;
    }

    @Override
    public CompletableFuture<@Nullable TimestampedOffset> offsetForTimestamp(long timestamp) {
        return search(search -> search.first(timestamp));
    }

    @Override
    public CompletableFuture<@Nullable TimestampedOffset> offsetOfMaxTimestamp(long least) {
        return search(search -> search.newest(least));
    }

    private CompletableFuture<@Nullable TimestampedOffset> search(
            Function<TimeSearch, CompletableFuture<@Nullable TimestampedOffset>> question) {
        return ask((manifest, from, upper) ->
                question.apply(new TimeSearch(catalog, chunks, this::searched, manifest, from, upper)));
    }

    private CompletableFuture<ChunkCache.Entry> searched(Manifest manifest, RemoteSegment segment, long offset) {
        return chunkAt(ManifestHistory.of(manifest), segment, offset);
    }

    @Override
    public CompletableFuture<List<Extent>> segments() {
        return ask((manifest, from, upper) -> {
            List<CompletableFuture<List<RemoteSegment>>> parts = Stream.concat(
                            manifest.pages().stream()
                                    .filter(page -> page.endOffset() > from && page.baseOffset() < upper)
                                    .map(catalog::segmentsOf),
                            Stream.of(CompletableFuture.completedFuture(manifest.segments())))
                    .toList();
            return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
                    .thenApply(done -> parts.stream()
                            .flatMap(part -> part.join().stream())
                            .filter(each -> each.endOffset() > from && each.baseOffset() < upper)
                            .map(each -> new Extent(
                                    Math.max(from, each.baseOffset()),
                                    Math.min(upper, each.endOffset()),
                                    each.sizeInBytes(),
                                    each.lastAppendMs()))
                            .toList());
        });
    }

    /** A question about the offsets that only the bucket had when it was asked. */
    private interface Question<T extends @Nullable Object> {
        CompletableFuture<T> ask(Manifest manifest, long fromOffset, long upperOffset);
    }

    /** Asks a second time if an object is gone: the manifest was stale, or retention was faster. */
    private <T extends @Nullable Object> CompletableFuture<T> ask(Question<T> question) {
        long upper = log.localStartOffset();
        Supplier<CompletableFuture<T>> attempt = () -> catalog.manifestWith(upper - 1)
                .thenCompose(manifest ->
                        question.ask(manifest, Math.max(log.logStartOffset(), manifest.startOffset()), upper));
        return attempt.get()
                .exceptionallyCompose(error -> {
                    if (!(causeOf(error) instanceof FileNotFoundException)) {
                        return CompletableFuture.failedFuture(error);
                    }
                    catalog.forgetManifest();
                    return attempt.get();
                })
                .thenApply(answer -> {
                    failure = null;
                    return answer;
                })
                .exceptionallyCompose(error -> CompletableFuture.failedFuture(note(error)));
    }

    @Override
    public CompletableFuture<Long> uploadedEnd() {
        return catalog.objects()
                .manifest()
                .thenApply(stored -> stored == null || stored.manifest().segmentCount() == 0
                        ? 0L
                        : stored.manifest().endOffset())
                .exceptionallyCompose(error -> CompletableFuture.failedFuture(note(error)));
    }
}
