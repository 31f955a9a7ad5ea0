package io.moldau.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.TransactionalProducer;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.message.OffsetDeleteRequest;
import io.moldau.protocol.message.OffsetDeleteRequest.OffsetDeleteRequestPartition;
import io.moldau.protocol.message.OffsetDeleteRequest.OffsetDeleteRequestTopic;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An offset that was deleted does not return, from a transaction or from a coordinator that was away. */
class DeletedOffsetsTest {

    private static final long PRODUCER = 7;
    private static final String TOPIC = "orders";

    private final GroupFixture fixture = new GroupFixture();

    private void commitInTransaction() {
        OffsetCommitRequest request = OffsetCommitRequest.builder()
                .groupId(GroupFixture.GROUP)
                .topics(List.of(GroupFixture.topic(TOPIC, 0, 7, ""), GroupFixture.topic("other", 0, 8, "")))
                .build();
        fixture.loop.call(() ->
                fixture.shard.commitOffsets(request, 0, new TransactionalProducer(PRODUCER, (short) 0), reply -> {}));
        assertThat(fixture.state.isUnstable(GroupFixture.GROUP, TOPIC, 0)).isTrue();
    }

    private void assertAfterCommit(long other) {
        fixture.scheduler.runReady();
        fixture.loop.call(() -> fixture.state.endTransaction(PRODUCER, true));
        assertThat(fixture.committed(TOPIC, 0)).isEqualTo(-1);
        assertThat(fixture.committed("other", 0)).isEqualTo(other);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theDeletionOfATopicCoversOffsetsInTransactions(boolean hasCommitted) {
        commitFirst(hasCommitted);
        fixture.loop.call(() -> fixture.shard.topicsDeleted(List.of(TOPIC)));
        assertAfterCommit(8);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theDeletionOfAGroupCoversThem(boolean hasCommitted) {
        commitFirst(hasCommitted);
        assertThat(fixture.deleteGroup()).isEqualTo(ErrorCode.NONE);
        assertAfterCommit(-1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theDeletionOfAnOffsetCoversThem(boolean hasCommitted) {
        commitFirst(hasCommitted);
        OffsetDeleteRequest request = new OffsetDeleteRequest(
                GroupFixture.GROUP,
                List.of(new OffsetDeleteRequestTopic(TOPIC, List.of(new OffsetDeleteRequestPartition(0)))));
        fixture.loop.call(() -> fixture.shard.deleteOffsets(
                request, reply -> assertThat(reply.errorCode()).isZero()));
        assertAfterCommit(8);
    }

    private void commitFirst(boolean hasCommitted) {
        if (hasCommitted) {
            fixture.commitSimply(TOPIC, 0, 3);
        }
        commitInTransaction();
    }

    @Test
    void aCoordinatorThatBeginsDeletesTheOffsetsOfTheDeletedTopicButNotOfItsSuccessor() {
        commitFirst(true);
        fixture.scheduler.advance(10);
        long deletedAtMs = fixture.scheduler.clock().wallMs();
        fixture.scheduler.advance(10);
        fixture.commitSimply(TOPIC, 1, 5);
        fixture.loop.call(fixture.shard::end);

        var kind = new GroupCoordinatorKind(
                fixture.config,
                new FakeSurroundings().ports(),
                fixture.scheduler.clock(),
                () -> new SplittableRandom(1));
        kind.onDeletedTopics(Map.of(TOPIC, deletedAtMs));
        fixture.loop.call(() -> fixture.shard =
                kind.begin(new TopicPartition(kind.topic(), 7), fixture.state, fixture.journal, fixture.loop));

        assertAfterCommit(8);
        assertThat(fixture.committed(TOPIC, 1)).isEqualTo(5);
    }

    @Test
    void noClientGetsTheOffsetOfADeletedTopicWhileTheLogRefusesItsTombstone() {
        fixture.commitSimply(TOPIC, 0, 3);
        fixture.journal.refuseOnce(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        long aheadMs = fixture.scheduler.clock().wallMs() + 60_000;
        fixture.loop.call(() -> fixture.shard.onDeletedTopics(Map.of(TOPIC, aheadMs)));
        assertThat(fixture.state.offsets(GroupFixture.GROUP).topic(TOPIC)).containsOnlyKeys(0);
        assertThat(fixture.committed(TOPIC, 0)).isEqualTo(-1);

        fixture.commitSimply(TOPIC, 1, 5); // for the successor, although the controller's clock is ahead
        fixture.scheduler.advance(30_000);

        assertThat(fixture.state.offsets(GroupFixture.GROUP).topic(TOPIC)).containsOnlyKeys(1);
        assertThat(fixture.committed(TOPIC, 1)).isEqualTo(5);
    }
}
