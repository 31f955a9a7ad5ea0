package io.moldau.broker.log;

import static io.moldau.broker.log.LogFixture.PARTITION;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Damages every file of a log directory, at every byte and by cutting it to every length, and starts again. The start
 * always succeeds, the partition accepts appends, and no damaged batch is served from the checked tail.
 */
class DamageTest {
    private static final int BATCHES = 24;
    private static final long FIRST_TIMESTAMP = 1_000;

    /** A log of a few segments, with producers, two epochs and every checkpoint; stopped cleanly or killed. */
    static SimDisk logDirectory(boolean clean) {
        var disk = new SimDisk("memory");
        var fixture = fixture(disk);
        fixture.open();
        Log log = fixture.log();
        for (int i = 0; i < BATCHES; i++) {
            fixture.append(log, Batches.of(2, FIRST_TIMESTAMP + i, 77, 0, i * 2), i / 10);
        }
        fixture.scheduler.advance(6_000);
        if (clean) {
            fixture.close();
        } else {
            disk.processDied();
        }
        return disk;
    }

    static LogFixture fixture(SimDisk disk) {
        return new LogFixture(disk)
                .with("segment.bytes", 800)
                .with("index.interval.bytes", 100)
                .with("segment.index.bytes", 1200);
    }

    static SimDisk copyWith(SimDisk disk, String damaged, UnaryOperator<byte[]> damage) throws IOException {
        var copy = new SimDisk("memory");
        copy.createDirectory(PARTITION.toString());
        for (String path : disk.paths()) {
            byte[] content = disk.bytes(path);
            copy.put(path, path.equals(damaged) ? damage.apply(content) : content);
        }
        return copy;
    }

    interface Check {
        void run(SimDisk damaged, String what) throws IOException;
    }

    /** Every byte flipped in turn, one bit each, and the file cut at every length. */
    static void damageEverything(SimDisk disk, String path, int step, Check check) throws IOException {
        int size = disk.bytes(path).length;
        for (int i = 0; i < size; i += step) {
            int at = i;
            check.run(
                    copyWith(disk, path, bytes -> {
                        bytes[at] ^= (byte) (1 << (at % 8));
                        return bytes;
                    }),
                    "bit " + at % 8 + " of byte " + at + " of " + path + " flipped");
            check.run(copyWith(disk, path, bytes -> Arrays.copyOf(bytes, at)), path + " cut to " + at + " bytes");
        }
    }

    static List<String> files(SimDisk disk, String suffix) {
        return disk.paths().stream().filter(path -> path.endsWith(suffix)).toList();
    }

    private static long baseOf(String path) {
        return Long.parseLong(path.substring(path.indexOf('/') + 1, path.indexOf('.')));
    }

    @Test
    void afterAKillEveryDamagedSegmentIsCutAtTheDamage() throws IOException {
        SimDisk disk = logDirectory(false);
        List<String> logs = files(disk, ".log");
        assertThat(logs).hasSizeGreaterThan(2);
        disk.delete("recovery-point-offset-checkpoint");
        for (String path : logs) {
            damageEverything(disk, path, 1, (damaged, what) -> {
                var fixture = fixture(damaged);
                fixture.open();
                Log log = fixture.log();
                assertThat(readable(fixture, log))
                        .as(what)
                        .isEqualTo(evenOffsetsBelow(log.endOffset()).stream()
                                .filter(offset -> !log.integrity().quarantine().isDamaged(OffsetRange.of(offset)))
                                .toList())
                        .containsAll(evenOffsetsBelow(baseOf(path)));
                assertThat(fixture.append(log, Batches.of(1, 1)).baseOffset())
                        .as(what)
                        .isEqualTo(log.endOffset() - 1);
            });
        }
    }

    @Test
    void theSegmentsBehindDamageBecomeAStray() throws IOException {
        SimDisk disk = logDirectory(false);
        disk.delete("recovery-point-offset-checkpoint");
        List<String> logs = files(disk, ".log");
        SimDisk damaged = copyWith(disk, logs.get(0), bytes -> Arrays.copyOf(bytes, bytes.length - 1));
        fixture(damaged).open();
        assertThat(files(damaged, ".log").stream()
                        .filter(path -> path.contains("-stray/"))
                        .map(damaged::bytes))
                .containsExactlyElementsOf(
                        logs.stream().skip(1).map(disk::bytes).toList());
    }

    /** Otherwise a replica without some records could become the leader, and the others would truncate theirs. */
    @Test
    void recordsCutForDamageAreReportedAsLostUntilTheControllerKnows() throws IOException {
        SimDisk disk = logDirectory(false);
        disk.delete("recovery-point-offset-checkpoint");
        for (String path : files(disk, ".log")) {
            for (int i = 0; i < disk.bytes(path).length; i++) {
                int at = i;
                SimDisk damaged = copyWith(disk, path, bytes -> {
                    bytes[at] ^= (byte) (1 << (at % 8));
                    return bytes;
                });
                String what = "byte " + at + " of " + path;
                var unreported = fixture(damaged).withoutReport();
                unreported.open();
                boolean isShorter = unreported.log().endOffset() < BATCHES * 2;
                assertThat(unreported.report().mayHaveLostWrites()).as(what).isEqualTo(isShorter);
                damaged.processDied();
                var reported = fixture(damaged);
                reported.open();
                assertThat(reported.report().mayHaveLostWrites())
                        .as(what + ", the next start")
                        .isEqualTo(isShorter);
                damaged.processDied();
                reported.open();
                assertThat(reported.report().mayHaveLostWrites())
                        .as(what + ", once known")
                        .isFalse();
            }
        }
    }

    /** With a hole in its log, a follower would fetch from the end and join the ISR without the missing records. */
    @Test
    void aCrashThatShortensAnEarlierSegmentLeavesNoHole() throws IOException {
        SimDisk disk = logDirectory(false);
        disk.delete("recovery-point-offset-checkpoint");
        List<String> logs = files(disk, ".log");
        int batches = (int) baseOf(logs.get(1)) / 2;
        int batchBytes = disk.bytes(logs.get(0)).length / batches;
        for (int kept = 0; kept < batches; kept++) {
            int length = kept * batchBytes;
            var fixture = fixture(copyWith(disk, logs.get(0), bytes -> Arrays.copyOf(bytes, length)));
            fixture.bootId = "boot-2";
            fixture.open();
            assertThat(fixture.log().endOffset()).isEqualTo(2L * kept);
        }
    }

    /** A write that a kill interrupted was never acknowledged. */
    @Test
    void aTornWriteIsNoLoss() throws IOException {
        SimDisk disk = logDirectory(false);
        List<String> logs = files(disk, ".log");
        String last = logs.get(logs.size() - 1);
        int size = disk.bytes(last).length;
        int batchBytes = (int) (size / ((BATCHES * 2L - baseOf(last)) / 2));
        for (int cut = size - batchBytes + 1; cut < size; cut++) {
            int length = cut;
            var fixture = fixture(copyWith(disk, last, bytes -> Arrays.copyOf(bytes, length)));
            fixture.open();
            assertThat(fixture.log().endOffset()).isEqualTo(BATCHES * 2 - 2);
            assertThat(fixture.report().mayHaveLostWrites()).as("cut to " + cut).isFalse();
        }
    }

    @Test
    void aLogThatEndsBelowTheHighWatermarkHasLostRecords() throws IOException {
        for (boolean clean : new boolean[] {true, false}) {
            var disk = new SimDisk("memory");
            var fixture = new LogFixture(disk);
            fixture.open();
            Log log = fixture.log();
            fixture.append(log, Batches.of(1, 1));
            int first = (int) log.sizeInBytes();
            fixture.append(log, Batches.of(1, 1));
            fixture.run(() -> log.setHighWatermark(2));
            fixture.scheduler.advance(10_000);
            if (clean) {
                fixture.close();
            } else {
                disk.processDied();
            }
            String path = files(disk, ".log").get(0);
            var next = new LogFixture(copyWith(disk, path, bytes -> Arrays.copyOf(bytes, first)));
            next.open();
            assertThat(next.log().endOffset()).isOne();
            assertThat(next.report().mayHaveLostWrites()).as("clean: " + clean).isTrue();
        }
    }

    @Test
    void recordsBeforeTheDamageAreKept() throws IOException {
        SimDisk disk = logDirectory(false);
        disk.delete("recovery-point-offset-checkpoint");
        List<String> logs = files(disk, ".log");
        String last = logs.get(logs.size() - 1);
        int size = disk.bytes(last).length;
        long base = baseOf(last);
        int batchBytes = (int) (size / ((BATCHES * 2L - base) / 2));
        for (int cut = 0; cut < size; cut++) {
            int length = cut;
            SimDisk damaged = copyWith(disk, last, bytes -> Arrays.copyOf(bytes, length));
            var fixture = fixture(damaged);
            fixture.open();
            assertThat(fixture.log().endOffset()).as("cut to " + cut).isEqualTo(base + cut / batchBytes * 2L);
        }
    }

    @Test
    void missingOffsetsAreNoDamageIfLaterBatchesConfirmThem() throws IOException {
        var disk = new SimDisk("memory");
        var fixture = new LogFixture(disk);
        fixture.open();
        Log log = fixture.log();
        // A follower of a compacted partition receives such batches. The topic configuration may be unknown at the
        // start.
        for (long offset : new long[] {0, 5, 7, 20, 21}) {
            RecordBatch batch = Batches.of(1, 1);
            batch.setBaseOffset(offset);
            fixture.run(() -> log.appendAsFollower(batch.buffer(), 1));
        }
        disk.processDied();
        var next = new LogFixture(disk);
        next.open();
        assertThat(next.log().endOffset()).isEqualTo(22);
        assertThat(next.readAll(next.log(), 0)).containsExactly(0L, 5L, 7L, 20L, 21L);
    }

    @Test
    void zerosAndGarbageBehindTheLastBatchAreCut() throws IOException {
        SimDisk disk = logDirectory(false);
        List<String> logs = files(disk, ".log");
        String last = logs.get(logs.size() - 1);
        for (byte filler : new byte[] {0, 1, -1}) {
            SimDisk damaged = copyWith(disk, last, bytes -> {
                byte[] longer = Arrays.copyOf(bytes, bytes.length + 500);
                Arrays.fill(longer, bytes.length, longer.length, filler);
                return longer;
            });
            var fixture = fixture(damaged);
            fixture.open();
            Log log = fixture.log();
            assertThat(log.endOffset()).isEqualTo(BATCHES * 2);
            assertThat(fixture.readAll(log, 0)).hasSize(BATCHES);
        }
    }

    @Test
    void readersAreRightDespiteDamagedIndexes() throws IOException {
        for (boolean clean : new boolean[] {true, false}) {
            SimDisk disk = logDirectory(clean);
            for (String suffix : List.of(".index", ".timeindex")) {
                for (String path : files(disk, suffix)) {
                    damageEverything(disk, path, clean ? 1 : 13, (damaged, what) -> {
                        var fixture = fixture(damaged);
                        fixture.open();
                        Log log = fixture.log();
                        assertEverythingIsFound(fixture, log, what);
                    });
                }
            }
        }
    }

    @Test
    void missingIndexesAreRebuilt() throws IOException {
        SimDisk disk = logDirectory(true);
        for (String suffix : List.of(".index", ".timeindex")) {
            for (String path : files(disk, suffix)) {
                disk.delete(path);
            }
        }
        var fixture = fixture(disk);
        fixture.open();
        assertEverythingIsFound(fixture, fixture.log(), "no indexes");
        fixture.close();
        assertThat(files(disk, ".index")).hasSameSizeAs(files(disk, ".log"));
    }

    private static void assertEverythingIsFound(LogFixture fixture, Log log, String what) {
        assertThat(log.endOffset()).as(what).isEqualTo(BATCHES * 2);
        for (long offset = log.endOffset() - 1; offset >= 0; offset--) {
            long wanted = offset;
            try (var slice = fixture.onLoop(() -> log.read(wanted, 1, Long.MAX_VALUE, true))) {
                assertThat(slice.baseOffset()).as(what).isEqualTo(offset / 2 * 2);
            }
        }
        for (int i = BATCHES - 1; i >= 0; i--) {
            long timestamp = FIRST_TIMESTAMP + i;
            assertThat(fixture.onLoop(() -> Optional.ofNullable(log.offsetForTimestamp(timestamp)))
                            .map(TimestampedOffset::offset))
                    .as(what)
                    .contains(i * 2L);
        }
        assertThat(fixture.onLoop(() -> Optional.ofNullable(log.offsetOfMaxTimestamp()))
                        .map(TimestampedOffset::timestamp))
                .as(what)
                .contains(FIRST_TIMESTAMP + BATCHES - 1);
    }

    @Test
    void damagedSideFilesNeverPreventAStart() throws IOException {
        for (boolean clean : new boolean[] {true, false}) {
            SimDisk disk = logDirectory(clean);
            List<String> sideFiles = disk.paths().stream()
                    .filter(path -> !path.endsWith(".log") && !path.endsWith("index"))
                    .toList();
            assertThat(sideFiles)
                    .contains(
                            PARTITION + "/leader-epoch-checkpoint",
                            PARTITION + "/partition.metadata",
                            "recovery-point-offset-checkpoint",
                            "replication-offset-checkpoint");
            for (String path : sideFiles) {
                damageEverything(disk, path, 1, (damaged, what) -> {
                    var fixture = fixture(damaged);
                    fixture.open();
                    Log log = fixture.log();
                    assertThat(log.endOffset()).as(what).isEqualTo(BATCHES * 2);
                    assertThat(fixture.readAll(log, log.logStartOffset()))
                            .as(what)
                            .isNotEmpty();
                    fixture.scheduler.runReady();
                    assertThat(fixture.failures).as(what).isEmpty();
                    // The producer's next batch is the next one whatever happened to its snapshot.
                    assertThat(fixture.append(log, Batches.of(2, 1, 77, 0, BATCHES * 2), 5)
                                    .duplicate())
                            .as(what)
                            .isFalse();
                });
            }
        }
    }

    @Test
    void aLostTopicIdCanBeAssignedAgain() throws IOException {
        SimDisk disk = logDirectory(true);
        disk.put(PARTITION + "/partition.metadata", new byte[] {1, 2, 3});
        var fixture = fixture(disk);
        fixture.open();
        assertThat(fixture.log().topicId()).isNull();
        Log log = fixture.log();
        fixture.run(() -> log.assignTopicId(LogFixture.TOPIC_ID));
        fixture.close();
        fixture.open();
        assertThat(fixture.log().topicId()).isEqualTo(LogFixture.TOPIC_ID);
    }

    @Test
    void aDamagedEpochFileIsBuiltAnewFromTheLog() throws IOException {
        SimDisk disk = logDirectory(true);
        disk.put(PARTITION + "/leader-epoch-checkpoint", "0\n2\n0 0\nx".getBytes(UTF_8));
        var fixture = fixture(disk);
        fixture.open();
        assertThat(fixture.log().endOfEpoch(0)).isEqualTo(new EpochEnd(0, 20));
        assertThat(fixture.log().endOfEpoch(1)).isEqualTo(new EpochEnd(1, 40));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOldCopyOfTheEpochFileIsBuiltAnewFromTheLog(boolean clean) throws IOException {
        SimDisk disk = logDirectory(clean);
        disk.put(PARTITION + "/leader-epoch-checkpoint", "0\n1\n0 0\n".getBytes(UTF_8));
        var fixture = fixture(disk);
        fixture.open();
        assertThat(fixture.log().endOfEpoch(0)).isEqualTo(new EpochEnd(0, 20));
        assertThat(fixture.log().endOfEpoch(1)).isEqualTo(new EpochEnd(1, 40));
    }

    @Test
    void anIndexOfAnotherLogIsNoSignOfAMissingSegment() throws IOException {
        SimDisk disk = logDirectory(true);
        disk.put(PARTITION + "/00000000000000000002.index", new byte[0]);
        var fixture = fixture(disk);
        fixture.open();
        assertThat(fixture.log().integrity().quarantine().damaged()).isEmpty();
    }

    @Test
    void recoveryLeavesTheLogStartInAnEmptySegment() throws IOException {
        SimDisk disk = logDirectory(false);
        disk.put(files(disk, ".log").get(0), new byte[0]);
        disk.delete("recovery-point-offset-checkpoint");
        var fixture = fixture(disk).with("cleanup.policy", "compact");
        fixture.open();
        Log log = fixture.log();
        fixture.run(() -> log.deleteOldSegments(fixture.nowMs()));
        assertThat(log.logStartOffset()).isZero();
    }

    /**
     * After a clean stop, a start reads only the tail of a log. A reader that reaches damage before it gets an error,
     * or bytes whose checksum does not match, but never a damaged batch that looks valid.
     */
    @Test
    void damageInACleanlyClosedLogIsNeverServedAsValid() throws IOException {
        SimDisk disk = logDirectory(true);
        for (String path : files(disk, ".log")) {
            damageEverything(disk, path, 3, (damaged, what) -> {
                var fixture = fixture(damaged);
                fixture.open();
                Log log = fixture.log();
                for (long offset = 0; offset < log.endOffset(); offset++) {
                    readOne(fixture, log, offset, what);
                }
                fixture.append(log, Batches.of(1, 1));
                fixture.run(() -> log.truncateTo(1, fixture.nowMs()));
                assertThat(log.endOffset()).as(what).isZero();
                fixture.append(log, Batches.of(1, 1));
                assertThat(fixture.failures).as(what).isEmpty();
            });
        }
    }

    private static void readOne(LogFixture fixture, Log log, long offset, String what) {
        try {
            var bytes = LogFixture.bytes(fixture.onLoop(() -> log.read(offset, 1, Long.MAX_VALUE, true)));
            if (bytes.remaining() > 0) {
                RecordBatch batch = new RecordBatch().wrap(bytes, 0);
                boolean whole = batch.sizeInBytes() == bytes.remaining() && batch.isCrcValid();
                if (whole && batch.lastOffset() < offset) {
                    fail(what + ": asked for " + offset + ", got " + batch);
                }
            }
        } catch (ApiException e) {
            assertThat(e.error()).as(what).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
        }
    }

    @Test
    void aDamagedSegmentWithoutSideFilesCanBeOpened() throws IOException {
        SimDisk disk = logDirectory(true);
        for (String path : disk.paths()) {
            if (!path.endsWith(".log") && !path.startsWith(".")) {
                disk.delete(path);
            }
        }
        damageEverything(disk, files(disk, ".log").get(0), 5, (damaged, what) -> {
            damaged.put(".kafka_cleanshutdown", new byte[0]);
            var fixture = fixture(damaged);
            fixture.open();
            Log log = fixture.log();
            fixture.append(log, Batches.of(1, 1));
            for (long offset = 0; offset < log.endOffset(); offset++) {
                readOne(fixture, log, offset, what);
            }
        });
    }

    /** The first offsets of the batches outside the quarantine. */
    private static List<Long> readable(LogFixture fixture, Log log) {
        return evenOffsetsBelow(log.endOffset()).stream()
                .filter(offset -> !log.integrity().quarantine().isDamaged(OffsetRange.of(offset)))
                .map(offset -> LogFixture.bytes(fixture.onLoop(() -> log.read(offset, 1, Long.MAX_VALUE, true))))
                .map(bytes -> new RecordBatch().wrap(bytes, 0).baseOffset())
                .toList();
    }

    private static List<Long> evenOffsetsBelow(long endOffset) {
        return LongStream.range(0, endOffset)
                .filter(offset -> offset % 2 == 0)
                .boxed()
                .toList();
    }

    @Test
    void aLogWithoutItsSegmentsHasLostRecords() throws IOException {
        SimDisk disk = logDirectory(true);
        for (String path : files(disk, ".log")) {
            disk.delete(path);
        }
        var fixture = fixture(disk);
        fixture.open();
        assertThat(fixture.log().endOffset()).isZero();
        assertThat(fixture.report().mayHaveLostWrites()).isTrue();
    }

    /** Some file systems leave an empty file if the machine crashes after a rename. */
    @Test
    void aMissingOrEmptyEpochFileIsRebuiltFromTheLog() throws IOException {
        for (boolean missing : new boolean[] {true, false}) {
            SimDisk disk = logDirectory(true);
            if (missing) {
                disk.delete(PARTITION + "/leader-epoch-checkpoint");
            } else {
                disk.put(PARTITION + "/leader-epoch-checkpoint", new byte[0]);
            }
            var fixture = fixture(disk);
            fixture.open();
            assertThat(fixture.log().endOfEpoch(0)).as("missing: " + missing).isEqualTo(new EpochEnd(0, 20));
        }
    }

    @Test
    void theIntactBatchesBehindADamagedOneBecomeAStray() throws IOException {
        SimDisk disk = logDirectory(false);
        disk.delete("recovery-point-offset-checkpoint");
        int batchBytes = Batches.of(2, FIRST_TIMESTAMP, 77, 0, 0).sizeInBytes();
        for (String path : files(disk, ".log")) {
            byte[] whole = disk.bytes(path);
            for (int at : new int[] {RecordBatch.LENGTH_AT + 1, RecordBatch.MAGIC_AT, batchBytes - 1}) {
                SimDisk damaged = copyWith(disk, path, bytes -> {
                    bytes[at] ^= 8;
                    return bytes;
                });
                fixture(damaged).open();
                assertThat(files(damaged, "-stray/%020d.log".formatted(baseOf(path) + 2)).stream()
                                .map(damaged::bytes))
                        .as("byte %d of %s", at, path)
                        .containsExactly(Arrays.copyOfRange(whole, batchBytes, whole.length));
            }
        }
    }
}
