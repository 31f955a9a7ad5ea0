package io.moldau.broker.tier.bucket;

import io.moldau.broker.log.checkpoint.EpochStart;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * What a bucket has of one partition. The leader replaces it with a conditional write; a segment counts from the moment
 * that a manifest lists it. Immutable.
 *
 * <p>Invariant: the segments of the pages and then the latest ones follow each other without gap or overlap, from
 * {@code startOffset} or below up to {@code endOffset}.
 *
 * @param version of the format
 * @param kind {@link #WHOLE}; a reader refuses any other, which leaves room for compacted segments
 * @param clusterId of the cluster that may write it
 * @param generation grows with each write of a leader
 * @param leaderEpoch of its writer
 * @param startOffset the records below it are deleted
 * @param endOffset exclusive; all records below it were committed, and their transactions decided
 * @param epochs the leader epochs of these records
 * @param pages the older segments
 * @param segments the latest ones
 * @param setAside segments that are no part of the partition; no reader gets them
 * @param releasing whether a leader may be about to drop all segments, because tiering is off. They can be read, but no
 *     replica may begin to rely on them
 * @param era of the bucket's writer, in which a leader has last compared the segments with its log
 * @param assumedStart the start, if a leader with an empty log has taken it from the oldest object and knows of no order
 *     for it, if it is that of an adopted log, or if the manifest that could tell is lost; otherwise 0
 */
public record Manifest(
        int version,
        String kind,
        String clusterId,
        long generation,
        int leaderEpoch,
        long startOffset,
        long endOffset,
        List<EpochStart> epochs,
        List<ManifestPage> pages,
        List<RemoteSegment> segments,
        List<SetAside> setAside,
        boolean releasing,
        @Added("0") int era,
        @Added("0") long assumedStart) {

    public static final int VERSION = 1;

    /** The segments have all records that were written. */
    public static final String WHOLE = "whole";

    /**
     * Segments that a leader has replaced, because its log had other records there, or none.
     *
     * @param sinceMs when it did so
     * @param epochs the leader epochs of their records, and of those before them
     */
    public record SetAside(long sinceMs, List<EpochStart> epochs, ManifestPage page) {}

    /** Stands for a manifest that the bucket does not have yet: its generation is 0. */
    public static Manifest empty(String clusterId, long offset) {
        return new Manifest(
                VERSION, WHOLE, clusterId, 0, -1, offset, offset, List.of(), List.of(), List.of(), List.of(), false, 0,
                0);
    }

    /** The same content in the next generation. */
    public Manifest next(String writerClusterId, int writerEpoch) {
        return with(copy -> {
            copy.clusterId = writerClusterId;
            copy.generation++;
            copy.leaderEpoch = writerEpoch;
        });
    }

    /**
     * With other bounds.
     *
     * @param all leader epochs, of which it keeps those between the bounds
     */
    public Manifest withOffsets(long start, long end, List<EpochStart> all) {
        List<EpochStart> within = new ArrayList<>();
        for (EpochStart each : all) {
            if (each.startOffset() <= start) {
                within.clear();
            }
            if (Math.max(start, each.startOffset()) < end) {
                within.add(new EpochStart(each.epoch(), Math.max(start, each.startOffset())));
            }
        }
        return with(copy -> {
            copy.startOffset = start;
            copy.endOffset = end;
            copy.epochs = List.copyOf(within);
        });
    }

    public Manifest withSegments(List<ManifestPage> older, List<RemoteSegment> latest) {
        return with(copy -> {
            copy.pages = List.copyOf(older);
            copy.segments = List.copyOf(latest);
        });
    }

    public Manifest withSetAside(List<SetAside> all) {
        return with(copy -> copy.setAside = List.copyOf(all));
    }

    /** The same generation, which only this cluster may replace. */
    public Manifest ownedBy(String owner) {
        return with(copy -> copy.clusterId = owner);
    }

    public Manifest withGeneration(long value) {
        return with(copy -> copy.generation = value);
    }

    public Manifest withReleasing(boolean value) {
        return with(copy -> copy.releasing = value);
    }

    public Manifest withEra(int value) {
        return with(copy -> copy.era = value);
    }

    /** Has no effect on a manifest with another start, and ends when the start changes. */
    public Manifest withAssumedStart(long offset) {
        return with(copy -> copy.assumedStart = offset);
    }

    private Manifest with(Consumer<Copy> change) {
        var copy = new Copy();
        change.accept(copy);
        return copy.toManifest();
    }

    /** The fields of a manifest that is about to differ from this one. */
    private final class Copy {
        String clusterId = clusterId();
        long generation = generation();
        int leaderEpoch = leaderEpoch();
        long startOffset = startOffset();
        long endOffset = endOffset();
        List<EpochStart> epochs = epochs();
        List<ManifestPage> pages = pages();
        List<RemoteSegment> segments = segments();
        List<SetAside> setAside = setAside();
        boolean releasing = releasing();
        int era = era();
        long assumedStart = assumedStart();

        Manifest toManifest() {
            return new Manifest(
                    version,
                    kind,
                    clusterId,
                    generation,
                    leaderEpoch,
                    startOffset,
                    endOffset,
                    epochs,
                    pages,
                    segments,
                    setAside,
                    releasing,
                    era,
                    assumedStart == startOffset ? assumedStart : 0);
        }
    }

    /** The bytes of the records in all segments. */
    public long sizeInBytes() {
        return pages.stream().mapToLong(ManifestPage::sizeInBytes).sum()
                + segments.stream().mapToLong(RemoteSegment::sizeInBytes).sum();
    }

    /** The offset below which a user is known to have ordered the records deleted. */
    public long orderedStart() {
        return assumedStart > 0 ? 0 : startOffset;
    }

    public int segmentCount() {
        return pages.stream().mapToInt(ManifestPage::segments).sum() + segments.size();
    }
}
