package io.moldau.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.checkpoint.TierFile;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.log.segment.TransactionIndex;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Segments come back from the bucket as they were, whatever happens meanwhile. */
@NullUnmarked
class SegmentReturnTest {

    private static final String DIRECTORY = "topic-0";
    private static final int END = 60;

    private SimDisk disk;
    private LogFixture fixture;
    private Log log;

    /** The files of the segments and the snapshots before the first ones went. */
    private final Map<String, byte[]> original = new TreeMap<>();

    private final List<AbortedTransaction> aborted = new ArrayList<>();
    private List<Long> bases;
    private long border;

    private void open(String bootId) {
        fixture = new LogFixture(disk)
                .with("segment.bytes", 700)
                .with("index.interval.bytes", 100)
                .with("segment.index.bytes", 500);
        fixture.bootId = bootId;
        fixture.open();
        log = fixture.log();
    }

    /** Aborted transactions that cross the ends of segments, in three epochs; the first three segments are gone. */
    @BeforeEach
    void tier() {
        disk = new SimDisk("memory");
        open("boot-1");
        for (int i = 0; i < END; i++) {
            RecordBatch batch = i % 4 == 3
                    ? Batches.marker(ControlRecord.Type.ABORT, 7, 0, 1)
                    : Batches.inTransaction(1, 7, 0, i - i / 4);
            int epoch = i / 20;
            fixture.onLoop(() -> batch.isControl()
                    ? log.appendAsCoordinator(batch, epoch, fixture.nowMs())
                    : log.appendAsLeader(batch, epoch, fixture.nowMs()));
        }
        fixture.run(() -> log.setHighWatermark(END));
        fixture.run(log::flush);
        fixture.scheduler.advance(6_000);
        bases = log.describeSegments(Segment::baseOffset);
        border = bases.get(3);
        original.clear();
        original.putAll(files());
        aborted.clear();
        original.forEach((path, bytes) -> {
            if (path.endsWith(SegmentFiles.TXN_INDEX)) {
                aborted.addAll(TransactionIndex.parse(ByteBuffer.wrap(bytes)));
            }
        });
        var unused = fixture.onLoop(() -> log.tier()
                .deleteLocalBelow(border, log.config().segments(), () -> CompletableFuture.completedFuture(true)));
        fixture.scheduler.runReady();
        assertThat(log.localStartOffset()).isEqualTo(border);
    }

    /** The files of the first three segments, and whatever is temporary. */
    private Map<String, byte[]> files() {
        Map<String, byte[]> files = new TreeMap<>();
        for (String path : disk.paths()) {
            boolean isOld = path.matches(DIRECTORY + "/\\d{20}\\.[a-z]+") && path.compareTo(path(border, "")) < 0;
            if (isOld || (path.startsWith(DIRECTORY) && path.endsWith(SegmentFiles.TEMPORARY))) {
                files.put(path, disk.bytes(path));
            }
        }
        return files;
    }

    private static String path(long base, String suffix) {
        return SegmentFiles.path(DIRECTORY, base, suffix);
    }

    private long previousBase() {
        return bases.get(bases.indexOf(log.localStartOffset()) - 1);
    }

    private static long crcOf(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        return crc.getValue();
    }

    private CompletableFuture<Boolean> recall(byte[] bytes, long crc, Runnable duringDownload) {
        long base = previousBase();
        byte[] snapshot = original.get(path(base, SegmentFiles.SNAPSHOT));
        var source = new SegmentReturn.Source(
                "object", base, bytes.length, crc, 1234, aborted, snapshot == null ? null : ByteBuffer.wrap(snapshot));
        CompletableFuture<Boolean> returned =
                fixture.onLoop(() -> new SegmentReturn(log, source, fixture.scheduler.background())
                        .run(
                                file -> {
                                    try {
                                        file.write(ByteBuffer.wrap(bytes), 0);
                                    } catch (IOException e) {
                                        return CompletableFuture.failedFuture(e);
                                    }
                                    duringDownload.run();
                                    return CompletableFuture.completedFuture(null);
                                },
                                () -> true));
        fixture.scheduler.runReady();
        return returned;
    }

    private CompletableFuture<Boolean> recall(byte[] bytes) {
        return recall(bytes, crcOf(bytes), () -> {});
    }

    private byte[] previous() {
        return original.get(path(previousBase(), SegmentFiles.LOG)).clone();
    }

    private void assertAsBefore() {
        assertThat(files().keySet()).isEqualTo(original.keySet());
        files().forEach((path, bytes) -> assertThat(bytes).as(path).isEqualTo(original.get(path)));
        assertThat(fixture.readAll(log, 0)).hasSize(END);
        assertThat(disk.exists(DIRECTORY + "/" + TierFile.NAME)).isFalse();
    }

    @Test
    void everyFileIsAsItWas() throws IOException {
        for (int i = 0; i < 3; i++) {
            assertThat(recall(previous())).isCompletedWithValue(true);
        }
        assertAsBefore();
        assertThat(log.tier().isMarked()).isFalse();
        assertThat(disk.lastModifiedMs(path(0, SegmentFiles.LOG))).isEqualTo(1234);
        disk.crash(new SplittableRandom(1));
        open("boot-2");
        assertAsBefore();
    }

    @Test
    void batchesThatTheLogHasAreCutOff() {
        byte[] own = previous();
        byte[] next = disk.bytes(path(border, SegmentFiles.LOG));
        assertThat(recall(ByteBuffer.allocate(own.length + next.length)
                        .put(own)
                        .put(next)
                        .array()))
                .isCompletedWithValue(true);
        assertThat(recall(previous())).isCompletedWithValue(true);
        assertThat(recall(previous())).isCompletedWithValue(true);
        assertAsBefore();
    }

    @Test
    void damagedOrForeignBatchesStayOut() {
        byte[] damaged = previous();
        damaged[100] ^= 1;
        assertRefused(recall(damaged, crcOf(previous()), () -> {}), "checksum");
        byte[] foreign = previous();
        ByteBuffer.wrap(foreign).putInt(RecordBatch.LENGTH_OVERHEAD, 9);
        assertRefused(recall(foreign), "another leader epoch");
        assertRefused(recall(Arrays.copyOf(previous(), previous().length - 5)), "ends within a batch");
    }

    private void assertRefused(CompletableFuture<Boolean> returned, String reason) {
        assertThat(returned)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(SegmentReturn.MismatchException.class)
                .withMessageContaining(reason);
        assertThat(log.localStartOffset()).isEqualTo(border);
        assertThat(files()).isEmpty();
    }

    @Test
    void aLogThatChangesMeanwhileTakesNothing() {
        byte[] bytes = previous();
        assertThat(recall(bytes, crcOf(bytes), () -> log.truncateTo(END - 1, fixture.nowMs())))
                .isCompletedWithValue(false);
        assertThat(recall(bytes, crcOf(bytes), () -> log.advanceLogStartOffset(border)))
                .isCompletedWithValue(false);
        assertThat(log.localStartOffset()).isEqualTo(border);
        assertThat(files()).isEmpty();
    }

    @Test
    void aFullDiskStaysOnline() {
        disk.limitSpace(100);
        assertThat(recall(previous())).isCompletedExceptionally();
        assertThat(fixture.failures).isEmpty();
        assertThat(files()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aKillOrAPowerCutAtAnyStepLeavesAWholeLog(boolean powerCut) {
        int step = 0;
        for (boolean died = true; died; step++) {
            tier();
            disk.dieAfter(step, () -> true);
            while (log.tier().hasRemoteRecords() && !disk.isFatal()) {
                var unused = recall(previous());
            }
            died = disk.isFatal();
            disk.cancelDeath();
            if (powerCut) {
                disk.crash(new SplittableRandom(step));
            } else {
                disk.processDied();
            }
            open(powerCut ? "boot-2" : "boot-1");
            assertThat(log.logStartOffset()).as("step %d", step).isZero();
            assertThat(log.integrity().quarantine().toAudit())
                    .as("step %d", step)
                    .isNull();
            while (log.tier().hasRemoteRecords()) {
                assertThat(recall(previous())).as("step %d", step).isCompletedWithValue(true);
            }
            assertAsBefore();
        }
        assertThat(step).isGreaterThan(30);
    }
}
