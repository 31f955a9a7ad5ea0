package io.moldau.broker.coordinator.group.classic;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.GroupFixture;
import io.moldau.broker.coordinator.group.Reply;
import io.moldau.broker.coordinator.group.TestMember;
import io.moldau.broker.coordinator.group.common.GroupIds;
import io.moldau.broker.coordinator.group.common.GroupMetric;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.JoinGroupResponse;
import io.moldau.protocol.metrics.Counters;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Sessions of members, pending members, and the bounds for both. */
class SessionsTest {

    private final GroupFixture fixture = new GroupFixture();

    private TestMember member() {
        TestMember member = fixture.member("a");
        Reply<JoinGroupResponse> join = member.join();
        fixture.scheduler.advance(2 * GroupFixture.DELAY_MS);
        member.enter(join);
        member.sync(member);
        return member;
    }

    @Test
    void aMemberStaysWhileItSendsHeartbeats() {
        TestMember member = member();
        for (int i = 0; i < 20; i++) {
            fixture.scheduler.advance(TestMember.SESSION_MS - 1);
            assertThat(member.heartbeat()).isEqualTo(ErrorCode.NONE);
        }
        fixture.scheduler.advance(TestMember.SESSION_MS - 1);
        assertThat(fixture.state()).isEqualTo("Stable");
        fixture.scheduler.advance(1);
        assertThat(fixture.state()).isEqualTo("Empty");
        assertThat(member.heartbeat()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    }

    @Test
    void aCommitRenewsTheSession() {
        TestMember member = member();
        for (int i = 0; i < 3; i++) {
            fixture.scheduler.advance(TestMember.SESSION_MS - 1);
            assertThat(member.commit("orders", 0, i)).isEqualTo(ErrorCode.NONE);
        }
    }

    @Test
    void aHeartbeatCostsNoTimer() {
        TestMember member = member();
        int before = fixture.scheduler.pending();
        for (int i = 0; i < 1_000; i++) {
            fixture.scheduler.advance(1);
            member.heartbeat();
        }
        assertThat(fixture.scheduler.pending()).isEqualTo(before);
    }

    @Test
    void anIdThatNoClientJoinsWithExpires() {
        TestMember pending = fixture.member("pending");
        pending.id = pending.send().get().memberId();
        assertThat(fixture.state()).isEqualTo("Empty");
        fixture.scheduler.advance(TestMember.SESSION_MS);
        assertThat(fixture.state()).isEqualTo("Dead");
        assertThat(TestMember.error(pending.send())).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(fixture.journal.log()).isEmpty();
    }

    @Test
    void aRebalanceWaitsForAPendingMemberUntilItExpires() {
        TestMember member = member();
        fixture.member("pending").send();
        Reply<JoinGroupResponse> join = member.join();
        assertThat(join.isReceived()).isFalse();
        fixture.scheduler.advance(TestMember.SESSION_MS - 1);
        assertThat(join.isReceived()).isFalse();
        fixture.scheduler.advance(1);
        assertThat(member.enter(join).generationId()).isEqualTo(2);
    }

    @Test
    void aRebalanceDoesNotWaitForAPendingMemberThatLeaves() {
        TestMember member = member();
        TestMember pending = fixture.member("pending");
        pending.id = pending.send().get().memberId();
        Reply<JoinGroupResponse> join = member.join();
        assertThat(pending.leave()).isEqualTo(ErrorCode.NONE);
        assertThat(join.isReceived()).isTrue();
    }

    @Test
    void aMemberWithAParkedRequestDoesNotExpire() {
        TestMember member = member();
        TestMember slow = fixture.member("slow");
        slow.rebalanceTimeoutMs = 600_000;
        Reply<JoinGroupResponse> joinSlow = slow.join();
        Reply<JoinGroupResponse> join = member.join();
        TestMember another = fixture.member("another");
        another.sessionTimeoutMs = 1_000_000;
        another.send();
        fixture.scheduler.advance(200_000);
        assertThat(join.isReceived()).isTrue();
        assertThat(joinSlow.isReceived()).isTrue();
    }

    @Test
    void aNewMemberWithoutAGenerationExpiresAfterFiveMinutes() {
        TestMember member = member();
        member.sessionTimeoutMs = 1_000_000;
        member.rebalanceTimeoutMs = 1_000_000;
        member.enter(member.join());
        member.sync(member);
        Reply<JoinGroupResponse> lost = fixture.member("lost").join();
        fixture.scheduler.advance(299_999);
        assertThat(lost.isReceived()).isFalse();
        fixture.scheduler.advance(1);
        assertThat(TestMember.error(lost)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    }

    @Test
    void sessionTimeoutsOutOfBoundsAreRefused() {
        TestMember member = fixture.member("a");
        for (int timeoutMs : List.of(-1, 0, 5_999, 1_800_001, Integer.MAX_VALUE)) {
            member.sessionTimeoutMs = timeoutMs;
            assertThat(TestMember.error(member.send())).isEqualTo(ErrorCode.INVALID_SESSION_TIMEOUT);
        }
        assertThat(fixture.state()).isEqualTo("Dead");
    }

    @Test
    void aFullGroupRefusesNewMembers() {
        GroupFixture small = new GroupFixture(2);
        List<Reply<JoinGroupResponse>> joins = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            joins.add(small.member("m" + i).join());
        }
        assertThat(TestMember.error(joins.get(2))).isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
        assertThat(joins.get(2).get().memberId()).isEmpty();
        small.scheduler.advance(3 * GroupFixture.DELAY_MS);
        assertThat(joins.get(0).get().members()).hasSize(2);
        assertThat(TestMember.error(small.member("late").join())).isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
    }

    @Test
    void aRebalanceDoesNotWaitForARefusedClient() {
        GroupFixture small = new GroupFixture(2);
        TestMember a = small.member("a");
        TestMember b = small.member("b");
        Reply<JoinGroupResponse> joinA = a.join();
        small.scheduler.advance(2 * GroupFixture.DELAY_MS);
        a.enter(joinA);
        a.sync(a);
        TestMember c = small.member("c");
        b.id = b.send().get().memberId();
        c.id = c.send().get().memberId();
        Reply<JoinGroupResponse> joinB = b.send();
        joinA = a.join();
        assertThat(joinB.isReceived()).isFalse();
        assertThat(TestMember.error(c.send())).isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
        assertThat(joinB.get().generationId()).isEqualTo(2);
        assertThat(joinA.get().members()).hasSize(2);
    }

    @Test
    void theNumberOfPendingMembersIsBounded() {
        for (int i = 0; i < ClassicGroups.MAX_PENDING_MEMBERS; i++) {
            assertThat(fixture.member("flood").send().get().errorCode()).isEqualTo(ErrorCode.MEMBER_ID_REQUIRED.code());
        }
        assertThat(TestMember.error(fixture.member("one more").send()))
                .isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        fixture.scheduler.advance(TestMember.SESSION_MS);
        assertThat(TestMember.error(fixture.member("later").send())).isEqualTo(ErrorCode.MEMBER_ID_REQUIRED);
    }

    @Test
    void longNamesAreRefusedOrTruncated() {
        TestMember member = fixture.member("x".repeat(32_000));
        assertThat(member.send().get().memberId()).hasSize(1_024 + 37);
        assertThat(GroupIds.mayHaveMembers("g".repeat(32_000))).isFalse();
        assertThat(GroupIds.mayHaveMembers("")).isFalse();
        assertThat(GroupIds.mayHaveOffsets("")).isTrue();
    }

    /** KIP-345: the restarted member replaces its former self, so the group does not grow. */
    @Test
    void aStaticMemberMayRestartInAFullGroup() {
        GroupFixture small = new GroupFixture(1);
        TestMember member = small.staticMember("one");
        Reply<JoinGroupResponse> join = member.join();
        small.scheduler.advance(2 * GroupFixture.DELAY_MS);
        member.enter(join);
        member.sync(member);

        TestMember restarted = small.staticMember("one");

        assertThat(restarted.enter(restarted.join()).generationId()).isEqualTo(1);
        assertThat(TestMember.error(small.staticMember("two").join())).isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
    }

    /** Each check looks at all deadlines, so 50,000 checks would occupy the loop for minutes. */
    @Test
    void manyDifferentDeadlinesAreCheckedTogether() {
        ShardContext context = new ShardContext(
                new TopicPartition("offsets", 0),
                fixture.state,
                fixture.journal,
                fixture.loop,
                fixture.scheduler.clock(),
                new SplittableRandom(1),
                fixture.config,
                new Counters<>(GroupMetric.class));
        int count = 50_000;
        PendingMembers pending = new PendingMembers(new PendingMembers.Budget(count));
        int[] checks = {0};
        Sessions sessions = new Sessions(context, new Members(), pending, new Sessions.Listener() {
            @Override
            public void onExpired(Member member) {
                throw new AssertionError("no member");
            }

            @Override
            public void onPendingExpired() {
                checks[0]++;
            }
        });
        for (int i = 1; i <= count; i++) {
            pending.add("member-" + i, context.nowMs() + i);
        }
        fixture.loop.call(() -> sessions.watch(context.nowMs() + 1));

        fixture.scheduler.advance(2L * count);

        assertThat(pending.isEmpty()).isTrue();
        assertThat(checks[0]).isLessThan(count / 5);
    }
}
