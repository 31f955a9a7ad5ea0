package io.moldau.broker.tier.bucket;

import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.log.segment.TransactionIndex;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The objects of one partition. Remembers nothing; its futures complete on the bucket's loop.
 *
 * @param directory the prefix of their keys, with a final slash
 */
public record RemotePartition(Bucket bucket, String directory) {
    public static final String MANIFEST = "manifest.json";

    /** A manifest, and the version that a conditional write of the next one names. */
    public record Stored(Manifest manifest, String version) {}

    public String key(String name) {
        return directory + name;
    }

    /**
     * The key of one of a segment's objects.
     *
     * @param suffix as in a log directory, such as {@code .log}
     */
    public String key(RemoteSegment segment, String suffix) {
        return key(segment.name() + suffix);
    }

    /** The current manifest, or null if the bucket has none. */
    public CompletableFuture<@Nullable Stored> manifest() {
        String key = key(MANIFEST);
        return bucket.call(store -> store.get(key))
                .thenApply(found -> found == null ? null : new Stored(parse(key, found.bytes()), found.version()));
    }

    private static Manifest parse(String key, byte[] bytes) {
        Manifest manifest = BucketJson.read(key, bytes, Manifest.class, Manifest.VERSION);
        if (!manifest.kind().equals(Manifest.WHOLE)) {
            throw new UncheckedIOException(new IOException(key + " is of a kind that this release does not know"));
        }
        return manifest;
    }

    /** Reads a small object; fails with a {@link FileNotFoundException} if there is none. */
    public CompletableFuture<byte[]> read(String key) {
        return bucket.call(store -> store.get(key))
                .thenCompose(found -> found == null
                        ? CompletableFuture.failedFuture(new FileNotFoundException(key + " is missing"))
                        : CompletableFuture.completedFuture(found.bytes()));
    }

    /**
     * Reads a small object of a segment. Fails with a {@link FileNotFoundException} if there is none, and with a {@link
     * DamagedObjectException} if its checksum is wrong.
     */
    public CompletableFuture<byte[]> read(RemoteSegment segment, String suffix) {
        String key = key(segment, suffix);
        return read(key)
                .thenCompose(bytes -> segment.matches(suffix, bytes)
                        ? CompletableFuture.completedFuture(bytes)
                        : CompletableFuture.failedFuture(new DamagedObjectException(key, "its checksum is wrong")));
    }

    /** Like {@link #read(RemoteSegment, String)}, for a reader that can do without: empty if it is missing or damaged. */
    public CompletableFuture<Optional<byte[]>> readIfIntact(RemoteSegment segment, String suffix) {
        return bucket.call(store -> store.get(key(segment, suffix)))
                .thenApply(found -> Optional.ofNullable(found)
                        .map(ObjectStore.Content::bytes)
                        .filter(bytes -> segment.matches(suffix, bytes)));
    }

    /** The aborted transactions that have records or their marker in a segment. Fails as {@link #read(RemoteSegment, String)}. */
    public CompletableFuture<List<AbortedTransaction>> abortedIn(RemoteSegment segment) {
        if (segment.aborted() == 0) {
            return CompletableFuture.completedFuture(List.of());
        }
        return read(segment, SegmentFiles.TXN_INDEX).thenCompose(bytes -> {
            List<AbortedTransaction> all = TransactionIndex.parse(ByteBuffer.wrap(bytes));
            return all != null
                            && all.size() == segment.aborted()
                            && all.stream().allMatch(each -> touches(each, segment))
                    ? CompletableFuture.completedFuture(all)
                    : CompletableFuture.failedFuture(new DamagedObjectException(
                            key(segment, SegmentFiles.TXN_INDEX),
                            "it does not have the " + segment.aborted() + " aborted transactions of its segment"));
        });
    }

    private static boolean touches(AbortedTransaction aborted, RemoteSegment segment) {
        return aborted.firstOffset() >= 0
                && aborted.firstOffset() < Math.min(aborted.lastOffset(), segment.endOffset())
                && aborted.lastOffset() >= segment.baseOffset();
    }

    public CompletableFuture<List<RemoteSegment>> segmentsOf(ManifestPage page) {
        return segmentsOfPage(page.name());
    }

    /** Reads a page by its name in this directory. */
    public CompletableFuture<List<RemoteSegment>> segmentsOfPage(String name) {
        String key = key(name);
        return read(key)
                .thenApply(bytes -> BucketJson.read(key, bytes, ManifestPage.Content.class, Manifest.VERSION)
                        .segments());
    }

    /** The first segment that ends after an offset, or null if there is none. */
    public CompletableFuture<@Nullable RemoteSegment> segmentAt(Manifest manifest, long offset) {
        return manifest.pages().stream()
                .filter(page -> page.endOffset() > offset)
                .findFirst()
                .map(this::segmentsOf)
                .orElseGet(() -> CompletableFuture.completedFuture(manifest.segments()))
                .thenApply(segments -> segments.stream()
                        .filter(segment -> segment.endOffset() > offset)
                        .findFirst()
                        .orElse(null));
    }

    /** The segments of pages, in their order. Reads one page after the other. */
    public CompletableFuture<List<RemoteSegment>> segmentsOf(List<ManifestPage> pages) {
        CompletableFuture<List<RemoteSegment>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (ManifestPage page : pages) {
            all = all.thenCompose(before -> segmentsOf(page).thenApply(more -> {
                before.addAll(more);
                return before;
            }));
        }
        return all;
    }

    /** All segments of the partition, oldest first. */
    public CompletableFuture<List<RemoteSegment>> allSegments(Manifest manifest) {
        return segmentsOf(manifest.pages())
                .thenApply(older -> Stream.concat(older.stream(), manifest.segments().stream())
                        .toList());
    }

    /** Stores the page of consecutive segments, at least one. It counts once a manifest lists it. */
    public CompletableFuture<ManifestPage> putPage(String name, List<RemoteSegment> segments) {
        byte[] bytes = BucketJson.write(new ManifestPage.Content(Manifest.VERSION, segments));
        return bucket.call(store -> store.put(key(name), bytes)).thenApply(stored -> ManifestPage.of(name, segments));
    }

    /** The keys of all objects of a segment. */
    public List<String> keysOf(RemoteSegment segment) {
        return Stream.concat(Stream.of(SegmentFiles.LOG), segment.smallSuffixes().stream())
                .map(suffix -> key(segment, suffix))
                .toList();
    }

    /** The keys of the objects in the directory, from all pages of its listing. */
    public CompletableFuture<List<String>> listAll() {
        List<String> keys = new ArrayList<>();
        return list(object -> keys.add(object.key())).thenApply(listed -> keys);
    }

    /** The objects in the directory, by their names. */
    public CompletableFuture<Map<String, ObjectStore.Entry>> entries() {
        Map<String, ObjectStore.Entry> all = new TreeMap<>();
        return list(object -> all.put(nameOf(object), object)).thenApply(listed -> all);
    }

    /** The name of an object of the directory. */
    public String nameOf(ObjectStore.Entry object) {
        return object.key().substring(directory.length());
    }

    /** Downloads a range of a segment's records, of at least one byte, for its CRC-32C; empty if the bucket lacks it. */
    public CompletableFuture<OptionalLong> checksumOf(RemoteSegment segment, long position, long bytes) {
        var sink = new ChecksumSink();
        return bucket.call(store -> store.download(key(segment, SegmentFiles.LOG), position, bytes, sink, 0))
                .thenApply(done -> OptionalLong.of(sink.checksum()))
                .exceptionallyCompose(error ->
                        error.getCause() instanceof FileNotFoundException || error.getCause() instanceof EOFException
                                ? CompletableFuture.completedFuture(OptionalLong.empty())
                                : CompletableFuture.failedFuture(error));
    }

    /** Passes each object in the directory, from all pages of its listing. */
    public CompletableFuture<Boolean> list(Consumer<ObjectStore.Entry> action) {
        var all = new CompletableFuture<Boolean>();
        list(null, action, all);
        return all;
    }

    private void list(@Nullable String from, Consumer<ObjectStore.Entry> action, CompletableFuture<Boolean> all) {
        var unused = bucket.call(store -> store.list(directory, false, from)).whenComplete((page, error) -> {
            if (error != null) {
                all.completeExceptionally(error);
                return;
            }
            page.objects().forEach(action);
            if (page.next() == null) {
                all.complete(true);
            } else {
                list(page.next(), action, all);
            }
        });
    }
}
