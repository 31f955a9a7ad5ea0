package io.moldau.broker.maintenance.audit;

import io.moldau.broker.control.BrokerCalls;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ReadReplicaRequest;
import io.moldau.protocol.message.ReadReplicaResponse;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** {@link ReplicaPeers} over the inter-broker listener, with connections of their own. Owned by one loop. */
final class RemotePeers implements ReplicaPeers {
    private static final int TIMEOUT_MS = 30_000;

    private final AuditPorts ports;
    private final BrokerCalls calls;

    RemotePeers(AuditPorts ports, Loop loop) {
        this.ports = ports;
        this.calls = new BrokerCalls(ports.peers().on(loop));
    }

    /** Each replica begins with the one after it: so the comparisons connect all replicas, and load them evenly. */
    @Override
    public @Nullable List<Integer> of(TopicPartition partition) {
        PartitionMetadata metadata = metadata(partition);
        if (metadata == null) {
            return null;
        }
        var replicas = new ArrayList<>(metadata.replicas());
        Collections.rotate(replicas, -replicas.indexOf(ports.brokerId()));
        replicas.removeIf(broker -> broker == ports.brokerId());
        return replicas;
    }

    @Override
    public boolean isInSyncWith(int broker, TopicPartition partition) {
        PartitionMetadata metadata = metadata(partition);
        return metadata != null && metadata.isr().containsAll(List.of(broker, ports.brokerId()));
    }

    private @Nullable PartitionMetadata metadata(TopicPartition partition) {
        return ports.image().get().partition(partition.topic(), partition.partition());
    }

    @Override
    public CompletableFuture<ReadReplicaResponse> send(int broker, ReadReplicaRequest request) {
        var answered = new CompletableFuture<ReadReplicaResponse>();
        calls.send(
                broker,
                request,
                ReadReplicaResponse.class,
                TIMEOUT_MS,
                answered::complete,
                failure -> answered.completeExceptionally(unanswered(failure)));
        return answered;
    }

    private static ReadFailure unanswered(RpcFailure failure) {
        if (failure.equals(BrokerCalls.NOT_LIVE)) {
            return new ReadFailure(ErrorCode.BROKER_NOT_AVAILABLE, failure.message());
        }
        return failure.kind() == RpcFailure.Kind.UNSUPPORTED_VERSION
                ? new ReadFailure(ErrorCode.UNSUPPORTED_VERSION, "it takes no part in audits, like every Kafka broker")
                : new ReadFailure(ErrorCode.NETWORK_EXCEPTION, failure.toString());
    }
}
