package io.moldau.broker.coordinator.group.consumer;

import static io.moldau.broker.coordinator.group.GroupFixture.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.GroupFixture;
import io.moldau.broker.coordinator.group.Replays;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecord.GroupStored;
import io.moldau.broker.coordinator.group.record.GroupRecord.GroupTombstone;
import io.moldau.broker.coordinator.group.record.PartitionId;
import io.moldau.broker.coordinator.group.record.StoredGroup;
import io.moldau.protocol.api.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullUnmarked
class GroupConversionsTest extends ConsumerFixture {
    private final TestClassic old = new TestClassic(fixture, true);
    private final TestClassic older = new TestClassic(fixture, true);

    private void settleAll(List<TestClassic> classics, TestConsumer... others) {
        for (int round = 0; round < 8; round++) {
            classics.forEach(TestClassic::follow);
            Stream.of(others).forEach(TestConsumer::follow);
            fixture.scheduler.advance(1_000);
        }
    }

    @Test
    void aLiveGroupConvertsAndBackWithItsPartitionsAndOffsets() {
        settleAll(List.of(old, older));
        Set<PartitionId> before = Set.copyOf(old.owned);

        assertThat(ann.follow().owned).isEmpty();
        assertThat(ann.intervalMs).isEqualTo(100);
        settleAll(List.of(old, older), ann);
        assertThat(listed()).isEqualTo("consumer Stable");
        assertThat(old.owned).hasSize(2).isSubsetOf(before);
        assertThat(ann.owned).hasSize(2);
        assertThat(ann.intervalMs).as("beside classic members").isEqualTo(250);
        PartitionId committed = ann.owned.first();
        ann.commit(committed, ann.epoch);

        ann.leave(-1);
        assertThat(listed()).isEqualTo("classic PreparingRebalance");
        settleAll(List.of(old, older));
        assertThat(old.owned).hasSize(3);
        assertThat(older.owned).hasSize(3);
        assertThat(fixture.committed("orders", committed.partition())).isEqualTo(5);
        assertThat(fixture.state.withConsumerRecords()).isEmpty();
    }

    @Test
    void aCooperativeMemberKeepsWhatItHasNotHeardToGiveUp() {
        settleAll(List.of(old));
        older.follow();
        // The leader has sent the assignments, which take three partitions from it, and has no response yet.
        old.step().step().send();

        assertThat(ann.follow().owned).isEmpty();
        old.loseResponse();
        settleAll(List.of(old, older), ann);
        assertThat(ann.owned).hasSize(2);
    }

    @Test
    void theNextCoordinatorDoesNotForgetThePartitionsOfTheLastNewMember() {
        settleAll(List.of(old), ann);
        ann.leave(-1);
        fixture.failOver();
        settleAll(List.of(old));
        settleAll(List.of(old));
        assertThat(old.owned).hasSize(6);
    }

    @Test
    void aStaticMemberThatReturnsAsClassicConvertsTheGroupWithoutARebalance() {
        settleAll(List.of(old), ann.asStatic("a"));
        Set<PartitionId> before = Set.copyOf(ann.owned);
        int resets = old.resets;
        ann.leave(-2);
        older.instanceId = "a";

        settleAll(List.of(older, old));

        assertThat(listed()).isEqualTo("classic Stable");
        assertThat(older.owned).isEqualTo(before);
        assertThat(old.resets).isEqualTo(resets);
    }

    @Test
    void aStickyGroupConvertsWhateverDataItsLeaderReturns() {
        old.assignor = "cooperative-sticky";
        old.userData = new byte[] {1};
        settleAll(List.of(old));
        settleAll(List.of(old), ann);
        assertThat(ann.owned).isNotEmpty();
    }

    @Test
    void anAssignorWithDataOfItsOwnOrThePolicyKeepsAGroupClassic() {
        old.userData = new byte[] {1};
        settleAll(List.of(old));
        assertThat(ann.send().get().errorMessage()).contains("data of its own");
        configure("group.consumer.migration.policy", "downgrade");
        ann.lose();
        assertThat(ann.send().get().errorMessage()).contains("group.consumer.migration.policy");
        assertThat(listed()).isEqualTo("classic Stable");
        assertThat(fixture.state.withConsumerRecords()).isEmpty();
    }

    @Test
    void classicMembersAloneGoOnWhereThePolicyAllowsNoWayBack() {
        configure("group.consumer.migration.policy", "upgrade");
        settleAll(List.of(old), ann);
        ann.leave(-1);
        settleAll(List.of(old));
        assertThat(listed()).isEqualTo("consumer Stable");
        assertThat(old.owned).hasSize(6);
    }

    @Test
    void aGroupConvertsAlthoughItsRecordsNeedSeveralBatches() {
        settleAll(List.of(old, older));
        fixture.journal.limitBatches(4);
        settleAll(List.of(old, older), ann);
        assertThat(ann.owned).hasSize(2);
        ann.leave(-1);
        assertThat(fixture.state.withConsumerRecords()).isEmpty();
    }

    @Test
    void anEmptyGroupTakesTheProtocolOfItsFirstMember() {
        ann.follow().leave(-1);
        assertThat(listed()).isEqualTo("consumer Empty");
        settleAll(List.of(old));
        assertThat(old.generation).isEqualTo(1);
        old.leave();
        assertThat(listed()).isEqualTo("classic Empty");
        assertThat(ann.follow().epoch).isEqualTo(2);
    }

    @Test
    void loweringTheLevelLeavesTheOffsetsAndNoMember() {
        ann.follow().commit(ann.owned.first(), ann.epoch);
        fixture.journal.refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        level(0);
        fixture.journal.refuse(null);
        pass(1_000);

        assertThat(ann.beat()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        assertThat(fixture.state.withConsumerRecords()).isEmpty();
        level(1);
        fixture.failOver();
        assertThat(listed()).isEqualTo("classic Empty");
        assertThat(fixture.committed("orders", 0)).isEqualTo(5);
    }

    @Test
    void classicMembersGetThePartitionsOnceTheOthersHaveHeardOfALowerLevel() {
        settleAll(List.of(old), ann);
        level(0);
        settleAll(List.of(old));
        assertThat(old.owned).hasSize(3);
        settleAll(List.of(old));
        assertThat(old.owned).hasSize(6);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void membersAreStaleOnceKafkaHasChangedOrDeletedTheGroup(boolean deleted) {
        settle(ann, bob);
        List<GroupRecord> log = new ArrayList<>(fixture.journal.log());
        log.add(
                deleted
                        ? new GroupTombstone(GROUP)
                        : new GroupStored(GROUP, new StoredGroup("consumer", 2, null, null, 1, List.of())));

        fixture.loop.call(fixture.shard::end);
        fixture.failOverTo(Replays.compact(log, log.size(), false));

        assertThat(listed()).isEqualTo(deleted ? "" : "classic Empty");
        assertThat(fixture.state.withConsumerRecords()).isEmpty();
        assertThat(new TestConsumer(fixture, "kim").follow().owned).hasSize(6);
    }

    /** Kafka 3.9 expires the offsets of an empty group when its record is as old as the retention time. */
    @Test
    void thePlaceholderOfAQuietGroupStaysYoung() {
        ann.follow();
        for (long ms = 0; ms < GroupFixture.RETENTION_MS / 10; ms += 30_000) {
            fixture.scheduler.advance(30_000);
            ann.follow();
        }
        assertThat(fixture.scheduler.clock().wallMs()
                        - fixture.state.group(GROUP).storedAtMs())
                .isLessThan(GroupFixture.RETENTION_MS / 50);
    }

    @Test
    void whatAMemberIsRevokingStaysItsOwnWhileTheLevelFallsAndRises() {
        ann.follow();
        old.follow();
        ann.beat();
        level(0);
        level(1);

        settleAll(List.of(old), bob);

        assertThat(old.owned).isEmpty();
        assertThat(bob.owned).isEmpty();
    }

    /** Lets time pass while classic members send a heartbeat every three seconds, as they do by default. */
    private void passSlowly(int rounds, List<TestClassic> classics, TestConsumer... others) {
        for (int round = 0; round < rounds; round++) {
            pass(3_000, others);
            classics.forEach(TestClassic::follow);
            Stream.of(others).forEach(TestConsumer::follow);
        }
    }

    @Test
    void aClassicNewcomerIsAnsweredWhenItsPartitionsAreFree() {
        ann.follow();
        assertThat(old.follow().isWaiting()).isTrue();
        fixture.scheduler.advance(200);
        ann.follow();
        fixture.scheduler.advance(25);

        old.receive();

        assertThat(old.step().owned).hasSize(3);
    }

    @Test
    void aHeldNewcomerIsAnsweredInTheEndAlsoByACoordinatorThatHasStopped() {
        ann.follow();
        old.follow();
        fixture.scheduler.advance(750);
        assertThat(old.follow().isSettled()).isTrue();
        assertThat(old.owned).isEmpty();

        older.follow();
        fixture.failOver();
        fixture.scheduler.advance(25);
        older.receive();
        assertThat(older.lastError).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    }

    @Test
    void slowMembersLeaveTheLastNewMembersPartitionsToItsSuccessorAndConvertWithoutAStop() {
        settleAll(List.of(old), ann);
        passSlowly(2, List.of(old), ann);
        Set<PartitionId> freed = Set.copyOf(ann.owned);
        Set<PartitionId> kept = Set.copyOf(old.owned);
        ann.leave(-1);
        assertThat(old.follow().owned).isEqualTo(kept);

        assertThat(older.follow().owned).isEqualTo(freed);
        passSlowly(2, List.of(old, older));

        assertThat(listed()).isEqualTo("classic Stable");
        assertThat(old.owned).isEqualTo(kept);
    }

    @Test
    void slowMembersTakeOverIfNoSuccessorComes() {
        settleAll(List.of(old), ann);
        passSlowly(2, List.of(old), ann);
        ann.leave(-1);
        passSlowly(2, List.of(old));
        assertThat(old.owned).hasSize(6);
        assertThat(listed()).isEqualTo("classic Stable");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aGroupThatHasBecomeClassicNoticesNewPartitions(boolean convertsAtAHeartbeat) {
        configure("group.consumer.migration.policy", convertsAtAHeartbeat ? "upgrade" : "bidirectional");
        settleAll(List.of(old, older), ann);
        passSlowly(2, List.of(old, older), ann);
        ann.leave(-1);
        passSlowly(2, List.of(old, older));
        configure("group.consumer.migration.policy", "bidirectional");
        settleAll(List.of(old, older));
        assertThat(listed()).isEqualTo("classic Stable");

        cluster.topic("orders", 8);
        old.refreshMetadata();
        older.refreshMetadata();
        settleAll(List.of(old, older));

        assertThat(old.owned).hasSize(4);
        assertThat(older.owned).hasSize(4);
    }

    @Test
    void aSlowMemberTakesItsPartitionsAlthoughOthersKeepLeaving() {
        settleAll(List.of(old), ann, bob);
        passSlowly(2, List.of(old), ann, bob);
        bob.leave(-1);
        for (int round = 0; round < 3; round++) {
            pass(3_000, ann);
            bob.subscribe(List.of("other"), "").follow().leave(-1);
            ann.follow();
            old.follow();
        }
        assertThat(ann.owned).hasSize(3);
        assertThat(old.owned).hasSize(3);
    }

    @Test
    void classicMembersTakeOverFromOneThatLeavesWhileTheOnlyNewMemberIsAway() {
        settleAll(List.of(old, older), ann.asStatic("a"));
        ann.leave(-2);
        older.leave();
        settleAll(List.of(old));
        assertThat(old.owned).hasSize(3);
    }

    @Test
    void aHeldStaticMemberIsFencedByItsSuccessor() {
        ann.follow();
        old.instanceId = "i";
        older.instanceId = "i";
        old.follow();
        older.follow();
        fixture.scheduler.advance(25);

        old.receive();

        assertThat(old.lastError).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
    }

    @Test
    void aClassicMemberGetsItsIdBeforeItsSubscriptionIsRead() {
        ann.follow();
        old.lacksSubscription = true;

        assertThat(old.step().id).isNotEmpty();
        assertThat(old.step().lastError).isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    }
}
