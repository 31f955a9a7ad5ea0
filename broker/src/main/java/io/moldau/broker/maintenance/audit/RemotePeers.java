package io.moldau.broker.maintenance.audit;

import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.config.HostPort;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ReadReplicaRequest;
import io.moldau.protocol.message.ReadReplicaResponse;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.BrokerClients;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** {@link ReplicaPeers} over the inter-broker listener, with connections of their own. Owned by the dialer's loop. */
final class RemotePeers implements ReplicaPeers {
    private static final int TIMEOUT_MS = 30_000;
    private static final int MAX_BACKOFF_MS = 1_000;

    private final AuditPorts ports;
    private final BrokerClients clients;

    RemotePeers(AuditPorts ports, Loop loop) {
        this.ports = ports;
        Dialer dialer = new Dialer(
                ports.dialer().transport(),
                ports.dialer().clock(),
                loop,
                ports.dialer().options());
        this.clients = new BrokerClients(dialer, MAX_BACKOFF_MS, ports.random());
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
        HostPort address = ports.addresses().apply(broker);
        if (address == null) {
            return CompletableFuture.failedFuture(new ReadFailure(ErrorCode.BROKER_NOT_AVAILABLE, "it is not live"));
        }
        var answered = new CompletableFuture<ReadReplicaResponse>();
        clients.of(broker, address).send(Call.of(request, ReadReplicaResponse.class, TIMEOUT_MS, new RpcCallback<>() {
            @Override
            public void onResponse(ReadReplicaResponse response, int version) {
                answered.complete(response);
            }

            @Override
            public void onFailure(RpcFailure failure) {
                answered.completeExceptionally(
                        failure.kind() == RpcFailure.Kind.UNSUPPORTED_VERSION
                                ? new ReadFailure(
                                        ErrorCode.UNSUPPORTED_VERSION,
                                        "it takes no part in audits, like every Kafka broker")
                                : new ReadFailure(ErrorCode.NETWORK_EXCEPTION, failure.toString()));
            }
        }));
        return answered;
    }
}
