package io.moldau.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.FakeJournal;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecord.GroupStored;
import io.moldau.broker.coordinator.group.record.StoredGroup;
import io.moldau.broker.coordinator.group.record.StoredMember;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.JoinGroupResponse;
import io.moldau.protocol.message.SyncGroupResponse;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Groups after their coordinator has moved to another broker. */
class FailoverTest {

    private final GroupFixture fixture = new GroupFixture();
    private final TestMember a = fixture.member("a");
    private final TestMember b = fixture.member("b");

    private void stabilize() {
        Reply<JoinGroupResponse> joinA = a.join();
        Reply<JoinGroupResponse> joinB = b.join();
        fixture.scheduler.advance(2 * GroupFixture.DELAY_MS);
        a.enter(joinA);
        b.enter(joinB);
        a.sync(a, b);
        b.sync();
    }

    @Test
    void aStableGroupContinuesWithoutARebalance() {
        stabilize();
        a.commit("orders", 0, 17);
        fixture.failOver();
        assertThat(fixture.state()).isEqualTo("Stable");
        assertThat(a.heartbeat()).isEqualTo(ErrorCode.NONE);
        assertThat(b.heartbeat()).isEqualTo(ErrorCode.NONE);
        assertThat(b.sync().get().assignment()).isEqualTo(b.share(1));
        assertThat(fixture.committed("orders", 0)).isEqualTo(17);
        assertThat(fixture.describe().members())
                .extracting(member -> member.clientId())
                .containsExactly("a", "b");
    }

    @Test
    void sessionsStartAgainWithANewCoordinator() {
        stabilize();
        fixture.scheduler.advance(TestMember.SESSION_MS - 1);
        fixture.failOver();
        fixture.scheduler.advance(TestMember.SESSION_MS - 1);
        assertThat(a.heartbeat()).isEqualTo(ErrorCode.NONE);
        fixture.scheduler.advance(1);
        assertThat(b.heartbeat()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(a.heartbeat()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    }

    @Test
    void parkedRequestsReceiveNotCoordinator() {
        Reply<JoinGroupResponse> joinA = a.join();
        fixture.failOver();
        assertThat(TestMember.error(joinA)).isEqualTo(ErrorCode.NOT_COORDINATOR);
        a.id = "";
        stabilize();
        Reply<JoinGroupResponse> rejoinA = a.join();
        Reply<JoinGroupResponse> rejoinB = b.join();
        a.enter(rejoinA);
        b.enter(rejoinB);
        Reply<SyncGroupResponse> syncB = b.sync();
        fixture.failOver();
        assertThat(ErrorCode.of(syncB.get().errorCode())).isEqualTo(ErrorCode.NOT_COORDINATOR);
    }

    @Test
    void anUnfinishedRebalanceIsRepeated() {
        stabilize();
        Reply<JoinGroupResponse> joinA = a.join();
        Reply<JoinGroupResponse> joinB = b.join();
        a.enter(joinA);
        b.enter(joinB);
        assertThat(a.generation).isEqualTo(2);
        fixture.failOver();
        assertThat(a.heartbeat()).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
        joinA = a.join();
        joinB = b.join();
        assertThat(a.enter(joinA).generationId()).isEqualTo(2);
        assertThat(b.enter(joinB).generationId()).isIn(1, 2);
    }

    @Test
    void aStoppedCoordinatorAppendsNothingMore() {
        stabilize();
        GroupShard before = fixture.shard;
        FakeJournal<GroupRecord> journal = fixture.journal;
        int records = journal.log().size();
        fixture.loop.call(before::end);
        fixture.scheduler.advance(10L * GroupFixture.RETENTION_CHECK_MS);
        assertThat(journal.log()).hasSize(records);
        assertThat(fixture.scheduler.pending()).isZero();
    }

    @Test
    void noMemberReceivesAnAssignmentThatIsNotReplicated() {
        Reply<JoinGroupResponse> joinA = a.join();
        fixture.scheduler.advance(2 * GroupFixture.DELAY_MS);
        a.enter(joinA);
        fixture.journal.hold();
        Reply<SyncGroupResponse> sync = a.sync(a);
        fixture.loop.call(fixture.shard::end);
        assertThat(ErrorCode.of(sync.get().errorCode())).isEqualTo(ErrorCode.NOT_COORDINATOR);
        fixture.loop.call(() -> fixture.journal.fail(ErrorCode.NOT_COORDINATOR));
        // The next coordinator may have this record or not; here it has.
        fixture.failOverTo(fixture.journal.log());
        assertThat(a.sync().get().assignment()).isEqualTo(a.share(1));
    }

    @Test
    void theFirstMemberLeadsIfTheStoredLeaderDoesNotExist() {
        StoredMember member = new StoredMember(
                "a-1", null, "a", "/127.0.0.1", 60_000, 10_000, TestMember.subscription("orders"), new byte[] {1});
        StoredGroup group = new StoredGroup("consumer", 4, "range", "gone", 0, List.of(member));
        fixture.failOverTo(List.of(new GroupStored(GroupFixture.GROUP, group)));
        a.id = "a-1";
        JoinGroupResponse response = a.enter(a.send());
        assertThat(response.generationId()).isEqualTo(5);
        assertThat(response.leader()).isEqualTo("a-1");
    }

    @Test
    void aStoredGroupWithTooManyMembersRebalances() {
        stabilize();
        GroupFixture small = new GroupFixture(1);
        small.failOverTo(fixture.journal.log());
        assertThat(small.state()).isEqualTo("PreparingRebalance");
    }

    private int membersInTheLog() {
        return Objects.requireNonNull(fixture.state.group(GroupFixture.GROUP))
                .members()
                .size();
    }

    @Test
    void theNextSweepStoresAnEmptyGroupThatTheLogRefused() {
        stabilize();
        fixture.journal.refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        a.leave();
        b.leave();
        assertThat(fixture.state()).isEqualTo("Empty");
        assertThat(membersInTheLog()).isEqualTo(2);
        fixture.journal.refuse(null);
        a.commit("orders", 0, 1);
        fixture.commitSimply("orders", 0, 1);
        fixture.scheduler.advance(GroupFixture.RETENTION_CHECK_MS);
        assertThat(membersInTheLog()).isZero();
        assertThat(fixture.state()).isEqualTo("Empty");
    }
}
