package io.moldau.broker.log.segment;

import io.moldau.broker.log.disk.DiskFile;
import io.moldau.protocol.record.CompressionType;
import io.moldau.protocol.record.LegacyMessage;
import io.moldau.protocol.record.RecordBatch;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Walks the batches of a file by their headers, through a small window of the file. Checks only what the walk needs:
 * length, magic, and that the offsets of a batch are not negative. A message of format 0 or 1 counts as a batch; a
 * compressed one is read whole, as its header lacks its first offset.
 *
 * <p>Reused from walk to walk; for one thread at a time.
 */
public final class BatchCursor {
    /** A window for walks that read only a few headers. */
    public static final int SMALL_WINDOW_BYTES = 2048;

    private static final int MIN_LENGTH = RecordBatch.HEADER_SIZE - RecordBatch.LENGTH_OVERHEAD;

    private static final ByteBuffer NO_WINDOW = ByteBuffer.allocate(0);

    private final RecordBatch batch = new RecordBatch();
    private final int windowBytes;

    /** Grows with the walks up to {@link #windowBytes}: each log has a cursor, and many logs are idle or small. */
    private ByteBuffer window = NO_WINDOW;

    private @Nullable DiskFile file;
    private long windowStart;
    private long position;
    private long nextPosition;
    private long endPosition;

    /** @param windowBytes how much is read at a time; at least a batch header */
    public BatchCursor(int windowBytes) {
        this.windowBytes = Math.max(windowBytes, RecordBatch.HEADER_SIZE);
    }

    /** Starts a walk over the bytes from {@code position} up to {@code endPosition}. The caller still owns the file. */
    public void start(DiskFile file, long position, long endPosition) {
        this.file = file;
        this.position = position;
        this.nextPosition = position;
        this.endPosition = endPosition;
        this.windowStart = position;
        window.limit(0);
    }

    /** Ends the walk, so that the file may be closed. */
    public void stop() {
        file = null;
        endPosition = 0;
        nextPosition = 0;
        if (batch.isLegacy()) {
            // It may have a large buffer of its own.
            batch.wrap(NO_WINDOW, 0);
        }
    }

    /** Ends the walk, and frees the window until the next one. */
    public void release() {
        stop();
        window = NO_WINDOW;
        batch.wrap(NO_WINDOW, 0);
    }

    /**
     * Moves to the next batch that is whole before the end.
     *
     * @return false if none is left; {@link #nextPosition()} is the end of the whole batches then
     * @throws CorruptSegmentException if the bytes here cannot be the header of a batch
     */
    public boolean next() throws IOException {
        long at = nextPosition;
        long remaining = endPosition - at;
        if (remaining < LegacyMessage.MIN_SIZE) {
            return false;
        }
        int index = windowIndex(at);
        if (isMessage(at, index)) {
            return nextMessage(at, index);
        } else if (remaining < RecordBatch.HEADER_SIZE) {
            return false;
        }
        batch.wrap(window, index);
        int length = batch.length();
        if (length < MIN_LENGTH) {
            throw damage(at, "a batch cannot have length " + length);
        }
        if (batch.magic() != RecordBatch.MAGIC_V2) {
            throw damage(at, "unknown format " + batch.magic());
        }
        if (batch.lastOffsetDelta() < 0 || batch.baseOffset() < 0) {
            throw damage(at, "impossible offsets: base " + batch.baseOffset() + ", last +" + batch.lastOffsetDelta());
        }
        if (length > remaining - RecordBatch.LENGTH_OVERHEAD) {
            return false;
        }
        position = at;
        nextPosition = at + RecordBatch.LENGTH_OVERHEAD + length;
        return true;
    }

    /** Whether the bytes here have format 0 or 1, and their lengths add up as far as the file has them. */
    private boolean isMessage(long at, int index) throws IOException {
        byte magic = window.get(index + RecordBatch.MAGIC_AT);
        if (!LegacyMessage.isLegacy(magic) || endPosition - at < LegacyMessage.headerSize(magic)) {
            return false;
        }
        int valueLengthAt = LegacyMessage.valueLengthAt(window, index);
        if (valueLengthAt < 0 || at + valueLengthAt + Integer.BYTES > endPosition) {
            return valueLengthAt >= 0;
        }
        int valueLength = valueLengthAt <= window.limit() - index - Integer.BYTES
                ? window.getInt(index + valueLengthAt)
                : read(at + valueLengthAt, Integer.BYTES).getInt(0);
        int size = RecordBatch.LENGTH_OVERHEAD + window.getInt(index + RecordBatch.LENGTH_AT);
        return LegacyMessage.endsWithValue(size, valueLengthAt, valueLength);
    }

    private boolean nextMessage(long at, int index) throws IOException {
        int size = batch.wrapStored(window, index).sizeInBytes();
        if (batch.lastOffset() < 0) {
            throw damage(at, "impossible offset " + batch.lastOffset());
        } else if (size > endPosition - at) {
            return false;
        }
        position = at;
        nextPosition = at + size;
        if ((batch.attributes() & CompressionType.ID_MASK) != 0 && !isWhole(wholeBatch())) {
            batch.wrapStored(read(at, size), 0);
        }
        return true;
    }

    private boolean isWhole(RecordBatch current) {
        return sizeInBytes() <= current.buffer().limit() - current.position();
    }

    private ByteBuffer read(long at, int bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(bytes);
        if (file().read(buffer, at) < bytes) {
            throw new EOFException(file() + " ends at " + (at + buffer.position()) + ", not at " + endPosition);
        }
        return buffer.flip();
    }

    /** The header of the current batch; its records may not be in the buffer. The same object every time. */
    public RecordBatch batch() {
        return batch;
    }

    /** The current batch, whole in its buffer if it fits into the window. */
    public RecordBatch wholeBatch() throws IOException {
        if (!isWhole(batch) && sizeInBytes() <= windowBytes) {
            fill(position);
            batch.wrapStored(window, 0);
        }
        return batch;
    }

    /** Whether the current batch is a header alone, which compaction has left. A damaged header does not count. */
    public boolean isEmptyBatch() {
        return sizeInBytes() == RecordBatch.HEADER_SIZE && !batch.isLegacy() && batch.isCrcValid();
    }

    /** The position of the current batch in the file. */
    public long position() {
        return position;
    }

    /** The position after the current batch. */
    public long nextPosition() {
        return nextPosition;
    }

    /** Bytes of the current batch. */
    public int sizeInBytes() {
        return (int) (nextPosition - position);
    }

    /** Whether there are bytes after the last whole batch: a torn write, or damage that looks like one. */
    public boolean hasRest() {
        return nextPosition < endPosition;
    }

    /**
     * Whether the bytes left are the beginning of one batch, left by a process that was killed during a write. A whole
     * batch with a damaged length looks the same, but its checksum is valid up to the next batch or the end.
     */
    public boolean isRestTorn(BatchChecksum checksum) throws IOException {
        long start = nextPosition;
        if (endPosition - start < RecordBatch.HEADER_SIZE || isMessage(start, windowIndex(start))) {
            return true;
        }
        batch.wrap(window, windowIndex(start));
        long crc = batch.crc();
        long nextOffset = batch.nextOffset();
        checksum.start(batch, start);
        for (long at = start + RecordBatch.HEADER_SIZE; at <= endPosition - RecordBatch.HEADER_SIZE; at++) {
            long offset = window.getLong(windowIndex(at));
            boolean mayFollow = offset >= nextOffset && offset - nextOffset <= Integer.MAX_VALUE;
            if (mayFollow && checksum.upTo(file(), at) == crc) {
                return false;
            }
        }
        return checksum.upTo(file(), endPosition) != crc;
    }

    /** Whether the checksum of the current batch is valid; reads the batch unless it is in the window. */
    public boolean isCrcValid(BatchChecksum checksum) throws IOException {
        if (isWhole(batch)) {
            return batch.isCrcValid();
        }
        return checksum.of(file(), position, batch) == batch.crc();
    }

    private int windowIndex(long at) throws IOException {
        if (at < windowStart || Math.min(at + RecordBatch.HEADER_SIZE, endPosition) > windowStart + window.limit()) {
            fill(at);
        }
        return (int) (at - windowStart);
    }

    private void fill(long at) throws IOException {
        int bytes = (int) Math.min(windowBytes, endPosition - at);
        if (bytes > window.capacity()) {
            window = ByteBuffer.allocate(Math.min(windowBytes, Math.max(bytes, 2 * window.capacity())));
        }
        window.clear().limit(bytes);
        int count = file().read(window, at);
        window.flip();
        windowStart = at;
        if (count < Math.min(RecordBatch.HEADER_SIZE, endPosition - at)) {
            throw new EOFException(file() + " ends at " + (at + count) + ", not at " + endPosition);
        }
    }

    private CorruptSegmentException damage(long at, String reason) {
        return new CorruptSegmentException(String.valueOf(file), at, reason);
    }

    private DiskFile file() {
        if (file == null) {
            throw new IllegalStateException("no walk was started");
        }
        return file;
    }
}
