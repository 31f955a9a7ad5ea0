package io.moldau.broker.api.fetch;

import static io.moldau.broker.partition.PartitionFixture.BROKER;
import static io.moldau.broker.partition.PartitionFixture.ONE;
import static io.moldau.broker.partition.PartitionFixture.TOPIC_ID;
import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.Batches;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.broker.partition.ReadResult;
import io.moldau.broker.partition.Reader;
import io.moldau.broker.quota.RequestQuotas;
import io.moldau.broker.security.acl.Access;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.security.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The partitions of a session that a fetch reads: those that may have changed. */
class ShardFetchTest {

    private static final int FOLLOWER = 2;
    private static final int WAIT_MS = 500;
    private static final int MANY = 1 << 20;
    private static final Reader REPLICA = new Reader.Replica(FOLLOWER, -1);
    private static final List<Integer> BOTH = List.of(BROKER, FOLLOWER);
    private static final FetchLimits NO_WAIT = new FetchLimits(0, 1, MANY);

    private final PartitionFixture fixture = new PartitionFixture(1);
    private final FetchSession session = new FetchSession(1, Principal.ANONYMOUS, false, false, List.of(), 0);
    private final List<Map<FetchTarget, ReadResult>> answers = new ArrayList<>();

    private void lead(int epoch, List<Integer> isr) {
        fixture.follow(ZERO, TOPIC_ID, epoch, BROKER, isr, BOTH);
    }

    private void append(TopicPartition id) {
        fixture.append(id, Batches.of(1, fixture.scheduler.clock().wallMs()), 1, 0);
        fixture.scheduler.runReady();
    }

    /** Names a partition in the session's next fetch. */
    private void move(TopicPartition id, long offset) {
        FetchTarget target =
                new FetchTarget(FetchTarget.Key.named(id.topic(), id.partition())).at(-1, offset, -1, 0, MANY);
        session.advance(List.of(target), List.of(), 0);
    }

    private void fetch(Reader reader, FetchLimits limits) {
        FetchOperation operation = new FetchOperation(
                fixture.controllerLoop,
                session,
                reader,
                limits,
                RequestQuotas.NONE,
                fixture.scheduler.background(),
                results -> {
                    results.forEach((target, result) -> {
                        session.sent(target, result);
                        result.slice().close();
                    });
                    answers.add(results);
                });
        fixture.controllerLoop.execute(() -> operation.start(fixture.partitions(), id -> null, Access.UNRESTRICTED));
        fixture.scheduler.runReady();
    }

    /** The partitions that a fetch reads. */
    private List<Integer> partitionsRead(Reader reader) {
        answers.clear();
        fetch(reader, NO_WAIT);
        return answers.get(0).keySet().stream()
                .map(target -> target.key().partition())
                .toList();
    }

    /** Reads from an offset, and returns whether the next fetch skips the partition. */
    private boolean isClean(Reader reader, long offset) {
        move(ZERO, offset);
        assertThat(partitionsRead(reader)).containsExactly(0);
        assertThat(answers.get(0).values()).extracting(ReadResult::error).containsExactly(ErrorCode.NONE);
        return isClean(reader);
    }

    private boolean isClean(Reader reader) {
        return partitionsRead(reader).isEmpty();
    }

    @Test
    void aConsumerAtTheHighWatermarkRestsUntilItMoves() {
        lead(0, List.of(BROKER));
        append(ZERO);
        assertThat(isClean(Reader.CONSUMER, 0)).as("there were records").isFalse();
        assertThat(isClean(Reader.CONSUMER, 1)).isTrue();
        append(ZERO);
        assertThat(isClean(Reader.CONSUMER)).isFalse();
    }

    @Test
    void aFollowerInSyncRestsUntilTheLogGrows() {
        lead(0, BOTH);
        assertThat(isClean(REPLICA, 0)).isTrue();
        append(ZERO);
        assertThat(isClean(REPLICA)).isFalse();
    }

    @Test
    void aFollowerReceivesAHighWatermarkThatOtherFollowersAdvanced() {
        fixture.follow(ZERO, TOPIC_ID, 0, BROKER, List.of(BROKER, FOLLOWER, 3), List.of(BROKER, FOLLOWER, 3));
        append(ZERO);
        assertThat(isClean(REPLICA, 1)).isTrue();
        fixture.fetchAs(3, ZERO, 1, -1);
        assertThat(fixture.find(ZERO).highWatermark()).isOne();
        assertThat(isClean(REPLICA)).isFalse();
        assertThat(isClean(REPLICA)).as("it has received the high watermark").isTrue();
    }

    @Test
    void aFollowerThatMayJoinTheIsrIsReadEachTime() {
        lead(0, List.of(BROKER));
        fixture.dead.add(FOLLOWER);
        assertThat(isClean(REPLICA, 0)).isFalse();
        fixture.dead.clear();
        assertThat(isClean(REPLICA, 0)).isTrue();
        assertThat(fixture.controller.open()).containsExactly(BOTH);
        fixture.controllerLoop.call(() -> fixture.controller.refuse(ErrorCode.INELIGIBLE_REPLICA));
        fixture.scheduler.runReady();
        assertThat(isClean(REPLICA)).as("the controller refused the proposal").isFalse();
    }

    @Test
    void aNewLeaderEpochOrLogStartOffsetWakesATarget() {
        lead(0, List.of(BROKER));
        append(ZERO);
        assertThat(isClean(Reader.CONSUMER, 1)).isTrue();
        lead(1, List.of(BROKER));
        assertThat(isClean(Reader.CONSUMER)).isFalse();
        assertThat(isClean(Reader.CONSUMER)).isTrue();
        fixture.on(ZERO, shard -> {
            shard.require(ZERO).log().advanceLogStartOffset(1);
            return true;
        });
        assertThat(isClean(Reader.CONSUMER)).as("as retention does").isFalse();
        assertThat(isClean(Reader.CONSUMER)).isTrue();
    }

    @Test
    void aRecreatedPartitionWakesATarget() {
        lead(0, List.of(BROKER));
        assertThat(isClean(Reader.CONSUMER, 0)).isTrue();
        fixture.stop(ZERO, -2, true);
        lead(0, List.of(BROKER));
        assertThat(isClean(Reader.CONSUMER)).isFalse();
        assertThat(isClean(Reader.CONSUMER)).isTrue();
        append(ZERO);
        assertThat(isClean(Reader.CONSUMER)).isFalse();
    }

    @Test
    void onlyChangedPartitionsAreRead() {
        fixture.lead(ZERO);
        fixture.lead(ONE);
        move(ZERO, 0);
        move(ONE, 0);
        assertThat(partitionsRead(Reader.CONSUMER)).containsExactly(0, 1);
        assertThat(partitionsRead(Reader.CONSUMER)).isEmpty();
        append(ONE);
        assertThat(partitionsRead(Reader.CONSUMER)).containsExactly(1);
    }

    @Test
    void aChangeOfARestingPartitionWakesTheWaitingFetch() {
        fixture.lead(ZERO);
        assertThat(isClean(Reader.CONSUMER, 0)).isTrue();
        answers.clear();
        fetch(Reader.CONSUMER, new FetchLimits(WAIT_MS, 1, MANY));
        assertThat(answers).isEmpty();
        assertThat(session.isBusy()).isTrue();
        append(ZERO);
        assertThat(answers).hasSize(1);
        assertThat(answers.get(0).values()).allMatch(ReadResult::hasRecords);
        assertThat(session.isBusy()).isFalse();
    }

    @Test
    void aClosedSessionWatchesNoPartitions() {
        fixture.lead(ZERO);
        fixture.lead(ONE);
        move(ZERO, 0);
        move(ONE, 0);
        fetch(Reader.CONSUMER, NO_WAIT);
        assertThat(fixture.waiters(ZERO) + fixture.waiters(ONE)).isEqualTo(2);
        session.advance(List.of(), List.of(FetchTarget.Key.named(ZERO.topic(), 0)), 0);
        fetch(Reader.CONSUMER, new FetchLimits(WAIT_MS, 1, MANY));
        assertThat(fixture.waiters(ZERO)).as("forgotten").isZero();
        fixture.controllerLoop.call(session::close);
        fixture.scheduler.runReady();
        assertThat(fixture.waiters(ONE)).as("a fetch still waits").isOne();
        fixture.scheduler.advance(WAIT_MS);
        assertThat(answers).hasSize(2);
        assertThat(fixture.waiters(ONE)).isZero();
    }
}
