package io.moldau.broker.maintenance.audit;

import io.moldau.broker.log.segment.BatchChecksum;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.InvalidBatchException;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Predicate;

/**
 * Consecutive batches whose checksums and offsets are verified: the unit in which replicas compare and copy.
 *
 * @param batches on the heap, from position to limit; empty if only the checksum was requested
 * @param nextOffset where the next chunk begins
 * @param checksum the sum of {@link #checksumOf} over the batches
 * @param compacted whether compaction has removed or changed records here
 */
record VerifiedChunk(ByteBuffer batches, int sizeInBytes, long nextOffset, long checksum, boolean compacted) {
    /** The size of a chunk, unless its only batch is larger. */
    static final int MAX_BYTES = 1 << 20;

    /** An odd number, so that multiplying by it loses no bit. */
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    /** Says that a log has no batch before {@code nextOffset}. */
    static VerifiedChunk empty(long nextOffset) {
        return new VerifiedChunk(ByteBuffer.allocate(0), 0, nextOffset, 0, true);
    }

    /** Whether compaction has rewritten a batch. */
    static boolean isRewritten(RecordBatch header) {
        return header.hasDeleteHorizon() || header.recordCount() <= header.lastOffsetDelta();
    }

    /**
     * Hashes a batch's CRC with the two fields that it does not cover. Sums of such hashes do not depend on where
     * segments and chunks end.
     */
    static long checksumOf(RecordBatch header) {
        return mix(mix(mix(header.baseOffset()) + header.partitionLeaderEpoch()) + header.crc());
    }

    private static long mix(long value) {
        long product = value * GOLDEN_RATIO;
        return product ^ (product >>> Integer.SIZE);
    }

    /** Reads a slice and {@linkplain #verify verifies} it. Blocks. */
    static VerifiedChunk read(LogSlice slice, OffsetRange wanted, Predicate<RecordBatch> isWrong) throws IOException {
        // A damaged length must not cause a huge allocation.
        if (slice.sizeInBytes() > MAX_BYTES
                && !slice.beginsWithValidBatch(new BatchChecksum(BatchCursor.SMALL_WINDOW_BYTES))) {
            throw damagedAt(wanted.start());
        }
        ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
        slice.read(0, bytes);
        return verify(bytes.flip(), wanted, true, isWrong);
    }

    /**
     * The valid batches at the beginning of a buffer.
     *
     * @param bytes from position 0; the chunk shares them
     * @param wanted only the first batch may begin before these offsets, and none may end after them
     * @throws ReadFailure if there is no valid batch, or offsets contradict each other
     */
    static VerifiedChunk verify(
            ByteBuffer bytes, OffsetRange wanted, boolean mayHaveGaps, Predicate<RecordBatch> isWrong) {
        var batches = new RecordBatches(bytes);
        long nextOffset = wanted.start();
        long checksum = 0;
        int size = 0;
        boolean compacted = false;
        while (nextIsWhole(batches)
                && !isWrong.test(batches.batch())
                && (mayHaveGaps || batches.batch().baseOffset() <= nextOffset)) {
            RecordBatch batch = batches.batch();
            if ((size == 0 ? batch.lastOffset() < nextOffset : !batch.follows(nextOffset))
                    || batch.lastOffset() >= wanted.end()) {
                // The batch before this one may be the one with the wrong offset.
                throw damagedAt(nextOffset);
            }
            compacted |= batch.baseOffset() > nextOffset || isRewritten(batch);
            nextOffset = batch.nextOffset();
            checksum += checksumOf(batch);
            size = batches.nextPosition();
        }
        if (size == 0) {
            throw damagedAt(nextOffset);
        }
        return new VerifiedChunk(bytes.slice(0, size), size, nextOffset, checksum, compacted);
    }

    private static boolean nextIsWhole(RecordBatches batches) {
        try {
            return batches.next() && batches.batch().isCrcValid();
        } catch (InvalidBatchException e) {
            return false;
        }
    }

    /** The failure is transient: how far the damage reaches is unknown until an audit of that replica. */
    private static ReadFailure damagedAt(long offset) {
        return new ReadFailure(ErrorCode.KAFKA_STORAGE_ERROR, "it has no valid batch at offset " + offset);
    }
}
