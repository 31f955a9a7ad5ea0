package io.moldau.broker.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.record.CompressionType;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The files beside the segments may be missing, empty or short at a start: readers get what they got before. */
class DerivedFilesTest {
    private static final String COUNTS = "topic-0/moldau-abort-counts";
    private static final String FIRST = "topic-0/00000000000000000000";

    private final SimDisk disk = new SimDisk("memory");
    private LogFixture fixture = fixture();

    enum Harm {
        DELETED,
        EMPTIED,
        WITHOUT_LAST_ENTRY,
        WITHOUT_TWO_BYTES
    }

    private LogFixture fixture() {
        return new LogFixture(disk)
                .with("segment.bytes", 1_000)
                .with("segment.index.bytes", 1_000)
                .with("index.interval.bytes", 100)
                .with("retention.ms", -1);
    }

    private Log open() {
        fixture.open();
        Log log = fixture.log();
        fixture.run(() -> log.setHighWatermark(log.endOffset()));
        return log;
    }

    private void end(Log log, ControlRecord.Type type, long producerId, int leaderEpoch) {
        fixture.onLoop(
                () -> log.appendAsCoordinator(Batches.marker(type, producerId, 0, 1), leaderEpoch, fixture.nowMs()));
        fixture.run(() -> log.setHighWatermark(log.endOffset()));
    }

    /** Several segments, the active one among them, with aborted transactions; one of them spans all. */
    private Log write() {
        Log log = open();
        fixture.append(log, Batches.inTransaction(1, 8, 0, 0));
        for (int i = 0; i < 17; i++) {
            fixture.append(log, Batches.inTransaction(1, 7, 0, i), i / 4);
            fixture.append(log, Batches.of(1, i == 16 ? 2_000 : 1_000), i / 4);
            end(log, i % 3 == 2 ? ControlRecord.Type.COMMIT : ControlRecord.Type.ABORT, 7, i / 4);
        }
        end(log, ControlRecord.Type.ABORT, 8, 4);
        fixture.scheduler.advance(120_000);
        return log;
    }

    private List<AbortedTransaction> aborted(Log log, long offset) {
        return fixture.onLoop(() -> {
            try (LogSlice slice = log.read(offset, 1 << 20, log.lastStableOffset(), true)) {
                return log.abortedTransactions(offset, slice);
            }
        });
    }

    private List<Object> answers(Log log) {
        var answers = new ArrayList<Object>(List.of(
                fixture.readAll(log, 0),
                fixture.onLoop(log::lastStableOffset),
                log.epochs().entries()));
        for (long offset = 0; offset < log.endOffset(); offset++) {
            answers.add(aborted(log, offset));
        }
        return answers;
    }

    private void harm(String names, Harm harm) throws IOException {
        List<String> paths = disk.paths().stream()
                .filter(path -> path.matches("topic-0/.*(" + names + ")"))
                .toList();
        assertThat(paths).isNotEmpty();
        for (String path : paths) {
            byte[] bytes = disk.bytes(path);
            int entryBytes = path.endsWith(".txnindex")
                    ? 34
                    : path.endsWith(".timeindex") ? 12 : path.endsWith(".index") ? 8 : 5;
            switch (harm) {
                case DELETED -> disk.delete(path);
                case EMPTIED -> disk.put(path, new byte[0]);
                case WITHOUT_LAST_ENTRY -> disk.put(path, Arrays.copyOf(bytes, Math.max(0, bytes.length - entryBytes)));
                case WITHOUT_TWO_BYTES -> disk.put(path, Arrays.copyOf(bytes, Math.max(0, bytes.length - 2)));
            }
        }
    }

    static Stream<Arguments> harms() {
        return Stream.of(
                        "txnindex",
                        "00.txnindex",
                        "index",
                        "snapshot",
                        "checkpoint",
                        "txnindex|snapshot",
                        "txnindex|counts",
                        "index|snapshot|checkpoint|counts")
                .flatMap(names -> Stream.of(Harm.values())
                        .flatMap(harm -> Stream.of(Arguments.of(names, harm, true), Arguments.of(names, harm, false))));
    }

    @ParameterizedTest
    @MethodSource("harms")
    void readersGetTheSameAnswers(String names, Harm harm, boolean cleanStop) throws IOException {
        List<Object> before = answers(write());
        if (cleanStop) {
            fixture.close();
        } else {
            disk.processDied();
        }
        harm(names, harm);
        fixture = fixture();

        assertThat(answers(open())).isEqualTo(before);
    }

    @Test
    void anEpochWhoseOffsetLacksADigitIsNotBelieved() throws IOException {
        Log log = open();
        fixture.append(log, Batches.of(12, 1_000), 0);
        fixture.append(log, Batches.of(1, 1_000), 1);
        fixture.close();
        harm("checkpoint", Harm.WITHOUT_TWO_BYTES);

        assertThat(open().endOfEpoch(0).endOffset()).isEqualTo(12);
    }

    @Test
    void anEmptiedTimeIndexOfTheActiveSegmentHidesNoTimestampFromRetention() throws IOException {
        Log log = open();
        for (int i = 0; i < 8; i++) {
            fixture.append(log, Batches.of(1, i == 1 ? 9_000 : 1_000));
        }
        fixture.close();
        byte[] good = disk.bytes(FIRST + ".timeindex");
        harm("timeindex", Harm.EMPTIED);

        open();
        fixture.close();

        assertThat(disk.bytes(FIRST + ".timeindex")).isEqualTo(good);
    }

    @Test
    void aStartWithAllFilesReadsNoSealedSegment() throws IOException {
        Log log = write();
        List<String> sealed = fixture.onLoop(() -> log.describeSegments(segment -> segment.logPath()));
        fixture.close();
        disk.recordCalls();

        open();

        assertThat(sealed).hasSizeGreaterThan(3);
        for (String path : sealed.subList(0, sealed.size() - 1)) {
            assertThat(disk.calls()).noneMatch(call -> call.startsWith("read") && call.endsWith(path));
        }
        assertThat(disk.calls())
                .anyMatch(call -> call.startsWith("read") && call.endsWith(sealed.get(sealed.size() - 1)));
    }

    @Test
    void aLogWithoutTransactionsHasNoCounts() {
        Log log = open();
        for (int i = 0; i < 30; i++) {
            fixture.append(log, Batches.of(1, 1_000, 7, 0, i));
        }
        fixture.close();

        assertThat(disk.paths()).doesNotContain(COUNTS);
    }

    @Test
    void theCountsAreStoredInVersion0() throws IOException {
        Log log = open();
        fixture.append(log, Batches.inTransaction(1, 7, 0, 0));
        end(log, ControlRecord.Type.ABORT, 7, 0);
        fixture.close();

        assertThat(new String(disk.bytes(COUNTS), UTF_8)).isEqualTo("0\n1\n0 148 1\n");
    }

    @Test
    void anIndexThatCannotBeRebuiltRefusesReadersOfCommittedRecords() throws IOException {
        write();
        fixture.close();
        byte[] segment = disk.bytes(FIRST + ".log");
        // The format of the third batch.
        segment[2 * 70 + 16] = 9;
        disk.put(FIRST + ".log", segment);
        harm("00.txnindex", Harm.DELETED);

        Log log = open();

        assertThatThrownBy(() -> aborted(log, 0))
                .isInstanceOf(ApiException.class)
                .hasMessageContaining("aborted");
    }

    @Test
    void aTransactionWhoseMarkerWasCompactedAwayDoesNotOpenAgain() throws IOException {
        fixture.brokerKeys.put("producer.id.expiration.ms", "1000");
        fixture.with("cleanup.policy", "compact")
                .with("segment.bytes", 100)
                .with("delete.retention.ms", 0)
                .with("min.cleanable.dirty.ratio", 0.01);
        Log log = open();
        for (int i = 0; i < 2; i++) {
            RecordBatch batch = KeyedBatches.of(CompressionType.NONE, 1_000, 7, i, "a=" + i);
            batch.setTransactional(false);
            fixture.append(log, batch);
            end(log, ControlRecord.Type.COMMIT, 7, 0);
        }
        byte[] withOpenTransaction = disk.bytes("topic-0/00000000000000000001.snapshot");
        for (int i = 0; i < 4; i++) {
            fixture.append(log, KeyedBatches.of("a=x"));
            fixture.run(() -> log.setHighWatermark(log.endOffset()));
            fixture.scheduler.advance(100_000);
        }
        fixture.scheduler.advance(1_300_000);
        for (int i = 0; i < 4; i++) {
            fixture.append(log, KeyedBatches.of("a=y"));
            fixture.run(() -> log.setHighWatermark(log.endOffset()));
            fixture.scheduler.advance(100_000);
        }
        assertThat(KeyedBatches.batches(fixture, log)).noneMatch(RecordBatch::isControl);
        fixture.close();
        harm("snapshot", Harm.DELETED);
        disk.put("topic-0/00000000000000000001.snapshot", withOpenTransaction);

        Log again = open();

        assertThat(fixture.onLoop(again::lastStableOffset)).isEqualTo(again.endOffset());
    }
}
