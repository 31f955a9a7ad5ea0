package io.moldau.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.Endpoint;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.LeaderAndIsrRequest;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrPartitionState;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrTopicState;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataBroker;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataEndpoint;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataPartitionState;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataTopicState;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MetadataCacheTest {

    private static final Uuid ID = new Uuid(1, 1);
    private static final int THIS_BROKER = 1;

    private final Timeline scheduler = new Timeline();
    private final SimLoop loop = scheduler.loop("home");
    private final MetadataCache cache = new MetadataCache(loop);

    private ErrorCode apply(int epoch, long brokerEpoch, List<Integer> live, UpdateMetadataTopicState... topics) {
        short[] error = new short[1];
        loop.call(() -> error[0] = cache.apply(UpdateMetadataRequest.builder()
                        .controllerId(1)
                        .controllerEpoch(epoch)
                        .brokerEpoch(brokerEpoch)
                        .topicStates(List.of(topics))
                        .liveBrokers(live.stream()
                                .map(id -> UpdateMetadataBroker.builder().id(id).build())
                                .toList())
                        .build())
                .errorCode());
        return ErrorCode.of(error[0]);
    }

    private void applyNumbered(int epoch, long sequence, int liveBroker) {
        loop.call(() -> cache.apply(UpdateMetadataRequest.builder()
                .controllerEpoch(epoch)
                .sequence(sequence)
                .liveBrokers(
                        List.of(UpdateMetadataBroker.builder().id(liveBroker).build()))
                .build()));
    }

    @Test
    void aLateRequestOfTheSameControllerDoesNotSetTheLiveBrokersBack() {
        applyNumbered(1, 8, 3);
        applyNumbered(1, 7, 2);
        assertThat(cache.image().brokers()).containsOnlyKeys(3);

        applyNumbered(2, 1, 2);
        assertThat(cache.image().brokers()).containsOnlyKeys(2);
    }

    private static UpdateMetadataTopicState topic(Uuid id, int leader, int... partitions) {
        return UpdateMetadataTopicState.builder()
                .topicName("t")
                .topicId(id)
                .partitionStates(IntStream.of(partitions)
                        .mapToObj(partition -> UpdateMetadataPartitionState.builder()
                                .partitionIndex(partition)
                                .leader(leader)
                                .build())
                        .toList())
                .build();
    }

    private void applyLeaderAndIsr(Uuid id, LeaderAndIsrPartitionState... states) {
        loop.call(() -> cache.applyLeaderAndIsr(
                LeaderAndIsrRequest.builder()
                        .topicStates(List.of(new LeaderAndIsrTopicState("t", id, List.of(states))))
                        .build(),
                THIS_BROKER));
    }

    private static LeaderAndIsrPartitionState led(int partition, int leader, int leaderEpoch) {
        return LeaderAndIsrPartitionState.builder()
                .partitionIndex(partition)
                .leader(leader)
                .leaderEpoch(leaderEpoch)
                .isr(List.of(leader))
                .build();
    }

    private TopicMetadata known() {
        return Objects.requireNonNull(cache.image().topic("t"));
    }

    @Test
    void partitionsAreMergedAndBrokersReplaced() {
        apply(1, -1, List.of(1, 2), topic(ID, 1, 0, 1));
        apply(1, -1, List.of(1), topic(ID, 2, 1, 2));
        assertThat(cache.image().brokers().keySet()).containsExactly(1);
        assertThat(known().partitions().values().stream().map(PartitionMetadata::leader))
                .containsExactly(1, 2, 2);
    }

    @Test
    void aListenerOfAnUnknownProtocolIsLeftOut() {
        short unknownProtocol = 99;
        UpdateMetadataRequest update = UpdateMetadataRequest.builder()
                .liveBrokers(List.of(UpdateMetadataBroker.builder()
                        .id(1)
                        .endpoints(List.of(
                                new UpdateMetadataEndpoint(9092, "h", "PLAINTEXT", (short) 0),
                                new UpdateMetadataEndpoint(9093, "h", "NEW", unknownProtocol)))
                        .build()))
                .build();

        loop.call(() -> assertThat(cache.apply(update).errorCode()).isZero());

        assertThat(Objects.requireNonNull(cache.image().brokers().get(1)).endpoints())
                .extracting(Endpoint::listener)
                .containsExactly("PLAINTEXT");
    }

    @Test
    void aTopicIsRemovedWithItsLastPartition() {
        apply(1, -1, List.of(1), topic(ID, 1, 0, 1));
        apply(1, -1, List.of(1), topic(ID, -2, 0));
        assertThat(known().partitions().keySet()).containsExactly(1);
        apply(1, -1, List.of(1), topic(ID, -2, 1));
        assertThat(cache.image().topic("t")).isNull();
        assertThat(cache.image().topic(ID)).isNull();
    }

    @Test
    void aTopicIdIsKnownFromTheFirstLeaderAndIsrRequestOn() {
        applyLeaderAndIsr(ID);
        assertThat(cache.image().topicNames()).containsEntry(ID, "t");
        assertThat(cache.image().topic(ID)).isNull();
        apply(1, -1, List.of(1), topic(ID, 1, 0));
        apply(1, -1, List.of(1), topic(ID, -2, 0));
        assertThat(cache.image().topicNames()).isEmpty();
    }

    @Test
    void aNewLeaderIsKnownBeforeUpdateMetadataArrives() {
        apply(1, -1, List.of(1, 2), topic(ID, THIS_BROKER, 0, 1, 2));
        applyLeaderAndIsr(ID, led(0, 2, 1), led(1, 2, 0), led(5, 2, 1));
        applyLeaderAndIsr(new Uuid(9, 9), led(2, 2, 1));
        assertThat(known().partitions().values().stream().map(PartitionMetadata::leader))
                .as("a new epoch; an old epoch; a partition of another topic with this name")
                .containsExactly(2, THIS_BROKER, THIS_BROKER);
    }

    @Test
    void aDelayedUpdateWithAnOlderLeaderEpochIsIgnored() {
        apply(1, -1, List.of(1, 2), topic(ID, 1, 0, 1));
        applyLeaderAndIsr(ID, led(0, 2, 3));
        apply(1, -1, List.of(1, 2), topic(ID, 1, 0, 1));
        assertThat(known().partitions().values().stream().map(PartitionMetadata::leader))
                .containsExactly(2, 1);
        apply(1, -1, List.of(1, 2), topic(ID, -2, 0));
        assertThat(known().partitions().keySet()).containsExactly(1);
    }

    @Test
    void thisBrokersLeadershipIsNotPublishedBeforeUpdateMetadataArrives() {
        apply(1, -1, List.of(1, 2), topic(ID, 2, 0));
        applyLeaderAndIsr(ID, led(0, THIS_BROKER, 1));
        assertThat(known().partitions().values().stream().map(PartitionMetadata::leader))
                .containsExactly(2);
    }

    @Test
    void aTopicRecreatedUnderItsNameInheritsNothing() {
        Uuid next = new Uuid(2, 2);
        apply(1, -1, List.of(1), topic(ID, 1, 0, 1));
        apply(1, -1, List.of(1), topic(next, 1, 0));
        assertThat(known().partitions()).hasSize(1);
        assertThat(cache.image().topic(ID)).isNull();
        assertThat(cache.image().topic(next)).isEqualTo(known());
    }

    /** Otherwise groups would lose their offsets when a controller with topic ids follows one without. */
    @Test
    void aTopicThatGainsOrLosesItsIdIsNotDeleted() {
        List<String> deleted = new ArrayList<>();
        cache.listenToDeletions(deleted::addAll);
        apply(1, -1, List.of(1), topic(Uuid.ZERO, 1, 0, 1));
        apply(2, -1, List.of(1), topic(ID, 1, 0));
        apply(3, -1, List.of(1), topic(Uuid.ZERO, 1, 1));
        assertThat(deleted).isEmpty();
        assertThat(known().partitions().keySet()).containsExactly(0, 1);
        apply(4, -1, List.of(1), topic(Uuid.ZERO, -2, 0, 1));
        assertThat(deleted).containsExactly("t");
    }

    @Test
    void leaderAndIsrRequestsDoNotCompleteTheImage() {
        List<Boolean> complete = new ArrayList<>();
        loop.call(() ->
                cache.awaitComplete(1_000, () -> complete.add(cache.image().isComplete())));
        applyLeaderAndIsr(ID, led(0, THIS_BROKER, 1));
        assertThat(complete).isEmpty();
        assertThat(cache.image().unknownTopicError()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);
        apply(1, -1, List.of(1));
        assertThat(complete).containsExactly(true);
        assertThat(cache.image().unknownTopicError()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }

    /** A newly elected controller sends the live brokers first, then the topics. */
    @Test
    void withTopicsExpectedAnUpdateWithoutTopicsDoesNotCompleteTheImage() {
        loop.call(cache::expectTopics);
        apply(1, -1, List.of(1));
        assertThat(cache.image().isComplete()).isFalse();
        apply(1, -1, List.of(1), topic(ID, 1, 0));
        assertThat(cache.image().isComplete()).isTrue();
    }

    @Test
    void theImageIsCompleteAfterATimeoutWithoutTopics() {
        loop.call(cache::expectTopics);
        apply(1, -1, List.of(1));
        List<Boolean> complete = new ArrayList<>();
        loop.call(() ->
                cache.awaitComplete(60_000, () -> complete.add(cache.image().isComplete())));
        assertThat(complete).isEmpty();
        scheduler.advance(10_000);
        assertThat(complete).containsExactly(true);
        assertThat(cache.image().isLive(1)).isTrue();
    }

    @Test
    void waitersAreBounded() {
        int[] refused = new int[1];
        loop.call(() -> {
            for (int i = 0; i <= ImageWaiters.MAX_WAITERS; i++) {
                cache.await(image -> image.isLive(7), 1_000, isMet -> refused[0] += isMet ? 0 : 1);
            }
        });
        assertThat(refused[0]).isEqualTo(1);
        apply(1, -1, List.of(7));
        assertThat(refused[0]).isEqualTo(1);
    }

    @Test
    void staleControllerAndBrokerEpochsAreRefused() {
        loop.call(() -> cache.onRegistered(100));
        assertThat(apply(5, 100, List.of(1))).isEqualTo(ErrorCode.NONE);
        assertThat(apply(4, 100, List.of())).isEqualTo(ErrorCode.STALE_CONTROLLER_EPOCH);
        assertThat(apply(5, 99, List.of())).isEqualTo(ErrorCode.STALE_BROKER_EPOCH);
        assertThat(cache.image().isLive(1)).isTrue();
        assertThat(apply(5, 101, List.of())).isEqualTo(ErrorCode.NONE);
        assertThat(apply(6, -1, List.of())).isEqualTo(ErrorCode.NONE);
    }
}
