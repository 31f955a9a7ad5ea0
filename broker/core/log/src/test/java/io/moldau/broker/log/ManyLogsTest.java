package io.moldau.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.log.checkpoint.LeaderEpochFile;
import io.moldau.broker.log.checkpoint.OffsetCheckpoint;
import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.log.store.ReplicaStatus;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * When a log forces its files: idle logs never do, as there may be thousands, and a flush covers everything it
 * promises.
 */
class ManyLogsTest {

    private static final int EPOCH = 3;

    private final SimDisk disk = new SimDisk("memory");
    private final LogFixture fixture = new LogFixture(disk);

    private List<String> syncs() {
        return disk.calls().stream()
                .filter(call -> call.startsWith("force") || call.startsWith("sync"))
                .toList();
    }

    private Log afterCrash(long seed) {
        disk.crash(new SplittableRandom(seed));
        return reopened("boot-" + seed);
    }

    private Log reopened(String bootId) {
        var next = new LogFixture(disk);
        next.bootId = bootId;
        next.open();
        Log found = next.find(LogFixture.PARTITION);
        return found == null ? next.log() : found;
    }

    @Test
    void anEmptyLogForcesNothing() {
        fixture.open();
        disk.recordCalls();
        Log log = fixture.log();
        fixture.run(() -> log.startEpoch(EPOCH));
        fixture.scheduler.runReady();
        fixture.run(() -> log.startEpoch(EPOCH + 1));
        fixture.scheduler.runReady();
        assertThat(syncs()).isEmpty();
        assertThat(disk.paths()).doesNotContain("topic-0/leader-epoch-checkpoint");
        assertThat(log.epochs().entries()).containsExactly(new EpochStart(EPOCH + 1, 0));
    }

    @Test
    void theFirstRecordForcesTheTopicId() {
        fixture.open();
        Log log = fixture.log();
        disk.recordCalls();
        fixture.append(log, Batches.of(1, 1), EPOCH);
        assertThat(syncs()).isEmpty();
        fixture.scheduler.runReady();
        assertThat(syncs()).containsExactly("force topic-0/partition.metadata", "sync topic-0", "sync ");
        fixture.append(log, Batches.of(1, 1), EPOCH);
        fixture.scheduler.runReady();
        assertThat(syncs()).hasSize(3);
        assertThat(afterCrash(1).topicId()).isEqualTo(LogFixture.TOPIC_ID);
    }

    @Test
    void flushedRecordsSurviveACrashWithTheirEpochs() {
        fixture.open();
        Log log = fixture.log();
        fixture.append(log, Batches.of(2, 1), EPOCH);
        fixture.run(log::flush);
        fixture.scheduler.advance(6_000);
        assertThat(log.recoveryPoint()).isEqualTo(2);
        for (long seed = 0; seed < 10; seed++) {
            Log survivor = afterCrash(seed);
            assertThat(survivor.endOffset()).as("seed " + seed).isEqualTo(2);
            assertThat(survivor.topicId()).isEqualTo(LogFixture.TOPIC_ID);
            assertThat(survivor.epochs().entries()).containsExactly(new EpochStart(EPOCH, 0));
        }
    }

    @Test
    void aFlushForcesTheEpochsOfItsRecords() throws Exception {
        fixture.open();
        Log log = fixture.log();
        fixture.append(log, Batches.of(2, 1), EPOCH);
        fixture.scheduler.runReady();
        disk.recordCalls();
        fixture.run(log::flush);
        fixture.scheduler.runReady();
        assertThat(disk.calls()).contains("force topic-0/leader-epoch-checkpoint.tmp");
        disk.recordCalls();
        fixture.append(log, Batches.of(1, 1), EPOCH);
        fixture.run(log::flush);
        fixture.scheduler.runReady();
        assertThat(log.recoveryPoint()).isEqualTo(3);
        assertThat(disk.calls()).doesNotContain("force topic-0/leader-epoch-checkpoint.tmp");
    }

    /** A killed process leaves its epochs in the page cache, which does not make them durable. */
    @Test
    void epochsOfAKilledProcessAreForcedWithTheNextFlush() {
        fixture.open();
        Log log = fixture.log();
        fixture.append(log, Batches.of(2, 1), EPOCH);
        fixture.scheduler.runReady();
        disk.processDied();

        var next = new LogFixture(disk);
        next.open();
        Log again = next.log();
        assertThat(again.epochs().entries()).containsExactly(new EpochStart(EPOCH, 0));
        next.run(again::flush);
        next.scheduler.advance(6_000);
        assertThat(again.recoveryPoint()).isEqualTo(2);
        assertThat(afterCrash(1).epochs().entries()).containsExactly(new EpochStart(EPOCH, 0));
    }

    /** A truncated batch is back in place of the one for which the epoch was written. */
    @Test
    void afterACrashTheEpochsAreThoseOfTheBatches() throws Exception {
        fixture.open();
        Log log = fixture.log();
        fixture.append(log, Batches.of(1, 1), EPOCH);
        fixture.append(log, Batches.of(1, 1), EPOCH);
        fixture.scheduler.runReady();
        LeaderEpochFile.write(
                disk, LogFixture.PARTITION.toString(), List.of(new EpochStart(EPOCH, 0), new EpochStart(EPOCH + 1, 1)));
        disk.processDied();

        Log again = reopened("second boot");

        assertThat(again.endOffset()).isEqualTo(2);
        assertThat(again.epochs().entries()).containsExactly(new EpochStart(EPOCH, 0));
    }

    /** The file of epochs may follow a new log start offset before the checkpoint of that offset does. */
    @ParameterizedTest
    @CsvSource({"1, boot-1", "3, boot-1", "4, boot-1", "3, boot-2", "4, boot-2"})
    void recordsThatARestartMakesReadableAgainHaveTheirEpochs(long start, String bootId) throws IOException {
        fixture.open();
        Log log = fixture.log();
        fixture.append(log, Batches.of(2, 1), EPOCH);
        fixture.append(log, Batches.of(2, 1), EPOCH + 1);
        fixture.run(log::flush);
        fixture.scheduler.advance(6_000);
        fixture.run(() -> {
            log.setHighWatermark(4);
            log.advanceLogStartOffset(start);
        });
        fixture.scheduler.runReady();
        disk.processDied();
        disk.delete(OffsetCheckpoint.LOG_START_OFFSETS);

        Log again = reopened(bootId);

        assertThat(again.logStartOffset()).isZero();
        assertThat(again.epochs().entries()).containsExactly(new EpochStart(EPOCH, 0), new EpochStart(EPOCH + 1, 2));
    }

    @Test
    void aTruncationRemovesEpochsDurably() {
        fixture.open();
        Log log = fixture.log();
        fixture.append(log, Batches.of(2, 1), EPOCH);
        fixture.append(log, Batches.of(2, 1), EPOCH + 1);
        fixture.run(log::flush);
        fixture.scheduler.runReady();
        fixture.run(() -> log.truncateTo(2, fixture.nowMs()));
        fixture.append(log, Batches.of(2, 1), EPOCH + 2);
        fixture.run(log::flush);
        fixture.scheduler.advance(6_000);
        assertThat(afterCrash(1).epochs().entries())
                .containsExactly(new EpochStart(EPOCH, 0), new EpochStart(EPOCH + 2, 2));
    }

    @Test
    void aCleanStopForcesOnlyLogsWithRecords() {
        fixture.open();
        Log idle = fixture.log(new TopicPartition("idle", 0));
        fixture.run(() -> idle.startEpoch(EPOCH));
        Log log = fixture.log();
        fixture.append(log, Batches.of(1, 1), EPOCH);
        fixture.scheduler.runReady();
        disk.recordCalls();
        fixture.close();
        assertThat(syncs()).noneMatch(call -> call.contains("idle-0") || call.endsWith(".snapshot"));
        assertThat(syncs()).contains("force topic-0/00000000000000000000.log");
        assertThat(afterCrash(1).endOffset()).isEqualTo(1);
    }

    @Test
    void logsThatAreCreatedTogetherAreSpreadOverTheDirectories() {
        var second = new SimDisk("second");
        var spread = new LogFixture(disk, second).with("segment.index.bytes", 1_200);
        LogStore store = spread.open();
        List<Log> created = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            var partition = new TopicPartition("many", i);
            spread.storeLoop.execute(() -> store.create(
                    partition,
                    LogFixture.TOPIC_ID,
                    spread.topicConfig(),
                    ReplicaStatus.NEW,
                    (dir, create) -> create.run(),
                    (log, error) -> {
                        if (log != null) {
                            created.add(log);
                        }
                    }));
        }
        spread.scheduler.runReady();
        assertThat(created).hasSize(500);
        assertThat(created.stream().filter(log -> log.dir().name().equals("second")))
                .hasSize(250);
        spread.close();
        spread.open();
        spread.storeLoop.call(() -> assertThat(spread.store().logs()).hasSize(500));
    }

    @Test
    void logsThatGetTheirFirstRecordsTogetherShareTheSyncOfTheLogDirectory() {
        fixture.open();
        List<Log> logs = IntStream.range(0, 20)
                .mapToObj(number -> fixture.log(new TopicPartition("many", number)))
                .toList();
        disk.recordCalls();

        fixture.run(() -> logs.forEach(log -> log.appendAsLeader(Batches.of(1, 1), EPOCH, fixture.nowMs())));
        fixture.scheduler.runReady();

        assertThat(syncs()).containsOnlyOnce("sync ").hasSize(2 * logs.size() + 1);
    }

    @Test
    void aLogThatIsCreatedAfterASyncOfTheLogDirectoryNeedsAnother() {
        fixture.open();
        fixture.append(fixture.log(new TopicPartition("early", 0)), Batches.of(1, 1), EPOCH);
        fixture.scheduler.runReady();
        Log late = fixture.log();
        disk.recordCalls();

        fixture.append(late, Batches.of(1, 1), EPOCH);
        fixture.scheduler.runReady();

        assertThat(syncs()).contains("sync ");
    }

    @Test
    void aNewLogIsNeitherListedNorRead() {
        fixture.open();
        disk.recordCalls();

        fixture.log();

        assertThat(disk.calls()).isNotEmpty().noneMatch(call -> call.matches("(list|read|delete) .*"));
    }

    @Test
    void aStartOpensNoSegmentOfAnEmptyLog() {
        fixture.open();
        fixture.log();
        disk.processDied();
        disk.recordCalls();

        Log again = reopened(fixture.bootId);

        assertThat(again.topicId()).isEqualTo(LogFixture.TOPIC_ID);
        assertThat(disk.calls()).noneMatch(call -> call.matches("(open|delete) topic-0/0.*"));
    }
}
