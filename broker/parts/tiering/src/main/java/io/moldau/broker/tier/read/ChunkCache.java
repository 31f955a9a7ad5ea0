package io.moldau.broker.tier.read;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFullException;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The chunks of one loop's partitions, within the loop's share of the cache. On that loop.
 *
 * <p>A chunk is held for its reader from its download until it is read to its end, or no longer read. Only the others
 * are evicted, the least recently used first, and last those that a slow reader may still want. So with more readers than chunks the readers take turns, and none loses
 * its chunk before it has used it. A chunk that is larger than the share is let in once no other is held.
 */
final class ChunkCache {
    static final String SIZE = "moldau.remote.cache.bytes";
    static final String CHUNK = "moldau.remote.cache.chunk.bytes";

    /** A chunk counts as at least this part of the cache, which bounds the files and the heap. */
    private static final int MAX_CHUNKS = 16_384;

    /** Chunks get smaller if a share would have fewer. */
    private static final int MIN_CHUNKS = 8;

    /** Of a broker; each has a file open. */
    private static final int MAX_DOWNLOADS = 64;

    /** A chunk's aborted transactions take at most its size in the cache, divided by this, of the heap. */
    private static final int HEAP_PARTS = 64;

    /** How long a chunk is held at most. */
    private static final long HELD_MS = 10_000;

    /** How long after a read it is held. */
    private static final long READING_MS = 1_000;

    /** The same after a read of its end: a fetch may read a partition twice before it answers. */
    private static final long FINISHED_MS = 25;

    /** How long a reader may return to a chunk that it has not finished. No prefetch evicts it meanwhile. */
    private static final long WANTED_MS = 60_000;

    /** An unused chunk goes after one to two such periods, so that deleted records do not stay on the disk. */
    private static final long KEPT_MS = 300_000;

    /** The kernel presumably keeps pages for this long after their last use. */
    private static final long WARM_MS = 5_000;

    private record Id(String key, int position, int sizeInBytes) {}

    private record Place(String directory, long offset) {}

    /** A chunk in the cache, or on its way there. */
    static final class Entry {
        private final Id id;
        private final Download download;
        private final long cost;
        private final CompletableFuture<Entry> loaded = new CompletableFuture<>();
        private @Nullable CachedChunk chunk;
        private @Nullable Place place;
        private @Nullable ManifestHistory lineage;
        private long heldUntilMs = Long.MAX_VALUE;
        private long loadedMs;
        private long usedMs;
        private boolean finished;

        /** How far its reader gets chunks ahead; until its first read, how far the reader of an earlier chunk did. */
        long aheadBytes;

        /** Whether those were requested. */
        boolean isAhead;

        private Entry(Id id, Download download, long cost) {
            this.id = id;
            this.download = download;
            this.cost = cost;
        }

        /** Once it is loaded. */
        CachedChunk chunk() {
            return Objects.requireNonNull(chunk);
        }

        CompletableFuture<Entry> loaded() {
            return loaded;
        }
    }

    private record Waiting(Entry entry, SegmentMap map, int index) {}

    private final ReadPorts ports;
    private final Loop loop;
    private final long maxBytes;
    private final int chunkBytes;
    private final int maxDownloads;
    private final Map<Id, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    private final NavigableMap<Place, Entry> places =
            new TreeMap<>(Comparator.comparing(Place::directory).thenComparingLong(Place::offset));
    private final Set<Entry> held = new LinkedHashSet<>();
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private long bytes;
    private int downloads;
    private boolean scheduled;
    private boolean expiring;

    ChunkCache(ReadPorts ports, Loop loop) {
        this.ports = ports;
        this.loop = loop;
        this.maxBytes = ports.setting(SIZE) / ports.loops();
        this.chunkBytes = (int) Math.max(1, Math.min(ports.setting(CHUNK), maxBytes / MIN_CHUNKS));
        this.maxDownloads = Math.max(MIN_CHUNKS, MAX_DOWNLOADS / ports.loops());
    }

    int chunkBytes() {
        return chunkBytes;
    }

    /** The loaded chunk with the first batch from an offset on, if it is known as such. */
    @Nullable
    Entry find(RemotePartition partition, Log log, long offset) {
        Map.Entry<Place, Entry> floor = places.floorEntry(new Place(partition.directory(), offset));
        if (floor == null || !floor.getKey().directory().equals(partition.directory())) {
            return null;
        }
        Entry entry = floor.getValue();
        boolean fits = offset < entry.chunk().endOffset()
                && Objects.requireNonNull(entry.lineage).isOf(log);
        return fits ? entries.get(entry.id) : null;
    }

    /** Lets {@link #find} find a loaded chunk from an offset on, which may lie in a gap before it. */
    void publish(Entry entry, RemotePartition partition, ManifestHistory lineage, long offset) {
        if (entries.containsKey(entry.id)) {
            long from = Math.min(offset, entry.chunk().startOffset());
            if (entry.place != null) {
                from = Math.min(from, entry.place.offset());
                places.remove(entry.place, entry);
            }
            entry.place = new Place(partition.directory(), from);
            entry.lineage = lineage;
            // What lies within its offsets is of another history, or was divided in another way.
            places.subMap(
                            entry.place,
                            new Place(partition.directory(), entry.chunk().endOffset()))
                    .clear();
            places.put(entry.place, entry);
        }
    }

    /** A chunk that a reader waits for; it is downloaded in its turn. */
    Entry demand(Bucket bucket, Disk disk, SegmentMap map, int index) {
        Entry entry = entries.get(idOf(map, index));
        if (entry == null) {
            entry = add(bucket, disk, map, index);
            waiting.add(new Waiting(entry, map, index));
            admit();
        }
        return entry;
    }

    /** A chunk that a reader is going to need; null if its download would be in the way of one that is needed now. */
    @Nullable
    Entry prefetch(Bucket bucket, Disk disk, SegmentMap map, int index) {
        Entry entry = entries.get(idOf(map, index));
        if (entry == null
                && waiting.isEmpty()
                && downloads < maxDownloads - maxDownloads / 4
                && hasRoomAhead(costOf(map, index))) {
            entry = add(bucket, disk, map, index);
            start(entry, map, index);
        }
        return entry;
    }

    private boolean hasRoomAhead(long cost) {
        long limit = maxBytes - maxBytes / 4 - cost;
        long nowMs = ports.clock().monotonicMs();
        return heldBytes() <= limit
                && (bytes <= limit
                        || entries.values().stream()
                                        .filter(entry -> held.contains(entry) || isWanted(entry, nowMs))
                                        .mapToLong(entry -> entry.cost)
                                        .sum()
                                <= limit);
    }

    private static boolean isWanted(Entry entry, long nowMs) {
        return !entry.finished && nowMs - entry.usedMs < WANTED_MS;
    }

    private static Id idOf(SegmentMap map, int index) {
        return new Id(map.key(), map.position(index), map.sizeInBytes(index));
    }

    private long costOf(SegmentMap map, int index) {
        long heap = (long) map.aborted().size() * SegmentMap.ABORTED_HEAP_BYTES / map.chunks();
        return Math.max(map.sizeInBytes(index), Math.max(heap * HEAP_PARTS, maxBytes / MAX_CHUNKS * ports.loops()));
    }

    private Entry add(Bucket bucket, Disk disk, SegmentMap map, int index) {
        var entry = new Entry(idOf(map, index), new Download(ports, bucket, disk), costOf(map, index));
        entries.put(entry.id, entry);
        return entry;
    }

    private void admit() {
        while (!waiting.isEmpty() && downloads < maxDownloads) {
            long heldBytes = heldBytes();
            if (heldBytes > 0 && heldBytes + waiting.element().entry().cost > maxBytes) {
                break;
            }
            Waiting next = waiting.remove();
            start(next.entry(), next.map(), next.index());
        }
        // While all chunks are on their way, the end of a download comes first.
        if (!waiting.isEmpty() && !scheduled && held.size() > downloads) {
            scheduled = true;
            loop.schedule(FINISHED_MS, () -> {
                scheduled = false;
                admit();
            });
        }
    }

    /** Also ends the holds that are over. */
    private long heldBytes() {
        long nowMs = ports.clock().monotonicMs();
        held.removeIf(entry -> entry.heldUntilMs <= nowMs);
        return held.stream().mapToLong(entry -> entry.cost).sum();
    }

    private void start(Entry entry, SegmentMap map, int index) {
        evictDownTo(maxBytes - entry.cost);
        held.add(entry);
        bytes += entry.cost;
        ports.counters().add(CacheMetric.SIZE_BYTES, entry.id.sizeInBytes());
        downloads++;
        var unused = entry.download
                .run(map, index)
                .whenComplete((chunk, failure) -> loop.execute(() -> {
                    downloads--;
                    if (failure == null) {
                        onLoaded(entry, chunk);
                    } else {
                        onFailed(entry, failure);
                    }
                    admit();
                }));
    }

    private void onLoaded(Entry entry, CachedChunk chunk) {
        entry.chunk = chunk;
        entry.loadedMs = ports.clock().monotonicMs();
        entry.usedMs = entry.loadedMs;
        entry.heldUntilMs = entry.loadedMs + HELD_MS;
        expireLater();
        entry.loaded.complete(entry);
    }

    private void expireLater() {
        if (!expiring && !entries.isEmpty()) {
            expiring = true;
            loop.schedule(KEPT_MS, () -> {
                expiring = false;
                long nowMs = ports.clock().monotonicMs();
                evict(0, entry -> nowMs - entry.usedMs >= KEPT_MS);
                expireLater();
            });
        }
    }

    private void onFailed(Entry entry, Throwable failure) {
        remove(entry);
        if (RemoteReader.causeOf(failure) instanceof DiskFullException) {
            evictDownTo(heldBytes());
        }
        entry.loaded.completeExceptionally(failure);
    }

    private void evictDownTo(long limit) {
        long nowMs = ports.clock().monotonicMs();
        evict(limit, entry -> !held.contains(entry) && !isWanted(entry, nowMs));
        evict(limit, entry -> !held.contains(entry));
    }

    private void evict(long limit, Predicate<Entry> which) {
        List<Entry> evicted = new ArrayList<>();
        long left = bytes;
        for (var oldest = entries.values().iterator(); left > limit && oldest.hasNext(); ) {
            Entry entry = oldest.next();
            if (entry.chunk != null && which.test(entry)) {
                evicted.add(entry);
                left -= entry.cost;
            }
        }
        evicted.forEach(this::remove);
    }

    /** Removes the loaded chunks of a partition. */
    void removeAll(RemotePartition partition) {
        evict(0, entry -> entry.id.key().startsWith(partition.directory()));
    }

    /** Removes a chunk whose download has ended, unless it is gone. */
    void remove(Entry entry) {
        if (entries.remove(entry.id, entry)) {
            if (entry.place != null) {
                places.remove(entry.place, entry);
            }
            held.remove(entry);
            bytes -= entry.cost;
            ports.counters().add(CacheMetric.SIZE_BYTES, -entry.id.sizeInBytes());
            entry.download.delete();
        }
    }

    /** Whether a read of a chunk may have to wait for the disk. */
    boolean isCold(Entry entry) {
        return ports.clock().monotonicMs() - entry.usedMs >= WARM_MS;
    }

    /** Whether a reader that begins with a chunk now has come soon after it. */
    boolean isFresh(Entry entry) {
        return ports.clock().monotonicMs() - entry.loadedMs < READING_MS;
    }

    /** Notes a read, and whether its reader is finished with the chunk. */
    void used(Entry entry, boolean finished) {
        entry.finished = finished;
        entry.usedMs = ports.clock().monotonicMs();
        entry.heldUntilMs = Math.min(entry.loadedMs + HELD_MS, entry.usedMs + (finished ? FINISHED_MS : READING_MS));
    }

    /** Runs work on a loaded chunk in the background, and holds the chunk meanwhile. */
    <T> CompletableFuture<T> examine(Entry entry, Callable<T> work) {
        if (entries.containsKey(entry.id)) {
            entry.heldUntilMs = ports.clock().monotonicMs() + HELD_MS;
            held.add(entry);
        }
        return ports.inBackground(loop, work).whenComplete((result, failure) -> {
            used(entry, true);
            if (failure != null) {
                remove(entry);
            }
        });
    }
}
