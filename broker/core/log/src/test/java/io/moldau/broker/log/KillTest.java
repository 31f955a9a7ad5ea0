package io.moldau.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.api.ApiException;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A kill at any disk operation of a truncation or a recovery leaves a log without a hole. */
class KillTest {
    private static final int RECORDS = 20;

    /** Does something to a log whose disk fails after some operations. */
    private interface Operation {
        void run(LogFixture fixture, SimDisk disk, int operations) throws IOException;
    }

    private static LogFixture on(SimDisk disk) {
        return new LogFixture(disk).with("segment.bytes", 300).with("segment.index.bytes", 500);
    }

    private static void atAnyOperation(Operation operation) throws IOException {
        boolean reached = true;
        for (int operations = 0; reached; operations++) {
            var disk = new SimDisk("memory");
            var fixture = on(disk);
            fixture.open();
            Log log = fixture.log();
            for (int i = 0; i < RECORDS; i++) {
                fixture.append(log, Batches.of(1, 1));
            }
            operation.run(fixture, disk, operations);
            reached = disk.isGone();
            disk.heal();
            disk.processDied();

            var next = on(disk);
            next.open();
            List<Long> offsets = next.readAll(next.log(), 0);
            assertThat(offsets)
                    .as("killed after %d operations", operations)
                    .isEqualTo(LongStream.range(0, offsets.size()).boxed().toList());
            assertThat(reached || operations > 10).isTrue();
        }
    }

    @Test
    void duringATruncation() throws IOException {
        atAnyOperation((fixture, disk, operations) -> {
            Log log = fixture.log();
            fixture.run(log::flush);
            fixture.scheduler.advance(6_000);
            disk.failAfter(operations);
            try {
                fixture.run(() -> log.truncateTo(5, fixture.nowMs()));
            } catch (ApiException offline) {
                assertThat(log.dir().isOnline()).isFalse();
            }
            fixture.scheduler.runReady();
        });
    }

    @Test
    void duringTheRecoveryOfADamagedSegment() throws IOException {
        atAnyOperation((fixture, disk, operations) -> {
            disk.processDied();
            String path = "topic-0/%020d.log".formatted(4);
            byte[] damaged = disk.bytes(path);
            damaged[damaged.length - 3] ^= 1;
            disk.put(path, damaged);
            disk.failAfter(operations);
            on(disk).open();
        });
    }
}
