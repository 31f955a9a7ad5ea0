package io.moldau.broker.tier.bucket;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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

    public CompletableFuture<List<RemoteSegment>> segmentsOf(ManifestPage page) {
        String key = key(page.name());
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
}
