package io.moldau.admin;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeAuditResponse;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/** Starts and follows audits of replicas. Futures fail as described in {@link Admin}, and with UNSUPPORTED_VERSION on Kafka brokers. */
public interface AuditAdmin {
    /**
     * Starts an audit on one broker, and returns the id of its job.
     *
     * @param partitions empty for all
     * @param acceptLoss whether repairs leave out the offsets that no replica has
     */
    CompletableFuture<String> start(int broker, Collection<TopicPartition> partitions, boolean acceptLoss);

    /** The state of an audit, and what it has found so far. */
    CompletableFuture<DescribeAuditResponse> describe(int broker, String jobId);
}
