package io.moldau.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.log.checkpoint.UnusedLogs;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs without a directory, logs at rest, and the start that opens neither. */
class RestingLogTest {
    private static final String SEGMENT = "topic-0/00000000000000000000.log";
    private static final String CACHE = ".moldau_resting";

    /** As release 0.11.0 writes it. */
    private static final String UNUSED_SAMPLE = "+ 1 topic-0 AAAAAAAAAAEAAAAAAAAAAg 1767225600000 14135d6a\n";

    /** As release 0.11.0 packs the log of {@link #written}. */
    private static final String PACKED_SAMPLE =
            "020012fc0980a0d5edee6680a0d5edee66d00f009c01dc0f0c020802000602000202020200040e01dc0f00d00f0e0a04000a000ada0f"
                    + "0c000cdc0f040004d40f060006d60f080008d80f1000d00f00d00f0202020000000ed00f000000000000020200000400000208000202";

    private final SimDisk disk = new SimDisk("disk");
    private LogFixture fixture = start();

    private LogFixture start() {
        var started = new LogFixture(disk).with("index.interval.bytes", 100).with("retention.ms", -1);
        started.mayRest = true;
        started.open();
        return started;
    }

    private Log restart(boolean cleanly, Runnable meanwhile) {
        if (cleanly) {
            fixture.close();
        } else {
            disk.processDied();
        }
        meanwhile.run();
        disk.recordCalls();
        fixture = start();
        return fixture.log();
    }

    /** Seven batches of one producer in two epochs, and an aborted transaction. */
    private Log written() {
        Log log = fixture.log();
        for (int i = 0; i < 7; i++) {
            fixture.append(log, Batches.of(1, 1_000 + i, 7, 0, i), i / 4);
            fixture.scheduler.runReady();
        }
        fixture.append(log, Batches.inTransaction(1, 8, 0, 0), 1);
        fixture.run(
                () -> log.appendAsCoordinator(Batches.marker(ControlRecord.Type.ABORT, 8, 0, 0), 1, fixture.nowMs()));
        return log;
    }

    private boolean rest(Log log) {
        fixture.scheduler.runReady();
        fixture.run(() -> log.setHighWatermark(log.endOffset()));
        boolean rests = fixture.onLoop(log::rest);
        fixture.scheduler.advance(10_000);
        return rests;
    }

    private void assertWritten(Log log) {
        assertThat(fixture.readAll(log, 0)).hasSize(9);
        assertThat(log.epochs().entries()).containsExactly(new EpochStart(0, 0), new EpochStart(1, 4));
        assertThat(fixture.onLoop(() -> log.abortedTransactions(new OffsetRange(0, 9))))
                .hasSize(1);
        assertThat(fixture.onLoop(() -> log.offsetForTimestamp(1_005))).isEqualTo(new TimestampedOffset(1_005, 5, 1));
        assertThat(fixture.append(log, Batches.of(1, 1_003, 7, 0, 3), 1).baseOffset())
                .as("a retry")
                .isEqualTo(3);
        assertThat(fixture.append(log, Batches.of(1, 1_007, 7, 0, 7), 1).baseOffset())
                .isEqualTo(9);
    }

    @Test
    void aLogWakesWithAllItsStateAndWithoutTheDisk() {
        Log log = written();
        assertThat(rest(log)).isTrue();
        assertThat(disk.openFiles("topic-0")).isZero();
        assertThat(HexFormat.of()
                        .formatHex(Objects.requireNonNull(log.resting()).packed()))
                .as("other bytes need another version")
                .isEqualTo(PACKED_SAMPLE);
        disk.recordCalls();

        fixture.run(log::wake);

        assertThat(disk.calls()).isEmpty();
        assertWritten(log);
    }

    @Test
    void aLogWithUncommittedRecordsOrAnOpenTransactionStaysAwake() {
        Log log = written();
        fixture.scheduler.runReady();
        assertThat(fixture.onLoop(log::rest)).isFalse();

        fixture.append(log, Batches.inTransaction(1, 9, 0, 0), 1);

        assertThat(rest(log)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStartOpensNoFileOfALogAtRest(boolean cleanly) {
        rest(written());

        Log log = restart(cleanly, () -> {});

        assertThat(disk.calls()).noneMatch(call -> call.matches("(open|read).* topic-0/.*"));
        assertWritten(log);
    }

    @Test
    void aStartWithADamagedCacheOpensTheLogAndFindsItsDeferredEpoch() throws IOException {
        rest(written());

        disk.rot(CACHE, new SplittableRandom(1));
        Log log = restart(false, () -> {});

        assertThat(disk.calls()).anyMatch(call -> call.matches("(open|read).* topic-0/.*"));
        assertWritten(log);
    }

    @Test
    void aStartFindsTheRecordsThatCameAfterTheCache() {
        Log log = written();
        rest(log);
        fixture.append(log, Batches.of(1, 2_000), 1);

        assertThat(restart(false, () -> {}).endOffset()).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStartNoticesAShortenedSegment(boolean whileRunning) {
        rest(written());
        Runnable shorten = () -> disk.put(SEGMENT, Arrays.copyOf(disk.bytes(SEGMENT), 100));
        if (whileRunning) {
            shorten.run();
        }

        restart(true, whileRunning ? () -> {} : shorten);

        assertThat(fixture.report().mayHaveLostWrites()).isTrue();
    }

    @Test
    void producersExpireDuringARest() {
        Log log = written();
        rest(log);
        assertThat(log.producerCount()).isEqualTo(2);

        fixture.scheduler.advance(25 * 3_600_000);

        assertThat(log.producerCount()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theListOfAReleaseIsRead(boolean fromAnEditor) {
        fixture.log();
        assertThat(disk.bytes(UnusedLogs.NAME)).asString(StandardCharsets.UTF_8).isEqualTo(UNUSED_SAMPLE);
        fixture.close();
        disk.put(
                UnusedLogs.NAME,
                (fromAnEditor ? "\uFEFF" + UNUSED_SAMPLE.replace("\n", "\r\n\r\n") : UNUSED_SAMPLE)
                        .getBytes(StandardCharsets.UTF_8));

        Log log = Objects.requireNonNull(start().find(LogFixture.PARTITION));

        assertThat(log.topicId()).isEqualTo(LogFixture.TOPIC_ID);
        assertThat(disk.exists("topic-0")).isFalse();
    }

    @Test
    void anOldListHidesNoLostLog() {
        rest(written());

        restart(true, () -> {
            disk.remove("topic-0");
            disk.put(UnusedLogs.NAME, UNUSED_SAMPLE.getBytes(StandardCharsets.UTF_8));
        });

        assertThat(fixture.report().mayHaveLostWrites()).isTrue();
    }

    @Test
    void aFirstRecordSetsAForeignDirectoryAside() throws IOException {
        Log log = fixture.log();
        disk.createDirectory("topic-0");
        disk.put(SEGMENT, new byte[] {1, 2, 3});

        fixture.append(log, Batches.of(1, 0));

        assertThat(disk.paths())
                .filteredOn(path -> path.contains("-stray/"))
                .map(disk::bytes)
                .containsExactly(new byte[] {1, 2, 3});
    }

    @Test
    void aStartNeedsNoRoomForASecondList() throws IOException {
        fixture.log(new TopicPartition("topic", 1));
        fixture.log();
        fixture.close();
        var kept = UnusedLogs.read(disk).stream().skip(1).toList();
        disk.limitSpace(0);

        new UnusedLogs(disk).begin(kept);

        assertThat(disk.bytes(UnusedLogs.NAME)).asString(StandardCharsets.UTF_8).isEqualTo(UNUSED_SAMPLE);
        assertThat(disk.paths()).doesNotContain(UnusedLogs.NAME + ".tmp");
    }

    @Test
    void aStopRemovesACacheThatDoesNotFit() {
        rest(written());
        disk.fail(SimDisk.Operation.WRITE, CACHE);

        fixture.close();

        assertThat(disk.paths()).doesNotContain(CACHE + ".tmp");
    }

    @Test
    void aRestKeepsTheBatchesOfARaisedProducerEpoch() {
        Log log = written();
        fixture.append(log, Batches.of(1, 2_000, 7, 1, 0), 1);
        assertThat(rest(log)).isTrue();

        assertThat(fixture.append(log, Batches.of(1, 2_000, 7, 1, 0), 1).baseOffset())
                .as("a retry")
                .isEqualTo(9);
    }
}
