package io.moldau.protocol.record;

import java.nio.ByteBuffer;

/**
 * Iterates over the consecutive batches of a buffer with one reused flyweight. Skips an incomplete batch at the end of
 * the buffer, as fetch responses may end with one. Checks only lengths and magic bytes, not checksums.
 *
 * <p>Does not own the buffer. Confined to one thread at a time.
 */
public final class RecordBatches {
    private final RecordBatch batch = new RecordBatch();
    private final ByteBuffer buffer;
    private final int limit;
    private int nextPosition;

    /** Iterates from the buffer's position to its limit, without changing either. */
    public RecordBatches(ByteBuffer buffer) {
        this.buffer = buffer;
        this.nextPosition = buffer.position();
        this.limit = buffer.limit();
    }

    /**
     * Moves to the next complete batch.
     *
     * @return false if none is left; {@link #nextPosition()} is then the end of the complete batches
     * @throws InvalidBatchException if the next bytes are neither a batch nor a message of format 0 or 1
     */
    public boolean next() {
        int remaining = limit - nextPosition;
        if (remaining >= LegacyMessage.MIN_SIZE
                && LegacyMessage.isLegacy(buffer.get(nextPosition + RecordBatch.MAGIC_AT))) {
            if (LegacyMessage.isWellFormed(buffer, nextPosition, limit)) {
                nextPosition += batch.wrapStored(buffer, nextPosition).sizeInBytes();
                return true;
            } else if (buffer.getInt(nextPosition + RecordBatch.LENGTH_AT) > remaining - RecordBatch.LENGTH_OVERHEAD) {
                return false;
            }
        }
        if (remaining < RecordBatch.HEADER_SIZE) {
            return false;
        }
        batch.wrap(buffer, nextPosition);
        int length = batch.length();
        if (length < RecordBatch.HEADER_SIZE - RecordBatch.LENGTH_OVERHEAD) {
            throw new InvalidBatchException(
                    BatchDefect.BAD_LENGTH, "batch at position " + nextPosition + " has length " + length);
        }
        if (batch.magic() != RecordBatch.MAGIC_V2) {
            throw new InvalidBatchException(
                    BatchDefect.UNSUPPORTED_MAGIC, "batch at position " + nextPosition + " has magic " + batch.magic());
        }
        if (length > remaining - RecordBatch.LENGTH_OVERHEAD) {
            return false;
        }
        nextPosition += batch.sizeInBytes();
        return true;
    }

    /** The batch {@link #next()} moved to; the same object every time. */
    public RecordBatch batch() {
        return batch;
    }

    /** Where the batch after the current one starts, or would start. */
    public int nextPosition() {
        return nextPosition;
    }
}
