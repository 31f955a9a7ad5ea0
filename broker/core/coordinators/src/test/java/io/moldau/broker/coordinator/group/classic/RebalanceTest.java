package io.moldau.broker.coordinator.group.classic;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.GroupFixture;
import io.moldau.broker.coordinator.group.Reply;
import io.moldau.broker.coordinator.group.TestMember;
import io.moldau.broker.coordinator.group.record.GroupRecord.GroupStored;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.DescribeGroupsResponse.DescribedGroup;
import io.moldau.protocol.message.JoinGroupResponse;
import io.moldau.protocol.message.SyncGroupResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rebalances: members join, leave and disagree. */
class RebalanceTest {

    private final GroupFixture fixture = new GroupFixture();

    private static ErrorCode error(Reply<SyncGroupResponse> reply) {
        return ErrorCode.of(reply.get().errorCode());
    }

    /** Two members in generation 1; the first one leads. */
    private List<TestMember> pair() {
        return stable(fixture.member("a"), fixture.member("b"));
    }

    private List<TestMember> stable(TestMember... members) {
        List<Reply<JoinGroupResponse>> joins = new ArrayList<>();
        for (TestMember member : members) {
            joins.add(member.join());
        }
        fixture.scheduler.advance(2 * GroupFixture.DELAY_MS);
        for (int i = 0; i < members.length; i++) {
            members[i].enter(joins.get(i));
        }
        List<Reply<SyncGroupResponse>> syncs = new ArrayList<>();
        for (TestMember member : members) {
            syncs.add(member.leads() ? member.sync(members) : member.sync());
        }
        for (int i = 0; i < members.length; i++) {
            assertThat(syncs.get(i).get().assignment()).isEqualTo(members[i].share(members[i].generation));
        }
        assertThat(fixture.state()).isEqualTo("Stable");
        return List.of(members);
    }

    @Test
    void twoConsumersShareATopic() {
        TestMember a = fixture.member("a");
        TestMember b = fixture.member("b");
        Reply<JoinGroupResponse> joinA = a.join();
        Reply<JoinGroupResponse> joinB = b.join();
        assertThat(fixture.state()).isEqualTo("PreparingRebalance");
        fixture.scheduler.advance(2 * GroupFixture.DELAY_MS);

        JoinGroupResponse responseA = a.enter(joinA);
        JoinGroupResponse responseB = b.enter(joinB);
        assertThat(responseA.generationId()).isEqualTo(1);
        assertThat(responseA.leader()).isEqualTo(a.id);
        assertThat(responseA.protocolName()).isEqualTo("range");
        assertThat(responseA.members()).extracting(member -> member.memberId()).containsExactly(a.id, b.id);
        assertThat(responseB.members()).isEmpty();
        assertThat(responseB.leader()).isEqualTo(a.id);
        assertThat(a.id).matches("a-[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}");

        Reply<SyncGroupResponse> syncB = b.sync();
        assertThat(syncB.isReceived()).isFalse();
        Reply<SyncGroupResponse> syncA = a.sync(a, b);
        assertThat(syncA.get().assignment()).isEqualTo(a.share(1));
        assertThat(syncB.get().assignment()).isEqualTo(b.share(1));
        assertThat(syncB.get().protocolName()).isEqualTo("range");
        assertThat(a.heartbeat()).isEqualTo(ErrorCode.NONE);

        GroupStored stored = (GroupStored) fixture.journal.last();
        assertThat(stored.stored().generation()).isEqualTo(1);
        assertThat(stored.stored().members()).hasSize(2);
    }

    @Test
    void membersReceiveAssignmentsWhenTheseAreReplicated() {
        TestMember a = fixture.member("a");
        Reply<JoinGroupResponse> join = a.join();
        fixture.scheduler.advance(GroupFixture.DELAY_MS);
        fixture.scheduler.advance(GroupFixture.DELAY_MS);
        a.enter(join);
        fixture.journal.hold();
        Reply<SyncGroupResponse> sync = a.sync(a);
        Reply<SyncGroupResponse> again = a.sync(a);
        assertThat(error(sync)).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        assertThat(again.isReceived()).isFalse();
        fixture.journal.confirm();
        assertThat(again.get().assignment()).isEqualTo(a.share(1));
        assertThat(fixture.journal.log()).hasSize(1);
    }

    @Test
    void theGroupRebalancesIfTheLogRefusesTheAssignments() {
        TestMember a = fixture.member("a");
        Reply<JoinGroupResponse> join = a.join();
        fixture.scheduler.advance(2 * GroupFixture.DELAY_MS);
        a.enter(join);
        fixture.journal.refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(error(a.sync(a))).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(fixture.state()).isEqualTo("PreparingRebalance");
        assertThat(a.heartbeat()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        fixture.journal.refuse(null);
        a.enter(a.join());
        assertThat(a.generation).isEqualTo(2);
        assertThat(error(a.sync(a))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aNewMemberStartsARebalance() {
        List<TestMember> pair = pair();
        TestMember a = pair.get(0);
        TestMember b = pair.get(1);
        TestMember c = fixture.member("c");
        Reply<JoinGroupResponse> joinC = c.join();
        assertThat(a.heartbeat()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        assertThat(a.commit("orders", 0, 5)).isEqualTo(ErrorCode.NONE);
        Reply<JoinGroupResponse> joinA = a.join();
        assertThat(joinA.isReceived()).isFalse();
        Reply<JoinGroupResponse> joinB = b.join();
        a.enter(joinA);
        b.enter(joinB);
        c.enter(joinC);
        assertThat(c.generation).isEqualTo(2);
        assertThat(c.leader).isEqualTo(a.id);
        assertThat(a.commit("orders", 0, 6)).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        assertThat(a.heartbeat()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aRebalanceRemovesMembersThatDoNotJoinInTime() {
        List<TestMember> pair = pair();
        TestMember a = pair.get(0);
        TestMember b = pair.get(1);
        a.rebalanceTimeoutMs = 20_000;
        b.rebalanceTimeoutMs = 20_000;
        TestMember c = fixture.member("c");
        Reply<JoinGroupResponse> joinC = c.join();
        Reply<JoinGroupResponse> joinB = b.join();
        for (int i = 0; i < 12; i++) {
            // The member is busy with its records, and only sends heartbeats.
            a.heartbeat();
            fixture.scheduler.advance(5_000);
        }
        b.enter(joinB);
        c.enter(joinC);
        assertThat(b.leader).isEqualTo(b.id);
        assertThat(a.heartbeat()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(error(a.sync())).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    }

    @Test
    void aLeaderThatJoinsAgainStartsARebalanceAndAFollowerDoesNot() {
        List<TestMember> pair = pair();
        TestMember a = pair.get(0);
        TestMember b = pair.get(1);
        assertThat(b.enter(b.join()).generationId()).isEqualTo(1);
        assertThat(b.sync().get().assignment()).isEqualTo(b.share(1));
        Reply<JoinGroupResponse> join = a.join();
        assertThat(join.isReceived()).isFalse();
        assertThat(fixture.state()).isEqualTo("PreparingRebalance");
    }

    @Test
    void aFollowerWithANewSubscriptionStartsARebalance() {
        TestMember b = pair().get(1);
        b.metadata = TestMember.subscription("orders", "returns");
        assertThat(b.join().isReceived()).isFalse();
        assertThat(fixture.state()).isEqualTo("PreparingRebalance");
    }

    @Test
    void aMemberThatLostItsJoinResponseReceivesItAgain() {
        TestMember a = fixture.member("a");
        TestMember b = fixture.member("b");
        Reply<JoinGroupResponse> joinA = a.join();
        Reply<JoinGroupResponse> joinB = b.join();
        fixture.scheduler.advance(2 * GroupFixture.DELAY_MS);
        b.enter(joinB);
        a.enter(joinA);
        JoinGroupResponse again = a.enter(a.join());
        assertThat(again.generationId()).isEqualTo(1);
        assertThat(again.members()).hasSize(2);
        assertThat(fixture.state()).isEqualTo("CompletingRebalance");
    }

    @Test
    void theFirstRebalanceTakesLongerWhileNewMembersArrive() {
        List<Reply<JoinGroupResponse>> joins = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            joins.add(fixture.member("m" + i).join());
            fixture.scheduler.advance(GroupFixture.DELAY_MS - 1);
            assertThat(joins).noneMatch(Reply::isReceived);
        }
        fixture.scheduler.advance(2 * GroupFixture.DELAY_MS);
        assertThat(joins).allMatch(Reply::isReceived);
        assertThat(joins.get(0).get().members()).hasSize(4);
    }

    @Test
    void theFirstRebalanceEndsWithTheRebalanceTimeout() {
        List<Reply<JoinGroupResponse>> joins = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            TestMember member = fixture.member("m" + i);
            member.rebalanceTimeoutMs = 7_000;
            joins.add(member.join());
            fixture.scheduler.advance(2_000);
        }
        assertThat(joins.get(0).get().generationId()).isEqualTo(1);
    }

    @Test
    void theCommonProtocolThatMostMembersPreferIsChosen() {
        TestMember a = fixture.member("a");
        TestMember b = fixture.member("b");
        TestMember c = fixture.member("c");
        a.protocols = List.of("range", "sticky", "own");
        b.protocols = List.of("sticky", "range");
        c.protocols = List.of("sticky", "range");
        Reply<JoinGroupResponse> join = a.join();
        b.join();
        c.join();
        fixture.scheduler.advance(3 * GroupFixture.DELAY_MS);
        assertThat(join.get().protocolName()).isEqualTo("sticky");
    }

    @Test
    void aClientWithoutACommonProtocolIsRefused() {
        pair();
        TestMember other = fixture.member("c");
        other.protocols = List.of("sticky");
        assertThat(TestMember.error(other.join())).isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        other.protocols = List.of("range");
        other.protocolType = "connect";
        assertThat(TestMember.error(other.join())).isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        assertThat(fixture.state()).isEqualTo("Stable");
    }

    @Test
    void connectGroupsWorkLikeConsumerGroups() {
        TestMember worker = fixture.member("worker");
        worker.protocolType = "connect";
        worker.protocols = List.of("sessioned");
        worker.metadata = new byte[] {1, 2, 3};
        stable(worker);
        DescribedGroup described = fixture.describe();
        assertThat(described.protocolType()).isEqualTo("connect");
        assertThat(described.protocolData()).isEqualTo("sessioned");
        assertThat(described.members().get(0).memberMetadata()).containsExactly(1, 2, 3);
        assertThat(described.members().get(0).clientHost()).isEqualTo("/127.0.0.1");
    }

    @Test
    void aGroupRebalancesWhenAMemberLeavesAndIsEmptyAfterTheLast() {
        List<TestMember> pair = pair();
        TestMember a = pair.get(0);
        TestMember b = pair.get(1);
        assertThat(a.leave()).isEqualTo(ErrorCode.NONE);
        assertThat(a.leave()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(b.heartbeat()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        b.enter(b.join());
        assertThat(b.generation).isEqualTo(2);
        assertThat(b.leads()).isTrue();
        assertThat(b.leave()).isEqualTo(ErrorCode.NONE);
        assertThat(fixture.state()).isEqualTo("Empty");
        GroupStored last = (GroupStored) fixture.journal.last();
        assertThat(last.stored().generation()).isEqualTo(3);
        assertThat(last.stored().members()).isEmpty();
        assertThat(last.stored().protocolType()).isEqualTo("consumer");

        assertThat(stable(fixture.member("late")).get(0).generation).isEqualTo(4);
    }

    @Test
    void aMemberThatSendsNoSyncGroupIsRemoved() {
        TestMember a = fixture.member("a");
        TestMember b = fixture.member("b");
        Reply<JoinGroupResponse> joinA = a.join();
        Reply<JoinGroupResponse> joinB = b.join();
        fixture.scheduler.advance(2 * GroupFixture.DELAY_MS);
        a.enter(joinA);
        b.enter(joinB);
        assertThat(error(a.sync(a, b))).isEqualTo(ErrorCode.NONE);
        for (int i = 0; i < 12; i++) {
            assertThat(b.heartbeat()).isEqualTo(ErrorCode.NONE);
            assertThat(a.heartbeat()).isEqualTo(ErrorCode.NONE);
            fixture.scheduler.advance(5_000);
        }
        assertThat(b.heartbeat()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(a.heartbeat()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    }

    @Test
    void membersThatTheLeaderOmitsReceiveAnEmptyAssignment() {
        TestMember a = fixture.member("a");
        TestMember b = fixture.member("b");
        Reply<JoinGroupResponse> joinA = a.join();
        Reply<JoinGroupResponse> joinB = b.join();
        fixture.scheduler.advance(2 * GroupFixture.DELAY_MS);
        a.enter(joinA);
        b.enter(joinB);
        a.sync(a);
        assertThat(b.sync().get().assignment()).isEmpty();
    }

    @Test
    void aNewRebalanceAnswersParkedSyncRequests() {
        List<TestMember> pair = pair();
        TestMember a = pair.get(0);
        TestMember b = pair.get(1);
        Reply<JoinGroupResponse> joinA = a.join();
        b.enter(b.join());
        a.enter(joinA);
        Reply<SyncGroupResponse> waiting = b.sync();
        fixture.member("c").join();
        assertThat(error(waiting)).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    }

    @Test
    void aMemberThatJoinsTwiceCountsOnce() {
        List<TestMember> pair = pair();
        TestMember a = pair.get(0);
        Reply<JoinGroupResponse> first = a.join();
        Reply<JoinGroupResponse> second = a.join();
        assertThat(TestMember.error(first)).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        assertThat(second.isReceived()).isFalse();
        pair.get(1).enter(pair.get(1).join());
        assertThat(a.enter(second).members()).hasSize(2);
        a.sync(pair.get(0), pair.get(1));
        Reply<JoinGroupResponse> next = a.join();
        pair.get(1).enter(pair.get(1).join());
        assertThat(a.enter(next).generationId()).isEqualTo(3);
    }

    @Test
    void wrongGenerationsAndUnknownIdsAreRefused() {
        TestMember b = pair().get(1);
        b.generation = 7;
        assertThat(b.heartbeat()).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
        assertThat(error(b.sync())).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
        assertThat(b.commit("orders", 0, 1)).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
        b.generation = 1;
        b.protocols = List.of("sticky");
        assertThat(error(b.sync())).isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        b.id = "forged";
        assertThat(b.heartbeat()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(b.leave()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(TestMember.error(b.send())).isIn(ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    }

    @Test
    void oldClientsJoinWithoutAnId() {
        TestMember old = fixture.member("old");
        old.joinVersion = 0;
        old.sessionTimeoutMs = 6_000;
        Reply<JoinGroupResponse> join = old.send();
        assertThat(join.isReceived()).isFalse();
        fixture.scheduler.advance(2 * GroupFixture.DELAY_MS);
        old.enter(join);
        assertThat(old.generation).isEqualTo(1);

        TestMember refused = fixture.member("old");
        refused.joinVersion = 3;
        refused.protocolType = "connect";
        assertThat(refused.send().get().protocolName()).isEmpty();
        refused.joinVersion = 7;
        assertThat(refused.send().get().protocolName()).isNull();
    }

    @Test
    void aRebalanceTimeoutOfZeroDoesNotOccupyTheLoop() {
        TestMember silent = fixture.staticMember("silent");
        silent.rebalanceTimeoutMs = 0;
        silent.sessionTimeoutMs = 60_000;
        TestMember other = stable(silent, fixture.member("b")).get(1);
        other.leave();

        fixture.scheduler.advance(TestMember.SESSION_MS);

        assertThat(fixture.state()).isEqualTo("PreparingRebalance");
        assertThat(silent.enter(silent.join()).generationId()).isEqualTo(2);
    }
}
