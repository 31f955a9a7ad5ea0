package io.moldau.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.record.Codecs;
import io.moldau.protocol.record.Compression;
import io.moldau.protocol.record.CompressionType;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatchBuilder;
import io.moldau.protocol.record.TimestampType;
import io.moldau.sim.disk.SimDisk;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Searches by timestamp through batches whose headers claim a larger timestamp than their records have. */
class TimestampSearchTest {

    private static final int MANY = 1 << 30;

    private final LogFixture fixture =
            new LogFixture(new SimDisk("disk")).with("max.message.bytes", MANY).with("segment.bytes", MANY);

    @BeforeEach
    void open() {
        fixture.open();
    }

    /** A batch of one record with a value of zeros, whose header claims another timestamp. */
    private static RecordBatch batch(CompressionType type, int valueBytes, long timestamp, long claimed) {
        var builder = new RecordBatchBuilder(Compression.of(type), 1024, MANY);
        builder.tryAppend(timestamp, null, ByteBuffer.wrap(new byte[valueBytes]), List.of());
        try (var codecs = new Codecs()) {
            ByteBuffer bytes = builder.build(
                    codecs, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, RecordBatch.NO_SEQUENCE);
            RecordBatch batch = new RecordBatch().wrap(bytes, 0);
            batch.setMaxTimestamp(TimestampType.CREATE_TIME, claimed);
            return batch;
        }
    }

    private Optional<TimestampedOffset> search(Log log, long timestamp) {
        return fixture.onLoop(() -> Optional.ofNullable(log.offsetForTimestamp(timestamp)));
    }

    private Optional<TimestampedOffset> maxTimestamp(Log log) {
        return fixture.onLoop(() -> Optional.ofNullable(log.offsetOfMaxTimestamp()));
    }

    @Test
    void skipsBatchesWhoseHeadersClaimTooMuch() {
        Log log = fixture.log();
        for (int i = 0; i < 10; i++) {
            fixture.append(log, batch(CompressionType.GZIP, 100_000, 0, 2_000));
        }
        fixture.append(log, Batches.of(1, 1_000));
        assertThat(search(log, 500)).contains(new TimestampedOffset(1_000, 10, 0));
    }

    @Test
    void theSearchEndsAtABatchThatIsTooLarge() {
        Log log = fixture.log();
        fixture.append(log, Batches.of(1, 10));
        for (int i = 0; i < 3; i++) {
            fixture.append(log, batch(CompressionType.GZIP, TimestampSearch.MAX_BYTES / 3, 0, 2_000));
        }
        fixture.append(log, Batches.of(1, 1_000));
        assertThat(search(log, 10)).as("before it").contains(new TimestampedOffset(10, 0, 0));
        assertThat(search(log, 500)).as("no record is missed").contains(new TimestampedOffset(2_000, 3, 0));
    }

    @Test
    void theSearchEndsAfterManyHeaders() {
        Log log = fixture.log();
        fixture.append(log, batch(CompressionType.GZIP, 10, 0, 2_000));
        int headers = TimestampSearch.MAX_BYTES / 256;
        for (int i = 0; i < headers + 10; i++) {
            fixture.append(log, Batches.of(1, 1));
        }
        assertThat(search(log, 500)).hasValueSatisfying(found -> {
            assertThat(found.timestamp()).isEqualTo(500);
            assertThat(found.offset()).isBetween(headers - 10L, (long) headers);
        });
    }

    @Test
    void aBatchThatCannotBeDecompressedIsNotReportedAsDamage() {
        Log log = fixture.log();
        RecordBatch garbage = batch(CompressionType.GZIP, 10, 1_000, 1_000);
        garbage.buffer().putInt(RecordBatch.HEADER_SIZE, 0);
        garbage.renewCrc();
        fixture.append(log, garbage);
        assertThat(search(log, 500)).contains(new TimestampedOffset(1_000, 0, 0));
    }

    @Test
    void theYoungestRecordHasItsRealTimestamp() {
        Log log = fixture.log();
        fixture.append(log, Batches.of(1, 1_000));
        fixture.append(log, batch(CompressionType.GZIP, 10, 500, 2_000));
        assertThat(maxTimestamp(log)).contains(new TimestampedOffset(500, 1, 0));
    }

    @Test
    void theYoungestRecordIsNotBelowTheLogStart() {
        Log log = fixture.log();
        fixture.append(log, Batches.of(1, 1_000));
        fixture.append(log, Batches.of(2, 700));
        fixture.append(log, Batches.of(1, 600));
        fixture.run(() -> log.advanceLogStartOffset(2));
        assertThat(maxTimestamp(log)).contains(new TimestampedOffset(700, 2, 0));
    }
}
