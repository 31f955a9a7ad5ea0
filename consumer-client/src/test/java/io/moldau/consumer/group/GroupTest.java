package io.moldau.consumer.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.consumer.assignor.OwnedPartitions;
import io.moldau.consumer.assignor.Subscription;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.HeartbeatRequest;
import io.moldau.protocol.message.JoinGroupRequest;
import io.moldau.protocol.message.LeaveGroupRequest;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.message.OffsetFetchRequest;
import io.moldau.protocol.message.SyncGroupRequest;
import io.moldau.protocol.transport.LeakGuard;
import io.moldau.protocol.transport.client.CoordinatorClient;
import io.moldau.protocol.transport.client.FakeBroker;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@ExtendWith(LeakGuard.class)
class GroupTest {

    private static final TopicPartition T0 = new TopicPartition("t", 0);
    private static final TopicPartition T1 = new TopicPartition("t", 1);
    private static final String BOTH = "assigned [t-0, t-1]";

    private static List<JoinGroupRequest> joins(GroupHarness harness) {
        return harness.requests(ApiKey.JOIN_GROUP, JoinGroupRequest.class);
    }

    private static JoinGroupRequest lastJoin(GroupHarness harness) {
        List<JoinGroupRequest> joins = joins(harness);
        return joins.get(joins.size() - 1);
    }

    private static Subscription subscription(JoinGroupRequest join) {
        return GroupProtocol.readSubscription(join.protocols().get(0).metadata());
    }

    @Test
    void joinsWithTheAssignedMemberIdAndLeads() {
        GroupHarness harness = new GroupHarness();
        harness.joinsAtOnce = false;
        harness.subscribe("t");
        assertThat(harness.events).containsExactly("join");
        harness.pass(1_000);
        assertThat(joins(harness)).as("before the user's thread answers").isEmpty();

        harness.join();
        harness.pass(100);
        assertThat(joins(harness)).extracting(JoinGroupRequest::memberId).containsExactly("", "m10");
        assertThat(lastJoin(harness).protocols())
                .extracting(protocol -> protocol.name())
                .containsExactly("range", "cooperative-sticky");
        assertThat(harness.requests(ApiKey.SYNC_GROUP, SyncGroupRequest.class)).hasSize(1);
        assertThat(harness.events).containsExactly("join", BOTH);

        harness.pass(5_000);
        assertThat(harness.requests(ApiKey.HEARTBEAT, HeartbeatRequest.class))
                .hasSizeBetween(4, 5)
                .allMatch(beat -> beat.generationId() == 11 && beat.memberId().equals("m10"));
    }

    @Test
    void namesItsLastGenerationToATransactionAfterItWasRemoved() {
        GroupHarness harness = new GroupHarness();
        harness.becomeStable();
        harness.joinsAtOnce = false;
        harness.coordinator.refuse(ApiKey.HEARTBEAT, ErrorCode.UNKNOWN_MEMBER_ID);
        harness.pass(2_000);
        assertThat(harness.events).containsExactly("lost");
        assertThat(harness.group.metadata().memberId()).isEqualTo("m10");
        assertThat(harness.group.metadata().generationId()).isEqualTo(11);
    }

    @Test
    void sendsHeartbeatsWhileARebalanceWaitsForTheUser() {
        GroupHarness harness = new GroupHarness();
        harness.becomeStable();
        harness.joinsAtOnce = false;
        harness.coordinator.refuse(ApiKey.HEARTBEAT, ErrorCode.REBALANCE_IN_PROGRESS, ErrorCode.REBALANCE_IN_PROGRESS);
        int before = harness.requests(ApiKey.HEARTBEAT, HeartbeatRequest.class).size();
        harness.pass(4_000);
        assertThat(harness.events).containsExactly("join");
        assertThat(harness.requests(ApiKey.HEARTBEAT, HeartbeatRequest.class)).hasSizeGreaterThan(before + 2);

        harness.join();
        harness.pass(100);
        assertThat(harness.events).containsExactly("join", BOTH);
        assertThat(lastJoin(harness).memberId()).isEqualTo("m10");
    }

    @Test
    void aCooperativeMemberSendsItsOwnedPartitions() {
        GroupHarness harness = new GroupHarness("partition.assignment.strategy", "cooperative-sticky");
        harness.becomeStable();
        harness.call(() -> harness.group.onAssigned(true));
        harness.pass(100);
        Subscription sent = subscription(lastJoin(harness));
        assertThat(sent.owned().generation()).isEqualTo(11);
        assertThat(sent.owned().partitions()).containsExactly(T0, T1);
        assertThat(sent.topics()).containsExactly("t");
    }

    @Test
    void ignoresAnAnswerToAnEarlierRound() {
        GroupHarness harness = new GroupHarness();
        harness.becomeStable();
        harness.joinsAtOnce = false;
        harness.call(() -> harness.group.onAssigned(true));
        harness.coordinator.refuse(ApiKey.HEARTBEAT, ErrorCode.UNKNOWN_MEMBER_ID);
        harness.pass(1_100);
        assertThat(harness.events).containsExactly("join", "lost");
        int before = joins(harness).size();
        harness.call(() -> harness.group.join(2, List.of(T0, T1)));
        harness.pass(100);
        assertThat(joins(harness)).hasSize(before);
        harness.join();
        harness.pass(100);
        assertThat(harness.events).endsWith(BOTH);
    }

    @Test
    void anUnknownMemberJoinsWithANewId() {
        GroupHarness harness = new GroupHarness();
        harness.becomeStable();
        harness.coordinator.refuse(ApiKey.HEARTBEAT, ErrorCode.UNKNOWN_MEMBER_ID);
        int before = joins(harness).size();
        harness.pass(1_500);
        assertThat(harness.events).containsExactly("lost", BOTH);
        assertThat(joins(harness).subList(before, before + 2))
                .extracting(JoinGroupRequest::memberId)
                .containsExactly("", "m11");
    }

    @Test
    void aMemberOfAnOldGenerationKeepsItsId() {
        GroupHarness harness = new GroupHarness();
        harness.becomeStable();
        harness.coordinator.refuse(ApiKey.HEARTBEAT, ErrorCode.ILLEGAL_GENERATION);
        harness.pass(1_500);
        assertThat(harness.events).containsExactly("lost", BOTH);
        assertThat(lastJoin(harness).memberId()).isEqualTo("m10");
        assertThat(subscription(lastJoin(harness)).owned().generation()).isEqualTo(OwnedPartitions.NO_GENERATION);
    }

    @Test
    void aFencedMemberStaysOutUntilTheUserSubscribesAgain() {
        GroupHarness harness = new GroupHarness("group.instance.id", "i");
        harness.becomeStable();
        harness.coordinator.refuse(ApiKey.HEARTBEAT, ErrorCode.FENCED_INSTANCE_ID);
        harness.pass(20_000);
        assertThat(harness.events).containsExactly("failed FENCED_INSTANCE_ID");
        harness.commit(1);
        assertThat(harness.commits).containsExactly("UNKNOWN_MEMBER_ID");
        harness.subscribe("t");
        harness.pass(1_000);
        assertThat(harness.events).endsWith("join", BOTH);
    }

    @ParameterizedTest
    @EnumSource(names = {"INCONSISTENT_GROUP_PROTOCOL", "GROUP_AUTHORIZATION_FAILED", "GROUP_MAX_SIZE_REACHED"})
    void reportsErrorsThatAreNotRetriable(ErrorCode error) {
        GroupHarness harness = new GroupHarness();
        harness.coordinator.refuse(ApiKey.JOIN_GROUP, error);
        harness.subscribe("t");
        harness.pass(5_000);
        assertThat(harness.events).containsExactly("join", "failed " + error);
        assertThat(joins(harness)).hasSize(1);
    }

    @Test
    void aRefusedProtocolNamesItsUsualCauses() {
        GroupHarness harness = new GroupHarness();
        harness.coordinator.refuse(ApiKey.JOIN_GROUP, ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        harness.subscribe("t");
        harness.pass(5_000);
        assertThat(harness.failures).singleElement().asString().contains("share group", "assignors");
    }

    @Test
    void retriesAfterRetriableErrors() {
        GroupHarness harness = new GroupHarness();
        harness.coordinator.refuse(ApiKey.FIND_COORDINATOR, ErrorCode.COORDINATOR_NOT_AVAILABLE);
        harness.coordinator.refuse(
                ApiKey.JOIN_GROUP, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, ErrorCode.NOT_COORDINATOR);
        harness.coordinator.refuse(ApiKey.SYNC_GROUP, ErrorCode.REBALANCE_IN_PROGRESS, ErrorCode.ILLEGAL_GENERATION);
        harness.subscribe("t");
        harness.pass(5_000);
        assertThat(harness.events).containsExactly("join", BOTH);
    }

    @Test
    void findsTheNewCoordinator() {
        GroupHarness harness = new GroupHarness();
        harness.becomeStable();
        harness.coordinator.node = 2;
        harness.coordinator.refuse(ApiKey.HEARTBEAT, ErrorCode.NOT_COORDINATOR);
        harness.pass(3_000);
        assertThat(harness.broker(2).received(ApiKey.HEARTBEAT)).isNotEmpty();
        assertThat(harness.events).as("the member stays in its generation").isEmpty();

        harness.coordinator.node = 1;
        harness.transport.unplug(harness.broker(2).port());
        int before = harness.broker(1).received(ApiKey.HEARTBEAT).size();
        harness.pass(5_000);
        assertThat(harness.broker(1).received(ApiKey.HEARTBEAT)).hasSizeGreaterThan(before);
        assertThat(harness.events).isEmpty();
    }

    @Test
    void heartbeatsHaveAConnectionOfTheirOwn() {
        GroupHarness harness = new GroupHarness();
        harness.becomeStable();
        assertThat(harness.broker(1).received(ApiKey.HEARTBEAT).get(0).connection())
                .isNotSameAs(harness.broker(1).received(ApiKey.METADATA).get(0).connection());
    }

    @Test
    void aMemberLeavesAfterMaxPollIntervalAndJoinsAtTheNextPoll() {
        GroupHarness harness = new GroupHarness("max.poll.interval.ms", "20000");
        harness.becomeStable();
        harness.pass(30_000);
        assertThat(harness.events).as("while the user polls").isEmpty();

        harness.joinsAtOnce = false;
        harness.scheduler.advance(20_000);
        assertThat(harness.events).containsExactly("lost");
        assertThat(harness.requests(ApiKey.LEAVE_GROUP, LeaveGroupRequest.class))
                .hasSize(1);
        harness.commit(1);
        assertThat(harness.commits).containsExactly("UNKNOWN_MEMBER_ID");
        int beats = harness.requests(ApiKey.HEARTBEAT, HeartbeatRequest.class).size();
        harness.scheduler.advance(60_000);
        assertThat(harness.events).containsExactly("lost");
        assertThat(harness.requests(ApiKey.HEARTBEAT, HeartbeatRequest.class)).hasSize(beats);

        harness.join();
        harness.pass(500);
        assertThat(harness.events).containsExactly("lost", BOTH);
    }

    @Test
    void aDynamicMemberLeavesAndAStaticOneStays() {
        for (String[] pairs : new String[][] {{}, {"group.instance.id", "i"}}) {
            GroupHarness harness = new GroupHarness(pairs);
            harness.becomeStable();
            boolean[] left = new boolean[1];
            harness.call(() -> harness.group.unsubscribe("enough", () -> left[0] = true));
            harness.pass(5_000);
            assertThat(left[0]).isTrue();
            assertThat(harness.requests(ApiKey.LEAVE_GROUP, LeaveGroupRequest.class))
                    .hasSize(pairs.length == 0 ? 1 : 0);
            int beats =
                    harness.requests(ApiKey.HEARTBEAT, HeartbeatRequest.class).size();
            harness.pass(5_000);
            assertThat(harness.requests(ApiKey.HEARTBEAT, HeartbeatRequest.class))
                    .hasSize(beats);
        }
    }

    @Test
    void theLeaderJoinsAgainWhenATopicGrows() {
        GroupHarness harness = new GroupHarness();
        harness.becomeStable();
        harness.topics.put("t", 3);
        harness.pass(6_000);
        assertThat(harness.events).containsExactly("join", "assigned [t-0, t-1, t-2]");
    }

    @Test
    void onlyTheLeaderWatchesTopics() {
        GroupHarness harness = new GroupHarness();
        harness.coordinator.given = List.of(T1);
        harness.becomeStable();
        assertThat(harness.assigned).containsExactly(T1);
        harness.topics.put("t", 3);
        harness.pass(6_000);
        assertThat(harness.events).isEmpty();
    }

    @Test
    void aTopicIsAssignedWhenItIsCreated() {
        GroupHarness harness = new GroupHarness();
        harness.subscribe("late");
        harness.pass(2_000);
        assertThat(harness.events).containsExactly("join", "assigned []");
        harness.topics.put("late", 1);
        harness.pass(2_000);
        assertThat(harness.events).containsExactly("join", "assigned []", "join", "assigned [late-0]");
    }

    @Test
    void aPatternIncludesLaterTopics() {
        GroupHarness harness = new GroupHarness();
        harness.topics.put("__secret", 1);
        harness.topics.put("s", 1);
        harness.call(() -> harness.group.subscribe(new TopicSelection.Matching(Pattern.compile("t|u|__secret"))));
        harness.pass(500);
        assertThat(harness.events).containsExactly("join", BOTH);
        harness.topics.put("u", 1);
        harness.pass(6_000);
        assertThat(harness.events).endsWith("join", "assigned [t-0, t-1, u-0]");
        harness.topics.remove("u");
        harness.pass(6_000);
        assertThat(harness.events).endsWith(BOTH);
    }

    @Test
    void emptyMetadataRemovesNoTopicFromAPattern() {
        GroupHarness harness = new GroupHarness();
        harness.call(() -> harness.group.subscribe(new TopicSelection.Matching(Pattern.compile("t"))));
        harness.pass(500);
        harness.brokersKnowCluster = false;
        harness.pass(12_000);
        assertThat(harness.events).containsExactly("join", BOTH);
        harness.brokersKnowCluster = true;
        harness.topics.put("t", 1);
        harness.pass(6_000);
        assertThat(harness.events).endsWith("join", "assigned [t-0]");
    }

    @Test
    void joinsAgainAfterAnotherSubscription() {
        GroupHarness harness = new GroupHarness();
        harness.becomeStable();
        harness.topics.put("u", 1);
        harness.subscribe("u");
        harness.pass(500);
        assertThat(harness.events).containsExactly("join", "assigned [u-0]");
        harness.subscribe("u");
        harness.pass(500);
        assertThat(harness.events).as("the same subscription").hasSize(2);
    }

    @Test
    void commitsWithMemberIdAndGeneration() {
        GroupHarness harness = new GroupHarness();
        harness.commit(5);
        harness.pass(200);
        assertThat(harness.commits).as("outside of the group").containsExactly("done");
        harness.becomeStable();
        harness.commit(6);
        harness.pass(100);
        List<OffsetCommitRequest> requests = harness.requests(ApiKey.OFFSET_COMMIT, OffsetCommitRequest.class);
        assertThat(requests)
                .extracting(OffsetCommitRequest::generationIdOrMemberEpoch)
                .containsExactly(-1, 11);
        assertThat(requests).extracting(OffsetCommitRequest::memberId).containsExactly("", "m10");
        assertThat(harness.coordinator.committed).containsEntry(T0, OffsetAndMetadata.at(6));
    }

    /** A member waits for this commit before a revocation, and the whole group waits for the member. */
    @Test
    void aCommitForADeletedTopicFailsSoon() {
        GroupHarness harness = new GroupHarness();
        harness.becomeStable();
        harness.coordinator.refuse(
                ApiKey.OFFSET_COMMIT,
                Collections.nCopies(100, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION).toArray(ErrorCode[]::new));
        harness.commit(5);
        harness.pass(4_000);
        assertThat(harness.commits).containsExactly("UNKNOWN_TOPIC_OR_PARTITION");
    }

    @Test
    void aCommitIsRetriedAfterRetriableErrors() {
        GroupHarness harness = new GroupHarness();
        harness.becomeStable();
        harness.coordinator.refuse(
                ApiKey.OFFSET_COMMIT,
                ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
                ErrorCode.NOT_COORDINATOR,
                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        harness.commit(7);
        harness.pass(3_000);
        assertThat(harness.commits).containsExactly("done");
        harness.coordinator.refuse(ApiKey.OFFSET_COMMIT, ErrorCode.OFFSET_METADATA_TOO_LARGE);
        harness.commit(8);
        harness.pass(3_000);
        assertThat(harness.commits).containsExactly("done", "OFFSET_METADATA_TOO_LARGE");
        assertThat(harness.events).isEmpty();
    }

    @Test
    void aRefusedCommitShowsThatTheMemberIsOut() {
        GroupHarness harness = new GroupHarness();
        harness.becomeStable();
        harness.coordinator.refuse(ApiKey.OFFSET_COMMIT, ErrorCode.UNKNOWN_MEMBER_ID);
        harness.commit(7);
        harness.pass(500);
        assertThat(harness.commits).containsExactly("UNKNOWN_MEMBER_ID");
        assertThat(harness.events).containsExactly("lost", BOTH);
    }

    @Test
    void refusesCommitsDuringARebalance() {
        GroupHarness harness = new GroupHarness();
        harness.becomeStable();
        harness.transport.setLatencyMs(50);
        harness.call(() -> harness.group.onAssigned(true));
        harness.commit(7);
        assertThat(harness.commits).containsExactly("REBALANCE_IN_PROGRESS");
        harness.pass(500);
        assertThat(harness.events).containsExactly("join", BOTH);
    }

    @Test
    void boundsTheCommitsThatWaitForACoordinator() {
        GroupHarness harness = new GroupHarness();
        harness.transport.unplug(harness.broker(1).port());
        for (int i = 0; i <= CoordinatorClient.MAX_WAITING; i++) {
            harness.loop.call(() -> harness.group.commit(
                    Map.of(T0, OffsetAndMetadata.at(1)),
                    () -> false,
                    failure -> harness.commits.add(
                            failure == null ? "done" : failure.error().name())));
        }
        harness.scheduler.runReady();
        assertThat(harness.commits).containsExactly("COORDINATOR_NOT_AVAILABLE");
        harness.transport.plug(harness.broker(1).port());
        harness.pass(3_000);
        assertThat(harness.commits).hasSize(1 + CoordinatorClient.MAX_WAITING).endsWith("done");
    }

    @Test
    void worksWithOldCoordinators() {
        GroupHarness harness = new GroupHarness();
        harness.coordinator.limitVersions(harness.brokers.values());
        harness.becomeStable();
        assertThat(harness.assigned).containsExactlyInAnyOrder(T0, T1);
        harness.commit(9);
        harness.pass(100);
        List<Object> read = new ArrayList<>();
        harness.call(
                () -> harness.group.committed(Set.of(T0, T1), () -> true, (offsets, failure) -> read.add(offsets)));
        harness.pass(100);
        assertThat(read).containsExactly(Map.of(T0, OffsetAndMetadata.at(9)));
        harness.call(() -> harness.group.unsubscribe("enough", () -> {}));
        harness.pass(100);
        assertThat(harness.requests(ApiKey.LEAVE_GROUP, LeaveGroupRequest.class))
                .singleElement()
                .extracting(LeaveGroupRequest::memberId)
                .isEqualTo("m10");
    }

    @Test
    void aStaticMemberFailsWithAnOldCoordinator() {
        GroupHarness harness = new GroupHarness("group.instance.id", "i");
        harness.coordinator.limitVersions(harness.brokers.values());
        harness.subscribe("t");
        harness.pass(1_000);
        assertThat(harness.events).containsExactly("join", "failed UNSUPPORTED_VERSION");
    }

    /** Its offsets may be about to change: who reads on from the old ones processes records twice (KIP-447). */
    @Test
    void waitsForOpenTransactionsBeforeItReadsCommittedOffsets() {
        GroupHarness harness = new GroupHarness();
        harness.coordinator.committed.put(T0, OffsetAndMetadata.at(9));
        harness.coordinator.refuse(ApiKey.OFFSET_FETCH, ErrorCode.UNSTABLE_OFFSET_COMMIT);
        List<Object> read = new ArrayList<>();
        harness.call(() -> harness.group.committed(Set.of(T0), () -> true, (offsets, failure) -> read.add(offsets)));
        harness.pass(1_000);
        assertThat(harness.requests(ApiKey.OFFSET_FETCH, OffsetFetchRequest.class))
                .hasSize(2)
                .allMatch(OffsetFetchRequest::requireStable);
        assertThat(read).containsExactly(Map.of(T0, OffsetAndMetadata.at(9)));
    }

    /** The user's thread decides by it whether partitions are revoked or lost. */
    @Test
    void reportsLostPartitionsBeforeTheCommitThatShowedIt() {
        GroupHarness harness = new GroupHarness();
        harness.becomeStable();
        harness.coordinator.refuse(ApiKey.OFFSET_COMMIT, ErrorCode.UNKNOWN_MEMBER_ID);
        harness.call(() -> harness.group.commit(
                Map.of(T0, OffsetAndMetadata.at(1)), () -> false, failure -> harness.events.add("commit failed")));
        harness.pass(100);
        assertThat(harness.events).startsWith("lost", "commit failed");
    }

    /** Since the first attempt another member may have had the partition, and have committed a later offset. */
    @Test
    void doesNotRetryACommitInALaterGeneration() {
        GroupHarness harness = new GroupHarness();
        harness.becomeStable();
        harness.coordinator.refuse(ApiKey.OFFSET_COMMIT, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        harness.commit(7);
        harness.call(() -> harness.group.onAssigned(true));
        harness.pass(1_000);
        assertThat(harness.events).containsExactly("join", BOTH);
        assertThat(harness.commits).containsExactly("ILLEGAL_GENERATION");
        assertThat(harness.coordinator.committed).isEmpty();
    }

    /** A coordinator that takes one request of a connection at a time would read it only after the rebalance. */
    @Test
    void leavesDuringARebalanceWithoutWaitingForIt() {
        GroupHarness harness = new GroupHarness();
        harness.becomeStable();
        harness.transport.setLatencyMs(50);
        harness.call(() -> harness.group.onAssigned(true));
        harness.call(() -> harness.group.unsubscribe("enough", () -> {}));
        harness.pass(500);
        List<FakeBroker.Received> joins = harness.broker(1).received(ApiKey.JOIN_GROUP);
        assertThat(harness.broker(1).received(ApiKey.LEAVE_GROUP))
                .singleElement()
                .extracting(FakeBroker.Received::connection)
                .isNotSameAs(joins.get(joins.size() - 1).connection());
    }
}
