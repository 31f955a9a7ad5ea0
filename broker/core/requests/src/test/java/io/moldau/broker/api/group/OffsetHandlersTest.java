package io.moldau.broker.api.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.moldau.broker.ProcessorTime;
import io.moldau.broker.api.ServedHandlers;
import io.moldau.broker.coordinator.Coordinators;
import io.moldau.broker.coordinator.group.FakeSurroundings;
import io.moldau.broker.coordinator.group.GroupCoordinatorKind;
import io.moldau.broker.coordinator.group.GroupShard;
import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.broker.security.acl.Access;
import io.moldau.config.BrokerConfig;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import io.moldau.protocol.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import io.moldau.protocol.message.OffsetCommitResponse;
import io.moldau.protocol.message.OffsetCommitResponse.OffsetCommitResponsePartition;
import io.moldau.protocol.message.OffsetDeleteRequest;
import io.moldau.protocol.message.OffsetDeleteRequest.OffsetDeleteRequestPartition;
import io.moldau.protocol.message.OffsetDeleteRequest.OffsetDeleteRequestTopic;
import io.moldau.protocol.message.OffsetDeleteResponse;
import io.moldau.protocol.message.OffsetDeleteResponse.OffsetDeleteResponsePartition;
import io.moldau.protocol.message.OffsetFetchRequest;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestTopic;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import io.moldau.protocol.message.OffsetFetchResponse;
import io.moldau.protocol.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import io.moldau.protocol.message.OffsetFetchResponse.OffsetFetchResponsePartition;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataPartitionState;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataTopicState;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.store.SimStore;
import io.moldau.sim.store.SimZooKeeper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Offset requests of a group, with a real coordinator. Topic "t" has partition 0. */
class OffsetHandlersTest {

    private static final TopicPartition OFFSETS = new TopicPartition(InternalTopics.OFFSETS, 0);
    private static final String NODE = "/consumers/g/offsets/t/0";
    private static final short NONE = ErrorCode.NONE.code();
    private static final short UNKNOWN = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code();

    private final PartitionFixture broker = new PartitionFixture(1).with("cleanup.policy", "compact");
    private final BrokerConfig config = BrokerConfig.of(Map.of("broker.id", "1"));
    private final MetadataCache metadata = new MetadataCache(broker.controllerLoop);
    private final Coordinators<GroupShard> groups = new Coordinators<>(
            new GroupCoordinatorKind(
                    config.groups(),
                    new FakeSurroundings().ports(),
                    broker.scheduler.clock(),
                    () -> new SplittableRandom(1)),
            config.coordinator(),
            List.of(broker.loopOf(OFFSETS)),
            broker.scheduler.clock());
    private final GroupCalls calls =
            new GroupCalls(new GroupCoordinatorLookup(metadata::image), broker.partitions(), groups);
    private final SimZooKeeper zooKeeper = new SimZooKeeper(broker.scheduler);
    private final SimStore store = zooKeeper.connect(broker.controllerLoop);
    private final ZkOffsets zkOffsets = new ZkOffsets(store, broker.controllerLoop, 1);
    private final ServedHandlers served = new ServedHandlers(
            broker.scheduler,
            new OffsetCommitHandler(calls, zkOffsets, metadata::image),
            new OffsetFetchHandler(calls, zkOffsets, metadata::image),
            new OffsetDeleteHandler(calls, metadata::image));

    @BeforeEach
    void lead() {
        broker.observer = groups.observer(broker.loopOf(OFFSETS));
        broker.lead(OFFSETS);
        broker.controllerLoop.call(() -> store.start(event -> {}));
        broker.controllerLoop.call(() -> metadata.apply(UpdateMetadataRequest.builder()
                .topicStates(List.of(topic(OFFSETS.topic(), 1), topic("t", 2)))
                .build()));
    }

    private static UpdateMetadataTopicState topic(String name, int id) {
        return UpdateMetadataTopicState.builder()
                .topicName(name)
                .topicId(new Uuid(0, id))
                .partitionStates(List.of(UpdateMetadataPartitionState.builder()
                        .leader(PartitionFixture.BROKER)
                        .build()))
                .build();
    }

    private List<OffsetCommitResponsePartition> commit(String topic, List<Integer> partitions) {
        return commit(8, topic, partitions);
    }

    private List<OffsetCommitResponsePartition> commit(int version, String topic, List<Integer> partitions) {
        OffsetCommitRequest request = OffsetCommitRequest.builder()
                .groupId("g")
                .topics(List.of(new OffsetCommitRequestTopic(
                        topic,
                        partitions.stream()
                                .map(partition -> OffsetCommitRequestPartition.builder()
                                        .partitionIndex(partition)
                                        .committedOffset(7)
                                        .committedMetadata("m")
                                        .build())
                                .toList())))
                .build();
        return served.ask(request, version, OffsetCommitResponse.class)
                .response()
                .topics()
                .get(0)
                .partitions();
    }

    private OffsetFetchResponsePartition fetch(int version) {
        OffsetFetchRequest request = OffsetFetchRequest.builder()
                .groupId("g")
                .topics(List.of(new OffsetFetchRequestTopic("t", List.of(0))))
                .build();
        return served.ask(request, version, OffsetFetchResponse.class)
                .response()
                .topics()
                .get(0)
                .partitions()
                .get(0);
    }

    @Test
    void anOffsetThatHasWaitedDoesNotLandOnTheNextTopicOfItsName() {
        var handler = new OffsetCommitHandler(calls, zkOffsets, metadata::image);
        var offset = OffsetCommitRequestPartition.builder().committedOffset(7).build();
        var commit = OffsetCommitRequest.builder()
                .groupId("g")
                .topics(List.of(new OffsetCommitRequestTopic("", new Uuid(0, 2), List.of(offset))))
                .build();
        var permitted = handler.permit(Access.UNRESTRICTED, commit, true);
        broker.controllerLoop.call(() -> metadata.apply(UpdateMetadataRequest.builder()
                .topicStates(List.of(topic("t", 3)))
                .build()));

        List<OffsetCommitResponse> answers = new ArrayList<>();
        broker.controllerLoop.call(() -> handler.commit(
                permitted, commit, (shard, offsets, answer) -> shard.commitOffsets(offsets, 10, answer), answers::add));

        assertThat(fetch(7).committedOffset()).isEqualTo(-1);
        assertThat(answers.get(0).topics().get(0).partitions().get(0).errorCode())
                .isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID.code());
    }

    /** Sarama uses version 1 of both, whatever versions the broker offers. */
    @Test
    void version10NamesTopicsByIdAndSharesOffsetsWithTheOthers() {
        List<Uuid> ids = List.of(new Uuid(0, 2), new Uuid(0, 9));
        var offset = OffsetCommitRequestPartition.builder()
                .committedOffset(7)
                .committedMetadata("m")
                .build();
        OffsetCommitRequest commit = OffsetCommitRequest.builder()
                .groupId("g")
                .topics(ids.stream()
                        .map(id -> new OffsetCommitRequestTopic("", id, List.of(offset)))
                        .toList())
                .build();
        assertThat(served.ask(commit, 10, OffsetCommitResponse.class).response().topics())
                .extracting(
                        topic -> topic.topicId(),
                        topic -> ErrorCode.of(topic.partitions().get(0).errorCode()))
                .containsExactly(tuple(ids.get(0), ErrorCode.NONE), tuple(ids.get(1), ErrorCode.UNKNOWN_TOPIC_ID));
        assertThat(fetch(7).committedOffset()).isEqualTo(7);

        var group = new OffsetFetchRequestGroup(
                "g",
                null,
                -1,
                ids.stream()
                        .map(id -> new OffsetFetchRequestTopics("", id, List.of(0)))
                        .toList());
        OffsetFetchRequest fetch =
                OffsetFetchRequest.builder().groups(List.of(group)).build();
        assertThat(served.ask(fetch, 10, OffsetFetchResponse.class)
                        .response()
                        .groups()
                        .get(0)
                        .topics())
                .extracting(
                        topic -> topic.topicId(),
                        topic -> topic.partitions().get(0).committedOffset(),
                        topic -> ErrorCode.of(topic.partitions().get(0).errorCode()))
                .containsExactly(
                        tuple(ids.get(0), 7L, ErrorCode.NONE), tuple(ids.get(1), -1L, ErrorCode.UNKNOWN_TOPIC_ID));
    }

    @Test
    void version1CommitsAndFetches() {
        assertThat(commit(1, "t", List.of(0))).containsExactly(new OffsetCommitResponsePartition(0, NONE));
        assertThat(fetch(1)).isEqualTo(new OffsetFetchResponsePartition(0, 7, -1, "m", NONE));
    }

    @Test
    void version0KeepsItsOffsetsInTheStore() {
        assertThat(fetch(0)).isEqualTo(new OffsetFetchResponsePartition(0, -1, -1, "", UNKNOWN));
        assertThat(commit(0, "t", List.of(0, 1)))
                .containsExactly(
                        new OffsetCommitResponsePartition(0, NONE), new OffsetCommitResponsePartition(1, UNKNOWN));
        assertThat(zooKeeper.tree().text(NODE)).isEqualTo("7");
        assertThat(fetch(0)).isEqualTo(new OffsetFetchResponsePartition(0, 7, -1, "", NONE));
        assertThat(fetch(1).committedOffset()).isEqualTo(-1);

        write("5");
        assertThat(fetch(0).committedOffset()).isEqualTo(5);
        write("five");
        assertThat(fetch(0).errorCode()).isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR.code());
        commit(0, "t", List.of(0));
        assertThat(fetch(0).committedOffset()).isEqualTo(7);
    }

    private void write(String offset) {
        MemoryTree tree = zooKeeper.tree();
        tree.commit(List.of(StoreOp.set(NODE, offset.getBytes(UTF_8), StoreOp.ANY_VERSION)), tree.newSession())
                .value();
    }

    @Test
    void version0RetriesWhileTheStoreIsAway() {
        commit(0, "t", List.of(0));
        store.suspend();
        short away = ErrorCode.COORDINATOR_NOT_AVAILABLE.code();
        assertThat(commit(0, "t", List.of(0))).containsExactly(new OffsetCommitResponsePartition(0, away));
        assertThat(fetch(0).errorCode()).isEqualTo(away);
    }

    @Test
    void twoBrokersCreateTheNodesOfManyOffsetsAtOnce() {
        Map<TopicPartition, Long> offsets = IntStream.range(0, 2_500)
                .boxed()
                .collect(Collectors.toMap(partition -> new TopicPartition("t", partition), Long::valueOf));
        List<ErrorCode> errors = new ArrayList<>();
        zkOffsets.commit("a/b", offsets, errors::add);
        zkOffsets.commit("a/b", offsets, errors::add);
        broker.scheduler.runReady();
        assertThat(errors).containsExactly(ErrorCode.NONE, ErrorCode.NONE);
        offsets.values()
                .forEach(offset -> assertThat(zooKeeper.tree().text("/consumers/a/b/offsets/t/" + offset))
                        .isEqualTo("" + offset));
    }

    @Test
    void aGroupWhoseIdIsNoPathHasNoOffsetsInTheStore() {
        TopicPartition partition = new TopicPartition("t", 0);
        List<ErrorCode> errors = new ArrayList<>();
        for (String group : List.of("", "..", "../brokers", "a/", "a\0", "x".repeat(256))) {
            zkOffsets.commit(group, Map.of(partition, 1L), errors::add);
            zkOffsets.fetch(
                    group,
                    List.of(partition),
                    found -> errors.add(found.apply(partition).error()));
        }
        broker.scheduler.runReady();
        assertThat(errors).hasSize(12).containsOnly(ErrorCode.INVALID_GROUP_ID);
    }

    /** As in Kafka; without the error, the offset would seem to be deleted. */
    @Test
    void offsetsOfUnknownPartitionsCannotBeDeleted() {
        commit("t", List.of(0));

        OffsetDeleteResponse response = served.ask(
                        new OffsetDeleteRequest(
                                "g",
                                List.of(
                                        new OffsetDeleteRequestTopic(
                                                "t",
                                                List.of(
                                                        new OffsetDeleteRequestPartition(5),
                                                        new OffsetDeleteRequestPartition(0))),
                                        new OffsetDeleteRequestTopic(
                                                "none", List.of(new OffsetDeleteRequestPartition(0))))),
                        OffsetDeleteResponse.class)
                .response();

        assertThat(response.errorCode()).isZero();
        assertThat(response.topics().get(0).partitions())
                .containsExactly(
                        new OffsetDeleteResponsePartition(5, UNKNOWN), new OffsetDeleteResponsePartition(0, NONE));
        assertThat(response.topics().get(1).partitions())
                .containsExactly(new OffsetDeleteResponsePartition(0, UNKNOWN));
    }

    @Test
    void aRepeatedPartitionIsCommittedOnce() {
        assertThat(commit("t", Collections.nCopies(1_000, 0)))
                .hasSize(1_000)
                .allMatch(partition -> partition.errorCode() == NONE);
        assertThat(broker.find(OFFSETS).log().endOffset()).isEqualTo(1);
    }

    @Test
    void unknownPartitionsAreAsFastAsKnownOnes() {
        List<Integer> partitions = IntStream.range(0, 100_000).boxed().toList();

        List<OffsetCommitResponsePartition> answers =
                ProcessorTime.within(Duration.ofSeconds(30), () -> commit("t", partitions));

        assertThat(answers.get(0)).isEqualTo(new OffsetCommitResponsePartition(0, NONE));
        assertThat(answers.subList(1, answers.size())).allMatch(partition -> partition.errorCode() == UNKNOWN);
    }

    @Test
    void aRepeatedPartitionIsFetchedOnce() {
        commit("t", List.of(0));
        OffsetFetchRequestGroup group = OffsetFetchRequestGroup.builder()
                .groupId("g")
                .topics(List.of(
                        new OffsetFetchRequestTopics("t", List.of(0, 0)),
                        new OffsetFetchRequestTopics("t", List.of(0))))
                .build();

        List<OffsetFetchResponseGroup> groups = served.ask(
                        OffsetFetchRequest.builder()
                                .groups(List.of(group, group))
                                .build(),
                        8,
                        OffsetFetchResponse.class)
                .response()
                .groups();

        assertThat(groups.get(0).topics().get(0).partitions()).hasSize(1);
        assertThat(groups.get(0).topics().get(1).partitions()).isEmpty();
        assertThat(groups.get(1).errorCode()).isEqualTo(ErrorCode.INVALID_REQUEST.code());
    }
}
