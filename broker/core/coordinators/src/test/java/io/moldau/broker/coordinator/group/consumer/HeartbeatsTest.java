package io.moldau.broker.coordinator.group.consumer;

import static io.moldau.broker.coordinator.group.FakeSurroundings.DISCONNECT_MS;
import static io.moldau.broker.coordinator.group.FakeSurroundings.INTERVAL_MS;
import static io.moldau.broker.coordinator.group.FakeSurroundings.SESSION_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.GroupFixture;
import io.moldau.broker.coordinator.group.Replays;
import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeartbeatsTest extends ConsumerFixture {
    @Test
    void aPartitionChangesHandsOnlyAfterItsOwnerHasConfirmed() {
        assertThat(ann.follow().owned).hasSize(6);
        assertThat(ann.epoch).isEqualTo(2);
        assertThat(bob.follow().owned).isEmpty();
        assertThat(describe().groupState()).isEqualTo("Reconciling");

        ann.beat();
        assertThat(ann.told).hasSize(3);
        assertThat(ann.epoch).isEqualTo(2);
        assertThat(bob.follow().owned).isEmpty();

        ann.revoke();
        ann.beat();
        assertThat(bob.follow().names()).containsExactly("orders-3", "orders-4", "orders-5");
        assertThat(ann.epoch).isEqualTo(3);
        assertThat(listed()).isEqualTo("consumer Stable");
        assertThat(fixture.state()).as("in DescribeGroups").isEqualTo("Dead");
    }

    @Test
    void aMemberThatWaitsIsCalledBackEarly() {
        assertThat(ann.follow().intervalMs).isEqualTo(INTERVAL_MS);
        assertThat(bob.follow().intervalMs).isEqualTo(100);
        assertThat(ann.follow().intervalMs).isEqualTo(250);
        assertThat(bob.follow().intervalMs).isEqualTo(INTERVAL_MS);
        assertThat(ann.follow().intervalMs).isEqualTo(INTERVAL_MS);
    }

    @Test
    void inALargeGroupThoseWhoAreDueFirstTakeOverAndThenComeMoreOften() {
        cluster.topic("orders", 240);
        TestConsumer[] all = IntStream.range(0, 120)
                .mapToObj(i -> new TestConsumer(fixture, "m" + i))
                .toArray(TestConsumer[]::new);
        settle(all);
        fixture.scheduler.advance(100);
        settle(all);
        for (TestConsumer member : all) {
            fixture.scheduler.advance(10);
            assertThat(member.follow().intervalMs).isEqualTo(INTERVAL_MS);
        }
        all[119].leave(-1);

        assertThat(all[70].follow().owned).hasSize(3);
        assertThat(all[0].follow().owned).hasSize(3);
        settle(Arrays.copyOf(all, 119));
        assertThat(all[0].intervalMs).isEqualTo(INTERVAL_MS / 10);
        assertThat(all[1].follow().intervalMs).isEqualTo(INTERVAL_MS);
    }

    @Test
    void aQuietHeartbeatWritesNothingAndWaitsForNoOtherWrite() {
        settle(ann, bob);
        fixture.journal.hold();
        fixture.commit(ann.commitRequest(ann.owned.first(), ann.epoch));
        int records = fixture.journal.log().size();

        ConsumerGroupHeartbeatResponse response = bob.send().get();

        assertThat(response.assignment()).isNull();
        assertThat(fixture.journal.log()).hasSize(records);
    }

    @Test
    void nobodyHearsOfAnAssignmentBeforeItIsReplicated() {
        fixture.journal.hold();
        var first = ann.send();
        assertThat(first.isReceived()).isFalse();
        fixture.journal.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(ann.take(first.get())).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);

        assertThat(ann.follow().owned).hasSize(6);
    }

    @Test
    void aRefusedWriteLeavesNoGroupBehind() {
        fixture.journal.refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(ann.beat()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(listed()).isEmpty();
    }

    @Test
    void aLostResponseIsRepeatedForThePreviousEpochOnly() {
        settle(ann, bob);
        bob.leave(-1);
        int before = ann.epoch;
        ann.send();
        ann.sendsAll = true;
        assertThat(ann.follow().owned).hasSize(6);

        ann.epoch = before - 1;
        assertThat(ann.beat()).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nobody", "ann", "bob"})
    void aMemberThatRepeatsItsRequestHearsOfARevocationAndOfReleasedPartitions(String meetsFailover) {
        ann.follow().follow();
        bob.follow();
        for (TestConsumer member : List.of(ann, bob)) {
            if (member == bob && meetsFailover.equals("ann")) {
                bob.beat(); // the first response of the next coordinator takes no step
            }
            member.send();
            if (member.id.equals(meetsFailover)) {
                fixture.failOver();
            }
            assertThat(member.take(member.repeat().get())).isEqualTo(ErrorCode.NONE);
            assertThat(member.told).hasSize(3);
            member.follow();
        }
    }

    @Test
    void aMemberThatRepeatsItsRequestIsNotFencedHoweverManyResponsesItLoses() {
        settle(ann, bob);
        bob.leave(-1);
        ann.send();
        bob.follow();
        ann.repeat();

        assertThat(ann.take(ann.repeat().get())).isEqualTo(ErrorCode.NONE);
        settle(ann, bob);
        assertThat(bob.owned).hasSize(3);
    }

    @Test
    void aMemberMayConfirmARevocationAnyNumberOfTimes() {
        ann.follow().follow();
        bob.follow();
        ann.beat();
        ann.revoke();
        ann.send();
        new TestConsumer(fixture, "kim").follow();
        ann.repeat();

        assertThat(ann.take(ann.repeat().get())).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aMemberThatHasLostAResponseMayDropItsTopic() {
        fixture.cluster.topic("other", 1);
        bob.subscribe(List.of("other"), "").follow();
        settle(ann.subscribe(List.of("orders", "other"), ""), bob);
        bob.leave(-1);
        ann.send();
        ann.port++;
        ann.take(ann.send(ann.request().subscribedTopicNames(List.of("orders")).build())
                .get());

        settle(ann, bob);
        assertThat(bob.names()).containsExactly("other-0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noHandoverWaitsForAMemberToRevokeWhatItNeverHeardOf(boolean failsOver) {
        ann.follow();
        bob.follow();
        ann.follow();
        bob.send();
        ann.leave(-1);
        fixture.cluster.delete("orders");
        fixture.cluster.topic("orders", 6);
        bob.repeat();
        if (failsOver) {
            fixture.failOver();
        }

        bob.take(bob.repeat().get());
        assertThat(bob.follow().names()).hasSize(6);
    }

    @Test
    void aSilentMemberIsRemovedAfterItsSession() {
        settle(ann, bob);
        pass(SESSION_MS - 1, ann);
        assertThat(members()).containsExactly("ann", "bob");
        pass(1, ann);
        assertThat(ann.owned).hasSize(6);
        assertThat(bob.beat()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    }

    @Test
    void aDynamicMemberWhoseConnectionIsClosedIsRemovedSooner() {
        TestConsumer kim = new TestConsumer(fixture, "kim").asStatic("k");
        TestConsumer lee = new TestConsumer(fixture, "lee");
        settle(ann, bob, kim, lee);
        bob.connected = false;
        kim.connected = false;
        pass(DISCONNECT_MS - 1, ann);
        assertThat(members()).hasSize(4);
        pass(1, ann);
        assertThat(members()).containsExactly("ann", "kim", "lee");
        lee.connected = false;
        pass(1_000, ann);
        assertThat(members()).containsExactly("ann", "kim");
    }

    @Test
    void aMemberThatKeepsRevokedPartitionsIsRemovedAfterItsRebalanceTimeoutAlsoByTheNextCoordinator() {
        ann.follow();
        bob.follow();
        ann.beat();
        fixture.failOver();
        pass(TestConsumer.REBALANCE_MS - 1, ann, bob);
        assertThat(bob.owned).isEmpty();
        pass(1, bob);
        assertThat(bob.owned).hasSize(6);
    }

    @Test
    void aRemovalThatTheLogRefusesIsRepeated() {
        ann.follow();
        fixture.journal.refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        pass(SESSION_MS + 5_000);
        fixture.journal.refuse(null);
        assertThat(members()).containsExactly("ann");
        pass(1_000);
        assertThat(listed()).isEqualTo("consumer Empty");
    }

    @Test
    void aStaticMemberReturnsToItsPartitionsWithoutANewEpoch() {
        settle(ann.asStatic("a"), bob);
        List<String> before = ann.names();
        ann.leave(-2);
        assertThat(bob.follow().owned).hasSize(3);

        TestConsumer restarted = new TestConsumer(fixture, "ann2").asStatic("a").follow();

        assertThat(restarted.names()).isEqualTo(before);
        assertThat(restarted.epoch).isEqualTo(bob.epoch);
        assertThat(members()).containsExactly("ann2", "bob");
        ann.epoch = bob.epoch;
        assertThat(ann.beat()).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
    }

    @Test
    void theGroupFollowsItsTopics() {
        ann.subscribe(List.of("orders", "later"), "").follow();
        cluster.topic("orders", 7);
        assertThat(ann.follow().owned).hasSize(7);
        cluster.topic("later", 1);
        assertThat(ann.follow().owned).hasSize(8);
        cluster.delete("orders");
        cluster.topic("orders", 1);
        assertThat(ann.follow().names()).containsExactly("later-0", "orders-0");
    }

    @Test
    void aCoordinatorThatLacksTopicsTakesNothingAway() {
        int epoch = ann.follow().epoch;
        cluster.isComplete = false;
        cluster.delete("orders");
        assertThat(ann.follow().owned).hasSize(6);
        assertThat(ann.epoch).isEqualTo(epoch);
    }

    @Test
    void aPatternFollowsNewTopicsAndTheRightsOfItsSubscriber() {
        cluster.topic("old-orders", 1);
        cluster.topic("order-secrets", 1);
        ann.rights = topic -> !topic.contains("secret");
        ann.subscribe(List.of(), "order.*").follow();
        assertThat(ann.intervalMs).isEqualTo(100);
        pass(100, ann);
        assertThat(ann.names()).hasSize(6).allMatch(name -> name.startsWith("orders-"));

        cluster.topic("order-returns", 1);
        pass(2_000, ann);
        assertThat(ann.names()).hasSize(7);

        ann.rights = topic -> true;
        ann.hasNewRights = true;
        pass(2_000, ann);
        assertThat(ann.names()).hasSize(8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"(", "a(?=b)", "((a{1000}){1000}){1000}"})
    void aBadPatternIsRefusedAndCreatesNothing(String pattern) {
        assertThat(ann.subscribe(List.of(), pattern).beat()).isEqualTo(ErrorCode.INVALID_REGULAR_EXPRESSION);
        assertThat(fixture.journal.log()).isEmpty();
    }

    @Test
    void changesAreGatheredForTheAssignmentInterval() {
        configure("group.consumer.assignment.interval.ms", "1000");
        ann.follow();
        assertThat(bob.follow().intervalMs).isEqualTo(1_000);
        assertThat(describe().groupState()).isEqualTo("Assigning");
        pass(1_000);
        settle(ann, bob);
        assertThat(bob.owned).hasSize(3);
    }

    @Test
    void theMembersChooseTheAssignorAndAFullGroupRefuses() {
        configure("group.consumer.max.size", "1");
        ann.assignor = "range";
        ann.follow();
        assertThat(describe().assignorName()).isEqualTo("range");
        assertThat(bob.beat()).isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
    }

    @Test
    void aBrokerThatDoesNotKnowTheLevelYetLetsMembersRetryAndKeepsThem() {
        ann.follow();
        cluster.features = FinalizedFeatures.UNKNOWN;
        fixture.failOver();
        assertThat(ann.beat()).isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        level(1);
        assertThat(ann.follow().owned).hasSize(6);
    }

    @Test
    void offsetsAreKeptFromTheLastLeaveOnAndThenTheWholeGroupGoes() {
        ann.follow().commit(ann.owned.first(), ann.epoch);
        assertThat(fixture.deleteGroup()).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
        assertThat(fixture.commitSimply("orders", 0, 1)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        pass(3_600_000, ann);
        ann.leave(-1);
        fixture.scheduler.advance(GroupFixture.RETENTION_MS - 1);
        assertThat(fixture.committed("orders", 0)).isEqualTo(5);
        fixture.scheduler.advance(GroupFixture.RETENTION_CHECK_MS + 1);
        assertThat(Replays.dump(fixture.state)).isEmpty();
    }

    @Test
    void deletingAnEmptyGroupLeavesNoRecord() {
        ann.subscribe(List.of("orders"), "o.*").follow();
        pass(100, ann);
        ann.leave(-1);
        assertThat(fixture.commitSimply("orders", 0, 1)).isEqualTo(ErrorCode.NONE);
        assertThat(fixture.deleteGroup()).isEqualTo(ErrorCode.NONE);
        assertThat(Replays.dump(fixture.state)).isEmpty();
    }

    @Test
    void aGroupWithManyPartitionsGathersChangesAndExpectsMoreAfterOne() {
        cluster.topic("orders", 2_000);
        assertThat(ann.follow().intervalMs).isEqualTo(250);
        bob.follow();
        assertThat(describe().groupState()).isEqualTo("Assigning");
        pass(20);
        settle(ann, bob);
        assertThat(bob.owned).hasSize(1_000);
        pass(1_000, ann);
        assertThat(ann.intervalMs).isEqualTo(INTERVAL_MS);
    }
}
