package io.moldau.broker.api.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.ServedHandlers;
import io.moldau.broker.api.ServedHandlers.Answer;
import io.moldau.broker.control.Peers;
import io.moldau.broker.coordinator.txn.NoCoordinator;
import io.moldau.broker.coordinator.txn.TransactionVerifier;
import io.moldau.broker.log.Batches;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.config.Endpoint;
import io.moldau.config.SecurityProtocol;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ProduceRequest;
import io.moldau.protocol.message.ProduceRequest.PartitionProduceData;
import io.moldau.protocol.message.ProduceRequest.TopicProduceData;
import io.moldau.protocol.message.ProduceResponse;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.FakeBroker;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.protocol.transport.client.RpcOptions;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.network.SimTransport;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;
import org.pcollections.IntTreePMap;

class ProduceHandlerTest {

    private static final int FOLLOWER = 2;

    private final PartitionFixture broker = new PartitionFixture(1);
    private final ServedHandlers served = new ServedHandlers(
            broker.scheduler,
            new ProduceHandler(broker.partitions(), () -> MetadataImage.EMPTY, NoCoordinator.verifier()));

    private Answer<ProduceResponse> produce(TopicPartition to, int acks) {
        return served.ask(request(to, acks, Batches.ofSize(10_000, 0), null), ProduceResponse.class);
    }

    private static ProduceRequest request(
            TopicPartition to, int acks, RecordBatch batch, @Nullable String transactionalId) {
        MemoryRecords records = new MemoryRecords(Unpooled.wrappedBuffer(PartitionFixture.bytes(batch)));
        return ProduceRequest.builder()
                .transactionalId(transactionalId)
                .acks((short) acks)
                .timeoutMs(10_000)
                .topicData(List.of(
                        new TopicProduceData(to.topic(), List.of(new PartitionProduceData(to.partition(), records)))))
                .build();
    }

    private static ErrorCode error(Answer<ProduceResponse> answer) {
        return ErrorCode.of(
                answer.response().responses().get(0).partitionResponses().get(0).errorCode());
    }

    /** The fetches of followers, which would end the wait, take their memory from the same budget. */
    @Test
    void requestsThatWaitForFollowersHoldNoMemory() {
        broker.follow(
                PartitionFixture.ZERO,
                PartitionFixture.TOPIC_ID,
                0,
                PartitionFixture.BROKER,
                List.of(PartitionFixture.BROKER, FOLLOWER),
                List.of(PartitionFixture.BROKER, FOLLOWER));

        Answer<ProduceResponse> answer = produce(PartitionFixture.ZERO, -1);

        assertThat(answer.isThere()).isFalse();
        assertThat(served.server().requestMemoryBytes()).isZero();
        broker.fetchAs(FOLLOWER, PartitionFixture.ZERO, 1, 0);
        broker.scheduler.runReady();
        assertThat(error(answer)).isEqualTo(ErrorCode.NONE);
        assertThat(served.server().requestMemoryBytes()).isZero();
    }

    /** A request may have the maximum size, and thousands of them may wait for one coordinator. */
    @Test
    void requestsThatWaitForATransactionCoordinatorCountAsRequestMemory() {
        SimTransport transport = new SimTransport(broker.scheduler);
        FakeBroker silent = new FakeBroker(transport);
        silent.on(ApiKey.ADD_PARTITIONS_TO_TXN, (request, header) -> null);
        ServedHandlers verifying = new ServedHandlers(
                broker.scheduler,
                new ProduceHandler(broker.partitions(), () -> MetadataImage.EMPTY, verifier(transport, silent.port())));
        broker.lead(PartitionFixture.ZERO);
        RecordBatch batch = Batches.inTransaction(1, 7, 0, 0);

        Answer<ProduceResponse> answer =
                verifying.ask(request(PartitionFixture.ZERO, -1, batch, "transaction"), ProduceResponse.class);
        assertThat(answer.isThere()).isFalse();
        assertThat(verifying.server().requestMemoryBytes()).isGreaterThan(batch.sizeInBytes());

        transport.unplug(silent.port());
        broker.scheduler.runReady();
        assertThat(error(answer)).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(verifying.server().requestMemoryBytes()).isZero();
    }

    private TransactionVerifier verifier(SimTransport transport, int coordinatorPort) {
        Endpoint endpoint = new Endpoint("PLAINTEXT", SecurityProtocol.PLAINTEXT, "localhost", coordinatorPort);
        BrokerRegistration coordinator = new BrokerRegistration(FOLLOWER, -1, List.of(endpoint), null);
        Dialer dialer = new Dialer(
                transport,
                broker.scheduler.clock(),
                broker.controllerLoop,
                new RpcOptions("1", 1_000, 1_000, 5, ConnectionOptions.defaults()));
        return new TransactionVerifier(
                id -> coordinator, new Peers(dialer, id -> endpoint.address(), new SplittableRandom(1)), () -> true);
    }

    @Test
    void aTopicIdReachesOnlyTheLogThatHasIt() {
        broker.lead(PartitionFixture.ZERO);
        Uuid predecessor = new Uuid(9, 9);
        String name = PartitionFixture.ZERO.topic();
        ServedHandlers byId = servedWith(Map.of(), Map.of(PartitionFixture.TOPIC_ID, name, predecessor, name));

        assertThat(Stream.of(predecessor, new Uuid(8, 8), Uuid.ZERO).map(id -> error(produce(byId, id))))
                .containsOnly(ErrorCode.UNKNOWN_TOPIC_ID);
        assertThat(broker.find(PartitionFixture.ZERO).log().endOffset()).isZero();
        assertThat(error(produce(byId, PartitionFixture.TOPIC_ID))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aProducerNegotiatesAgainWhenTopicsHaveLostTheirIds() {
        ServedHandlers withoutIds =
                servedWith(Map.of("t", new TopicMetadata("t", Uuid.ZERO, IntTreePMap.empty())), Map.of());
        assertThat(produce(withoutIds, Uuid.ZERO).failure())
                .extracting(RpcFailure::kind)
                .isEqualTo(RpcFailure.Kind.DISCONNECTED);
    }

    private ServedHandlers servedWith(Map<String, TopicMetadata> topics, Map<Uuid, String> names) {
        MetadataImage image =
                new MetadataImage(1, IntTreePMap.empty(), HashTreePMap.from(topics), HashTreePMap.from(names), true);
        return new ServedHandlers(
                broker.scheduler, new ProduceHandler(broker.partitions(), () -> image, NoCoordinator.verifier()));
    }

    private static Answer<ProduceResponse> produce(ServedHandlers at, Uuid topic) {
        ProduceRequest named = request(PartitionFixture.ZERO, 1, Batches.of(1, 0), null);
        var data = new TopicProduceData("", topic, named.topicData().get(0).partitionData());
        return at.ask(
                new ProduceRequest(null, named.acks(), named.timeoutMs(), List.of(data)), 13, ProduceResponse.class);
    }

    @Test
    void clientsDoNotWriteToInternalTopics() {
        TopicPartition offsets = new TopicPartition("__consumer_offsets", 0);
        broker.lead(offsets);

        assertThat(error(produce(offsets, 1))).isEqualTo(ErrorCode.INVALID_TOPIC_EXCEPTION);

        assertThat(broker.find(offsets).log().endOffset()).isZero();
    }
}
