package io.moldau.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.protocol.record.CompressionType;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.sim.disk.SimDisk;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What compaction keeps of transactions (KIP-98, KIP-534). */
class TransactionCompactionTest {
    private static final long BACKOFF_MS = 15_000;
    private static final long RETENTION_MS = 100_000;

    private final LogFixture fixture = new LogFixture(new SimDisk("memory"))
            .with("cleanup.policy", "compact")
            .with("segment.bytes", 1_000)
            .with("segment.index.bytes", 1_000)
            .with("delete.retention.ms", RETENTION_MS)
            .with("min.cleanable.dirty.ratio", 0.01);
    private final Log log = open();

    private Log open() {
        fixture.open();
        return fixture.log();
    }

    private void write(String... records) {
        fixture.append(log, KeyedBatches.of(records));
        replicate();
    }

    private void replicate() {
        fixture.run(() -> log.setHighWatermark(log.endOffset()));
    }

    private void writeAs(long producerId, int sequence, String... records) {
        RecordBatch batch = KeyedBatches.of(CompressionType.NONE, 1_000, producerId, sequence, records);
        batch.setTransactional(false);
        fixture.append(log, batch);
        replicate();
    }

    private void end(ControlRecord.Type type, long producerId) {
        fixture.onLoop(() -> log.appendAsCoordinator(Batches.marker(type, producerId, 0, 1), 0, fixture.nowMs()));
        replicate();
    }

    /** Appends a record to a new segment, and cleans all segments before it. */
    private void clean(String record) {
        fixture.run(() -> log.configure(fixture.with("segment.bytes", 100).topicConfig()));
        write(record);
        fixture.run(() -> log.configure(fixture.with("segment.bytes", 1_000).topicConfig()));
        fixture.scheduler.advance(BACKOFF_MS + 1_000);
    }

    private List<AbortedTransaction> aborted() {
        return fixture.onLoop(() -> log.abortedTransactions(0, log.read(0, 1 << 20, log.lastStableOffset(), true)));
    }

    /** Every batch that has records, as data or marker. */
    private List<String> contents() {
        return KeyedBatches.batches(fixture, log).stream()
                .filter(batch -> batch.recordCount() > 0)
                .map(batch -> batch.baseOffset() + (batch.isControl() ? " marker" : " data"))
                .toList();
    }

    @Test
    void abortedRecordsAreRemovedAndReplaceNothing() {
        write("a=1", "b=1");
        writeAs(5, 0, "a=aborted", "b");
        end(ControlRecord.Type.ABORT, 5);
        writeAs(5, 2, "b=2");
        end(ControlRecord.Type.COMMIT, 5);
        clean("x=1");
        assertThat(contents()).containsExactly("0 data", "4 marker", "5 data", "6 marker", "7 data");
        assertThat(log.compaction().firstDirtyOffset()).isEqualTo(7);
    }

    @Test
    void aMarkerStaysLongerThanTheRecordsOfItsTransaction() {
        writeAs(5, 0, "a=aborted");
        end(ControlRecord.Type.ABORT, 5);
        writeAs(5, 1, "a=1");
        end(ControlRecord.Type.COMMIT, 5);
        writeAs(5, 2, "c=1");
        end(ControlRecord.Type.COMMIT, 5);
        clean("x=1");
        assertThat(contents()).contains("1 marker", "3 marker", "5 marker");
        assertThat(aborted()).containsExactly(new AbortedTransaction(5, 0, 1, 2));
        write("a=2");
        clean("x=2");
        assertThat(aborted()).isEmpty();
        assertThat(contents()).contains("1 marker", "3 marker", "5 marker").doesNotContain("2 data");
        clean("x=3");
        assertThat(contents()).contains("1 marker", "3 marker");
        fixture.scheduler.advance(RETENTION_MS);
        clean("x=4");
        clean("x=5");
        assertThat(contents()).doesNotContain("1 marker", "3 marker").contains("4 data", "5 marker");
    }

    @Test
    void nothingIsCleanedBeyondAnOpenTransaction() {
        write("a=1");
        writeAs(5, 0, "a=2");
        clean("x=1");
        clean("x=2");
        assertThat(log.compaction().firstDirtyOffset()).isZero();
        end(ControlRecord.Type.COMMIT, 5);
        clean("x=3");
        assertThat(contents()).doesNotContain("0 data").contains("1 data");
    }

    @Test
    void aCommittedTombstoneDeletes() {
        write("a=1");
        writeAs(5, 0, "a");
        end(ControlRecord.Type.COMMIT, 5);
        clean("x=1");
        assertThat(KeyedBatches.table(fixture, log)).doesNotContainKey("a");
        fixture.scheduler.advance(RETENTION_MS);
        clean("x=2");
        clean("x=3");
        assertThat(contents()).doesNotContain("0 data", "1 data");
        assertThat(KeyedBatches.table(fixture, log)).doesNotContainKey("a");
    }

    @Test
    void aTransactionMaySpanManySegments() {
        fixture.run(() -> log.configure(fixture.with("segment.bytes", 150).topicConfig()));
        for (int i = 0; i < 6; i++) {
            write("a" + i + "=1");
            writeAs(5, i, "a" + i + "=aborted");
            writeAs(6, i, "b" + i + "=1");
        }
        end(ControlRecord.Type.ABORT, 5);
        end(ControlRecord.Type.COMMIT, 6);
        clean("x=1");
        assertThat(KeyedBatches.records(fixture, log))
                .contains("0:a0=1", "2:b0=1", "15:a5=1", "17:b5=1")
                .noneMatch(record -> record.contains("aborted"));
        assertThat(aborted()).containsExactly(new AbortedTransaction(5, 1, 18, 2));
        fixture.close();
        fixture.open();
        Log again = fixture.log();
        assertThat(fixture.onLoop(again::lastStableOffset)).isEqualTo(again.endOffset());
    }
}
