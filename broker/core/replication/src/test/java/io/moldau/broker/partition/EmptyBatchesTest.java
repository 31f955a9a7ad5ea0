package io.moldau.broker.partition;

import static io.moldau.broker.partition.PartitionFixture.BROKER;
import static io.moldau.broker.partition.PartitionFixture.TOPIC_ID;
import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.Batches;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.protocol.record.BatchFilter;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What readers get of the batches that a cleaner has emptied: ours, an earlier release's, or Kafka's. */
class EmptyBatchesTest {
    private static final int ALL = 1 << 20;
    private static final Reader RECENT_CONSUMER = new Reader.Consumer("", true, false);

    private final PartitionFixture fixture = new PartitionFixture(1).with("cleanup.policy", "compact");

    private static RecordBatch full() {
        return Batches.of(2, 1_000);
    }

    private static RecordBatch emptied(RecordBatch batch) {
        try (var filter = new BatchFilter(ALL)) {
            return new RecordBatch().wrap(filter.writeEmpty(batch), 0);
        }
    }

    private static RecordBatch empty() {
        return emptied(full());
    }

    /** Leads a log that was copied from a cleaned one. Its batches begin at the offsets 0, 10, 20 and so on. */
    private void lead(RecordBatch... batches) {
        fixture.follow(ZERO, TOPIC_ID, 0, 2, List.of(BROKER, 2), List.of(BROKER, 2));
        Log log = fixture.find(ZERO).log();
        for (int i = 0; i < batches.length; i++) {
            RecordBatch batch = batches[i];
            batch.setBaseOffset(10L * i);
            batch.setPartitionLeaderEpoch(0);
            fixture.on(ZERO, shard -> log.appendAsFollower(PartitionFixture.bytes(batch), 1_000));
        }
        fixture.follow(ZERO, TOPIC_ID, 1, BROKER, List.of(BROKER), List.of(BROKER, 2));
    }

    private ReadResult read(Reader reader, long offset, int maxBytes, boolean minOneBatch) {
        var request = new ReadRequest(reader, offset, -1, -1, 0, maxBytes, minOneBatch, true, -1);
        return fixture.on(ZERO, shard -> shard.require(ZERO).reads().read(request));
    }

    /** The base offsets of the whole batches in a response. */
    private List<Long> fetch(Reader reader, long offset, int maxBytes) throws IOException {
        try (LogSlice slice = read(reader, offset, maxBytes, true).slice()) {
            ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
            slice.read(0, bytes);
            var offsets = new ArrayList<Long>();
            for (var batches = new RecordBatches(bytes.flip()); batches.next(); ) {
                offsets.add(batches.batch().baseOffset());
            }
            return offsets;
        }
    }

    @ParameterizedTest
    @CsvSource({
        "compact,100,1",
        "compact,100,1000",
        "compact,200,70",
        "compact,9999,130",
        "delete,100,1000",
        "delete,9999,9999"
    })
    void aConsumerGetsTheNextRecordsWhateverTheSizesOfSegmentsAndFetches(String policy, int segmentBytes, int maxBytes)
            throws IOException {
        fixture.with("cleanup.policy", policy).with("segment.bytes", segmentBytes);
        lead(full(), empty(), emptied(Batches.marker(ControlRecord.Type.COMMIT, 7, 0, 0)), empty(), full());

        for (long offset = 2; offset <= 40; offset++) {
            assertThat(fetch(Reader.CONSUMER, offset, maxBytes)).containsExactly(40L);
            assertThat(fetch(Reader.COMMITTED_CONSUMER, offset, maxBytes)).containsExactly(40L);
            assertThat(fetch(RECENT_CONSUMER, offset, maxBytes)).containsExactly(40L);
        }
    }

    @Test
    void thousandsOfEmptyBatchesAreSkipped() throws IOException {
        var batches = new RecordBatch[3_001];
        for (int i = 0; i < batches.length; i++) {
            batches[i] = i < 3_000 ? empty() : full();
        }
        lead(batches);

        assertThat(fetch(Reader.CONSUMER, 0, ALL)).containsExactly(30_000L);
    }

    @Test
    void recordsThatDoNotFitAreWithheldInPlaceOfAnEmptyBatchThatFits() {
        lead(empty(), full());

        assertThat(read(Reader.CONSUMER, 0, RecordBatch.HEADER_SIZE, false).isWithheld())
                .isTrue();
    }

    @Test
    void theLastEmptyBatchLeadsAConsumerToTheEnd() throws IOException {
        fixture.with("segment.bytes", 100);
        lead(full(), empty(), empty());

        assertThat(fetch(Reader.CONSUMER, 2, ALL)).containsExactly(20L);
    }

    @Test
    void skippingEndsAtAnOpenTransaction() throws IOException {
        lead(empty(), empty(), Batches.inTransaction(1, 7, 0, 0), full());

        assertThat(fetch(Reader.COMMITTED_CONSUMER, 0, ALL)).containsExactly(10L);
        assertThat(fetch(Reader.CONSUMER, 0, ALL)).containsExactly(20L, 30L);
    }

    @Test
    void aTransactionThatBeginsWithASkippedBatchIsStillAborted() throws IOException {
        fixture.with("segment.bytes", 100);
        lead(
                emptied(Batches.inTransaction(1, 7, 0, 0)),
                Batches.inTransaction(1, 7, 0, 1),
                Batches.marker(ControlRecord.Type.ABORT, 7, 0, 0));

        ReadResult result = read(Reader.COMMITTED_CONSUMER, 0, ALL, true);
        result.slice().close();

        assertThat(result.slice().baseOffset()).isEqualTo(10);
        assertThat(result.aborted()).containsExactly(new AbortedTransaction(7, 0, 20, 21));
        assertThat(fetch(Reader.COMMITTED_CONSUMER, 11, ALL)).as("the marker").containsExactly(20L);
    }

    @Test
    void anOldClientGetsNoRecordsAfterTwoEmptyBatches() throws IOException {
        lead(full(), empty(), full(), empty(), empty(), full());

        assertThat(fetch(Reader.CONSUMER, 0, ALL)).containsExactly(0L, 10L, 20L, 30L);
        assertThat(fetch(RECENT_CONSUMER, 0, ALL)).containsExactly(0L, 10L, 20L, 30L, 40L, 50L);
    }

    @Test
    void aFollowerGetsEveryBatch() throws IOException {
        lead(empty(), empty(), full());

        assertThat(fetch(new Reader.Replica(2, -1), 0, ALL)).containsExactly(0L, 10L, 20L);
    }

    @Test
    void aDamagedHeaderIsNotSkipped() throws IOException {
        RecordBatch damaged = empty();
        damaged.buffer().put(RecordBatch.MAX_TIMESTAMP_AT, (byte) 1);
        lead(empty(), damaged, full());

        assertThat(fetch(Reader.CONSUMER, 0, ALL)).containsExactly(10L, 20L);
    }
}
