package io.moldau.admin;

import io.moldau.protocol.api.TopicPartition;
import java.util.List;

/**
 * A transaction in detail.
 *
 * @param timeoutMs after which the coordinator aborts it
 * @param startMs when its first partition was added, or −1 if none was
 * @param partitions that take part, sorted; empty after its end
 */
public record TransactionDescription(
        TransactionListing listing, int producerEpoch, int timeoutMs, long startMs, List<TopicPartition> partitions) {}
