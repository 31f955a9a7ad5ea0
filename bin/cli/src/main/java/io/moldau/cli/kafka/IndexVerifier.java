package io.moldau.cli.kafka;

import io.moldau.cli.log.FileDump;
import io.moldau.protocol.record.RecordBatch;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.Map;

/** Compares the entries of an index with the batches of its log: takes the index first, then the log. */
final class IndexVerifier implements FileDump.Sink {

    /** From an offset index: the last offset of the batch at each position. */
    private final Map<Long, Long> offsets = new HashMap<>();

    /** From a time index: the largest timestamp of the batch that ends with each offset. */
    private final Map<Long, Long> timestamps = new HashMap<>();

    private final PrintStream err;
    private boolean rising = true;
    private boolean same = true;
    private long lastOffset = -1;
    private long lastValue = -1;

    /** @param err for the differences */
    IndexVerifier(PrintStream err) {
        this.err = err;
    }

    @Override
    public void offset(long offset, int position) {
        offsets.put((long) position, offset);
        checkOrder(offset, position);
    }

    @Override
    public void timestamp(long timestampMs, long offset) {
        timestamps.put(offset, timestampMs);
        checkOrder(offset, timestampMs);
    }

    private void checkOrder(long offset, long value) {
        rising &= offset > lastOffset && value > lastValue;
        lastOffset = offset;
        lastValue = value;
    }

    /** Whether both columns of the index rise from entry to entry. */
    boolean isRising() {
        return rising;
    }

    @Override
    public void batch(RecordBatch batch, long position, boolean valid) {
        Long offset = offsets.remove(position);
        if (offset != null && offset != batch.lastOffset()) {
            reportMismatch("Index offset: " + offset + ", log offset: " + batch.lastOffset());
        }
        Long timestampMs = timestamps.remove(batch.lastOffset());
        if (timestampMs != null && timestampMs != batch.maxTimestamp()) {
            reportMismatch("Index timestamp: " + timestampMs + ", log timestamp: " + batch.maxTimestamp());
        }
    }

    private void reportMismatch(String difference) {
        err.println("  " + difference);
        same = false;
    }

    /** Whether the log has a batch for each entry. */
    boolean isSame() {
        offsets.forEach((position, offset) ->
                reportMismatch("Index offset: " + offset + ", but no batch begins at position " + position));
        timestamps
                .keySet()
                .forEach(offset -> reportMismatch("Indexed offset: " + offset + ", but no batch ends there"));
        return same;
    }
}
