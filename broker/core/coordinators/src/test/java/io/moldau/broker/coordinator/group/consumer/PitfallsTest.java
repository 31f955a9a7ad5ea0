package io.moldau.broker.coordinator.group.consumer;

import static io.moldau.broker.coordinator.group.GroupFixture.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.TransactionalProducer;
import io.moldau.broker.coordinator.group.GroupFixture;
import io.moldau.broker.coordinator.group.Replays;
import io.moldau.broker.coordinator.group.Reply;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.PartitionId;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.message.OffsetCommitResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The faults that Kafka and others have had with the consumer protocol. AssignorsTest has the unstable assignor. */
@NullUnmarked
class PitfallsTest extends ConsumerFixture {
    /** Ann has been told to give three partitions to Bob, and still has them. */
    private void beginRevocation() {
        ann.follow();
        bob.follow();
        ann.beat();
    }

    @Test
    void aPartitionDoesNotReturnToAMemberThatIsStillRevokingIt() {
        beginRevocation();
        bob.leave(-1);
        ann.sendsAll = true;
        ann.beat();
        assertThat(ann.told).hasSize(3);

        assertThat(new TestConsumer(fixture, "kim").follow().owned).isEmpty();
    }

    @Test
    void aMemberDoesNotWaitForWhatItRevokesItself() {
        beginRevocation();
        bob.leave(-1);
        ann.revoke();
        ann.beat();
        assertThat(ann.owned).hasSize(6);
        assertThat(describe().groupState()).isEqualTo("Stable");
    }

    @ParameterizedTest
    @CsvSource({"stable,false", "revoking,false", "waiting,false", "stable,true", "revoking,true", "waiting,true"})
    void aFencedMemberJoinsAgainInEveryState(String state, boolean isStatic) {
        TestConsumer fenced = state.equals("waiting") ? bob : ann;
        fenced.instanceId = isStatic ? "instance" : null;
        beginRevocation();
        if (state.equals("stable")) {
            settle(ann, bob);
        }
        fenced.epoch += 7;
        assertThat(fenced.beat()).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);

        assertThat(fenced.beat()).isEqualTo(ErrorCode.NONE);
        settle(ann, bob);
        assertThat(ann.owned).hasSize(3).doesNotContainAnyElementsOf(bob.owned);
        assertThat(bob.owned).hasSize(3);
    }

    @Test
    void aCommitIsValidFromTheEpochInWhichThePartitionCame() {
        settle(ann, bob);
        int old = ann.epoch;
        PartitionId kept = ann.owned.first();
        PartitionId gained = bob.owned.first();
        bob.leave(-1);
        ann.follow();
        fixture.failOver();

        assertThat(ann.commit(kept, old)).isEqualTo(ErrorCode.NONE);
        assertThat(ann.commit(gained, old)).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
        assertThat(ann.commit(gained, ann.epoch)).isEqualTo(ErrorCode.NONE);
        assertThat(ann.commit(kept, ann.epoch + 1)).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
        assertThat(bob.commit(gained, old)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(GroupFixture.onlyError(fixture.commit(ann.commitRequest(kept, ann.epoch), 8)))
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        assertThat(inTransaction(ann.commitRequest(kept, old))).isEqualTo(ErrorCode.NONE);
        assertThat(inTransaction(ann.commitRequest(gained, old))).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    }

    private ErrorCode inTransaction(OffsetCommitRequest request) {
        Reply<OffsetCommitResponse> reply = new Reply<>();
        fixture.loop.call(
                () -> fixture.shard.commitOffsets(request, 0, new TransactionalProducer(1, (short) 0), reply));
        return GroupFixture.onlyError(reply);
    }

    /** Compaction leaves tombstones first, offsets before their group, and a new owner before the old one's release. */
    @Test
    void everyCompactionAndEveryOrderOfACheckpointReplaysToTheSameState() {
        fixture.commitSimply("orders", 0, 1);
        TestConsumer kim = new TestConsumer(fixture, "kim").asStatic("k").subscribe(List.of(), "ord.*");
        settle(ann, bob, kim);
        pass(100);
        settle(ann, bob, kim);
        ann.leave(-1);
        kim.leave(-2);
        kim.id = "kim2";
        settle(bob, kim, ann);
        new TestConsumer(fixture, "lee").follow();
        bob.beat();
        List<GroupRecord> log = fixture.journal.log();
        Map<String, Object> expected = Replays.dump(fixture.state);

        for (int count = 0; count <= log.size(); count++) {
            for (boolean withTombstones : List.of(true, false)) {
                assertThat(Replays.dump(Replays.replay(Replays.compact(log, count, withTombstones))))
                        .isEqualTo(expected);
            }
            List<GroupRecord> checkpoint = Replays.compact(log.subList(0, count), count, false);
            Collections.shuffle(checkpoint, new Random(count));
            checkpoint.addAll(log.subList(count, log.size()));
            assertThat(Replays.dump(Replays.replay(checkpoint))).isEqualTo(expected);
        }
    }

    @Test
    void aLoaderThatMissesAReleaseStillKnowsTheNewOwner() {
        settle(ann, bob);
        List<GroupRecord> log = new ArrayList<>(fixture.journal.log());
        // Compaction has dropped Ann's release while the loader was reading, because she has a later record.
        log.removeIf(record -> record instanceof ConsumerGroupRecord.Assignment held
                && held.member().equals("ann")
                && held.value().assigned().size() == 3);
        log.add(new ConsumerGroupRecord.Assignment(
                GROUP, "ann", fixture.state.consumerGroup(GROUP).assignment("ann")));

        assertThat(bob.owned).allMatch(Replays.replay(log).consumerGroup(GROUP)::isHeld);
    }

    @Test
    void clearingAPatternRaisesTheEpoch() {
        bob.subscribe(List.of(), "orders").follow();
        pass(100);
        settle(ann, bob);
        int before = describe().groupEpoch();

        bob.subscribe(List.of(), "");
        settle(bob, ann);

        assertThat(describe().groupEpoch()).isEqualTo(before + 1);
        assertThat(ann.owned).hasSize(6);
    }

    @Test
    void aPatternThatMatchesNothingFreesThePartitionsOfTheOneBefore() {
        bob.subscribe(List.of(), "orders").follow();
        pass(100);
        settle(ann, bob);
        bob.subscribe(List.of(), "nothing").follow();
        pass(100);
        settle(bob, ann);
        assertThat(ann.owned).hasSize(6);
    }

    @Test
    void aClassicMemberThatReplacesAStaticOneHasNoPattern() {
        cluster.topic("other", 2);
        ann.asStatic("a").subscribe(List.of(), "other").follow();
        pass(100);
        settle(ann, bob);
        ann.leave(-2);
        TestClassic classic = new TestClassic(fixture, false);
        classic.instanceId = "a";
        classic.follow();
        bob.follow();

        assertThat(classic.follow().owned)
                .hasSize(3)
                .allMatch(each -> each.topic().equals(cluster.id("orders")));
        assertThat(fixture.state.consumerGroup(GROUP).topics()).containsExactly("orders");
    }

    @Test
    void joiningWithoutASubscriptionIsLegal() {
        assertThat(ann.subscribe(List.of(), "").follow().epoch).isEqualTo(1);
        assertThat(describe().groupState()).isEqualTo("Stable");
        assertThat(ann.subscribe(List.of("orders"), "").follow().owned).hasSize(6);
    }

    @Test
    void aSecondHolderOfAnInstanceIdIsRefusedAndTheFirstStays() {
        ann.asStatic("one").follow();
        assertThat(bob.asStatic("one").beat()).isEqualTo(ErrorCode.UNRELEASED_INSTANCE_ID);
        assertThat(ann.follow().owned).hasSize(6);
    }
}
