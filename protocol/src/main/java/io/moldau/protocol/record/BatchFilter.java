package io.moldau.protocol.record;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites a stored batch with some of its records, for compaction; a scan only selects records with it. The caller
 * {@link #open opens} the batch, iterates over its records, {@link #keep keeps} some of them and {@link #write writes}
 * the result. Offsets, leader epoch, producer id and sequence numbers of the batch do not change: they describe the
 * original records, not the remaining ones.
 *
 * <p>The filter copies the bytes of records and decodes only the fields it needs. It does not change the original
 * batch. The creator of a filter closes it. Confined to one thread at a time.
 */
public final class BatchFilter implements AutoCloseable {
    private static final int INITIAL_BYTES = 4 * 1024;
    private static final int MAX_ARRAY_BYTES = Integer.MAX_VALUE - 8;

    private final Codecs codecs = new Codecs();
    private final RecordCursor cursor = new RecordCursor();
    private final RecordBatch batch = new RecordBatch();
    private final BitSet kept = new BitSet();

    /** The new values of kept records, by index. */
    private final Map<Integer, byte[]> values = new HashMap<>();

    private final int maxDecompressedBytes;
    private ByteBuffer records = ByteBuffer.allocate(0);
    private int recordsAt;
    private int recordsEnd;
    private int count;
    private int index;

    /** @param maxDecompressedBytes limit on the decompressed records of one batch; a larger batch is refused */
    public BatchFilter(int maxDecompressedBytes) {
        this.maxDecompressedBytes = maxDecompressedBytes;
    }

    /**
     * Opens a batch, which must lie within its buffer's limit and stay there until the next call of this method. The
     * caller verifies the checksum.
     *
     * @throws InvalidBatchException if the records cannot be decompressed, or the header's record count cannot be right
     */
    public void open(RecordBatch stored) {
        batch.wrapStored(stored.buffer(), stored.position());
        kept.clear();
        values.clear();
        int at = batch.position() + RecordBatch.HEADER_SIZE;
        int size = batch.sizeInBytes() - RecordBatch.HEADER_SIZE;
        CompressionType type = batch.compression();
        count = batch.recordCount();
        if (batch.isLegacy()) {
            records = MessageSets.records(batch, codecs, maxDecompressedBytes);
            recordsAt = 0;
            recordsEnd = records.limit();
        } else if (type == CompressionType.NONE || count == 0) {
            records = batch.buffer();
            recordsAt = at;
            recordsEnd = at + size;
        } else {
            records = codecs.decompress(type, batch.buffer(), at, size, maxDecompressedBytes);
            recordsAt = 0;
            recordsEnd = records.limit();
        }
        if (count < 0 || count > (recordsEnd - recordsAt) / BatchValidator.MIN_RECORD_BYTES) {
            throw new InvalidBatchException(
                    BatchDefect.BAD_COUNT, count + " records in " + (recordsEnd - recordsAt) + " bytes");
        }
        rewind();
    }

    private void rewind() {
        cursor.wrap(records, recordsAt, recordsEnd);
        index = -1;
    }

    /**
     * Moves to the next record.
     *
     * @return false if none is left
     * @throws InvalidBatchException if the bytes here cannot be a record
     */
    public boolean next() {
        index++;
        if (index < count) {
            cursor.nextRecord();
            return true;
        }
        if (count > 0 && !cursor.atEnd()) {
            throw new InvalidBatchException(BatchDefect.BAD_RECORD, "bytes are left after the last record");
        }
        return false;
    }

    /** The offset of the record that {@link #next()} moved to. */
    public long offset() {
        return batch.baseOffset() + cursor.offsetDelta();
    }

    /** Its key as a slice, good until the next {@link #open}, or null. */
    public @Nullable ByteBuffer key() {
        return cursor.hasKey() ? cursor.key() : null;
    }

    /** Its value, in the same way. */
    public @Nullable ByteBuffer value() {
        return cursor.hasValue() ? cursor.value() : null;
    }

    /** Its timestamp as a consumer sees it. */
    public long timestamp() {
        return batch.timestampType() == TimestampType.LOG_APPEND_TIME
                ? batch.maxTimestamp()
                : batch.baseTimestamp() + cursor.timestampDelta();
    }

    /** The size of its key, value and headers with their lengths. */
    public int fieldBytes() {
        return cursor.fieldsLength();
    }

    /** Whether it has a key that passes the test. The batch must be in a heap buffer. */
    public boolean keyMatches(FieldPredicate predicate) {
        return cursor.keyMatches(predicate);
    }

    /** Like {@link #keyMatches}, for the value. */
    public boolean valueMatches(FieldPredicate predicate) {
        return cursor.valueMatches(predicate);
    }

    /** Like {@link #keyMatches}, for the key and the value of each header. */
    public boolean anyHeaderMatches(FieldPredicate predicate) {
        return cursor.anyHeaderMatches(predicate);
    }

    /** Whether the record has headers. */
    public boolean hasHeaders() {
        return cursor.hasHeaders();
    }

    /** Whether the record deletes its key. */
    public boolean isTombstone() {
        return !cursor.hasValue();
    }

    /** Adds the current record to the result. */
    public void keep() {
        kept.set(index);
    }

    /**
     * Adds the current record to the result of {@link #write()} with another value, which the filter owns from now on.
     *
     * @throws IllegalArgumentException unless the record has format v2, a key and no headers
     */
    public void keepWithValue(byte[] value) {
        if (batch.isLegacy() || !cursor.hasKey() || cursor.hasHeaders()) {
            throw new IllegalArgumentException("the value at offset " + offset() + " cannot be replaced");
        }
        keep();
        values.put(index, value);
    }

    /** The number of records kept so far. */
    public int keptCount() {
        return kept.cardinality();
    }

    /** Whether every record is kept, so that the original batch can stay, unless it needs a delete horizon. */
    public boolean keepsAll() {
        return keptCount() == count && values.isEmpty();
    }

    /**
     * The batch with the kept records, in the original format and compression.
     *
     * @return the batch, from position to limit of a heap buffer that the caller owns
     */
    public ByteBuffer write() {
        return batch.isLegacy() ? writeMessages(batch.magic()) : write(batch.baseTimestamp(), batch.attributes());
    }

    /**
     * The kept records as a message set of format 0 or 1 in the original compression, without their headers.
     *
     * @return from position to limit of a heap buffer that the caller owns; empty if no record is kept
     * @throws InvalidBatchException with {@link BatchDefect#UNKNOWN_CODEC} for zstd, and if the messages exceed this
     *     filter's limit before they are compressed
     */
    public ByteBuffer writeMessages(byte magic) {
        var messages = new MessageSetBuilder(magic, batch.compression(), batch.timestampType(), maxDecompressedBytes);
        for (rewind(); next(); ) {
            if (kept.get(index)) {
                messages.add(offset(), timestamp(), cursor);
            }
        }
        return messages.build(codecs);
    }

    /**
     * Like {@link #write()}, with the time from which compaction may remove the batch's tombstones; it replaces the
     * base timestamp (KIP-534). For format v2 only.
     */
    public ByteBuffer writeWithDeleteHorizon(long horizonMs) {
        return write(horizonMs, batch.attributes() | RecordBatch.DELETE_HORIZON_BIT);
    }

    private ByteBuffer write(long baseTimestamp, int attributes) {
        GrowingBytes bytes = new GrowingBytes(
                RecordBatch.HEADER_SIZE + Math.max(INITIAL_BYTES, recordsEnd - recordsAt),
                MAX_ARRAY_BYTES,
                BatchDefect.TOO_LARGE);
        bytes.setSize(RecordBatch.HEADER_SIZE);
        long maxTimestamp = RecordBatch.NO_TIMESTAMP;
        for (rewind(); next(); ) {
            if (kept.get(index)) {
                long timestamp = batch.baseTimestamp() + cursor.timestampDelta();
                copyRecord(timestamp - baseTimestamp, bytes);
                maxTimestamp = Math.max(maxTimestamp, timestamp);
            }
        }
        if (batch.timestampType() == TimestampType.LOG_APPEND_TIME) {
            maxTimestamp = batch.maxTimestamp();
        }
        return finish(compressed(bytes), attributes, baseTimestamp, maxTimestamp);
    }

    private void writeHead(long timestampDelta, int fieldBytes, GrowingBytes out) {
        out.writeVarint(1
                + GrowingBytes.sizeOfVarlong(timestampDelta)
                + GrowingBytes.sizeOfVarint(cursor.offsetDelta())
                + fieldBytes);
        out.write(cursor.attributes());
        out.writeVarlong(timestampDelta);
        out.writeVarint(cursor.offsetDelta());
    }

    private void copyWithValue(long timestampDelta, byte[] value, GrowingBytes out) {
        ByteBuffer key = Objects.requireNonNull(key());
        int keyBytes = GrowingBytes.sizeOfVarint(key.remaining()) + key.remaining();
        writeHead(timestampDelta, keyBytes + GrowingBytes.sizeOfVarint(value.length) + value.length + 1, out);
        out.writeVarint(key.remaining());
        out.write(key);
        out.writeVarint(value.length);
        out.write(value, 0, value.length);
        out.writeVarint(0); // headers
    }

    void copyRecord(long timestampDelta, GrowingBytes out) {
        byte[] value = values.isEmpty() ? null : values.get(index);
        if (value != null) {
            copyWithValue(timestampDelta, value, out);
            return;
        }
        writeHead(timestampDelta, cursor.fieldsLength(), out);
        out.ensureRoom(cursor.fieldsLength());
        records.get(cursor.fieldsAt(), out.array(), out.size(), cursor.fieldsLength());
        out.setSize(out.size() + cursor.fieldsLength());
    }

    private ByteBuffer compressed(GrowingBytes bytes) {
        CompressionType type = batch.compression();
        if (type == CompressionType.NONE) {
            return bytes.toBuffer();
        }
        return ByteBuffer.wrap(codecs.compress(
                Compression.of(type),
                bytes.array(),
                RecordBatch.HEADER_SIZE,
                bytes.size() - RecordBatch.HEADER_SIZE,
                RecordBatch.HEADER_SIZE));
    }

    /** Only the header of a batch of format v2, without records. Independent of the open batch. */
    public ByteBuffer writeEmpty(RecordBatch stored) {
        batch.wrap(stored.buffer(), stored.position());
        kept.clear();
        int attributes = batch.attributes() & ~(CompressionType.ID_MASK | RecordBatch.DELETE_HORIZON_BIT);
        ByteBuffer header = ByteBuffer.allocate(RecordBatch.HEADER_SIZE);
        return finish(header, attributes, RecordBatch.NO_TIMESTAMP, batch.maxTimestamp());
    }

    private ByteBuffer finish(ByteBuffer buffer, int attributes, long baseTimestamp, long maxTimestamp) {
        buffer.put(0, batch.buffer().slice(batch.position(), RecordBatch.HEADER_SIZE), 0, RecordBatch.HEADER_SIZE);
        buffer.putInt(RecordBatch.LENGTH_AT, buffer.limit() - RecordBatch.LENGTH_OVERHEAD);
        buffer.putShort(RecordBatch.ATTRIBUTES_AT, (short) attributes);
        buffer.putLong(RecordBatch.BASE_TIMESTAMP_AT, baseTimestamp);
        buffer.putLong(RecordBatch.MAX_TIMESTAMP_AT, maxTimestamp);
        buffer.putInt(RecordBatch.RECORD_COUNT_AT, keptCount());
        new RecordBatch().wrap(buffer, 0).renewCrc();
        return buffer;
    }

    @Override
    public void close() {
        codecs.close();
    }
}
