package io.moldau.producer;

import io.moldau.config.ProducerConfig;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.InitProducerIdRequest;
import io.moldau.protocol.message.InitProducerIdResponse;
import io.moldau.protocol.message.ProduceRequest;
import io.moldau.protocol.message.ProduceResponse;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.ClusterMetadata;
import io.moldau.protocol.transport.client.ClusterMetadata.Partition;
import io.moldau.protocol.transport.client.ClusterMetadata.Topic;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The cluster through the client that all components of the producer share; translates to and from Kafka's messages.
 */
final class ClientCluster implements Cluster {
    /** An InitProducerId request must have a timeout even without transactions. */
    private static final int UNUSED_TRANSACTION_TIMEOUT_MS = Integer.MAX_VALUE;

    private final ClusterClient client;
    private final ProducerConfig config;
    private final ProduceMessages messages;
    private final BooleanSupplier joinsTransaction;

    /**
     * @param client is closed with this
     * @param joinsTransaction whether partitions join the current transaction with their first records (KIP-890)
     */
    ClientCluster(ClusterClient client, ProducerConfig config, BooleanSupplier joinsTransaction) {
        this.client = client;
        this.config = config;
        this.joinsTransaction = joinsTransaction;
        this.messages = new ProduceMessages(
                config.transactionalId(), config.acks(), config.client().requestTimeoutMs());
    }

    @Override
    public int partitionCount(String name) {
        Topic topic = client.metadata().topic(name);
        if (topic == null) {
            client.addTopics(List.of(name));
            return 0;
        }
        if (topic.error() != ErrorCode.NONE || topic.partitions().isEmpty()) {
            client.refreshMetadata();
            return 0;
        }
        return topic.partitions().size();
    }

    @Override
    public @Nullable ErrorCode refusal(String name) {
        Topic topic = client.metadata().topic(name);
        ErrorCode error = topic == null ? ErrorCode.NONE : topic.error();
        return error == ErrorCode.NONE || error.isRetriable() ? null : error;
    }

    @Override
    public int leader(TopicPartition name) {
        ClusterMetadata metadata = client.metadata();
        Partition partition = metadata.partition(name);
        return partition != null && metadata.brokers().containsKey(partition.leader()) ? partition.leader() : NO_LEADER;
    }

    @Override
    public void refresh(String topic) {
        client.refreshMetadata();
    }

    @Override
    public void onMetadata(Runnable listener) {
        client.onMetadata(metadata -> listener.run());
    }

    @Override
    public void onAuthenticationFailure(Consumer<String> listener) {
        client.onAuthenticationFailure(listener);
    }

    @Override
    public void produce(int leader, List<PartitionData> parts, Consumer<Outcome> done) {
        ProduceRequest request = messages.request(parts);
        boolean joins = joinsTransaction.getAsBoolean();
        RpcCallback<ProduceResponse> callback = new RpcCallback<>() {
            @Override
            public void onResponse(ProduceResponse response, int version) {
                done.accept(new Responded(messages.answers(response)));
            }

            @Override
            public void onFailure(RpcFailure failure) {
                if (joins && failure.kind() == RpcFailure.Kind.UNSUPPORTED_VERSION) {
                    client.features().withdraw();
                }
                done.accept(failure.retriable() ? new Lost(failure.toString()) : new Unsendable(failure.toString()));
            }

            @Override
            public void onSent() {
                done.accept(new SentWithoutAcks());
            }
        };
        Call<ProduceResponse> call = Call.of(
                        request, ProduceResponse.class, config.client().requestTimeoutMs(), callback)
                .withVersions(
                        joins ? ProduceMessages.JOINS_TRANSACTION : ProduceMessages.minVersion(config),
                        joins ? ProduceMessages.JOINS_TRANSACTION : ProduceMessages.MAX_VERSION);
        client.send(leader, config.acks() == 0 ? call.oneWay() : call);
    }

    @Override
    public void initProducerId(Consumer<IdOutcome> done) {
        InitProducerIdRequest request = InitProducerIdRequest.builder()
                .transactionalId(null)
                .transactionTimeoutMs(UNUSED_TRANSACTION_TIMEOUT_MS)
                .build();
        RpcCallback<InitProducerIdResponse> callback = new RpcCallback<>() {
            @Override
            public void onResponse(InitProducerIdResponse response, int version) {
                ErrorCode error = ErrorCode.of(response.errorCode());
                done.accept(
                        error == ErrorCode.NONE
                                ? new Assigned(response.producerId(), response.producerEpoch())
                                : new NotAssigned(error));
            }

            @Override
            public void onFailure(RpcFailure failure) {
                done.accept(new NotAssigned(
                        failure.retriable() ? ErrorCode.NETWORK_EXCEPTION : ErrorCode.UNSUPPORTED_VERSION));
            }
        };
        client.sendToAny(
                Call.of(request, InitProducerIdResponse.class, config.client().requestTimeoutMs(), callback));
    }

    @Override
    public void close() {
        client.close();
    }
}
