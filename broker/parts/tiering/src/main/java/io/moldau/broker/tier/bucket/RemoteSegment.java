package io.moldau.broker.tier.bucket;

import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.SegmentFiles;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * A segment in a bucket: whole batches in the object {@code name.log}, and beside it the offset index, the time index,
 * the producer snapshot at its end and, if it has aborted transactions, their index; all in Kafka's formats. The last
 * lists every aborted transaction that has records or its marker in the segment, so a reader needs no later one.
 *
 * @param name of its objects without their suffixes, in the partition's directory; never used twice
 * @param baseOffset of its first batch; its indexes count from there
 * @param endOffset exclusive
 * @param maxTimestampMs the largest timestamp of its records, or −1
 * @param lastAppendMs when the broker appended its last batch
 * @param crc32c of the {@code .log} object
 * @param aborted the number of entries in its index of aborted transactions; with 0 there is no such object
 * @param checksums the CRC-32C of each of its {@link #smallSuffixes}; empty if release 0.7.0 has listed the segment
 */
public record RemoteSegment(
        String name,
        long baseOffset,
        long endOffset,
        int sizeInBytes,
        long maxTimestampMs,
        long lastAppendMs,
        long crc32c,
        int aborted,
        @Added("[]") List<Long> checksums) {

    private static final List<String> SMALL =
            List.of(SegmentFiles.OFFSET_INDEX, SegmentFiles.TIME_INDEX, SegmentFiles.SNAPSHOT, SegmentFiles.TXN_INDEX);

    public OffsetRange offsets() {
        return new OffsetRange(baseOffset, endOffset);
    }

    /** The suffixes of its objects other than the {@code .log}. */
    public List<String> smallSuffixes() {
        return aborted > 0 ? SMALL : SMALL.subList(0, SMALL.size() - 1);
    }

    /** With the checksums of these contents, in the order of {@link #smallSuffixes}. */
    public RemoteSegment withChecksumsOf(List<byte[]> contents) {
        List<Long> all = contents.stream().map(RemoteSegment::checksumOf).toList();
        return new RemoteSegment(
                name, baseOffset, endOffset, sizeInBytes, maxTimestampMs, lastAppendMs, crc32c, aborted, all);
    }

    /** With an index of so many aborted transactions; for a segment that has checksums, and no such index. */
    public RemoteSegment withAborted(int count, byte[] index) {
        List<Long> all =
                Stream.concat(checksums.stream(), Stream.of(checksumOf(index))).toList();
        return new RemoteSegment(
                name, baseOffset, endOffset, sizeInBytes, maxTimestampMs, lastAppendMs, crc32c, count, all);
    }

    /** Whether these bytes have the checksum of the object with one of the {@link #smallSuffixes}, or it has none. */
    public boolean matches(String suffix, byte[] bytes) {
        int index = SMALL.indexOf(suffix);
        return index >= checksums.size() || checksums.get(index) == checksumOf(bytes);
    }

    private static long checksumOf(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        return crc.getValue();
    }
}
