package io.moldau.broker.coordinator.group.classic;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.GroupFixture;
import io.moldau.broker.coordinator.group.Reply;
import io.moldau.broker.coordinator.group.TestMember;
import io.moldau.broker.coordinator.group.common.GroupCaller;
import io.moldau.broker.coordinator.group.record.GroupRecord.GroupStored;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.JoinGroupResponse;
import io.moldau.protocol.message.LeaveGroupRequest;
import io.moldau.protocol.message.LeaveGroupRequest.MemberIdentity;
import io.moldau.protocol.message.LeaveGroupResponse;
import io.moldau.protocol.message.SyncGroupResponse;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Members with a group.instance.id, which keep their assignment over restarts (KIP-345). */
class StaticMembersTest {

    private final GroupFixture fixture = new GroupFixture();
    private final TestMember one = fixture.staticMember("one");
    private final TestMember two = fixture.staticMember("two");

    @BeforeEach
    void settle() {
        Reply<JoinGroupResponse> joinOne = one.join();
        Reply<JoinGroupResponse> joinTwo = two.join();
        fixture.scheduler.advance(2 * GroupFixture.DELAY_MS);
        one.enter(joinOne);
        two.enter(joinTwo);
        one.sync(one, two);
        assertThat(two.sync().get().assignment()).isEqualTo(two.share(1));
    }

    @Test
    void aRestartedMemberKeepsItsAssignmentWithoutARebalance() {
        TestMember again = fixture.staticMember("two");
        again.enter(again.send());
        assertThat(again.id).startsWith("two-").isNotEqualTo(two.id);
        assertThat(again.generation).isEqualTo(1);
        assertThat(again.sync().get().assignment()).isEqualTo(two.share(1));
        assertThat(one.heartbeat()).isEqualTo(ErrorCode.NONE);
        assertThat(fixture.state()).isEqualTo("Stable");
        GroupStored stored = (GroupStored) fixture.journal.last();
        assertThat(stored.stored().members())
                .extracting(member -> member.memberId())
                .contains(again.id);
    }

    @Test
    void aRestartedMemberReceivesItsNewIdWhenItIsReplicated() {
        fixture.journal.hold();
        TestMember again = fixture.staticMember("two");
        Reply<JoinGroupResponse> join = again.send();
        assertThat(join.isReceived()).isFalse();
        fixture.journal.confirm();
        assertThat(again.enter(join).generationId()).isEqualTo(1);
    }

    @Test
    void aRestartedMemberRetriesIfTheLogRefusesItsNewId() {
        fixture.journal.refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        TestMember again = fixture.staticMember("two");
        assertThat(TestMember.error(again.send())).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        fixture.journal.refuse(null);
        again.enter(again.send());
        assertThat(again.sync().get().assignment()).isEqualTo(two.share(1));
    }

    @Test
    void aClientWithTheFormerIdIsFenced() {
        TestMember again = fixture.staticMember("two");
        again.enter(again.send());
        assertThat(two.heartbeat()).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
        assertThat(two.commit("orders", 0, 1)).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
        assertThat(two.leave()).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
        assertThat(ErrorCode.of(two.sync().get().errorCode())).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
        assertThat(TestMember.error(two.send())).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
    }

    @Test
    void aRestartedLeaderSkipsTheAssignment() {
        TestMember again = fixture.staticMember("one");
        JoinGroupResponse response = again.enter(again.send());
        assertThat(response.skipAssignment()).isTrue();
        assertThat(response.leader()).isEqualTo(again.id);
        assertThat(response.members()).hasSize(2);
    }

    @Test
    void aRestartedLeaderWithAnOldClientDoesNotSeeItselfAsTheLeader() {
        TestMember again = fixture.staticMember("one");
        again.joinVersion = 8;
        JoinGroupResponse response = again.enter(again.send());
        assertThat(response.skipAssignment()).isFalse();
        assertThat(response.leader()).isEqualTo(one.id).isNotEqualTo(again.id);
        assertThat(response.members()).isEmpty();
    }

    @Test
    void aRestartDuringTheAssignmentStartsARebalance() {
        Reply<JoinGroupResponse> joinOne = one.join();
        Reply<JoinGroupResponse> joinTwo = two.join();
        one.enter(joinOne);
        two.enter(joinTwo);
        Reply<SyncGroupResponse> waiting = two.sync();
        TestMember again = fixture.staticMember("two");
        Reply<JoinGroupResponse> join = again.send();
        assertThat(ErrorCode.of(waiting.get().errorCode())).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
        assertThat(join.isReceived()).isFalse();
        one.enter(one.join());
        assertThat(again.enter(join).generationId()).isEqualTo(3);
    }

    @Test
    void aRestartFencesTheParkedJoinOfTheFormerClient() {
        one.join();
        TestMember first = fixture.staticMember("two");
        Reply<JoinGroupResponse> waiting = fixture.staticMember("three").send();
        assertThat(waiting.isReceived()).isFalse();
        Reply<JoinGroupResponse> second = fixture.staticMember("three").send();
        assertThat(TestMember.error(waiting)).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
        Reply<JoinGroupResponse> last = first.send();
        assertThat(second.get().generationId()).isEqualTo(2);
        assertThat(last.get().generationId()).isEqualTo(2);
    }

    @Test
    void aMemberThatRestartsBeforeItsSyncGroupStays() {
        Reply<JoinGroupResponse> joinOne = one.join();
        two.enter(two.join());
        one.enter(joinOne);
        one.sync(one, two);
        TestMember again = fixture.staticMember("two");
        again.enter(again.send());
        assertThat(again.sync().get().assignment()).isEqualTo(two.share(2));
        for (int i = 0; i < 20; i++) {
            fixture.scheduler.advance(TestMember.REBALANCE_MS / 10);
            assertThat(one.heartbeat()).isEqualTo(ErrorCode.NONE);
            assertThat(again.heartbeat()).isEqualTo(ErrorCode.NONE);
        }
    }

    @Test
    void aRestartWithOtherProtocolsStartsARebalance() {
        one.protocols = List.of("sticky", "range");
        Reply<JoinGroupResponse> joinOne = one.join();
        TestMember again = fixture.staticMember("two");
        again.protocols = List.of("sticky", "range");
        Reply<JoinGroupResponse> join = again.send();
        one.enter(joinOne);
        assertThat(again.enter(join).protocolName()).isEqualTo("sticky");
    }

    @Test
    void aMemberThatDoesNotJoinStaysUntilItsSessionExpires() {
        two.sessionTimeoutMs = 100_000;
        Reply<JoinGroupResponse> joinOne = one.join();
        Reply<JoinGroupResponse> joinTwo = two.join();
        two.enter(joinTwo);
        one.enter(joinOne);
        one.sync(one, two);
        two.sync();
        Reply<JoinGroupResponse> rejoin = one.join();
        fixture.scheduler.advance(TestMember.REBALANCE_MS);
        JoinGroupResponse response = one.enter(rejoin);
        assertThat(response.members())
                .extracting(member -> member.groupInstanceId())
                .containsExactlyInAnyOrder("one", "two");
    }

    @Test
    void anAdministratorRemovesAMemberByItsInstanceId() {
        Reply<LeaveGroupResponse> reply = new Reply<>();
        LeaveGroupRequest request = LeaveGroupRequest.builder()
                .groupId(GroupFixture.GROUP)
                .members(List.of(
                        MemberIdentity.builder().groupInstanceId("two").build(),
                        MemberIdentity.builder().groupInstanceId("unknown").build()))
                .build();
        fixture.loop.call(
                () -> fixture.shard.classic().leave(request, new GroupCaller("admin", "/127.0.0.1", 4), reply));
        assertThat(reply.get().members())
                .extracting(member -> ErrorCode.of(member.errorCode()))
                .containsExactly(ErrorCode.NONE, ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(one.heartbeat()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        assertThat(two.heartbeat()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    }
}
