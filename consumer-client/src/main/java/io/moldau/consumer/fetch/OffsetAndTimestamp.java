package io.moldau.consumer.fetch;

/**
 * The result of looking up an offset by timestamp.
 *
 * @param offset of the first record with the requested timestamp or a later one
 * @param timestampMs of that record
 * @param leaderEpoch of that record, or −1
 */
public record OffsetAndTimestamp(long offset, long timestampMs, int leaderEpoch) {}
