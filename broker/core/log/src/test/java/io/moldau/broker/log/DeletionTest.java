package io.moldau.broker.log;

import static io.moldau.broker.log.LogFixture.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.store.Disposal;
import io.moldau.sim.disk.SimDisk;
import org.junit.jupiter.api.Test;

/** A new log does not inherit the checkpoint entries of a deleted log with the same name. */
class DeletionTest {
    private final SimDisk disk = new SimDisk("memory");
    private final LogFixture fixture = new LogFixture(disk).with("segment.bytes", 300);

    /** A flushed log with a start offset and a high watermark in the checkpoints. */
    private Log logWithCheckpoints() {
        fixture.open();
        Log log = fixture.log();
        for (int i = 0; i < 10; i++) {
            fixture.append(log, Batches.ofSize(100, 1));
        }
        fixture.run(() -> {
            log.setHighWatermark(10);
            log.advanceLogStartOffset(8);
        });
        fixture.scheduler.advance(10_000);
        return log;
    }

    private void delete() {
        fixture.storeLoop.execute(() -> fixture.store().delete(PARTITION, Disposal.DELETE, error -> {}));
    }

    @Test
    void notTheStartOffsetThatRetentionRaisesMeanwhile() {
        Log log = logWithCheckpoints();
        fixture.loop.execute(() -> log.advanceLogStartOffset(9));
        fixture.storeLoop.call(() -> fixture.store().delete(PARTITION, Disposal.DELETE, error -> {}));
        fixture.scheduler.runReady();
        assertThat(fixture.log().logStartOffset()).isZero();
        assertThat(fixture.log().endOffset()).isZero();
    }

    /** The checkpoints on disk are always some seconds old. */
    @Test
    void notTheCheckpointsOnDiskWhenTheProcessIsKilled() {
        logWithCheckpoints();
        delete();
        fixture.scheduler.runReady();
        fixture.append(fixture.log(), Batches.of(2, 1));
        disk.processDied();
        var next = new LogFixture(disk);
        next.open();
        assertThat(next.log().logStartOffset()).isZero();
        assertThat(next.log().endOffset()).isEqualTo(2);
        assertThat(next.log().highWatermark()).isZero();
        assertThat(next.report().mayHaveLostWrites()).isFalse();
    }

    /** An operator may have put a copy beside the segments. */
    @Test
    void aDirectoryWithinThatOfAPartitionIsDeletedAsWell() throws Exception {
        logWithCheckpoints();
        disk.createDirectory(PARTITION + "/copy");
        disk.put(PARTITION + "/copy/notes", new byte[1]);
        delete();
        fixture.scheduler.advance(fixture.topicConfig().segments().deleteDelayMs() + 1);
        assertThat(disk.paths()).noneMatch(path -> path.contains("copy"));
        assertThat(fixture.failures).isEmpty();
    }

    @Test
    void notTheCheckpointsOfADirectoryThatWasDeleted() throws Exception {
        logWithCheckpoints();
        fixture.close();
        for (String name : disk.list(PARTITION.toString())) {
            disk.delete(PARTITION + "/" + name);
        }
        disk.delete(PARTITION.toString());
        var next = new LogFixture(disk);
        next.open();
        assertThat(next.log().logStartOffset()).isZero();
        next.append(next.log(), Batches.of(2, 1));
        disk.processDied();
        next.open();
        assertThat(next.log().endOffset()).isEqualTo(2);
    }
}
