package io.moldau.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.disk.SimDisk;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** More logs are used than may keep their files open. */
class OpenFilesTest {
    private final SimDisk disk = new SimDisk("memory");
    private final LogFixture fixture = new LogFixture(disk).with("index.interval.bytes", 100);

    private long opensOfAnAppend(Log log) {
        disk.recordCalls();
        int before = disk.calls().size();
        fixture.append(log, Batches.ofSize(200, fixture.nowMs()));
        return disk.calls().stream()
                .skip(before)
                .filter(call -> call.startsWith("open") && call.endsWith(".log"))
                .count();
    }

    @Test
    void aLogWithoutAPlaceWorksAndTakesThatOfAnIdleOne() {
        disk.limitOpenLogs(1);
        fixture.open();
        Log first = fixture.log(new TopicPartition("first", 0));
        Log second = fixture.log(new TopicPartition("second", 0));
        for (int i = 0; i < 20; i++) {
            opensOfAnAppend(first);
            opensOfAnAppend(second);
        }

        assertThat(opensOfAnAppend(first)).isZero();
        assertThat(opensOfAnAppend(second)).isOne();
        assertThat(disk.bytes("second-0/00000000000000000000.index")).hasSize(20 * 8);
        assertThat(fixture.readAll(second, 7))
                .isEqualTo(LongStream.range(7, 21).boxed().toList());

        fixture.scheduler.advance(121_000);
        opensOfAnAppend(second);

        assertThat(opensOfAnAppend(second)).isZero();
    }
}
