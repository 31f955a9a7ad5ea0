package io.moldau.broker.log;

import static io.moldau.broker.log.LogContract.assertError;
import static io.moldau.broker.log.LogFixture.PARTITION;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.checkpoint.LastShutdown;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.log.store.ReplicaStatus;
import io.moldau.broker.log.store.StoreReport;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Full and broken disks: one directory goes offline with a clear message, and the others work on. */
class DiskFailureTest {
    private final SimDisk disk = new SimDisk("/disk1");
    private final SimDisk otherDisk = new SimDisk("/disk2");

    @Test
    void aFullDiskTakesItsDirectoryOfflineAndReadsStillWork() {
        var fixture = new LogFixture(disk);
        fixture.open();
        Log log = fixture.log();
        fixture.append(log, Batches.ofSize(1000, 1));
        disk.limitSpace(500);
        assertError(ErrorCode.KAFKA_STORAGE_ERROR, () -> fixture.append(log, Batches.ofSize(1000, 1)))
                .hasMessageContaining("/disk1")
                .hasMessageContaining("make room");
        fixture.scheduler.runReady();
        assertThat(fixture.failures).singleElement().satisfies(failure -> {
            assertThat(failure.isFull()).isTrue();
            assertThat(failure.operation()).isEqualTo("appending to topic-0");
        });
        assertThat(log.endOffset()).isEqualTo(1);
        assertThat(fixture.readAll(log, 0)).containsExactly(0L);
        // KAFKA-10778: nothing may be appended behind the rest of a failed write.
        disk.heal();
        assertError(ErrorCode.KAFKA_STORAGE_ERROR, () -> fixture.append(log, Batches.ofSize(10, 1)));
        assertThat(fixture.readAll(log, 0)).containsExactly(0L);
        assertThat(fixture.failures).hasSize(1);
    }

    @Test
    void aRestartAfterAFullDiskCutsTheTornBatch() {
        var fixture = new LogFixture(disk);
        fixture.open();
        Log log = fixture.log();
        fixture.append(log, Batches.ofSize(1000, 1));
        disk.limitSpace(500);
        assertError(ErrorCode.KAFKA_STORAGE_ERROR, () -> fixture.append(log, Batches.ofSize(1000, 1)));
        fixture.close();
        disk.heal();
        var next = new LogFixture(disk);
        next.open();
        assertThat(next.report().directories())
                .singleElement()
                .satisfies(found -> assertThat(found.endOfLastRun()).isEqualTo(LastShutdown.KILLED));
        assertThat(next.log().endOffset()).isEqualTo(1);
        assertThat(next.append(next.log(), Batches.ofSize(1000, 1)).baseOffset())
                .isEqualTo(1);
    }

    @Test
    void anIndexWithoutRoomFailsBeforeTheLogGrows() {
        var fixture = new LogFixture(disk).with("index.interval.bytes", 0);
        fixture.open();
        Log log = fixture.log();
        fixture.append(log, Batches.ofSize(10, 1));
        disk.fail("table", new IOException("no such device"));
        fixture.run(log::closeIdleFiles);
        disk.limitSpace(4);
        assertError(ErrorCode.KAFKA_STORAGE_ERROR, () -> fixture.append(log, Batches.ofSize(10, 1)));
        assertThat(log.endOffset()).isEqualTo(1);
    }

    @Test
    void theOtherDirectoryStaysOnline() {
        var fixture = new LogFixture(disk, otherDisk);
        fixture.open();
        Log first = fixture.log(new TopicPartition("t", 0));
        Log second = fixture.log(new TopicPartition("t", 1));
        assertThat(first.dir()).isNotSameAs(second.dir());
        disk.fail("write", new IOException("EIO"));
        Log broken = first.dir().name().equals("/disk1") ? first : second;
        Log working = broken == first ? second : first;
        assertError(ErrorCode.KAFKA_STORAGE_ERROR, () -> fixture.append(broken, Batches.of(1, 1)))
                .hasMessageContaining("EIO")
                .hasMessageContaining("check the disk");
        assertThat(fixture.append(working, Batches.of(1, 1)).baseOffset()).isZero();
        // New logs go where writing works.
        disk.heal();
        assertThat(fixture.log(new TopicPartition("t", 2)).dir()).isSameAs(working.dir());
        assertThat(fixture.log(new TopicPartition("t", 3)).dir()).isSameAs(working.dir());
    }

    @Test
    void afterAFailedSyncNothingIsDurableAndNothingIsAcknowledged() {
        var fixture = new LogFixture(disk).with("flush.messages", 1);
        fixture.open();
        Log log = fixture.log();
        fixture.append(log, Batches.of(1, 1));
        fixture.scheduler.runReady();
        assertThat(log.recoveryPoint()).isEqualTo(1);
        disk.fail("force", new IOException("EIO"));
        fixture.append(log, Batches.of(1, 1));
        fixture.scheduler.runReady();
        assertThat(log.recoveryPoint()).isEqualTo(1);
        assertThat(log.dir().isOnline()).isFalse();
        disk.heal();
        disk.recordCalls();
        fixture.run(log::flush);
        fixture.scheduler.runReady();
        assertThat(disk.calls()).isEmpty();
        assertError(ErrorCode.KAFKA_STORAGE_ERROR, () -> fixture.append(log, Batches.of(1, 1)));
    }

    /** The kernel drops the pages that it could not write, so they are lost although the machine ran on. */
    @Test
    void afterAFailedSyncARestartReportsLostWrites() {
        for (boolean stopped : new boolean[] {false, true}) {
            var failing = new SimDisk("/failing");
            var fixture = new LogFixture(failing);
            fixture.open();
            Log log = fixture.log();
            fixture.append(log, Batches.of(1, 1));
            failing.fail("force", new IOException("EIO"));
            if (stopped) {
                fixture.close();
            } else {
                fixture.run(log::flush);
                fixture.scheduler.runReady();
                failing.processDied();
            }
            failing.heal();
            var next = new LogFixture(failing);
            next.open();
            assertThat(next.report().mayHaveLostWrites())
                    .as("stopped: " + stopped)
                    .isTrue();
        }
    }

    /** A broker with one directory ends its process as soon as it knows of the failure. */
    @Test
    void aFailedSyncIsMarkedBeforeItIsReported() {
        var fixture = new LogFixture(disk);
        fixture.open();
        Log log = fixture.log();
        fixture.append(log, Batches.of(1, 1));
        fixture.scheduler.runReady();
        fixture.scheduler.delayBackground(10);
        disk.fail("force", new IOException("EIO"));
        fixture.run(log::flush);
        fixture.scheduler.advanceUntil(() -> !fixture.failures.isEmpty(), 1_000);
        disk.processDied();
        disk.heal();
        var next = new LogFixture(disk);
        next.open();
        assertThat(next.report().mayHaveLostWrites()).isTrue();
    }

    @Test
    void aFailureDuringRetentionTakesTheDirectoryOffline() {
        var fixture = new LogFixture(disk).with("segment.bytes", 300).with("retention.ms", 1);
        fixture.open();
        Log log = fixture.log();
        for (int i = 0; i < 5; i++) {
            fixture.append(log, Batches.ofSize(100, 1));
        }
        fixture.run(() -> log.setHighWatermark(5));
        fixture.scheduler.runReady();
        disk.fail("rename", new IOException("EIO"));
        fixture.scheduler.advance(400_000);
        assertThat(fixture.failures).hasSize(1);
        assertThat(log.dir().isOnline()).isFalse();
    }

    @Test
    void thereIsNoCleanShutdownMarkerAfterAFailure() throws IOException {
        var fixture = new LogFixture(disk);
        fixture.open();
        Log log = fixture.log();
        fixture.append(log, Batches.of(1, 1));
        disk.fail("force", new IOException("EIO"));
        fixture.close();
        assertThat(disk.list("")).doesNotContain(".kafka_cleanshutdown");
    }

    @Test
    void aCrashLosesOnlyRecordsThatWereNotFlushed() {
        var fixture = new LogFixture(disk).with("segment.bytes", 400);
        fixture.open();
        Log log = fixture.log();
        for (int i = 0; i < 20; i++) {
            fixture.append(log, Batches.of(1, i));
        }
        fixture.scheduler.runReady();
        fixture.run(log::flush);
        fixture.scheduler.advance(6_000);
        for (int i = 0; i < 3; i++) {
            fixture.append(log, Batches.of(1, i));
        }
        for (long seed = 0; seed < 20; seed++) {
            disk.crash(new SplittableRandom(seed));
            var next = new LogFixture(disk);
            next.bootId = "boot-of-seed-" + seed;
            next.open();
            assertThat(next.report().mayHaveLostWrites()).isTrue();
            Log survivor = next.log();
            assertThat(survivor.endOffset()).as("seed " + seed).isBetween(20L, 23L);
            assertThat(next.readAll(survivor, 0)).hasSize((int) survivor.endOffset());
        }
    }

    @Test
    void lostWritesAreReportedUntilTheControllerKnows() {
        new LogFixture(disk).open();
        disk.crash(new SplittableRandom(1));

        var killedEarly = new LogFixture(disk).withoutReport();
        killedEarly.bootId = "second boot";
        killedEarly.open();
        assertThat(killedEarly.report().mayHaveLostWrites()).isTrue();
        disk.processDied();
        var stoppedEarly = new LogFixture(disk).withoutReport();
        stoppedEarly.bootId = "second boot";
        stoppedEarly.open();
        assertThat(stoppedEarly.report().mayHaveLostWrites()).isTrue();
        stoppedEarly.close();

        var reported = new LogFixture(disk);
        reported.bootId = "second boot";
        reported.open();
        assertThat(reported.report().mayHaveLostWrites()).isTrue();
        disk.processDied();
        reported.open();
        assertThat(reported.report().mayHaveLostWrites()).isFalse();
    }

    @Test
    void theStoreOpensUnlessAllDirectoriesFail() {
        disk.fail("list", new IOException("EIO"));
        var fixture = new LogFixture(disk, otherDisk);
        fixture.open();
        assertThat(fixture.report().directories())
                .extracting(StoreReport.Directory::name)
                .containsExactly("/disk2");
        assertThat(fixture.failures).hasSize(1);
        assertThat(fixture.log().dir().name()).isEqualTo("/disk2");

        var hopeless = new LogFixture(disk);
        hopeless.open();
        assertThat(hopeless.openError()).hasMessageContaining("no log directory");
    }

    /** Followers would truncate their logs to match an empty leader. */
    @Test
    void noLogIsCreatedThatMayBeInAnOfflineDirectory() {
        var fixture = new LogFixture(disk, otherDisk);
        fixture.open();
        fixture.append(fixture.log(PARTITION), Batches.of(10, 1));
        fixture.close();
        SimDisk holder = disk.exists(PARTITION.toString()) ? disk : otherDisk;
        for (String operation : List.of("list", "read")) {
            holder.fail(operation, new IOException("EIO"));
            fixture.open();
            assertError(ErrorCode.KAFKA_STORAGE_ERROR, () -> fixture.log(PARTITION, ReplicaStatus.BEHIND))
                    .hasMessageContaining(holder.name());
            Log created = fixture.log(new TopicPartition("new", 0));
            assertThat(created.dir().name()).isNotEqualTo(holder.name());
            assertThat(fixture.store().directories())
                    .filteredOn(directory -> !directory.isOnline())
                    .extracting(LogDir::name)
                    .containsExactly(holder.name());
            holder.heal();
            fixture.close();
        }
        fixture.open();
        assertThat(fixture.log(PARTITION, ReplicaStatus.BEHIND).endOffset()).isEqualTo(10);
    }

    /** An unmounted volume leaves an empty directory. Followers would truncate their logs to match an empty leader. */
    @Test
    void noLogIsCreatedThatMayBeOnAVolumeThatIsNotMounted() throws IOException {
        var mounted = new LogFixture(disk, otherDisk);
        mounted.open();
        mounted.append(mounted.log(PARTITION), Batches.of(10, 1));
        mounted.close();
        boolean first = disk.exists(PARTITION.toString());
        SimDisk mountPoint = new SimDisk(first ? "/disk1" : "/disk2");
        var unmounted = first ? new LogFixture(mountPoint, otherDisk) : new LogFixture(disk, mountPoint);
        for (int start = 0; start < 3; start++) {
            unmounted.open();
            assertThat(unmounted.report().mayHaveLostWrites()).isFalse();
            assertError(ErrorCode.KAFKA_STORAGE_ERROR, () -> unmounted.log(PARTITION, ReplicaStatus.IN_SYNC))
                    .hasMessageContaining("mount")
                    .hasMessageContaining(mountPoint.name());
            Log copied = unmounted.log(new TopicPartition("copied", start), ReplicaStatus.BEHIND);
            assertThat(copied.dir().name()).as("mounting hides the files here").isNotEqualTo(mountPoint.name());
            unmounted.close();
        }
        mounted.open();
        assertThat(mounted.log(PARTITION, ReplicaStatus.IN_SYNC).endOffset()).isEqualTo(10);
        mounted.close();

        mountPoint.delete(".moldau_unfilled");
        unmounted.open();
        assertThat(unmounted.log(PARTITION, ReplicaStatus.IN_SYNC).endOffset()).isZero();
    }

    /** An unclean election could choose it, and the other replicas would truncate their logs to match. */
    @Test
    void aBrokerWithNewDisksCreatesNoLogWhileNoReplicaLeads() {
        var fixture = new LogFixture(disk, otherDisk);
        fixture.open();
        assertError(ErrorCode.KAFKA_STORAGE_ERROR, () -> fixture.log(PARTITION, ReplicaStatus.WITHOUT_LEADER));
        assertThat(fixture.log(PARTITION, ReplicaStatus.BEHIND).endOffset()).isZero();
    }

    /** Its replicas are complete on the other disks, and may be the only ones in sync. */
    @Test
    void anAdditionalDiskIsNoLossOfWrites() throws IOException {
        var before = new LogFixture(disk);
        before.open();
        before.log();
        before.close();
        var after = new LogFixture(disk, otherDisk);
        after.open();
        assertThat(after.report().mayHaveLostWrites()).isFalse();
        after.close();
        assertThat(otherDisk.list("")).contains(".kafka_cleanshutdown").doesNotContain(".moldau_unfilled");
    }

    /** The crash may have removed the directory of a partition that was new. */
    @Test
    void aDirectoryWithoutLogsIsNoMountPointAfterACrash() throws IOException {
        var fixture = new LogFixture(disk, otherDisk);
        fixture.open();
        fixture.log();
        disk.syncDirectory("");
        disk.crash(new SplittableRandom(1));
        otherDisk.crash(new SplittableRandom(1));
        fixture.bootId = "second boot";
        fixture.open();
        Log created = fixture.log(new TopicPartition("lost", 0), ReplicaStatus.IN_SYNC);
        assertThat(created.endOffset()).isZero();
        // A directory that may be a mount point would get no log while there is another.
        assertThat(created.dir().name()).isEqualTo(otherDisk.name());
    }

    @Test
    void ofTwoLogsOfAPartitionTheOneWrittenLastIsUsed() throws IOException {
        for (int index = 0; index < 2; index++) {
            List<SimDisk> disks = List.of(new SimDisk("first"), new SimDisk("second"));
            SimDisk newer = disks.get(index);
            SimDisk older = disks.get(1 - index);
            for (SimDisk one : List.of(older, newer)) {
                one.setTimeMs(one == newer ? 2_000 : 1_000);
                var alone = new LogFixture(one);
                alone.open();
                alone.append(alone.log(), Batches.of(1, 1));
                alone.close();
            }
            var both = new LogFixture(disks.get(0), disks.get(1));
            both.open();
            assertThat(both.log().dir().name()).isEqualTo(newer.name());
            assertThat(older.paths()).anyMatch(path -> path.endsWith("-stray/00000000000000000000.log"));
            both.close();
        }
    }

    @Test
    void aDirectoryInUseRefusesTheStart() {
        new LogFixture(disk).open();
        var second = new LogFixture(disk);
        second.open();
        assertThat(second.openError()).hasMessageContaining("/disk1").hasMessageContaining("in use");
    }

    @Test
    void aRefusedStartDoesNotChangeTheOtherDirectories() throws IOException {
        var both = new LogFixture(disk, otherDisk);
        both.open();
        both.close();
        otherDisk.lock(".lock");
        var refused = new LogFixture(disk, otherDisk);
        refused.open();
        assertThat(refused.openError()).hasMessageContaining("/disk2");
        assertThat(disk.list("")).contains(".kafka_cleanshutdown");
        disk.lock(".lock").close();
    }

    @Test
    void aPartitionWhoseFilesCannotBeReadTakesItsDirectoryOffline() {
        var fixture = new LogFixture(disk, otherDisk);
        fixture.open();
        fixture.append(fixture.log(PARTITION), Batches.of(1, 1));
        fixture.close();
        SimDisk broken = disk.exists(PARTITION.toString()) ? disk : otherDisk;
        broken.fail("read", new IOException("EIO"));
        fixture.open();
        fixture.scheduler.runReady();
        assertThat(fixture.failures).hasSize(1);
        assertThat(fixture.failures.get(0).directory()).isEqualTo(broken.name());
    }

    /** Consumers still read from a directory that is offline, until its partitions have moved. */
    @Test
    void aLogStaysUsableForReadersAfterAFailedTruncation() {
        boolean reached = true;
        for (int operations = 0; reached; operations++) {
            var failing = new SimDisk("/failing");
            var fixture = new LogFixture(failing);
            fixture.open();
            Log log = fixture.log();
            fixture.append(log, Batches.of(3, 1));
            fixture.scheduler.runReady();
            failing.failAfter(operations);
            try {
                fixture.run(() -> log.truncateFullyAndStartAt(100, fixture.nowMs()));
            } catch (ApiException offline) {
                assertThat(log.dir().isOnline()).isFalse();
            }
            reached = failing.isGone();
            failing.heal();
            try (LogSlice slice = fixture.onLoop(() -> log.read(log.logStartOffset(), 1, 100, true))) {
                assertThat(slice.baseOffset()).isEqualTo(log.logStartOffset());
            } catch (ApiException refused) {
                assertThat(refused.error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
            }
        }
    }

    /** It may belong to another broker. */
    @Test
    void aDirectoryWhoseOwnerCannotBeReadIsOffline() {
        disk.fail("read", new IOException("EIO"));
        var fixture = new LogFixture(disk, otherDisk);
        disk.put("meta.properties", "version=0\nbroker.id=7\n".getBytes(UTF_8));
        fixture.open();
        disk.heal();
        assertThat(fixture.failures)
                .singleElement()
                .satisfies(failure -> assertThat(failure.directory()).isEqualTo("/disk1"));
        assertThat(fixture.log().dir().name()).isEqualTo("/disk2");
    }
}
