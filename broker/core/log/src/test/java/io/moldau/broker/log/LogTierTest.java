package io.moldau.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.log.checkpoint.OffsetCheckpoint;
import io.moldau.broker.log.checkpoint.TierFile;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.log.producer.ActiveProducer;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log keeps its start and its epochs while the bucket has its first records. */
class LogTierTest {
    private static final String FILE = "topic-0/moldau-tier";
    private static final long PRODUCER = 7;

    private final SimDisk disk = new SimDisk("memory");
    private final LogFixture fixture = fixture(disk);

    private static LogFixture fixture(SimDisk disk) {
        return new LogFixture(disk).with("segment.bytes", 500).with("segment.index.bytes", 500);
    }

    /** 40 committed and durable records of one producer, ten in each epoch. */
    private static Log filled(LogFixture fixture) {
        fixture.open();
        Log log = fixture.log();
        for (int i = 0; i < 40; i++) {
            fixture.append(log, Batches.of(1, 1_000, PRODUCER, 0, i), i / 10);
        }
        fixture.run(() -> log.setHighWatermark(40));
        fixture.run(log::flush);
        fixture.scheduler.advance(6_000);
        return log;
    }

    private static void deleteLocalBelow(LogFixture fixture, Log log, long offset) {
        var unused = fixture.onLoop(() -> log.tier()
                .deleteLocalBelow(offset, log.config().segments(), () -> CompletableFuture.completedFuture(true)));
        fixture.scheduler.runReady();
    }

    private static Log reopened(SimDisk disk, String bootId) {
        LogFixture next = fixture(disk);
        next.bootId = bootId;
        next.open();
        Log log = next.log();
        assertThat(next.readAll(log, log.localStartOffset())).hasSize((int) (log.endOffset() - log.localStartOffset()));
        return log;
    }

    @Test
    void segmentsStayIfTheProofNoLongerHoldsWhenTheDeletionIsNoted() {
        Log log = filled(fixture);

        var deleted = fixture.onLoop(() -> log.tier()
                .deleteLocalBelow(25, log.config().segments(), () -> CompletableFuture.completedFuture(false)));

        fixture.scheduler.runReady();
        assertThat(deleted).isCompletedWithValue(0);
        assertThat(log.localStartOffset()).isZero();
        assertThat(log.tier().isMarked()).isFalse();
    }

    @Test
    void keepsItsStartAndEpochsWithoutItsFirstSegments() {
        Log log = filled(fixture);
        deleteLocalBelow(fixture, log, 25);
        long local = log.localStartOffset();
        assertThat(local).isBetween(18L, 25L);
        assertThat(new String(disk.bytes(FILE), StandardCharsets.UTF_8)).isEqualTo("0\n1\n0 " + local + "\n");
        assertThatThrownBy(() -> fixture.readAll(log, 3))
                .isInstanceOfSatisfying(
                        ApiException.class,
                        e -> assertThat(e.error()).isEqualTo(ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE));
        fixture.close();

        Log again = reopened(disk, "boot-1");
        assertThat(again.logStartOffset()).isZero();
        assertThat(again.localStartOffset()).isEqualTo(local);
        assertThat(again.endOfEpoch(0).endOffset()).isEqualTo(10);
    }

    @Test
    void retentionOfTheSegmentsDoesNotPassTheBucketsRecords() {
        fixture.with("retention.bytes", 1);
        Log log = filled(fixture);
        deleteLocalBelow(fixture, log, 25);
        assertThat(fixture.onLoop(() -> log.deleteOldSegments(fixture.nowMs()))).isZero();
        assertThat(log.logStartOffset()).isZero();

        fixture.run(() -> log.advanceLogStartOffset(log.localStartOffset()));
        assertThat(fixture.onLoop(() -> log.deleteOldSegments(fixture.nowMs()))).isPositive();
    }

    @Test
    void retentionStoresItsOrderBeforeASegmentOfATieredTopicGoes() {
        fixture.with("retention.bytes", 1).with("remote.storage.enable", true);
        Log log = filled(fixture);
        String first = "topic-0/%020d.log".formatted(0);

        fixture.run(() -> log.deleteOldSegments(fixture.nowMs()));
        assertThat(log.logStartOffset()).isGreaterThan(log.durableStartOffset());
        assertThat(disk.exists(first)).isTrue();

        fixture.scheduler.runReady();
        assertThat(disk.exists(first)).isFalse();
    }

    @Test
    void aTruncationIntoTheBucketsRecordsKeepsTheStart() {
        Log log = filled(fixture);
        deleteLocalBelow(fixture, log, 25);
        fixture.run(() -> log.truncateTo(12, fixture.nowMs()));
        fixture.scheduler.runReady();
        assertThat(log.logStartOffset()).isZero();
        assertThat(log.endOffset()).isZero();
        assertThat(disk.exists(FILE)).isFalse();
    }

    @Test
    void aDamagedFileOrALostCheckpointDoesNotRaiseTheStart() {
        Log log = filled(fixture);
        fixture.run(() -> log.advanceLogStartOffset(2));
        deleteLocalBelow(fixture, log, 25);
        fixture.close();
        SimDisk.Copy whole = disk.copy("");

        disk.put(FILE, "0\n1\n2".getBytes(StandardCharsets.UTF_8));
        disk.processDied();
        assertThat(reopened(disk, "boot-1").logStartOffset()).isEqualTo(2);

        disk.processDied();
        disk.restore(whole);
        disk.remove(OffsetCheckpoint.LOG_START_OFFSETS);
        assertThat(reopened(disk, "boot-1").logStartOffset()).isEqualTo(2);
    }

    /** The broker has stopped between the note and the deletion, and an old release has checkpointed the first segment. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theStartOfAnOldReleaseIsNoOrderBelowANotedDeletion(boolean hasBegun) throws IOException {
        Log log = filled(fixture);
        deleteLocalBelow(fixture, log, 10);
        long first = log.localStartOffset();
        String directory = PartitionDirectory.nameOf(log.partition());
        fixture.close();
        new TierFile(0, 28).write(disk, directory);
        if (hasBegun) {
            disk.remove(SegmentFiles.path(directory, first, SegmentFiles.SNAPSHOT));
        }
        String checkpoint = "0\n1\n%s %d %d\n"
                .formatted(log.partition().topic(), log.partition().partition(), first);
        disk.put(OffsetCheckpoint.LOG_START_OFFSETS, checkpoint.getBytes(StandardCharsets.UTF_8));

        for (int start = 0; start < 2; start++) {
            disk.processDied();
            Log again = reopened(disk, "boot-1");
            assertThat(again.orderedStartOffset()).isZero();
            assertThat(again.logStartOffset()).isZero();
            assertThat(again.localStartOffset()).isEqualTo(hasBegun ? 28 : first);
        }
    }

    @Test
    void aCrashDuringTheDeletionLeavesNoGap() {
        for (int seed = 0; seed < 40; seed++) {
            SimDisk crashing = new SimDisk("memory");
            LogFixture run = fixture(crashing);
            deleteLocalBelow(run, filled(run), 25);
            crashing.crash(new SplittableRandom(seed));
            Log again = reopened(crashing, "boot-2");
            assertThat(again.logStartOffset()).as("seed %d", seed).isZero();
            assertThat(again.endOffset()).as("seed %d", seed).isEqualTo(40);
        }
    }

    @Test
    void aFollowerBeginsAtTheTailWithItsProducersAndEpochs() {
        Log leader = filled(fixture);
        long end = fixture.onLoop(leader::segmentStarts).get(3).offset();
        var snapshot = ByteBuffer.wrap(disk.bytes(SegmentFiles.path("topic-0", end, SegmentFiles.SNAPSHOT)));
        List<EpochStart> epochs = List.of(new EpochStart(0, 0), new EpochStart(1, 10));

        SimDisk other = new SimDisk("other");
        LogFixture follower = fixture(other);
        follower.open();
        Log log = follower.log();
        CompletableFuture<Boolean> restarted = follower.onLoop(() -> log.tier()
                .restartAt(
                        new RemoteLog.Tail(0, end, epochs, snapshot),
                        4,
                        log.config().segments(),
                        () -> true));
        follower.scheduler.runReady();
        assertThat(restarted).isCompletedWithValue(true);
        other.crash(new SplittableRandom(1));

        Log again = reopened(other, "boot-2");
        assertThat(List.of(again.logStartOffset(), again.localStartOffset(), again.highWatermark(), again.endOffset()))
                .containsExactly(4L, end, end, end);
        assertThat(again.epochs().entries()).containsExactly(new EpochStart(0, 4), new EpochStart(1, 10));
        assertThat(again.producers().describe())
                .extracting(ActiveProducer::producerId)
                .containsExactly(PRODUCER);
    }

    @Test
    void aStartBeginsNoDeletionThatWasOnlyNoted() {
        Log log = filled(fixture);
        var unused = fixture.onLoop(
                () -> log.tier().deleteLocalBelow(25, log.config().segments(), CompletableFuture::new));
        fixture.scheduler.runReady();
        assertThat(disk.exists(FILE)).isTrue();
        disk.processDied();

        assertThat(reopened(disk, "boot-1").localStartOffset()).isZero();
        assertThat(disk.exists(FILE)).isFalse();
    }
}
