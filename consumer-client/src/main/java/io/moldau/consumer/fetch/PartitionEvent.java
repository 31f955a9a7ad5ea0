package io.moldau.consumer.fetch;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.FetchResponse.AbortedTransaction;
import io.netty.buffer.ByteBuf;
import java.util.List;

/**
 * What the loop reports about one partition. The user's thread drops events whose {@code generation} predates the last
 * seek.
 */
public sealed interface PartitionEvent {

    TopicPartition partition();

    int generation();

    /**
     * Record batches.
     *
     * @param records retained once; the user's thread releases it and then calls {@link Fetcher#onReleased}
     * @param bytes size of the records, which the loop counts
     * @param fetchOffset the requested offset: the first batch may begin before it
     * @param aborted transactions whose records a read_committed consumer must not return
     */
    record Fetched(
            TopicPartition partition,
            int generation,
            ByteBuf records,
            int bytes,
            long fetchOffset,
            List<AbortedTransaction> aborted)
            implements PartitionEvent {}

    /** The loop has looked up the partition's start position. */
    record Positioned(TopicPartition partition, int generation, long offset) implements PartitionEvent {}

    /** The group has committed no offset for the partition: {@code auto.offset.reset} decides where it begins. */
    record NothingCommitted(TopicPartition partition, int generation) implements PartitionEvent {}

    /** The partition is not fetched any more until the next seek. */
    record Stopped(TopicPartition partition, int generation, ErrorCode error, String message)
            implements PartitionEvent {}

    /**
     * The leader's log lacks records that this consumer has fetched: an unclean election has truncated it, and other
     * records may follow from {@code offset} on (KIP-320). The partition is not fetched any more until the next seek.
     */
    record Truncated(TopicPartition partition, int generation, long offset) implements PartitionEvent {}
}
