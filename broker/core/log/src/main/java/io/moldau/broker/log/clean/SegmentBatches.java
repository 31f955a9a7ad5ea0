package io.moldau.broker.log.clean;

import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.protocol.record.InvalidBatchException;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.Checksum;

/**
 * Reads the batches of a segment's slice, whole and with their checksums checked, a bounded number of bytes at a time.
 * Blocks; for one thread at a time. Closing it closes the slice.
 */
public final class SegmentBatches implements AutoCloseable {
    private final String name;
    private final LogSlice slice;
    private final ReadBuffer readBuffer;

    /** The position of the next batch in the slice. */
    private int position;

    private long lastOffset = -1;
    private boolean ended;

    /**
     * @param name of the file, for messages
     * @param slice belongs to this object from now on
     * @param readBuffer must not be used elsewhere meanwhile
     */
    public SegmentBatches(String name, LogSlice slice, ReadBuffer readBuffer) {
        this.name = name;
        this.slice = slice;
        this.readBuffer = readBuffer;
    }

    /** Whether every batch was passed on, or the pass has ended. */
    boolean isDone() {
        return ended || position == slice.sizeInBytes();
    }

    /** Whether the visitor accepted every batch, once this {@link #isDone}. */
    boolean isComplete() {
        return !ended;
    }

    /**
     * Passes on the next batches, at least one.
     *
     * @param maxBytes stops after so many bytes
     * @return the bytes of the batches that were passed on
     * @throws CorruptSegmentException if a batch is damaged, or holds records that cannot be read
     */
    int step(BatchVisitor visitor, int maxBytes) throws IOException {
        return read(visitor, maxBytes, false);
    }

    /** Like {@link #step}, for all of a slice that may end within a batch other than its first. */
    public void readWholeBatches(BatchVisitor visitor) throws IOException {
        read(visitor, Integer.MAX_VALUE, true);
    }

    private int read(BatchVisitor visitor, int maxBytes, boolean mayEndWithinBatch) throws IOException {
        int from = position;
        while (!isDone() && position - from < maxBytes) {
            ByteBuffer bytes = fill();
            RecordBatches batches = new RecordBatches(bytes);
            int start = position;
            try {
                while (!ended && start + batches.nextPosition() - from < maxBytes && batches.next()) {
                    check(batches.batch());
                    ended = !visitor.take(batches.batch());
                    lastOffset = batches.batch().lastOffset();
                    position = start + batches.nextPosition();
                }
            } catch (InvalidBatchException e) {
                throw damage(String.valueOf(e.getMessage()));
            }
            boolean wasLastRead = start + bytes.limit() == slice.sizeInBytes();
            if (mayEndWithinBatch
                    && position > 0
                    && (wasLastRead || (position == start && reachesBeyondSlice(bytes)))) {
                ended = true;
            } else if (position == start) {
                makeRoom(bytes);
            }
        }
        return position - from;
    }

    private boolean reachesBeyondSlice(ByteBuffer header) {
        return (long) RecordBatch.LENGTH_OVERHEAD + header.getInt(RecordBatch.LENGTH_AT)
                > slice.sizeInBytes() - position;
    }

    private ByteBuffer fill() throws IOException {
        ByteBuffer bytes = readBuffer.cleared();
        bytes.limit(Math.min(bytes.capacity(), slice.sizeInBytes() - position));
        int wanted = bytes.remaining();
        if (slice.read(position, bytes) < wanted) {
            throw damage("the file ends early");
        }
        return bytes.flip();
    }

    private void check(RecordBatch batch) {
        if (!batch.isCrcValid()) {
            throw damage("the checksum does not match");
        }
        if (!batch.follows(lastOffset + 1) || batch.lastOffsetDelta() < 0) {
            throw damage(
                    "offsets " + batch.baseOffset() + " to " + batch.lastOffset() + " do not follow " + lastOffset);
        }
    }

    /**
     * Enlarges the buffer for the next batch. Verifies the checksum of a large batch first, so that a corrupt length
     * cannot cause a huge allocation.
     */
    private void makeRoom(ByteBuffer bytes) throws IOException {
        if (bytes.remaining() < RecordBatch.HEADER_SIZE) {
            throw damage("the last batch is cut off");
        }
        RecordBatch header = new RecordBatch().wrapStored(bytes, bytes.position());
        long size = (long) RecordBatch.LENGTH_OVERHEAD + header.length();
        if (reachesBeyondSlice(bytes)) {
            throw damage("a batch reaches beyond the end of the file");
        }
        if (size > readBuffer.trustedBytes() && checksum(header, (int) size) != header.crc()) {
            throw damage("the checksum does not match");
        }
        readBuffer.grow((int) size);
    }

    private long checksum(RecordBatch header, int size) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate(header.buffer().capacity());
        Checksum crc = header.newChecksum();
        int at = position + header.checksummedFrom();
        while (at < position + size) {
            chunk.clear().limit(Math.min(chunk.capacity(), position + size - at));
            int count = slice.read(at, chunk);
            if (count == 0) {
                throw damage("the file ends early");
            }
            crc.update(chunk.flip());
            at += count;
        }
        return crc.getValue();
    }

    private CorruptSegmentException damage(String reason) {
        return new CorruptSegmentException(name, slice.position() + position, reason);
    }

    @Override
    public void close() {
        slice.close();
    }
}
