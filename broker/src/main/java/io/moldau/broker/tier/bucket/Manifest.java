package io.moldau.broker.tier.bucket;

import io.moldau.broker.log.checkpoint.EpochStart;
import java.util.List;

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
 * @param generation grows with each write
 * @param leaderEpoch of its writer
 * @param startOffset the records below it are deleted
 * @param endOffset exclusive; all records below it were committed, and their transactions decided
 * @param epochs the leader epochs of these records
 * @param pages the older segments
 * @param segments the latest ones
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
        List<RemoteSegment> segments) {

    public static final int VERSION = 1;

    /** The segments have all records that were written. */
    public static final String WHOLE = "whole";

    /** The bytes of the records in all segments. */
    public long sizeInBytes() {
        return pages.stream().mapToLong(ManifestPage::sizeInBytes).sum()
                + segments.stream().mapToLong(RemoteSegment::sizeInBytes).sum();
    }

    public int segmentCount() {
        return pages.stream().mapToInt(ManifestPage::segments).sum() + segments.size();
    }
}
