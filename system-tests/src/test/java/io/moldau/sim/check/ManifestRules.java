package io.moldau.sim.check;

import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.sim.bucket.SimObjectStore;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;

/** The rules that a partition's objects keep among themselves. They read the bucket alone. */
public final class ManifestRules {
    private final SimObjectStore bucket;
    private final BiConsumer<BucketLog, List<BatchMark>> onSegment;
    private final Map<String, Manifest> latest = new HashMap<>();

    /** The content that each segment had when it was checked; an object that is replaced has another array. */
    private final Map<String, byte[]> checked = new HashMap<>();

    /** @param onSegment receives the batches of each segment that a manifest lists for the first time */
    public ManifestRules(SimObjectStore bucket, BiConsumer<BucketLog, List<BatchMark>> onSegment) {
        this.bucket = bucket;
        this.onSegment = onSegment;
    }

    /** Checks a partition of which an object has changed, and returns the keys of the objects that it needs. */
    public Set<String> review(BucketLog log) {
        Manifest now = log.manifest();
        Manifest before = latest.put(log.directory(), now);
        if (before != null
                && !before.equals(now)
                && (now.generation() <= before.generation() || now.leaderEpoch() < before.leaderEpoch())) {
            throw Rule.MANIFEST_RISES.broken(log.directory(), head(now) + " after " + head(before));
        }
        Set<String> keys = new LinkedHashSet<>(log.keys());
        for (String key : keys) {
            if (!bucket.has(key)) {
                throw Rule.MANIFEST_IS_WHOLE.broken(log.directory(), key + " is missing in " + head(now));
            }
        }
        List<RemoteSegment> live = log.live();
        long next = live.isEmpty()
                ? now.startOffset()
                : Math.min(now.startOffset(), live.get(0).baseOffset());
        for (RemoteSegment segment : live) {
            requireAt(log, next, segment.baseOffset(), segment);
            reviewContent(log, segment);
            next = segment.endOffset();
        }
        requireAt(log, next, Math.max(now.startOffset(), now.endOffset()), "the end of " + head(now));
        return keys;
    }

    /** The partition has no manifest any more: its next one begins anew. */
    public void onRemoved(String directory) {
        latest.remove(directory);
    }

    @SuppressWarnings("ArrayEquals") // see the map
    private void reviewContent(BucketLog log, RemoteSegment segment) {
        String key = log.keyOf(segment);
        byte[] bytes = bucket.bytes(key);
        if (checked.put(key, bytes) == bytes) {
            return;
        }
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        if (bytes.length != segment.sizeInBytes() || crc.getValue() != segment.crc32c()) {
            throw Rule.MANIFEST_IS_WHOLE.broken(
                    log.directory(), bytes.length + " bytes with the checksum " + crc.getValue() + " for " + segment);
        }
        List<BatchMark> batches = Stored.marks(bytes);
        long next = segment.baseOffset();
        for (BatchMark batch : batches) {
            requireAt(log, next, batch.baseOffset(), batch);
            next = batch.nextOffset();
        }
        requireAt(log, next, segment.endOffset(), "the end of " + segment);
        onSegment.accept(log, batches);
    }

    private static void requireAt(BucketLog log, long expected, long found, Object what) {
        if (found != expected) {
            throw Rule.MANIFEST_IS_WHOLE.broken(log.directory(), what + " follows offset " + expected);
        }
    }

    static String head(Manifest manifest) {
        return "generation %d of epoch %d with [%d, %d)"
                .formatted(manifest.generation(), manifest.leaderEpoch(), manifest.startOffset(), manifest.endOffset());
    }
}
