package io.moldau.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.checkpoint.OffsetCheckpoint;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.runtime.BrokenStateException;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Records that replace truncated ones are not trusted because the truncated ones were durable. */
class TruncationTest {
    private static final long CHECKPOINT_MS = 6_000;

    private final SimDisk disk = new SimDisk("memory");
    private final LogFixture fixture =
            new LogFixture(disk).with("segment.bytes", 500).with("segment.index.bytes", 500);

    /** A log of 40 durable records, with the recovery point on disk. */
    private Log durableLog() throws IOException {
        fixture.open();
        Log log = fixture.log();
        for (int i = 0; i < 40; i++) {
            fixture.append(log, Batches.of(1, 1_000));
        }
        fixture.run(log::flush);
        fixture.scheduler.advance(CHECKPOINT_MS);
        assertThat(onDisk(OffsetCheckpoint.RECOVERY_POINTS)).isEqualTo(40);
        return log;
    }

    private long onDisk(String checkpoint) throws IOException {
        return OffsetCheckpoint.load(disk, checkpoint).get(LogFixture.PARTITION, -1);
    }

    private int follow(Log log, long offset) {
        RecordBatch batch = Batches.of(1, 2_000);
        batch.setBaseOffset(offset);
        batch.setPartitionLeaderEpoch(1);
        ByteBuffer bytes = batch.buffer();
        return fixture.onLoop(() -> log.appendAsFollower(bytes, fixture.nowMs()));
    }

    @Test
    void isDurableBeforeAFollowerAppends() throws IOException {
        Log log = durableLog();
        fixture.run(() -> log.dir().cleanerOffsets().set(LogFixture.PARTITION, 15));
        fixture.run(() -> log.dir().highWatermarks().set(LogFixture.PARTITION, 20));
        fixture.run(() -> log.truncateTo(10, fixture.nowMs()));
        assertThat(follow(log, 10)).isZero();
        assertThat(log.endOffset()).isEqualTo(10);
        fixture.scheduler.runReady();
        assertThat(onDisk(OffsetCheckpoint.RECOVERY_POINTS)).isEqualTo(10);
        assertThat(onDisk(OffsetCheckpoint.CLEANER_OFFSETS)).isEqualTo(10);
        assertThat(onDisk(OffsetCheckpoint.HIGH_WATERMARKS)).isEqualTo(10);
        assertThat(follow(log, 10)).isPositive();
        assertThat(log.endOffset()).isEqualTo(11);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void anEmptyLogThatHasRestartedKeepsItsTopicIdInACrash(long seed) throws IOException {
        fixture.open();
        Log log = fixture.log();
        fixture.run(() -> log.truncateFullyAndStartAt(60, fixture.nowMs()));
        fixture.scheduler.runReady();

        disk.crash(new SplittableRandom(seed));
        LogFixture next = new LogFixture(disk);
        next.open();

        assertThat(next.log().endOffset()).isEqualTo(60);
        assertThat(next.log().topicId()).isEqualTo(LogFixture.TOPIC_ID);
    }

    @Test
    void recordsThatWereNeverForcedAreCheckedAfterACrash() throws IOException {
        Log log = durableLog();
        fixture.run(() -> log.truncateTo(10, fixture.nowMs()));
        fixture.scheduler.runReady();
        for (long offset = log.endOffset(); offset < 40; offset++) {
            follow(log, offset);
        }
        Map<String, byte[]> lost = new HashMap<>();
        for (String path : disk.paths()) {
            if (path.endsWith(".log") && path.compareTo("topic-0/%020d".formatted(10)) > 0) {
                lost.put(path, new byte[disk.bytes(path).length]);
            }
        }
        assertThat(lost).hasSizeGreaterThan(2);
        disk.crash(new SplittableRandom(1));
        // After some crashes, files have their length but not their content.
        lost.forEach(disk::put);
        LogFixture next = new LogFixture(disk);
        next.open();
        Log again = next.log();
        assertThat(again.endOffset()).isLessThan(15);
        assertThat(next.readAll(again, 0)).hasSize((int) again.endOffset());
    }

    /** After a crash, truncated records may be back in place of records that were replicated later. */
    @Test
    void theHighWatermarkIsNotAboveTheRecoveryPointAfterACrash() throws IOException {
        Log log = durableLog();
        fixture.run(() -> log.truncateTo(10, fixture.nowMs()));
        fixture.scheduler.runReady();
        for (long offset = log.endOffset(); offset < 40; offset++) {
            follow(log, offset);
        }
        fixture.run(() -> log.setHighWatermark(40));
        fixture.scheduler.advance(CHECKPOINT_MS);
        assertThat(onDisk(OffsetCheckpoint.HIGH_WATERMARKS)).isEqualTo(40);
        long forced = onDisk(OffsetCheckpoint.RECOVERY_POINTS);
        assertThat(forced).isLessThan(40);

        disk.crash(new SplittableRandom(1));
        LogFixture next = new LogFixture(disk);
        next.bootId = "second boot";
        next.open();

        assertThat(next.log().highWatermark()).isEqualTo(forced);
    }

    /** Records that were never forced may be on disk all the same, and come back after a crash. */
    @Test
    void unforcedRecordsAreTruncatedDurablyBeforeAFollowerAppends() throws IOException {
        Log log = durableLog();
        fixture.append(log, Batches.of(1, 1_000));
        disk.recordCalls();
        fixture.run(() -> log.truncateTo(40, fixture.nowMs()));
        assertThat(follow(log, 40)).isZero();

        fixture.scheduler.runReady();

        assertThat(disk.calls())
                .anyMatch(call -> call.startsWith("force topic-0/") && call.endsWith(".log"))
                .contains("sync topic-0")
                .noneMatch(call -> call.contains(OffsetCheckpoint.RECOVERY_POINTS));
        assertThat(follow(log, 40)).isPositive();
    }

    @Test
    void aFullTruncationIsDurableBeforeAFollowerAppends() throws IOException {
        Log log = durableLog();
        fixture.run(() -> log.truncateFullyAndStartAt(5, fixture.nowMs()));
        assertThat(follow(log, 5)).isZero();
        fixture.scheduler.runReady();
        assertThat(onDisk(OffsetCheckpoint.RECOVERY_POINTS)).isEqualTo(5);
        assertThat(follow(log, 5)).isPositive();
    }

    @Test
    void aTruncationBelowTheLogStartLowersIt() throws IOException {
        Log log = durableLog();
        fixture.run(() -> {
            log.setHighWatermark(38);
            log.advanceLogStartOffset(38);
            log.truncateTo(35, fixture.nowMs());
        });
        fixture.scheduler.runReady();
        assertThat(follow(log, 35)).isPositive();
        fixture.close();
        fixture.open();
        assertThat(fixture.log().logStartOffset()).isEqualTo(35);
        assertThat(fixture.log().endOffset()).isEqualTo(36);
    }

    @Test
    void replacingARecordWithoutATruncationFailsAnAssertion() throws IOException {
        Log log = durableLog();
        ByteBuffer atZero = Batches.of(1, 2_000).buffer();

        fixture.run(() -> assertThatThrownBy(() ->
                        log.tier().state().append(atZero, false, log.config().segments(), 0))
                .isInstanceOf(BrokenStateException.class)
                .hasStackTraceContaining("no offset is used twice (40 > 0)"));
    }

    @Test
    void aRestartBelowTheOrderedStartFailsAnAssertion() throws IOException {
        Log log = durableLog();

        fixture.run(() -> assertThatThrownBy(
                        () -> log.tier().state().restartAt(5, 6, log.config().segments(), 0))
                .isInstanceOf(BrokenStateException.class)
                .hasMessage(LogFixture.PARTITION + ": assertion failed: no deleted record is served (6 > 5)"));
    }
}
