package io.moldau.broker.maintenance.audit;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ReadReplicaRequest;
import io.moldau.protocol.message.ReadReplicaResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The other replicas of this broker's partitions. Used on one loop, which also completes the futures. */
interface ReplicaPeers {
    /**
     * The brokers of the other replicas, in the order in which to ask them; null while the metadata lacks the
     * partition.
     */
    @Nullable
    List<Integer> of(TopicPartition partition);

    /** Whether the replica on that broker and the one here are both in the ISR. */
    boolean isInSyncWith(int broker, TopicPartition partition);

    /**
     * Sends a request. The records of the response are valid only while the future completes; it fails with a {@link
     * ReadFailure}.
     */
    CompletableFuture<ReadReplicaResponse> send(int broker, ReadReplicaRequest request);
}
