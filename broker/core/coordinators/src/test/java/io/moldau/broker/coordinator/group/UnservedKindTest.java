package io.moldau.broker.coordinator.group;

import static io.moldau.broker.coordinator.group.GroupFixture.GROUP;
import static io.moldau.protocol.api.ErrorCode.GROUP_ID_NOT_FOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.CoordinatorStatus;
import io.moldau.broker.coordinator.Coordinators;
import io.moldau.broker.coordinator.Journal;
import io.moldau.broker.coordinator.Recovery;
import io.moldau.broker.coordinator.group.common.GroupKind;
import io.moldau.broker.coordinator.group.consumer.HeartbeatCall;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.ShareGroupRecord;
import io.moldau.broker.coordinator.group.record.ShareStateRecord;
import io.moldau.broker.coordinator.group.record.StoredGroup;
import io.moldau.broker.coordinator.group.record.StoredGroups;
import io.moldau.broker.coordinator.group.record.StoredShareState;
import io.moldau.broker.coordinator.sharestate.SharePartitionKey;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.config.CoordinatorConfig;
import io.moldau.config.Feature;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ConsumerGroupHeartbeatRequest;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse;
import io.moldau.protocol.message.ListGroupsResponse.ListedGroup;
import io.moldau.protocol.message.OffsetDeleteRequest;
import io.moldau.protocol.message.OffsetDeleteResponse;
import io.moldau.protocol.message.ShareEpochValue;
import io.moldau.protocol.message.ShareMemberValue;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;

/** A broker without the share kind coordinates a log that has a share group. */
@NullUnmarked
class UnservedKindTest {
    private static final TopicPartition LOG = new TopicPartition(GroupCoordinatorKind.TOPIC, 0);
    private static final SharePartitionKey KEY = new SharePartitionKey(GROUP, new Uuid(7, 1), 0);
    private static final StoredShareState STATE =
            new StoredShareState("jobs", 0, 1, 2, 3, new ShareState(4, 5, List.of()));
    private static final List<GroupRecord> RECORDS = List.of(
            new ShareGroupRecord.Epochs(GROUP, new ShareEpochValue(2, 2)),
            new ShareGroupRecord.Member(
                    GROUP, "ann", new ShareMemberValue(null, "client", "/127.0.0.1", List.of("jobs"), 2, 1, List.of())),
            new ShareStateRecord(KEY, STATE));

    private final GroupFixture fixture = new GroupFixture();

    /** A kind without groups, through which the test reaches the journal. */
    private record JournalKind(String type, Journal<GroupRecord> journal) implements GroupKind {}

    private void load(List<GroupRecord> log) {
        fixture.loop.call(fixture.shard::end);
        fixture.failOverTo(log);
    }

    @Test
    void noRequestDeletesTheGroupOrTakesItsId() {
        fixture.cluster.level(1);
        load(RECORDS);
        Reply<OffsetDeleteResponse> deleted = new Reply<>();
        Reply<ConsumerGroupHeartbeatResponse> joined = new Reply<>();
        Reply<List<ListedGroup>> listed = new Reply<>();
        var join = ConsumerGroupHeartbeatRequest.builder()
                .groupId(GROUP)
                .memberId("c")
                .build();

        fixture.loop.call(() -> {
            fixture.shard.deleteOffsets(
                    OffsetDeleteRequest.builder().groupId(GROUP).build(), deleted);
            fixture.shard.consumer().heartbeat(new HeartbeatCall(join, null), joined);
            listed.accept(fixture.shard.list(List.of(), List.of()));
        });

        assertThat(List.of(deleted.get().errorCode(), joined.get().errorCode()))
                .containsOnly(GROUP_ID_NOT_FOUND.code());
        assertThat(listed.get()).isEmpty();
        assertThat(TestMember.error(fixture.member("c").send())).isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        assertThat(fixture.commitSimply("jobs", 0, 1)).isEqualTo(GROUP_ID_NOT_FOUND);
        assertThat(fixture.deleteGroup()).isEqualTo(GROUP_ID_NOT_FOUND);
        assertThat(fixture.journal.log()).isEqualTo(RECORDS);
    }

    @Test
    void theRecordsOutlastTheFeatureTheirTopicAndTheRetention() {
        load(RECORDS);

        fixture.cluster.features = FinalizedFeatures.of(Map.of(Feature.SHARE, 0));
        fixture.loop.call(fixture.shard::tidy);
        fixture.loop.call(() -> fixture.shard.topicsDeleted(List.of("jobs")));
        fixture.scheduler.advance(2 * GroupFixture.RETENTION_MS);
        fixture.failOver();

        assertThat(fixture.journal.log()).isEqualTo(RECORDS);
        assertIntact(fixture.state);
    }

    @Test
    void theRecordsOutlastAClassicGroupThatHidesThem() {
        List<GroupRecord> log = new ArrayList<>(RECORDS);
        log.add(new GroupRecord.GroupStored(GROUP, new StoredGroup("consumer", 2, null, null, 0, List.of())));
        load(log);

        assertThat(fixture.deleteGroup()).isEqualTo(ErrorCode.NONE);

        assertIntact(fixture.state);
    }

    @Test
    void theRecordsReturnFromACheckpoint() {
        PartitionFixture broker = new PartitionFixture(1).with("cleanup.policy", "compact");
        GroupShard first = shardOf(broker, lead(broker, 1));
        broker.loopOf(LOG).call(() -> first.kind(JournalKind.class).journal().append(RECORDS, error -> {}));
        broker.scheduler.advance(60_000);

        broker.restart();
        Coordinators<GroupShard> restarted = lead(broker, 2);

        Reply<List<CoordinatorStatus>> statuses = new Reply<>();
        broker.controllerLoop.execute(() -> restarted.describe(broker.controllerLoop, statuses));
        broker.scheduler.runReady();
        assertThat(statuses.get().get(0).lastRecovery())
                .extracting(Recovery::checkpointRecords, Recovery::replayedRecords)
                .containsExactly(RECORDS.size(), 0L);
        assertIntact(shardOf(broker, restarted).stored());
    }

    private Coordinators<GroupShard> lead(PartitionFixture broker, int epoch) {
        Clock clock = broker.scheduler.clock();
        var kind =
                new GroupCoordinatorKind(fixture.config, fixture.cluster.ports(), clock, () -> new SplittableRandom(1));
        kind.register((context, groups) -> new JournalKind("journal", context.journal()));
        Coordinators<GroupShard> shards = new Coordinators<>(
                kind, new CoordinatorConfig(5_000, 200, RECORDS.size(), 30_000), List.of(broker.loopOf(LOG)), clock);
        broker.observer = partition -> shards.observer(broker.loopOf(LOG)).onRole(partition);
        broker.follow(LOG, PartitionFixture.TOPIC_ID, epoch, PartitionFixture.BROKER, List.of(1), List.of(1));
        return shards;
    }

    private static GroupShard shardOf(PartitionFixture broker, Coordinators<GroupShard> shards) {
        return PartitionFixture.on(broker.loopOf(LOG), () -> shards.require(broker.loopOf(LOG), LOG));
    }

    private static void assertIntact(StoredGroups state) {
        assertThat(state.shareGroupIds()).containsExactly(GROUP);
        assertThat(Replays.dump(state)).isEqualTo(Replays.dump(Replays.replay(RECORDS)));
        assertThat(state.shareStates().get(KEY)).isEqualTo(STATE);
    }
}
