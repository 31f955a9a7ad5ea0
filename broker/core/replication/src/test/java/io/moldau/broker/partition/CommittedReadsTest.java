package io.moldau.broker.partition;

import static io.moldau.broker.partition.PartitionFixture.BROKER;
import static io.moldau.broker.partition.PartitionFixture.TOPIC_ID;
import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.Batches;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.ControlRecord;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Readers of committed records (KIP-98). */
class CommittedReadsTest {
    private static final int FOLLOWER = 2;
    private static final long PRODUCER = 7;
    private static final Reader COMMITTED = new Reader.Consumer("", true, true);

    private final PartitionFixture fixture = new PartitionFixture(1);

    private void lead(Integer... inSync) {
        fixture.follow(ZERO, TOPIC_ID, 1, BROKER, List.of(inSync), List.of(BROKER, FOLLOWER));
    }

    private void write(int sequence) {
        assertThat(fixture.append(ZERO, Batches.inTransaction(1, PRODUCER, 0, sequence), 1, 0))
                .allMatch(AppendReply::isInLog);
    }

    private List<ErrorCode> end(ControlRecord.Type type) {
        return end(new TransactionMarker(PRODUCER, (short) 0, false, new ControlRecord(type, 1)));
    }

    private List<ErrorCode> end(TransactionMarker end) {
        List<ErrorCode> replies = new ArrayList<>();
        fixture.on(ZERO, shard -> {
            shard.require(ZERO).appends().endTransaction(end, 1_000, reply -> replies.add(reply.error()));
            return true;
        });
        return replies;
    }

    private ReadResult read(Reader reader, long offset) {
        ReadResult result = fixture.on(
                ZERO,
                shard -> shard.require(ZERO)
                        .reads()
                        .read(new ReadRequest(reader, offset, -1, -1, -1, 1 << 20, true, true, -1)));
        result.slice().close();
        return result;
    }

    /** How often a fetch that waits from now on is woken. */
    private List<Reader> wakeUps(Reader reader) {
        List<Reader> woken = new ArrayList<>();
        fixture.on(ZERO, shard -> {
            shard.require(ZERO).waiters(reader).add(() -> woken.add(reader));
            return true;
        });
        return woken;
    }

    private long latest(Reader reader) {
        return fixture.on(ZERO, shard -> shard.require(ZERO).reads().findOffset(reader, -1, -1))
                .offset();
    }

    @Test
    void returnNothingOfAnOpenTransactionAndTheListOfAbortedOnes() {
        lead(BROKER);
        fixture.append(ZERO, Batches.of(1, 1_000), 1, 0);
        write(0);
        ReadResult open = read(COMMITTED, 0);
        assertThat(open.highWatermark()).isEqualTo(2);
        assertThat(open.lastStableOffset()).isEqualTo(1);
        assertThat(open.slice().sizeInBytes())
                .isLessThan(read(Reader.CONSUMER, 0).slice().sizeInBytes());
        assertThat(read(COMMITTED, 1).hasRecords()).isFalse();
        assertThat(read(Reader.CONSUMER, 0).lastStableOffset()).isEqualTo(1);
        assertThat(latest(Reader.COMMITTED_CONSUMER)).isEqualTo(1);
        assertThat(latest(Reader.CONSUMER)).isEqualTo(2);

        assertThat(end(ControlRecord.Type.ABORT)).containsExactly(ErrorCode.NONE);
        ReadResult aborted = read(COMMITTED, 0);
        assertThat(aborted.lastStableOffset()).isEqualTo(3);
        assertThat(aborted.aborted()).containsExactly(new AbortedTransaction(PRODUCER, 1, 2, 3));
        assertThat(read(Reader.CONSUMER, 0).aborted()).isEmpty();
        assertThat(latest(Reader.COMMITTED_CONSUMER)).isEqualTo(3);
    }

    /** KIP-1228: its epoch is the one that the next transaction has. */
    @Test
    void aLateCopyOfAMarkerLeavesTheNextTransactionOpen() {
        lead(BROKER);
        write(0);
        var end = new TransactionMarker(PRODUCER, (short) 1, true, new ControlRecord(ControlRecord.Type.COMMIT, 1));
        assertThat(end(end)).containsExactly(ErrorCode.NONE);
        assertThat(end(end)).as("sent again, as its answer was lost").containsExactly(ErrorCode.NONE);
        fixture.append(ZERO, Batches.inTransaction(1, PRODUCER, 1, 0), 1, 0);
        assertThat(end(end)).containsExactly(ErrorCode.INVALID_PRODUCER_EPOCH);
        assertThat(latest(Reader.COMMITTED_CONSUMER)).isEqualTo(3);
        assertThat(latest(Reader.CONSUMER)).isEqualTo(4);
    }

    @Test
    void areWokenWhenTheLastStableOffsetMoves() {
        lead(BROKER, FOLLOWER);
        write(0);
        fixture.fetchAs(FOLLOWER, ZERO, 1, 1);
        List<Reader> committed = wakeUps(COMMITTED);
        List<Reader> all = wakeUps(Reader.CONSUMER);
        write(1);
        fixture.fetchAs(FOLLOWER, ZERO, 2, 1);
        assertThat(all).hasSize(1);
        assertThat(committed).isEmpty();
        List<ErrorCode> replies = end(ControlRecord.Type.COMMIT);
        assertThat(replies).isEmpty();
        assertThat(committed).isEmpty();
        fixture.fetchAs(FOLLOWER, ZERO, 3, 1);
        assertThat(replies).containsExactly(ErrorCode.NONE);
        assertThat(committed).hasSize(1);
    }

    @Test
    void areWokenByRecordsOutsideOfTransactions() {
        lead(BROKER);
        List<Reader> committed = wakeUps(COMMITTED);
        fixture.append(ZERO, Batches.of(1, 1_000), 1, 0);
        assertThat(committed).hasSize(1);
    }

    @Test
    void areServedByFollowersAsWell() {
        lead(BROKER);
        write(0);
        end(ControlRecord.Type.ABORT);
        write(1);
        fixture.follow(ZERO, TOPIC_ID, 2, FOLLOWER, List.of(FOLLOWER), List.of(BROKER, FOLLOWER));
        ReadResult result = read(COMMITTED, 0);
        assertThat(result.error()).isEqualTo(ErrorCode.NONE);
        assertThat(result.lastStableOffset()).isEqualTo(2);
        assertThat(result.aborted()).containsExactly(new AbortedTransaction(PRODUCER, 0, 1, 2));
    }

    @Test
    void aMarkerWaitsForEveryReplicaAndForALeader() {
        fixture.with("min.insync.replicas", 2);
        lead(BROKER);
        assertThat(end(ControlRecord.Type.COMMIT)).containsExactly(ErrorCode.NOT_ENOUGH_REPLICAS);
        fixture.follow(ZERO, TOPIC_ID, 2, FOLLOWER, List.of(FOLLOWER), List.of(BROKER, FOLLOWER));
        assertThat(end(ControlRecord.Type.COMMIT)).containsExactly(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
}
