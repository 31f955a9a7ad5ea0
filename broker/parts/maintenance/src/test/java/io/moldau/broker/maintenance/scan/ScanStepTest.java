package io.moldau.broker.maintenance.scan;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.KeyedBatches;
import io.moldau.protocol.message.ScanStepRequest;
import io.moldau.protocol.message.ScanStepResponse;
import io.moldau.protocol.record.BatchFilter;
import io.moldau.protocol.record.Codecs;
import io.moldau.protocol.record.Compression;
import io.moldau.protocol.record.CompressionType;
import io.moldau.protocol.record.LogRecord;
import io.moldau.protocol.record.MatchedRecords;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatchBuilder;
import io.moldau.protocol.record.RecordHeader;
import io.moldau.protocol.record.ScanOption;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScanStepTest {
    private static ScanStepRequest.Builder grep(@Nullable String pattern, ScanOption... options) {
        return ScanStepRequest.builder()
                .pattern(pattern)
                .options(ScanOption.encode(Set.of(options)))
                .endOffset(100);
    }

    private static ScanStepResponse run(ScanStepRequest.Builder request, RecordBatch batch) {
        try (BatchFilter records = new BatchFilter(8 << 20)) {
            ScanStep step = new ScanStep(request.build(), List.of(), records);
            step.take(batch);
            return step.response(0);
        }
    }

    private static List<Long> offsets(ScanStepRequest.Builder request, RecordBatch batch) {
        return MatchedRecords.read(run(request, batch).matches()).stream()
                .map(LogRecord::offset)
                .toList();
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void selectsByFieldTimeAndOffset(CompressionType codec) {
        List<RecordHeader> headers = List.of(RecordHeader.of("empty", null), RecordHeader.of("h", "x".getBytes(UTF_8)));
        var builder = new RecordBatchBuilder(Compression.of(codec), 100, 1_000);
        builder.tryAppend(30, UTF_8.encode("x"), null, List.of());
        builder.tryAppend(10, UTF_8.encode("k"), UTF_8.encode("v"), headers);
        builder.tryAppend(20, null, UTF_8.encode("x"), List.of());
        RecordBatch batch = new RecordBatch();
        try (Codecs codecs = new Codecs()) {
            batch.wrap(builder.build(codecs, -1, (short) -1, -1), 0);
        }

        assertThat(offsets(grep("x", ScanOption.IN_KEY), batch)).containsExactly(0L);
        assertThat(offsets(grep("x", ScanOption.IN_VALUE), batch)).containsExactly(2L);
        assertThat(offsets(grep("x", ScanOption.IN_VALUE, ScanOption.INVERT), batch))
                .containsExactly(0L, 1L);
        assertThat(MatchedRecords.read(
                        run(grep("x", ScanOption.IN_HEADERS), batch).matches()))
                .containsExactly(new LogRecord(1, 10, UTF_8.encode("k"), UTF_8.encode("v"), headers));
        assertThat(offsets(grep(null).sinceMs(20).untilMs(30), batch)).containsExactly(2L);
        assertThat(run(grep(null, ScanOption.COUNT_ONLY), batch).matchCount()).isEqualTo(3);
        assertThat(run(grep(null, ScanOption.COUNT_ONLY).startOffset(1).endOffset(2), batch)
                        .matchCount())
                .isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 40})
    void aDamagedBaseOffsetSkipsNoRecords(int bit) {
        try (BatchFilter records = new BatchFilter(1_000)) {
            ScanStep step = new ScanStep(grep(null).build(), List.of(), records);
            RecordBatch batch = KeyedBatches.of(CompressionType.NONE, 0, "a=1");
            step.take(batch);
            batch.setBaseOffset(1 + (1L << bit));
            step.take(batch);

            assertThat(step.response(0).nextOffset()).isOne();
            assertThat(step.response(0).matchCount()).isOne();
            assertThat(MatchedRecords.read(step.response(0).matches())).hasSize(1);
        }
    }

    @Test
    void endsWithinABatchThatHasTooManyOrTooLargeMatches() {
        String half = "x".repeat(ScanStep.LARGE_MATCH_BYTES / 2);
        RecordBatch batch = KeyedBatches.of(CompressionType.LZ4, 0, half, half, half, half + half, half);
        assertThat(run(grep(null), batch).nextOffset()).isEqualTo(2);
        ScanStepResponse second = run(grep(null).startOffset(2), batch);
        assertThat(second.nextOffset()).isEqualTo(3);
        assertThat(second.atLargeMatch()).isTrue();
        assertThat(offsets(grep(null).startOffset(3).allowLargeMatch(true), batch))
                .containsExactly(3L);
    }
}
