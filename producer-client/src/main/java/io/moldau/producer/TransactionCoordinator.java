package io.moldau.producer;

import io.moldau.producer.Cluster.Assigned;
import io.moldau.protocol.api.ConsumerGroupMetadata;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The broker that coordinates the transactions of a transactional id (KIP-98), as the producer sees it. On the
 * producer's loop only; every callback runs there too, never from within the method that was called, with {@link
 * ErrorCode#NONE} or the error. Nothing is retried here.
 */
interface TransactionCoordinator {

    /**
     * Requests an epoch that is newer than that of every other producer with this transactional id.
     *
     * @param current the id and epoch that this producer has, which only it may renew (KIP-360); null on the first
     *     call: then the coordinator aborts the open transaction of the previous producer
     */
    void initProducerId(@Nullable Assigned current, Consumer<Cluster.IdOutcome> done);

    /**
     * Chooses the protocol of the next transaction: brokers may have joined or left.
     *
     * @return whether partitions and groups join it with their first records and offsets (KIP-890); otherwise they have
     *     to be added before
     */
    boolean begin();

    /** Makes partitions part of the transaction, before the first record is sent there. */
    void addPartitions(Assigned id, Set<TopicPartition> partitions, Consumer<ErrorCode> done);

    /** Makes the offsets of a group part of the transaction, before {@link #commitOffsets}. */
    void addOffsets(Assigned id, String groupId, Consumer<ErrorCode> done);

    /** Sends offsets to the coordinator of their group, which applies them when the transaction commits. */
    void commitOffsets(
            Assigned id, ConsumerGroupMetadata group, Map<TopicPartition, Long> offsets, Consumer<ErrorCode> done);

    /**
     * Commits or aborts the transaction.
     *
     * @param done receives the next id and epoch once the coordinator has logged the decision; they are unchanged
     *     unless the end of a transaction raises the epoch (KIP-890)
     */
    void end(Assigned id, boolean commit, Consumer<Cluster.IdOutcome> done);
}
