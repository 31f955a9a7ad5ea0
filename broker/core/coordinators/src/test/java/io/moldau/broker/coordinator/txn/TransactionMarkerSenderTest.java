package io.moldau.broker.coordinator.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.control.Peers;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.partition.TransactionMarker;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataBroker;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataEndpoint;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataPartitionState;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataTopicState;
import io.moldau.protocol.message.WriteTxnMarkersRequest;
import io.moldau.protocol.message.WriteTxnMarkersResponse;
import io.moldau.protocol.message.WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult;
import io.moldau.protocol.message.WriteTxnMarkersResponse.WritableTxnMarkerResult;
import io.moldau.protocol.message.WriteTxnMarkersResponse.WritableTxnMarkerTopicResult;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.FakeBroker;
import io.moldau.protocol.transport.client.RpcOptions;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.network.SimTransport;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TransactionMarkerSenderTest {

    private static final int TIMEOUT_MS = 1_000;
    private static final int DURING_DELETE = -2;

    private final Timeline scheduler = new Timeline();
    private final SimLoop controllerLoop = scheduler.loop("home");
    private final SimTransport transport = new SimTransport(scheduler);
    private final List<FakeBroker> brokers = List.of(new FakeBroker(transport), new FakeBroker(transport));
    private final MetadataCache metadata = new MetadataCache(controllerLoop);
    private final List<Long> written = new ArrayList<>();
    private boolean isObsolete;
    private boolean hasMetadata = true;
    private final TransactionMarkerSender sender = new TransactionMarkerSender(
            () -> hasMetadata ? metadata.image() : MetadataImage.EMPTY,
            new Peers(
                    new Dialer(
                            transport,
                            scheduler.clock(),
                            controllerLoop,
                            new RpcOptions("1", TIMEOUT_MS, TIMEOUT_MS, 5, ConnectionOptions.defaults())),
                    id -> metadata.image().address(id, "PLAINTEXT"),
                    new SplittableRandom(1)));

    @BeforeEach
    void start() {
        brokers.forEach(broker -> answer(broker, ErrorCode.NONE));
        lead(0, 0);
    }

    /** The partitions of a topic are led by these brokers. */
    private void lead(int... leaders) {
        controllerLoop.call(() -> metadata.apply(UpdateMetadataRequest.builder()
                .liveBrokers(IntStream.range(0, brokers.size())
                        .mapToObj(id -> UpdateMetadataBroker.builder()
                                .id(id)
                                .endpoints(List.of(UpdateMetadataEndpoint.builder()
                                        .port(brokers.get(id).port())
                                        .host("localhost")
                                        .listener("PLAINTEXT")
                                        .build()))
                                .build())
                        .toList())
                .topicStates(List.of(UpdateMetadataTopicState.builder()
                        .topicName("t")
                        .topicId(new Uuid(0, 1))
                        .partitionStates(IntStream.range(0, leaders.length)
                                .mapToObj(partition -> UpdateMetadataPartitionState.builder()
                                        .partitionIndex(partition)
                                        .leader(leaders[partition])
                                        .build())
                                .toList())
                        .build()))
                .build()));
    }

    private static void answer(FakeBroker broker, ErrorCode error) {
        answer(broker, error, ApiKey.WRITE_TXN_MARKERS.highestVersion());
    }

    private static void answer(FakeBroker broker, ErrorCode error, int highestVersion) {
        broker.on(
                ApiKey.WRITE_TXN_MARKERS,
                0,
                highestVersion,
                (request, header) -> new WriteTxnMarkersResponse(((WriteTxnMarkersRequest) request)
                        .markers().stream()
                                .map(marker -> new WritableTxnMarkerResult(
                                        marker.producerId(),
                                        marker.topics().stream()
                                                .map(topic -> new WritableTxnMarkerTopicResult(
                                                        topic.name(),
                                                        topic.partitionIndexes().stream()
                                                                .map(partition -> new WritableTxnMarkerPartitionResult(
                                                                        partition, error.code()))
                                                                .toList()))
                                                .toList()))
                                .toList()));
    }

    private void commit(long producerId, int... partitions) {
        commit(producerId, false, partitions);
    }

    private void commit(long producerId, boolean hasNextEpoch, int... partitions) {
        sender.send(
                new TransactionMarker(
                        producerId, (short) 0, hasNextEpoch, new ControlRecord(ControlRecord.Type.COMMIT, 5)),
                Set.copyOf(IntStream.of(partitions)
                        .mapToObj(partition -> new TopicPartition("t", partition))
                        .toList()),
                () -> isObsolete,
                () -> written.add(producerId));
    }

    /** The producers whose markers a broker received, request by request. */
    private List<List<Long>> received(int broker) {
        return brokers.get(broker).received(ApiKey.WRITE_TXN_MARKERS).stream()
                .map(received -> ((WriteTxnMarkersRequest) received.request())
                        .markers().stream().map(marker -> marker.producerId()).toList())
                .toList();
    }

    @Test
    void markersForOneLeaderShareARequest() {
        lead(0, 1);
        commit(1, 0, 1);
        scheduler.runReady();
        assertThat(written).containsExactly(1L);
        controllerLoop.call(() -> {
            commit(2, 0);
            commit(3, 0, 1);
            commit(4, 0);
        });
        scheduler.runReady();
        assertThat(written).containsExactlyInAnyOrder(1L, 2L, 3L, 4L);
        assertThat(received(0)).containsExactly(List.of(1L), List.of(2L), List.of(3L, 4L));
        assertThat(received(1)).containsExactly(List.of(1L), List.of(3L));
    }

    /** KIP-1228; Kafka 3.9 does not know that. */
    @Test
    void aMarkerHasTheVersionOfItsTransaction() {
        lead(0, 1);
        answer(brokers.get(1), ErrorCode.NONE, 1);
        commit(1, true, 0, 1);
        scheduler.runReady();
        commit(2, false, 0);
        scheduler.runReady();
        assertThat(written).containsExactly(1L, 2L);
        assertThat(brokers.get(0).received(ApiKey.WRITE_TXN_MARKERS))
                .extracting(received -> ((WriteTxnMarkersRequest) received.request())
                        .markers()
                        .get(0)
                        .transactionVersion())
                .containsExactly((byte) 2, (byte) 0);
    }

    @Test
    void aMarkerFollowsThePartitionToItsNextLeader() {
        answer(brokers.get(0), ErrorCode.NOT_LEADER_OR_FOLLOWER);
        commit(1, 0);
        scheduler.advance(TIMEOUT_MS);
        assertThat(written).isEmpty();
        lead(1, 1);
        scheduler.advance(TIMEOUT_MS);
        assertThat(written).containsExactly(1L);
    }

    @Test
    void aLeaderThatDiesIsReplaced() {
        brokers.get(0).on(ApiKey.WRITE_TXN_MARKERS, (request, header) -> null);
        commit(1, 0, 1);
        scheduler.runReady();
        transport.unplug(brokers.get(0).port());
        lead(1, 1);
        scheduler.advance(TIMEOUT_MS);
        assertThat(written).containsExactly(1L);
    }

    @Test
    void aBrokerWithoutMetadataTakesNoPartitionForDeleted() {
        hasMetadata = false;
        commit(1, 0);
        scheduler.advance(TIMEOUT_MS);
        assertThat(written).isEmpty();

        hasMetadata = true;
        scheduler.advance(TIMEOUT_MS);
        assertThat(received(0)).containsExactly(List.of(1L));
        assertThat(written).containsExactly(1L);
    }

    @Test
    void deletedPartitionsNeedNoMarker() {
        lead(-1, 0);
        commit(1, 0, 1);
        scheduler.advance(TIMEOUT_MS);
        assertThat(written).isEmpty();
        lead(DURING_DELETE);
        scheduler.advance(TIMEOUT_MS);
        assertThat(written).containsExactly(1L);
    }

    /** The producer began another epoch there, so the transaction has ended. */
    @Test
    void aPartitionWithALaterEpochNeedsNoMarker() {
        answer(brokers.get(0), ErrorCode.INVALID_PRODUCER_EPOCH);
        commit(1, 0);
        scheduler.runReady();
        assertThat(written).containsExactly(1L);
    }

    @Test
    void markersOfAnEndedTermAreDropped() {
        answer(brokers.get(0), ErrorCode.TRANSACTION_COORDINATOR_FENCED);
        commit(1, 0);
        scheduler.advance(TIMEOUT_MS);
        isObsolete = true;
        scheduler.advance(TIMEOUT_MS);
        int sent = received(0).size();
        answer(brokers.get(0), ErrorCode.NONE);
        scheduler.advance(10 * TIMEOUT_MS);
        assertThat(received(0)).hasSize(sent);
        assertThat(written).isEmpty();
    }
}
