package io.moldau.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.segment.LogSlice;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Appends, reads at the end of the log and flushes make as few calls to the disk as they can. */
class DiskCallsTest {

    private final SimDisk disk = new SimDisk("disk");
    private final LogFixture fixture = new LogFixture(disk);

    @Test
    void aFollowerWritesTheBatchesOfAResponseAtOnce() {
        Log log = logWithOneBatch();
        fixture.run(() -> log.appendAsFollower(batches(1, 11), fixture.nowMs()));
        assertThat(calls("write")).isEqualTo(1);
        assertThat(fixture.readAll(log, 0)).hasSize(11);
    }

    @ParameterizedTest
    @CsvSource({"segment.bytes, 1000", "segment.index.bytes, 48", "segment.ms, 7"})
    void aFollowerHasTheSameFilesHoweverBatchesAreGrouped(String limit, int value) throws IOException {
        SimDisk other = new SimDisk("other");
        LogFixture oneByOne = new LogFixture(other);
        for (LogFixture each : List.of(fixture, oneByOne)) {
            each.with(limit, value).with("index.interval.bytes", 1).open();
            Log log = each.log();
            int step = each == oneByOne ? 1 : 20;
            for (int from = 0; from < 60; from += step) {
                ByteBuffer response = batches(from, from + step);
                each.run(() -> log.appendAsFollower(response, each.nowMs()));
            }
            assertThat(each.segmentCount(log)).isGreaterThan(3);
            each.close();
        }
        assertThat(disk.paths()).isEqualTo(other.paths());
        for (String path : disk.paths()) {
            if (path.startsWith("topic-0/0")) {
                assertThat(disk.bytes(path)).as(path).isEqualTo(other.bytes(path));
            }
        }
    }

    @Test
    void findingRecentBatchesReadsNothing() {
        Log log = logWithOneBatch();
        fixture.run(() -> log.appendAsFollower(batches(1, 40), fixture.nowMs()));
        LogSlice slice = fixture.onLoop(() -> log.read(35, 1 << 20, 38, true));
        assertThat(calls("read")).isZero();
        assertThat(LogFixture.bytes(slice)).isEqualTo(batches(35, 38));
    }

    @Test
    void theFetchAfterAFailedSendFindsADiskFailure() {
        Log log = logWithOneBatch();
        disk.fail("read", new IOException("EIO"));
        fixture.onLoop(() -> log.read(0, 1 << 20, 1, true)).end(false);
        assertThatThrownBy(() -> fixture.onLoop(() -> log.read(0, 1 << 20, 1, true)))
                .isInstanceOf(ApiException.class);
        assertThat(log.dir().isOnline()).isFalse();
    }

    @Test
    void aTruncationForgetsRecentBatches() {
        Log log = logWithOneBatch();
        fixture.run(() -> log.appendAsFollower(batches(1, 10), fixture.nowMs()));
        fixture.run(() -> log.truncateTo(5, fixture.nowMs()));
        LogSlice slice = fixture.onLoop(() -> log.read(3, 1 << 20, 8, true));
        assertThat(slice.sizeInBytes()).isEqualTo(batches(3, 5).remaining());
        slice.close();
    }

    @Test
    void batchesThatArriveTogetherShareOneSync() {
        fixture.with("flush.messages", 1);
        Log log = logWithOneBatch();
        fixture.run(() -> {
            for (int i = 0; i < 5; i++) {
                log.appendAsLeader(Batches.of(1, 0), 0, fixture.nowMs());
            }
        });
        fixture.scheduler.runReady();
        assertThat(log.recoveryPoint()).isEqualTo(6);
        assertThat(calls("force")).isEqualTo(1);
        assertThat(calls("sync")).isZero();
    }

    @Test
    void theFirstFlushOfASegmentSyncsItsDirectory() {
        fixture.with("flush.messages", 1).with("segment.bytes", 100);
        Log log = logWithOneBatch();
        fixture.append(log, Batches.of(1, 0));
        fixture.scheduler.runReady();
        assertThat(calls("sync")).isEqualTo(1);
    }

    private Log logWithOneBatch() {
        fixture.open();
        Log log = fixture.log();
        fixture.append(log, Batches.of(1, 0));
        fixture.scheduler.runReady();
        disk.recordCalls();
        return log;
    }

    private long calls(String operation) {
        return disk.calls().stream().filter(call -> call.startsWith(operation)).count();
    }

    /** One batch for each offset, which is its timestamp as well. */
    private static ByteBuffer batches(int fromOffset, int endOffset) {
        ByteBuffer all = ByteBuffer.allocate(1 << 14);
        for (int offset = fromOffset; offset < endOffset; offset++) {
            RecordBatch batch = Batches.of(1, offset);
            batch.setBaseOffset(offset);
            batch.setPartitionLeaderEpoch(0);
            all.put(batch.buffer());
        }
        return all.flip();
    }
}
