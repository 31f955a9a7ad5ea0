package io.moldau.broker.partition;

import static io.moldau.broker.partition.PartitionFixture.BROKER;
import static io.moldau.broker.partition.PartitionFixture.TOPIC_ID;
import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.Batches;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A transaction begins in a partition only after the coordinator has confirmed it (KIP-890). */
class VerificationGuardTest {
    private static final long PRODUCER = 7;

    private final PartitionFixture fixture = new PartitionFixture(1);
    private final Deque<Consumer<ErrorCode>> asked = new ArrayDeque<>();
    private final List<AppendReply> replies = new ArrayList<>();

    @BeforeEach
    void lead() {
        fixture.lead(ZERO);
    }

    private void send(RecordBatch batch) {
        send(batch, (id, epoch, answered) -> asked.add(answered));
    }

    private void send(RecordBatch batch, TransactionCheck check) {
        fixture.on(ZERO, shard -> {
            ByteBuffer bytes = PartitionFixture.bytes(batch);
            Runnable reuse = () -> {
                for (int i = bytes.position(); i < bytes.limit(); i++) {
                    bytes.put(i, (byte) 0);
                }
            };
            shard.require(ZERO).appends().append(bytes, (short) 1, 0, check, reuse, replies::add);
            return true;
        });
    }

    private void sendInTransaction(int sequence) {
        send(Batches.inTransaction(1, PRODUCER, 0, sequence));
    }

    private void answer(ErrorCode error) {
        asked.remove().accept(error);
        fixture.scheduler.runReady();
    }

    private void end(ControlRecord.Type type) {
        end(0, type);
    }

    private void end(int epoch, ControlRecord.Type type) {
        var end = new TransactionMarker(PRODUCER, (short) epoch, false, new ControlRecord(type, 1));
        fixture.on(ZERO, shard -> {
            shard.require(ZERO).appends().endTransaction(end, 0, reply -> {});
            return true;
        });
    }

    private List<ErrorCode> errors() {
        List<ErrorCode> errors = replies.stream().map(AppendReply::error).toList();
        replies.clear();
        return errors;
    }

    /** Behind the marker they would wait for another one, which may never come. */
    @Test
    void offsetsVerifiedBeforeTheTransactionEndedAreRefused() {
        List<ErrorCode> verified = new ArrayList<>();
        fixture.on(ZERO, shard -> {
            shard.require(ZERO)
                    .appends()
                    .verifyOffsets(PRODUCER, (short) 0, (id, epoch, answered) -> asked.add(answered), verified::add);
            return true;
        });
        end(ControlRecord.Type.COMMIT);
        answer(ErrorCode.NONE);
        assertThat(verified).containsExactly(ErrorCode.INVALID_TXN_STATE);
    }

    @Test
    void laterBatchesWaitForTheVerificationOfTheFirst() {
        sendInTransaction(0);
        sendInTransaction(1);
        assertThat(replies).isEmpty();
        assertThat(asked).hasSize(1);
        answer(ErrorCode.NONE);
        assertThat(replies).extracting(AppendReply::baseOffset).containsExactly(0L, 1L);
        sendInTransaction(2);
        assertThat(replies).hasSize(3);
        end(ControlRecord.Type.COMMIT);
        sendInTransaction(3);
        assertThat(asked).as("another transaction").hasSize(1);
    }

    @Test
    void batchesOutsideOfTransactionsAreNotVerified() {
        send(Batches.of(1, 1_000));
        send(Batches.of(1, 1_000, PRODUCER, 0, 0));
        assertThat(errors()).containsExactly(ErrorCode.NONE, ErrorCode.NONE);
        assertThat(asked).isEmpty();
    }

    @Test
    void aDelayedBatchBeginsNoTransaction() {
        sendInTransaction(0);
        answer(ErrorCode.INVALID_TXN_STATE);
        assertThat(errors()).containsExactly(ErrorCode.INVALID_TXN_STATE);
        assertThat(fixture.find(ZERO).log().endOffset()).isZero();
    }

    /** That marker ends the transaction of the epoch before, whichever protocol the held batch has. */
    @Test
    void aMarkerWithTheNextEpochLeavesThatEpochsVerificationValid() {
        send(Batches.inTransaction(1, PRODUCER, 1, 0));
        var end = new TransactionMarker(PRODUCER, (short) 1, true, new ControlRecord(ControlRecord.Type.COMMIT, 1));
        fixture.on(ZERO, shard -> {
            shard.require(ZERO).appends().endTransaction(end, 0, reply -> {});
            return true;
        });
        answer(ErrorCode.NONE);
        assertThat(errors()).containsExactly(ErrorCode.NONE);
    }

    @Test
    void aMarkerInvalidatesAVerificationUnderWay() {
        sendInTransaction(0);
        end(ControlRecord.Type.ABORT);
        answer(ErrorCode.NONE);
        assertThat(errors()).containsExactly(ErrorCode.INVALID_TXN_STATE);
        assertThat(fixture.find(ZERO).log().endOffset()).isEqualTo(1);
    }

    /**
     * The marker of a transaction has the epoch of the next one, whose first batch may overtake it (KIP-890, part two).
     */
    @Test
    void aBatchOfTheNextEpochWaitsForTheMarkerAndIsNotOutdatedByIt() {
        TransactionCheck check = new TransactionCheck() {
            @Override
            public void verify(long producerId, short epoch, Consumer<ErrorCode> answered) {
                asked.add(answered);
            }

            @Override
            public boolean hasEpochPerTransaction() {
                return true;
            }
        };
        send(Batches.inTransaction(1, PRODUCER, 0, 0), check);
        answer(ErrorCode.NONE);
        send(Batches.inTransaction(1, PRODUCER, 1, 0), check);
        assertThat(replies).as("it is not part of the open transaction").hasSize(1);
        end(1, ControlRecord.Type.COMMIT);
        answer(ErrorCode.NONE);
        assertThat(errors()).containsExactly(ErrorCode.NONE, ErrorCode.NONE);
        send(Batches.inTransaction(1, PRODUCER, 0, 1), check);
        answer(ErrorCode.NONE);
        assertThat(errors()).as("late").containsExactly(ErrorCode.INVALID_PRODUCER_EPOCH);
    }

    private void appoint(int epoch, int leader) {
        List<Integer> replicas = List.of(BROKER, BROKER + 1);
        assertThat(fixture.follow(ZERO, TOPIC_ID, epoch, leader, List.of(leader), replicas))
                .isEqualTo(ErrorCode.NONE);
    }

    /** The other leader may have received the marker that ends the transaction: no other marker would come. */
    @Test
    void aBatchThatWaitsWhileAnotherBrokerLeadsBeginsNoTransaction() {
        sendInTransaction(0);
        appoint(1, BROKER + 1);
        assertThat(errors()).containsExactly(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        appoint(2, BROKER);
        answer(ErrorCode.NONE);
        assertThat(replies).isEmpty();
        assertThat(fixture.find(ZERO).log().endOffset()).isZero();

        sendInTransaction(1);
        assertThat(errors()).as("the first batch is missing").containsExactly(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
        sendInTransaction(0);
        answer(ErrorCode.NONE);
        assertThat(errors()).containsExactly(ErrorCode.NONE);
    }

    /** The coordinator's refusal of a fenced producer would otherwise end its successor, too. */
    @Test
    void eachProducerEpochIsVerifiedByItself() {
        send(Batches.inTransaction(1, PRODUCER, 0, 5));
        send(Batches.inTransaction(1, PRODUCER, 1, 0));
        answer(ErrorCode.INVALID_PRODUCER_EPOCH);
        answer(ErrorCode.NONE);
        assertThat(errors()).containsExactly(ErrorCode.INVALID_PRODUCER_EPOCH, ErrorCode.NONE);
    }

    @Test
    void aDelayedBatchDoesNotBlockTheNextTransaction() {
        sendInTransaction(0);
        answer(ErrorCode.NONE);
        sendInTransaction(1);
        end(ControlRecord.Type.COMMIT);
        sendInTransaction(0);
        answer(ErrorCode.INVALID_TXN_STATE);
        replies.clear();
        sendInTransaction(2);
        answer(ErrorCode.NONE);
        assertThat(errors()).containsExactly(ErrorCode.NONE);
    }

    @Test
    void noBatchOvertakesARefusedOne() {
        sendInTransaction(0);
        answer(ErrorCode.NOT_ENOUGH_REPLICAS);
        sendInTransaction(1);
        assertThat(errors()).containsExactly(ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
        sendInTransaction(0);
        answer(ErrorCode.NONE);
        sendInTransaction(1);
        assertThat(errors()).containsExactly(ErrorCode.NONE, ErrorCode.NONE);
    }
}
