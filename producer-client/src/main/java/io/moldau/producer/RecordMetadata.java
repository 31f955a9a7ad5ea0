package io.moldau.producer;

import io.moldau.protocol.api.TopicPartition;

/**
 * The partition and offset of a delivered record.
 *
 * @param offset its offset, or {@link #UNKNOWN_OFFSET}
 * @param timestampMs the timestamp it has in the log
 */
public record RecordMetadata(TopicPartition partition, long offset, long timestampMs) {
    /** The offset with acks=0, and for a duplicate so old that the leader no longer knows its offset. */
    public static final long UNKNOWN_OFFSET = -1;
}
