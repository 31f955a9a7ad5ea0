package io.moldau.broker.coordinator.group.share;

import static io.moldau.broker.coordinator.group.GroupFixture.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.GroupFixture;
import io.moldau.broker.coordinator.group.Reply;
import io.moldau.broker.coordinator.group.record.ShareStateRecord;
import io.moldau.broker.coordinator.group.record.StoredShareState;
import io.moldau.broker.coordinator.group.share.ShareOffsets.Reset;
import io.moldau.broker.coordinator.sharestate.SharePartitionKey;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.broker.coordinator.sharestate.ShareStateStore.Loaded;
import io.moldau.broker.coordinator.sharestate.StateCall;
import io.moldau.broker.coordinator.sharestate.StateReply;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@NullUnmarked
class ShareStatesTest {
    private final GroupFixture fixture = ShareCoordinator.fixture();
    private SharePartitionKey key;
    private long reads;

    @BeforeEach
    void createGroup() {
        fixture.cluster.topic("jobs", 4);
        key = key(0);
        assertThat(reset(List.of())).isEqualTo(ErrorCode.NONE);
    }

    private SharePartitionKey key(int partition) {
        return new SharePartitionKey(GROUP, fixture.cluster.id("jobs"), partition);
    }

    private Reply<List<StateReply>> send(StateCall... calls) {
        Reply<List<StateReply>> reply = new Reply<>();
        fixture.loop.call(() -> ShareGroups.of(fixture.shard).states().apply(List.of(calls), reply));
        return reply;
    }

    private ErrorCode error(StateCall call) {
        return send(call).get().get(0).error();
    }

    private StateCall reading(SharePartitionKey of, int leaderEpoch) {
        return new StateCall(of, leaderEpoch, ++reads, null);
    }

    private Loaded read(int leaderEpoch) {
        return send(reading(key, leaderEpoch)).get().get(0).loaded();
    }

    private StateCall writing(Loaded loaded, int leaderEpoch, int nth, long startOffset) {
        return new StateCall(
                key,
                leaderEpoch,
                loaded.sequence() + nth,
                new ShareState(loaded.state().stateEpoch(), startOffset, List.of()));
    }

    private ErrorCode reset(List<Reset> resets) {
        Reply<ErrorCode> reply = new Reply<>();
        fixture.loop.call(() -> ShareGroups.of(fixture.shard)
                .offsets()
                .reset(GROUP, resets, error -> reply.accept(error == null ? ErrorCode.NONE : error.error())));
        return reply.get();
    }

    private StoredShareState stored() {
        return fixture.state.shareStates().get(key);
    }

    @Test
    void theNextLeaderReadsWhatWasWrittenAndFencesTheOneBefore() {
        Loaded first = read(1);
        assertThat(first.state().startOffset()).isEqualTo(ShareState.UNSET);
        assertThat(error(writing(first, 1, 1, 10))).isEqualTo(ErrorCode.NONE);
        fixture.failOver();

        assertThat(read(2).state().startOffset()).isEqualTo(10);
        assertThat(error(writing(first, 1, 2, 20))).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
        assertThat(error(reading(key, 1))).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
        assertThat(stored().state().startOffset()).isEqualTo(10);
    }

    @Test
    void aReadFencesTheEarlierWritesOfItsOwnLeaderEpoch() {
        Loaded first = read(1);
        Loaded second = read(1);

        assertThat(error(writing(first, 1, 1_000, 10))).isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
        assertThat(error(writing(second, 1, 1, 20))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void lateCopiesOfReadsDoNotFenceTheirLeader() {
        StateCall earlier = reading(key, 1);
        StateCall last = reading(key, 1);
        Loaded loaded = send(last).get().get(0).loaded();

        assertThat(error(earlier)).isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
        assertThat(error(last)).isEqualTo(ErrorCode.NONE);
        assertThat(error(writing(loaded, 1, 1, 10))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aLeaderKeepsWritingWhenItsEpochRises() {
        Loaded loaded = read(1);

        assertThat(error(writing(loaded, 3, 2, 20))).isEqualTo(ErrorCode.NONE);
        assertThat(error(writing(loaded, 1, 1, 10))).isEqualTo(ErrorCode.NONE);
        assertThat(error(reading(key, 2))).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
    }

    @Test
    void aRepeatedOrSupersededWriteNeedsTheReplicasToo() {
        Loaded loaded = read(1);
        fixture.journal.hold();
        send(writing(loaded, 1, 2, 20));
        fixture.journal.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        fixture.journal.hold();

        Reply<List<StateReply>> repeated = send(writing(loaded, 1, 2, 20));
        Reply<List<StateReply>> superseded = send(writing(loaded, 1, 1, 10));
        assertThat(repeated.isReceived() || superseded.isReceived()).isFalse();
        fixture.journal.confirm();

        assertThat(superseded.get()).containsExactly(StateReply.WRITTEN);
        assertThat(stored().state().startOffset()).isEqualTo(20);
    }

    @Test
    void callsThatExceedABatchAreStoredInSeveral() {
        fixture.journal.limitBatches(1);
        assertThat(send(reading(key(0), 1), reading(key(1), 1), reading(key(2), 1))
                        .get())
                .extracting(StateReply::error)
                .containsExactly(ErrorCode.NONE, ErrorCode.NONE, ErrorCode.NONE);
        assertThat(fixture.state.shareStates().of(GROUP)).hasSize(3);

        fixture.journal.limitBatches(0);
        assertThat(error(reading(key, 1))).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
    }

    @Test
    void anUnknownGroupOrTopicGetsNoState() {
        assertThat(error(reading(new SharePartitionKey("other", key.topicId(), 0), 1)))
                .isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
        assertThat(error(reading(new SharePartitionKey(GROUP, new Uuid(1, 1), 0), 1)))
                .isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID);
        assertThat(fixture.journal.log()).noneMatch(ShareStateRecord.class::isInstance);
    }

    @Test
    void aResetFencesTheLeaderThatHasTheOldState() {
        Loaded old = read(4);
        assertThat(reset(List.of(new Reset("jobs", key.topicId(), 0, 7)))).isEqualTo(ErrorCode.NONE);

        assertThat(error(writing(old, 4, 1, 50))).isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
        assertThat(error(reading(key, 3))).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
        assertThat(read(4).state().startOffset()).isEqualTo(7);
        assertThat(error(writing(old, 4, 1, 50))).isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
    }

    @Test
    void aGroupThatIsCreatedAgainTakesNoWriteOfItsPredecessor() {
        Loaded old = read(1);
        assertThat(fixture.deleteGroup()).isEqualTo(ErrorCode.NONE);
        assertThat(stored()).isNull();
        reset(List.of());

        assertThat(read(1).sequence()).isEqualTo(old.sequence());
        assertThat(error(writing(old, 1, 1, 50))).isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
    }

    @Test
    void aGroupOfAnotherTypeIsNotReset() {
        fixture.deleteGroup();
        fixture.commitSimply("jobs", 0, 5);

        assertThat(reset(List.of(new Reset("jobs", key.topicId(), 0, 7)))).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
        assertThat(stored()).isNull();
    }

    @Test
    void theStatesOfADeletedTopicGoAndThoseOfItsSuccessorStay() {
        read(1);
        fixture.cluster.delete("jobs");
        fixture.cluster.topic("jobs", 1);
        send(reading(key(0), 0));

        fixture.loop.call(() -> fixture.shard.topicsDeleted(List.of("jobs")));

        assertThat(fixture.state.shareStates().of(GROUP)).containsOnlyKeys(key(0));
    }

    @Test
    void aMissedDeletionIsMadeUpOnceTheBrokerKnowsAllTopics() {
        read(1);
        fixture.cluster.delete("jobs");
        fixture.cluster.isComplete = false;
        fixture.failOver();
        fixture.loop.call(() -> fixture.shard.onDeletedTopics(
                Map.of("jobs", fixture.scheduler.clock().wallMs())));
        assertThat(stored()).isNotNull();

        fixture.cluster.isComplete = true;
        fixture.scheduler.advance(GroupFixture.RETENTION_CHECK_MS);

        assertThat(stored()).isNull();
    }

    @Test
    void aTopicThatIsOnlyMissingKeepsItsStatesForTheRetention() {
        read(1);
        fixture.cluster.topic("idle", 1);
        SharePartitionKey idle = new SharePartitionKey(GROUP, fixture.cluster.id("idle"), 0);
        send(reading(idle, 1));
        fixture.cluster.delete("jobs");

        fixture.scheduler.advance(GroupFixture.RETENTION_MS - GroupFixture.RETENTION_CHECK_MS);
        assertThat(stored()).isNotNull();
        fixture.scheduler.advance(2L * GroupFixture.RETENTION_CHECK_MS);

        assertThat(fixture.state.shareStates().of(GROUP)).containsOnlyKeys(idle);
    }
}
