package io.moldau.broker.maintenance.audit;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.WholeFile;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.producer.ActiveProducer;
import io.moldau.broker.log.producer.CorruptSnapshotException;
import io.moldau.broker.log.producer.ProducerStates;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.RecordBatch;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Derives the entries of {@code .txnindex} files from the batches of a log, which it receives in order. Unlike the
 * producer state it forgets a producer with its marker, and ignores batches that compaction has emptied. For one thread
 * at a time.
 */
final class TransactionReplay {
    /** The first offset of each open transaction, by producer id, in the order of these offsets. */
    private final Map<Long, Long> open = new LinkedHashMap<>();

    private final long logStartOffset;

    /**
     * Whether a snapshot shows the transactions that are open in the log: compaction removes markers, and not from
     * snapshots.
     */
    private final boolean trustsSnapshots;

    private final LogContext context;
    private boolean complete = true;

    /** Call it on the partition's loop. */
    TransactionReplay(Log log) {
        this.logStartOffset = log.localStartOffset();
        this.trustsSnapshots = !log.compaction().mayHaveGaps();
        this.context = log.integrity().context();
    }

    /**
     * Begins at the base offset of a segment. Blocks.
     *
     * @return whether the transactions that are open there are known
     */
    boolean beginAt(long baseOffset) throws IOException {
        if (baseOffset <= logStartOffset || !trustsSnapshots) {
            return baseOffset <= logStartOffset;
        }
        var producers = new ProducerStates(Integer.MAX_VALUE);
        try {
            producers.restore(WholeFile.read(
                    context.disk(), SegmentFiles.path(context.directory(), baseOffset, SegmentFiles.SNAPSHOT)));
        } catch (FileNotFoundException | MalformedFileException | CorruptSnapshotException e) {
            return false;
        }
        producers.describe().stream()
                .filter(producer -> producer.txnFirstOffset() >= 0)
                .sorted(Comparator.comparingLong(ActiveProducer::txnFirstOffset))
                .forEach(producer -> open.put(producer.producerId(), producer.txnFirstOffset()));
        return true;
    }

    /**
     * Takes the next batch; a control batch must be whole in its buffer.
     *
     * @return the transaction that it aborts, if records of that are known; otherwise null
     */
    @Nullable
    AbortedTransaction add(RecordBatch batch) {
        if (!batch.isTransactional() || batch.recordCount() == 0 || batch.lastOffset() < logStartOffset) {
            return null;
        }
        if (!batch.isControl()) {
            open.putIfAbsent(batch.producerId(), batch.baseOffset());
            return null;
        }
        Long firstOffset = open.remove(batch.producerId());
        ControlRecord marker = ControlRecord.of(batch);
        if (firstOffset == null || marker == null || marker.type() != ControlRecord.Type.ABORT) {
            return null;
        }
        return new AbortedTransaction(
                batch.producerId(), firstOffset, batch.baseOffset(), Math.min(firstOpenOffset(), batch.nextOffset()));
    }

    /** Notes that the replay has missed damaged batches, which may have begun or ended transactions. */
    void markIncomplete() {
        complete = false;
    }

    boolean isComplete() {
        return complete;
    }

    /** Where the oldest open transaction begins, or {@code MAX_VALUE}. */
    long firstOpenOffset() {
        return open.isEmpty() ? Long.MAX_VALUE : open.values().iterator().next();
    }
}
