package io.moldau.sim.check;

import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.tier.bucket.BucketJson;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.ManifestPage;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.bucket.SimObjectStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a bucket has of one partition, read from its objects, whatever any broker knows of them.
 *
 * @param segments those of the pages that exist, and the latest ones
 */
public record BucketLog(
        String directory,
        TopicPartition partition,
        String topicId,
        Manifest manifest,
        List<RemoteSegment> segments,
        List<RemoteSegment> setAside) {
    private static final Pattern DIRECTORY = Pattern.compile("topics/([^/]+)-([^/]{22})/(\\d+)/");

    /** The partitions that have a manifest. */
    public static List<BucketLog> all(SimObjectStore bucket) {
        return bucket.keys().stream()
                .filter(key -> key.endsWith("/" + RemotePartition.MANIFEST))
                .map(key -> read(bucket, directoryOf(key)))
                .filter(Objects::nonNull)
                .toList();
    }

    /** The directory of an object, with a final slash. */
    public static String directoryOf(String key) {
        return key.substring(0, key.lastIndexOf('/') + 1);
    }

    /** Null if the directory is not that of a partition, or has no manifest. */
    public static @Nullable BucketLog read(SimObjectStore bucket, String directory) {
        Matcher name = DIRECTORY.matcher(directory);
        String key = directory + RemotePartition.MANIFEST;
        if (!bucket.has(key) || !name.matches()) {
            return null;
        }
        Manifest manifest = BucketJson.read(key, bucket.bytes(key), Manifest.class, Manifest.VERSION);
        List<RemoteSegment> segments = segmentsOf(bucket, directory, manifest.pages());
        segments.addAll(manifest.segments());
        TopicPartition partition = new TopicPartition(name.group(1), Integer.parseInt(name.group(3)));
        return new BucketLog(
                directory,
                partition,
                name.group(2),
                manifest,
                segments,
                segmentsOf(bucket, directory, pagesAside(manifest)));
    }

    private static List<ManifestPage> pagesAside(Manifest manifest) {
        return manifest.setAside().stream().map(Manifest.SetAside::page).toList();
    }

    private static List<RemoteSegment> segmentsOf(SimObjectStore bucket, String directory, List<ManifestPage> pages) {
        List<RemoteSegment> segments = new ArrayList<>();
        for (ManifestPage page : pages) {
            String key = directory + page.name();
            if (bucket.has(key)) {
                segments.addAll(BucketJson.read(key, bucket.bytes(key), ManifestPage.Content.class, Manifest.VERSION)
                        .segments());
            }
        }
        return segments;
    }

    /** The segments with records that are not deleted. */
    public List<RemoteSegment> live() {
        return segments.stream()
                .filter(segment -> segment.endOffset() > manifest.startOffset())
                .toList();
    }

    /** The key of a segment's records. */
    public String keyOf(RemoteSegment segment) {
        return directory + segment.name() + SegmentFiles.LOG;
    }

    /** The batches of the live segments. */
    public List<BatchMark> marks(SimObjectStore bucket) {
        return live().stream()
                .flatMap(segment -> Stored.marks(bucket.bytes(keyOf(segment))).stream())
                .toList();
    }

    /** The keys of the manifest, of its pages, and of the objects of the segments that are live or set aside. */
    public List<String> keys() {
        List<String> keys = new ArrayList<>(List.of(directory + RemotePartition.MANIFEST));
        manifest.pages().forEach(page -> keys.add(directory + page.name()));
        pagesAside(manifest).forEach(page -> keys.add(directory + page.name()));
        List<RemoteSegment> kept = new ArrayList<>(live());
        kept.addAll(setAside);
        for (RemoteSegment segment : kept) {
            String name = directory + segment.name();
            keys.add(name + SegmentFiles.LOG);
            keys.add(name + SegmentFiles.OFFSET_INDEX);
            keys.add(name + SegmentFiles.TIME_INDEX);
            keys.add(name + SegmentFiles.SNAPSHOT);
            if (segment.aborted() > 0) {
                keys.add(name + SegmentFiles.TXN_INDEX);
            }
        }
        return keys;
    }
}
