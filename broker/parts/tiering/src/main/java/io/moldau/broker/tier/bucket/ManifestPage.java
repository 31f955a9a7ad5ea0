package io.moldau.broker.tier.bucket;

import java.util.List;

/**
 * Consecutive older segments, which a {@link Manifest} lists in an object of their own. That object never changes.
 *
 * @param name of the object, in the partition's directory; never used twice
 * @param endOffset exclusive
 * @param segments their number
 * @param sizeInBytes of their records
 * @param maxTimestampMs the largest timestamp of their records, or −1
 */
public record ManifestPage(
        String name, long baseOffset, long endOffset, int segments, long sizeInBytes, long maxTimestampMs) {

    /** What the object holds. */
    public record Content(int version, List<RemoteSegment> segments) {}

    /** Describes consecutive segments, at least one. */
    public static ManifestPage of(String name, List<RemoteSegment> segments) {
        return new ManifestPage(
                name,
                segments.get(0).baseOffset(),
                segments.get(segments.size() - 1).endOffset(),
                segments.size(),
                segments.stream().mapToLong(RemoteSegment::sizeInBytes).sum(),
                segments.stream().mapToLong(RemoteSegment::maxTimestampMs).max().orElseThrow());
    }
}
