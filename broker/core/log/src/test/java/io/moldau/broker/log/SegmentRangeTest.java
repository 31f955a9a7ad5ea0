package io.moldau.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.clean.ReadBuffer;
import io.moldau.broker.log.clean.SegmentBatches;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.log.segment.SegmentRange;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SegmentRangeTest {
    @ParameterizedTest
    @CsvSource({"10, 100, 1", "2000, 100, 2", "2500, 100, 2", "2500, 1500, 2", "2500, 9000, 2", "9000, 1500, 4"})
    void aStepOfARangeReadsTheWholeBatchesOfItsSlice(int sliceBytes, int bufferBytes, int expected) throws IOException {
        LogFixture fixture = new LogFixture(new SimDisk("memory"));
        fixture.open();
        Log log = fixture.log();
        for (int i = 0; i < 4; i++) {
            fixture.append(log, Batches.ofSize(900, 0));
        }
        List<LogSlice> slices = new ArrayList<>();
        fixture.run(() -> slices.add(log.read(0, sliceBytes, 4, true)));
        List<Long> offsets = new ArrayList<>();
        try (var batches = new SegmentBatches("segment", slices.get(0), new ReadBuffer(bufferBytes, 1_000))) {
            batches.readWholeBatches(batch -> offsets.add(batch.baseOffset()));
        }
        assertThat(offsets).isEqualTo(LongStream.range(0, expected).boxed().toList());
    }

    @ParameterizedTest
    @CsvSource({"100000, 100, 4", "5000, 100, 7", "5000, 2, 2", "5000, 1, 1"})
    void rangesCoverTheOffsetsWithoutGaps(int rangeBytes, int maxRanges, int expected) {
        LogFixture fixture = new LogFixture(new SimDisk("memory"))
                .with("segment.bytes", 10_000)
                .with("index.interval.bytes", 1);
        fixture.open();
        Log log = fixture.log();
        for (int i = 0; i < 40; i++) {
            fixture.append(log, Batches.ofSize(900, 0));
        }
        List<SegmentRange> ranges = new ArrayList<>();
        fixture.run(() -> ranges.addAll(log.split(6, 39, rangeBytes, maxRanges)));
        assertThat(ranges).hasSize(expected);
        assertThat(ranges.stream().flatMapToLong(range -> LongStream.range(range.startOffset(), range.endOffset())))
                .isEqualTo(LongStream.range(6, 39).boxed().toList());
        assertThat(ranges.stream().mapToLong(SegmentRange::sizeInBytes).sum())
                .isEqualTo(33L * Batches.ofSize(900, 0).sizeInBytes());
    }
}
