package io.moldau.broker.control;

import static io.moldau.broker.partition.PartitionFixture.BROKER;
import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.broker.partition.Role;
import io.moldau.config.HostPort;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.LeaderAndIsrRequest;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrPartitionState;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrTopicState;
import io.moldau.protocol.message.LeaderAndIsrResponse;
import io.moldau.protocol.message.LeaderAndIsrResponse.LeaderAndIsrPartitionError;
import io.moldau.protocol.message.StopReplicaRequest;
import io.moldau.protocol.message.StopReplicaRequest.StopReplicaPartitionV0;
import io.moldau.protocol.message.StopReplicaRequest.StopReplicaTopicV1;
import io.moldau.protocol.message.StopReplicaResponse;
import io.moldau.protocol.message.StopReplicaResponse.StopReplicaPartitionError;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataBroker;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataEndpoint;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataPartitionState;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataTopicState;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.store.SimStore;
import io.moldau.sim.store.SimZooKeeper;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The requests of a controller with an older inter-broker protocol have the effect of the latest ones. */
class OlderLayoutsTest {
    private static final List<Integer> BOTH = List.of(BROKER, 2);
    private static final int EPOCH = 4;

    private final PartitionFixture broker = new PartitionFixture(1);
    private final MetadataCache metadata = new MetadataCache(broker.controllerLoop);
    private final SimStore store = new SimZooKeeper(broker.scheduler).connect(broker.controllerLoop);
    private final ControllerRequests requests =
            new ControllerRequests(BROKER, broker.controllerLoop, store, metadata, broker.replicas());

    OlderLayoutsTest() {
        broker.controllerLoop.call(requests::onRegistered);
    }

    private ApiMessage send(ApiMessage request, int version) {
        List<ApiMessage> responses = new ArrayList<>();
        requests.handle(request, version, responses::add);
        broker.scheduler.runReady();
        assertThat(responses).hasSize(1);
        return responses.get(0);
    }

    private LeaderAndIsrResponse follow(int version) {
        List<LeaderAndIsrPartitionState> states = List.of(LeaderAndIsrPartitionState.builder()
                .topicName(version < 2 ? ZERO.topic() : "")
                .leader(2)
                .leaderEpoch(EPOCH)
                .isr(BOTH)
                .replicas(BOTH)
                .build());
        LeaderAndIsrRequest.Builder request = version < 2
                ? LeaderAndIsrRequest.builder().ungroupedPartitionStates(states)
                : LeaderAndIsrRequest.builder()
                        .topicStates(List.of(new LeaderAndIsrTopicState(ZERO.topic(), Uuid.ZERO, states)));
        return (LeaderAndIsrResponse) send(request.build(), version);
    }

    private void describe(int version) {
        List<UpdateMetadataPartitionState> states = List.of(UpdateMetadataPartitionState.builder()
                .topicName(version < 5 ? ZERO.topic() : "")
                .leader(2)
                .leaderEpoch(EPOCH)
                .isr(BOTH)
                .replicas(BOTH)
                .build());
        UpdateMetadataBroker.Builder two = version == 0
                ? UpdateMetadataBroker.builder().v0Host("two").v0Port(9092)
                : UpdateMetadataBroker.builder()
                        .endpoints(List.of(
                                new UpdateMetadataEndpoint(9092, "two", version < 3 ? "" : "PLAINTEXT", (short) 0)));
        UpdateMetadataRequest.Builder request = version < 5
                ? UpdateMetadataRequest.builder().ungroupedPartitionStates(states)
                : UpdateMetadataRequest.builder()
                        .topicStates(List.of(new UpdateMetadataTopicState(ZERO.topic(), Uuid.ZERO, states, 0)));
        send(request.liveBrokers(List.of(two.id(2).build())).build(), version);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void leaderAndIsrIsAnsweredByName(int version) {
        LeaderAndIsrResponse response = follow(version);
        assertThat(response.topics()).isEmpty();
        assertThat(response.partitionErrors())
                .containsExactly(new LeaderAndIsrPartitionError(ZERO.topic(), 0, (short) 0));
        assertThat(broker.find(ZERO).role()).isInstanceOf(Role.Follower.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6})
    void updateMetadataGivesLeadersAndListeners(int version) {
        describe(version);
        assertThat(Objects.requireNonNull(metadata.image().partition(ZERO.topic(), 0))
                        .leader())
                .isEqualTo(2);
        assertThat(metadata.image().address(2, "PLAINTEXT")).isEqualTo(new HostPort("two", 9092));
        assertThat(metadata.image().topic(Uuid.ZERO)).isNull();
        assertThat(metadata.hasTopicIds()).isFalse();
        assertThat(metadata.isControllerTooOld()).isEqualTo(version < 4);
    }

    @Test
    void aNewerControllerBringsTopicIdsBack() {
        describe(3);
        send(UpdateMetadataRequest.builder().build(), 7);
        assertThat(metadata.hasTopicIds()).isTrue();
        assertThat(metadata.isControllerTooOld()).isFalse();
    }

    /** As in a controlled shutdown; without an epoch the broker would take the request for a late one. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void stopReplicaStopsAReplicaThatTheStoreStillHas(int version) {
        follow(1);
        describe(4);
        StopReplicaRequest.Builder request = version == 0
                ? StopReplicaRequest.builder().ungroupedPartitions(List.of(new StopReplicaPartitionV0(ZERO.topic(), 0)))
                : StopReplicaRequest.builder().topics(List.of(new StopReplicaTopicV1(ZERO.topic(), List.of(0))));
        StopReplicaRequest latest =
                (StopReplicaRequest) OlderLayouts.request(request.build(), version, metadata.image());
        assertThat(latest.topicStates().get(0).partitionStates().get(0).leaderEpoch())
                .isEqualTo(EPOCH);
        assertThat(((StopReplicaResponse) send(request.build(), version)).partitionErrors())
                .containsExactly(new StopReplicaPartitionError(ZERO.topic(), 0, (short) 0));
        assertThat(broker.find(ZERO).role()).isInstanceOf(Role.Unassigned.class);
    }
}
