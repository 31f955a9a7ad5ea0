package io.moldau.broker.tier.bucket;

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
 */
public record RemoteSegment(
        String name,
        long baseOffset,
        long endOffset,
        int sizeInBytes,
        long maxTimestampMs,
        long lastAppendMs,
        long crc32c,
        int aborted) {}
