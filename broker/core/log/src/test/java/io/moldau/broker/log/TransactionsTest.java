package io.moldau.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.producer.ActiveProducer;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The last stable offset and the aborted transactions, also after restarts, truncations and damage. */
class TransactionsTest {
    private static final String FIRST_INDEX = "topic-0/00000000000000000000.txnindex";

    private final SimDisk disk = new SimDisk("memory");
    private final LogFixture fixture = new LogFixture(disk);

    private Log open() {
        fixture.open();
        return fixture.log();
    }

    private void write(Log log, RecordBatch batch) {
        fixture.append(log, batch);
    }

    private void end(Log log, ControlRecord.Type type, long producerId) {
        end(log, Batches.marker(type, producerId, 0, 1));
    }

    private void end(Log log, RecordBatch marker) {
        fixture.onLoop(() -> log.appendAsCoordinator(marker, 0, fixture.nowMs()));
    }

    private void replicateAll(Log log) {
        fixture.run(() -> log.setHighWatermark(log.endOffset()));
    }

    private long stable(Log log) {
        return fixture.onLoop(log::lastStableOffset);
    }

    /** The aborted transactions for a fetch from {@code offset} up to the last stable offset. */
    private List<AbortedTransaction> aborted(Log log, long offset) {
        return fixture.onLoop(() -> {
            try (LogSlice slice = log.read(offset, 1 << 20, log.lastStableOffset(), true)) {
                return log.abortedTransactions(offset, slice);
            }
        });
    }

    /** Producer 7 aborts offsets 1 and 2, while the transaction of producer 8 is open from 3 on. */
    private Log withOneAbortedAndOneOpen() {
        Log log = open();
        write(log, Batches.of(1, 1_000));
        write(log, Batches.inTransaction(2, 7, 0, 0));
        write(log, Batches.inTransaction(1, 8, 0, 0));
        end(log, ControlRecord.Type.ABORT, 7);
        write(log, Batches.of(1, 1_000));
        replicateAll(log);
        return log;
    }

    private static final AbortedTransaction ABORTED = new AbortedTransaction(7, 1, 4, 3);

    private void assertOneAbortedAndOneOpen(Log log) {
        assertThat(stable(log)).isEqualTo(3);
        assertThat(aborted(log, 0)).containsExactly(ABORTED);
        end(log, ControlRecord.Type.COMMIT, 8);
        replicateAll(log);
        assertThat(stable(log)).isEqualTo(log.endOffset());
        assertThat(aborted(log, 0)).containsExactly(ABORTED);
        assertThat(aborted(log, 5)).isEmpty();
    }

    @Test
    void anOpenTransactionHoldsBackTheLastStableOffset() {
        Log log = open();
        write(log, Batches.of(1, 1_000));
        write(log, Batches.inTransaction(2, 7, 0, 0));
        write(log, Batches.of(1, 1_000));
        assertThat(stable(log)).isZero();
        replicateAll(log);
        assertThat(stable(log)).isEqualTo(1);
        end(log, ControlRecord.Type.COMMIT, 7);
        assertThat(stable(log)).as("the marker may still be lost").isEqualTo(1);
        replicateAll(log);
        assertThat(stable(log)).isEqualTo(5);
        assertThat(aborted(log, 0)).isEmpty();
        assertThat(disk.paths()).doesNotContain(FIRST_INDEX);
    }

    @Test
    void theIndexHasKafkasFormat() throws IOException {
        Log log = withOneAbortedAndOneOpen();
        ByteBuffer expected = ByteBuffer.allocate(34)
                .putShort((short) 0)
                .putLong(7)
                .putLong(1)
                .putLong(4)
                .putLong(3);
        assertThat(disk.bytes(FIRST_INDEX)).isEqualTo(expected.array());
        assertOneAbortedAndOneOpen(log);
    }

    @Test
    void surviveACleanRestart() {
        withOneAbortedAndOneOpen();
        fixture.close();
        assertOneAbortedAndOneOpen(open());
    }

    @Test
    void surviveAKill() {
        withOneAbortedAndOneOpen();
        disk.processDied();
        Log again = open();
        replicateAll(again);
        assertOneAbortedAndOneOpen(again);
    }

    @Test
    void surviveACrashIfTheyWereFlushed() {
        Log log = withOneAbortedAndOneOpen();
        fixture.run(log::flush);
        fixture.scheduler.runReady();
        disk.crash(new SplittableRandom(1));
        Log again = open();
        replicateAll(again);
        assertOneAbortedAndOneOpen(again);
    }

    @Test
    void areTheSameOnAFollower() {
        Log leader = withOneAbortedAndOneOpen();
        ByteBuffer all = LogFixture.bytes(fixture.onLoop(() -> leader.read(0, 1 << 20, Long.MAX_VALUE, true)));
        var follower = new LogFixture(new SimDisk("other"));
        follower.open();
        Log copy = follower.log();
        follower.onLoop(() -> copy.appendAsFollower(all, follower.nowMs()));
        follower.run(() -> copy.setHighWatermark(copy.endOffset()));
        assertThat(follower.onLoop(copy::lastStableOffset)).isEqualTo(3);
        assertThat(follower.onLoop(
                        () -> copy.abortedTransactions(0, copy.read(0, 1 << 20, copy.lastStableOffset(), true))))
                .containsExactly(ABORTED);
    }

    @Test
    void aDamagedIndexIsRebuilt() throws IOException {
        withOneAbortedAndOneOpen();
        fixture.close();
        byte[] good = disk.bytes(FIRST_INDEX);
        for (int size : new int[] {33, 34}) {
            byte[] bad = new byte[size];
            Arrays.fill(bad, (byte) 1);
            disk.put(FIRST_INDEX, bad);
            open();
            assertThat(disk.bytes(FIRST_INDEX)).isEqualTo(good);
            fixture.close();
        }
    }

    @Test
    void theIndexIsRebuiltForLogsOfAVersionWithoutOne() throws IOException {
        Log log = withOneAbortedAndOneOpen();
        fixture.run(() -> log.dir().cleanerOffsets().set(LogFixture.PARTITION, 2));
        fixture.close();
        disk.delete(FIRST_INDEX);
        disk.delete(LogDir.TRANSACTIONS_NAME);
        Log again = open();
        assertOneAbortedAndOneOpen(again);
        assertThat(again.dir().cleanerOffsets().get(LogFixture.PARTITION, -1)).isZero();
        fixture.close();
        assertThat(open().dir().lacksTransactions()).as("once is enough").isFalse();
    }

    @Test
    void transactionsSpanSegments() {
        fixture.with("segment.bytes", 150).with("segment.index.bytes", 500);
        Log log = open();
        for (int i = 0; i < 5; i++) {
            write(log, Batches.inTransaction(1, 7, 0, i));
            write(log, Batches.of(1, 1_000));
        }
        end(log, ControlRecord.Type.ABORT, 7);
        write(log, Batches.inTransaction(1, 7, 0, 5));
        end(log, ControlRecord.Type.ABORT, 7);
        replicateAll(log);
        assertThat(fixture.segmentCount(log)).isGreaterThan(4);
        var first = new AbortedTransaction(7, 0, 10, 11);
        var second = new AbortedTransaction(7, 11, 12, 13);
        assertThat(aborted(log, 0)).containsExactly(first);
        assertThat(aborted(log, 9)).containsExactly(first);
        assertThat(aborted(log, 11)).containsExactly(second);
        fixture.run(() -> log.truncateTo(12, fixture.nowMs()));
        assertThat(stable(log)).as("its marker is gone").isEqualTo(11);
        assertThat(aborted(log, 0)).containsExactly(first);
        fixture.run(() -> log.truncateTo(10, fixture.nowMs()));
        assertThat(stable(log)).isZero();
        end(log, ControlRecord.Type.COMMIT, 7);
        replicateAll(log);
        assertThat(stable(log)).isEqualTo(11);
        assertThat(aborted(log, 0)).isEmpty();
    }

    @Test
    void theLastStableOffsetIsNotBelowTheLogStart() {
        Log log = open();
        write(log, Batches.inTransaction(3, 7, 0, 0));
        write(log, Batches.of(1, 1_000));
        replicateAll(log);
        fixture.run(() -> log.advanceLogStartOffset(2));
        assertThat(stable(log)).isEqualTo(2);
        end(log, ControlRecord.Type.ABORT, 7);
        replicateAll(log);
        assertThat(stable(log)).isEqualTo(5);
        assertThat(aborted(log, 2)).containsExactly(new AbortedTransaction(7, 0, 4, 5));
    }

    @Test
    void aMarkerBelowTheLogStartEndsItsTransactionAfterAKill() {
        fixture.with("segment.bytes", 300);
        Log log = open();
        write(log, Batches.inTransaction(1, 7, 0, 0));
        while (fixture.segmentCount(log) == 1) {
            write(log, Batches.of(1, 1_000));
        }
        end(log, ControlRecord.Type.COMMIT, 7);
        write(log, Batches.of(1, 1_000));
        replicateAll(log);
        fixture.run(() -> log.advanceLogStartOffset(log.endOffset() - 1));
        disk.processDied();

        Log again = open();
        replicateAll(again);
        assertThat(stable(again)).isEqualTo(again.endOffset());
    }

    @Test
    void aLargeIndexIsSearchedWhereTheReaderIs() {
        Log log = open();
        for (int i = 0; i < 500; i++) {
            write(log, Batches.inTransaction(1, 7, 0, i));
            end(log, ControlRecord.Type.ABORT, 7);
        }
        replicateAll(log);
        assertThat(aborted(log, 998)).containsExactly(new AbortedTransaction(7, 998, 999, 1_000));
        assertThat(aborted(log, 0)).hasSize(500);
        List<AbortedTransaction> near = fixture.onLoop(() -> {
            try (LogSlice slice = log.read(200, 100, log.lastStableOffset(), true)) {
                return log.abortedTransactions(200, slice);
            }
        });
        assertThat(near).hasSizeBetween(1, 100).first().isEqualTo(new AbortedTransaction(7, 200, 201, 202));
    }

    private void assertRefused(Runnable append, ErrorCode error) {
        assertThatThrownBy(append::run)
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.error()).isEqualTo(error));
    }

    @Test
    void oldEpochsOfProducersAndCoordinatorsAreRefused() {
        Log log = open();
        write(log, Batches.inTransaction(1, 7, 3, 0));
        assertRefused(() -> write(log, Batches.of(1, 1_000, 7, 3, 1)), ErrorCode.INVALID_TXN_STATE);
        assertRefused(
                () -> end(log, Batches.marker(ControlRecord.Type.ABORT, 7, 2, 1)), ErrorCode.INVALID_PRODUCER_EPOCH);
        end(log, Batches.marker(ControlRecord.Type.ABORT, 7, 4, 5));
        assertRefused(() -> write(log, Batches.inTransaction(1, 7, 3, 1)), ErrorCode.INVALID_PRODUCER_EPOCH);
        assertRefused(
                () -> end(log, Batches.marker(ControlRecord.Type.ABORT, 7, 4, 4)),
                ErrorCode.TRANSACTION_COORDINATOR_FENCED);
        assertThat(log.endOffset()).isEqualTo(2);
        assertThat(log.producers().describe())
                .containsExactly(new ActiveProducer(7, (short) 4, -1, -1, 0, 1_000, 5, -1));
        fixture.close();
        Log again = open();
        assertRefused(
                () -> end(again, Batches.marker(ControlRecord.Type.ABORT, 7, 4, 4)),
                ErrorCode.TRANSACTION_COORDINATOR_FENCED);
    }

    @Test
    void aProducerInATransactionIsNotForgotten() {
        fixture.maxProducers = 2;
        Log log = open();
        write(log, Batches.inTransaction(1, 7, 0, 0));
        for (int producer = 10; producer < 14; producer++) {
            write(log, Batches.of(1, 1_000, producer, 0, 0));
        }
        fixture.scheduler.advance(3 * 86_400_000L);
        replicateAll(log);
        assertThat(log.producers().describe()).hasSize(1);
        assertThat(stable(log)).isZero();
        end(log, ControlRecord.Type.COMMIT, 7);
        replicateAll(log);
        assertThat(stable(log)).isEqualTo(6);
    }

    @Test
    void groupOffsetsHaveNoSequenceNumber() {
        Log log = open();
        for (int i = 0; i < 3; i++) {
            RecordBatch offsets = Batches.inTransaction(1, 7, 0, 0);
            assertThat(fixture.onLoop(() -> log.appendAsCoordinator(offsets, 0, fixture.nowMs()))
                            .duplicate())
                    .isFalse();
        }
        assertThat(log.endOffset()).isEqualTo(3);
    }

    @Test
    void aTruncatedTransactionHoldsNothingBack() {
        Log log = withOneAbortedAndOneOpen();

        fixture.run(() -> log.truncateTo(1, fixture.nowMs()));
        write(log, Batches.of(5, 1_000));
        replicateAll(log);

        assertThat(stable(log)).isEqualTo(6);
        assertThat(aborted(log, 0)).isEmpty();
    }

    @Test
    void aTruncationRebuildsADamagedIndex() {
        Log log = open();
        for (int i = 0; i < 5; i++) {
            write(log, Batches.inTransaction(1, 7, 0, i));
            end(log, ControlRecord.Type.ABORT, 7);
        }
        fixture.run(log::closeIdleFiles);
        disk.put(FIRST_INDEX, new byte[5 * 34]);
        fixture.run(() -> log.truncateTo(6, fixture.nowMs()));
        replicateAll(log);
        assertThat(fixture.readAll(log, 0)).hasSize(6);
        assertThat(aborted(log, 0)).hasSize(3);
    }
}
