package io.moldau.admin;

import io.moldau.protocol.api.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Administers the transactions of a cluster. Futures fail as described in {@link Admin}. */
public interface TransactionAdmin {

    /** The last transaction of every transactional id whose coordinator answers, sorted by id. */
    CompletableFuture<PartialResult<List<TransactionListing>>> list();

    /**
     * The last transaction of one transactional id. Fails with {@link
     * io.moldau.protocol.api.ErrorCode#TRANSACTIONAL_ID_NOT_FOUND} if no coordinator knows it.
     */
    CompletableFuture<TransactionDescription> describe(String transactionalId);

    /**
     * The idempotent and transactional producers that the leaders of these partitions remember; a partition that does
     * not exist or has no leader is absent.
     */
    CompletableFuture<Map<TopicPartition, List<ProducerDescription>>> producers(Collection<TopicPartition> partitions);

    /** The producers that one broker's replicas remember; fails if the broker does not host one of the partitions. */
    CompletableFuture<Map<TopicPartition, List<ProducerDescription>>> producers(
            int broker, Collection<TopicPartition> partitions);

    /**
     * Ends the open transaction of a producer in one partition with an abort marker. Only for a transaction that its
     * coordinator has forgotten: otherwise the transaction is torn, committed in other partitions and aborted in this
     * one.
     */
    CompletableFuture<Void> abort(TopicPartition partition, ProducerDescription producer);
}
