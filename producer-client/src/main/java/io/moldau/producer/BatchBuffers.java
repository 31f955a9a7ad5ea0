package io.moldau.producer;

import io.moldau.protocol.record.Compression;
import io.moldau.protocol.record.RecordBatchBuilder;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Creates the builders of batches, and reuses the arrays of full ones; on the producer's loop. The JVM would clear
 * each new array, and its collector would copy the array while the batch waits.
 */
final class BatchBuffers {
    private static final int MIN_BATCH_BYTES = 512;

    /** Unused arrays take at most one part in so many of {@code buffer.memory}, in addition to it. */
    private static final int UNUSED_SHARE = 8;

    private final Compression compression;
    private final int batchBytes;
    private final long maxUnused;
    private final Deque<byte[]> unused = new ArrayDeque<>();

    BatchBuffers(Compression compression, int batchBytes, long bufferBytes) {
        this.compression = compression;
        this.batchBytes = batchBytes;
        this.maxUnused = batchBytes < MIN_BATCH_BYTES ? 0 : bufferBytes / UNUSED_SHARE / batchBytes;
    }

    /**
     * A batch without records.
     *
     * @param expectedBytes the probable size of the batch, uncompressed
     * @param limitBytes its largest size
     */
    RecordBatchBuilder begin(int expectedBytes, int limitBytes) {
        // An array of more than half the limit would double beyond the limit.
        int wanted = Math.max(MIN_BATCH_BYTES, expectedBytes);
        int bytes = wanted > limitBytes / 2 ? limitBytes : wanted;
        return bytes == batchBytes && !unused.isEmpty()
                ? new RecordBatchBuilder(compression, unused.pop(), limitBytes)
                : new RecordBatchBuilder(compression, bytes, limitBytes);
    }

    /** Takes the array of a batch that nothing reads any more. */
    void recycle(byte[] array) {
        if (array.length == batchBytes && unused.size() < maxUnused) {
            unused.push(array);
        }
    }
}
