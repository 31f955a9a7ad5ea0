package io.moldau.consumer.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ConsumerGroupHeartbeatRequest;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.message.OffsetFetchRequest;
import io.moldau.protocol.transport.LeakGuard;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A member of the consumer protocol, in virtual time. */
@ExtendWith(LeakGuard.class)
class HeartbeatMembershipTest {

    private static final String BOTH = "assigned [t-0, t-1]";

    private GroupHarness harness = new GroupHarness("group.protocol", "consumer");
    private FakeHeartbeats heartbeats = new FakeHeartbeats(harness.brokers.values());

    private void configure(String... pairs) {
        List<String> all = new ArrayList<>(List.of("group.protocol", "CONSUMER"));
        all.addAll(List.of(pairs));
        harness = new GroupHarness(all.toArray(String[]::new));
        heartbeats = new FakeHeartbeats(harness.brokers.values());
    }

    private void ownBoth() {
        heartbeats.assign(GroupHarness.id("t"), 0, 1);
        harness.becomeStable();
        confirm(false);
    }

    private void confirm(boolean revoked) {
        harness.call(() -> harness.group.onAssigned(revoked));
    }

    private ConsumerGroupHeartbeatRequest last() {
        return heartbeats.requests.get(heartbeats.requests.size() - 1);
    }

    private void subscribe(String pattern) {
        harness.call(() -> harness.group.subscribe(new TopicSelection.Matching(Pattern.compile(pattern))));
        harness.pass(500);
    }

    @Test
    void sendsItsSettingsOnlyWhenItJoinsAndAfterAFailure() {
        configure("client.rack", "r1", "group.remote.assignor", "range", "enable.auto.commit", "false");
        ownBoth();
        ConsumerGroupHeartbeatRequest join = heartbeats.requests.get(0);
        assertThat(join.memberEpoch()).isZero();
        assertThat(join.memberId()).hasSize(22);
        assertThat(join.rackId()).isEqualTo("r1");
        assertThat(join.serverAssignor()).isEqualTo("range");
        assertThat(join.rebalanceTimeoutMs()).isEqualTo(300_000);
        assertThat(join.subscribedTopicNames()).containsExactly("t");
        assertThat(join.topicPartitions()).isEmpty();

        harness.pass(2_000);
        assertThat(last())
                .isEqualTo(ConsumerGroupHeartbeatRequest.builder()
                        .groupId("g")
                        .memberId(join.memberId())
                        .memberEpoch(5)
                        .build());

        heartbeats.refusals.add(ErrorCode.NOT_COORDINATOR);
        harness.coordinator.node = 2;
        harness.pass(2_000);
        var first = (ConsumerGroupHeartbeatRequest) harness.broker(2)
                .received(ApiKey.CONSUMER_GROUP_HEARTBEAT)
                .get(0)
                .request();
        assertThat(first.memberEpoch()).isEqualTo(5);
        assertThat(first.rackId()).isEqualTo("r1");
        assertThat(first.subscribedTopicNames()).containsExactly("t");
        assertThat(first.topicPartitions()).hasSize(1);
        assertThat(harness.events).isEmpty();
    }

    @Test
    void takesTheIntervalFromEachResponse() {
        ownBoth();
        heartbeats.intervalMs = 100;
        harness.pass(1_000);
        heartbeats.requests.clear();
        harness.pass(1_000);
        assertThat(heartbeats.requests).hasSizeBetween(9, 10);

        heartbeats.intervalMs = 4_000;
        heartbeats.requests.clear();
        harness.pass(4_000);
        assertThat(heartbeats.requests).hasSize(1);
    }

    @Test
    void releasesAPartitionAsSoonAsTheUserHasAndNoSooner() {
        ownBoth();
        heartbeats.assign(GroupHarness.id("t"), 0);
        heartbeats.refusals.add(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        harness.pass(3_000);
        assertThat(harness.events).containsExactly("assigned [t-0]");
        assertThat(heartbeats.owned()).containsExactly(0, 1);

        confirm(true);
        assertThat(heartbeats.owned()).containsExactly(0);
    }

    @Test
    void holdsAPartitionOfWhichTheUserHasNotHeardYet() {
        ownBoth();
        heartbeats.assign(GroupHarness.id("t"), 0, 1, 2);
        harness.pass(1_000);
        heartbeats.assign(GroupHarness.id("t"), 0);
        harness.pass(1_000);
        confirm(false);
        assertThat(heartbeats.owned()).containsExactly(0, 1, 2);
        confirm(true);
        assertThat(heartbeats.owned()).containsExactly(0);
    }

    @Test
    void releasesATopicWhoseNameItNeverLearns() {
        heartbeats.assign(GroupHarness.id("deleted"), 7);
        harness.becomeStable();
        confirm(false);
        assertThat(heartbeats.owned()).containsExactly(7);

        heartbeats.assign(GroupHarness.id("deleted"));
        harness.pass(1_000);
        assertThat(heartbeats.owned()).isEmpty();
        assertThat(harness.events).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"FENCED_MEMBER_EPOCH", "UNKNOWN_MEMBER_ID", "GROUP_ID_NOT_FOUND"})
    void joinsAgainWhenTheUserHasGivenUpTheLostPartitions(ErrorCode error) {
        ownBoth();
        String memberId = last().memberId();
        harness.joinsAtOnce = false;
        heartbeats.refusals.add(error);
        harness.pass(3_000);
        heartbeats.requests.clear();
        harness.commit(3);
        harness.pass(3_000);
        assertThat(harness.events).containsExactly("lost");
        assertThat(harness.commits).containsExactly("UNKNOWN_MEMBER_ID");
        assertThat(heartbeats.requests).isEmpty();
        harness.call(() -> assertThat(harness.group.metadata().generationId())
                .as("lets the coordinator refuse a transaction")
                .isEqualTo(5));

        harness.join();
        harness.pass(500);
        assertThat(heartbeats.requests.get(0).memberEpoch()).isZero();
        assertThat(heartbeats.requests.get(0).memberId()).isEqualTo(memberId);
        assertThat(heartbeats.requests.get(0).topicPartitions()).isEmpty();
        assertThat(harness.events).containsExactly("lost", BOTH);
    }

    @Test
    void givesUpItsPartitionsWhenNoCoordinatorRespondsForASession() {
        ownBoth();
        heartbeats.silent = true;
        harness.pass(8_500);
        assertThat(harness.events).isEmpty();
        harness.pass(1_500);
        assertThat(harness.events).containsExactly("lost");

        heartbeats.silent = false;
        harness.pass(8_000);
        assertThat(harness.events).containsExactly("lost", BOTH);
    }

    @Test
    void leavesWhenTheUserDoesNotPoll() {
        configure("max.poll.interval.ms", "3000");
        ownBoth();
        harness.joinsAtOnce = false;
        harness.scheduler.advance(10_000);
        assertThat(harness.events).containsExactly("lost");
        assertThat(heartbeats.requests)
                .filteredOn(request -> request.memberEpoch() == -1)
                .containsExactly(last());
    }

    @Test
    void aStaticMemberRepeatsItsLeaveAtTheNextCoordinator() {
        configure("group.instance.id", "i1");
        ownBoth();
        heartbeats.requests.clear();
        heartbeats.refusals.add(ErrorCode.NOT_COORDINATOR);
        harness.call(() -> harness.group.unsubscribe("test", () -> harness.events.add("left")));
        harness.pass(5_000);
        assertThat(heartbeats.requests)
                .extracting(request -> request.instanceId() + " " + request.memberEpoch())
                .containsExactly("i1 -2", "i1 -2");
        assertThat(harness.events).containsExactly("left");
    }

    @ParameterizedTest
    @EnumSource(names = {"UNSUPPORTED_ASSIGNOR", "UNRELEASED_INSTANCE_ID", "GROUP_ID_NOT_FOUND"})
    void staysOutAfterARefusalUntilTheUserSubscribes(ErrorCode error) {
        heartbeats.assign(GroupHarness.id("t"), 0, 1);
        heartbeats.refusals.add(error);
        harness.subscribe("t");
        harness.pass(5_000);
        assertThat(harness.events).endsWith("failed " + error);
        assertThat(heartbeats.requests).hasSize(1);

        harness.subscribe("t");
        harness.pass(1_000);
        assertThat(harness.events).endsWith(BOTH);
    }

    @Test
    void repeatsACommitAndAnOffsetFetchWithTheNewerEpoch() {
        ownBoth();
        harness.coordinator.refuse(ApiKey.OFFSET_COMMIT, ErrorCode.STALE_MEMBER_EPOCH);
        harness.coordinator.refuse(ApiKey.OFFSET_FETCH, ErrorCode.STALE_MEMBER_EPOCH);
        heartbeats.epoch = 6;
        harness.commit(3);
        harness.call(() -> harness.group.committed(
                Set.of(new TopicPartition("t", 1)),
                () -> true,
                (offsets, failure) -> harness.events.add("" + failure)));
        harness.subscribe("t", "u");
        harness.pass(500);
        assertThat(harness.commits).containsExactly("done");
        assertThat(harness.events).containsExactly("null");
        assertThat(harness.requests(ApiKey.OFFSET_COMMIT, OffsetCommitRequest.class))
                .extracting(OffsetCommitRequest::generationIdOrMemberEpoch)
                .containsExactly(5, 6);
        assertThat(harness.requests(ApiKey.OFFSET_FETCH, OffsetFetchRequest.class))
                .extracting(request -> request.groups().get(0).memberEpoch())
                .containsExactly(5, 6);
    }

    @Test
    void doesNotRepeatACommitAfterARevocation() {
        ownBoth();
        heartbeats.assign(GroupHarness.id("t"), 1);
        harness.pass(1_000);
        harness.coordinator.refuse(ApiKey.OFFSET_COMMIT, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        harness.commit(3);
        confirm(true);
        harness.pass(1_000);
        assertThat(harness.commits).containsExactly("ILLEGAL_GENERATION");
        assertThat(harness.coordinator.committed).isEmpty();
    }

    @Test
    void leavesAPatternToTheCoordinatorAndLooksUpTheTopicsOfItsAssignment() {
        heartbeats.assign(GroupHarness.id("t2"), 0);
        subscribe("t.*");
        assertThat(heartbeats.requests.get(0).subscribedTopicRegex()).isEqualTo("t.*");
        assertThat(heartbeats.requests.get(0).subscribedTopicNames()).isEmpty();

        harness.topics.put("t2", 1);
        harness.pass(2_000);
        assertThat(harness.events).endsWith("assigned [t2-0]");

        harness.subscribe("t");
        assertThat(last().subscribedTopicRegex()).isEmpty();
        assertThat(last().subscribedTopicNames()).containsExactly("t");
    }

    @Test
    void resolvesAPatternItselfIfTheCoordinatorCannot() {
        subscribe("(?!x).*");
        assertThat(last().subscribedTopicNames()).containsExactly("t");

        harness.topics.put("u", 1);
        heartbeats.refusals.add(ErrorCode.INVALID_REGULAR_EXPRESSION);
        subscribe("u.*");
        assertThat(last().subscribedTopicRegex()).isEmpty();
        assertThat(last().subscribedTopicNames()).containsExactly("u");
    }
}
