package io.moldau.protocol.record;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The records that a scan returns. Each is its offset in eight bytes, followed by the record as in an uncompressed
 * batch whose base timestamp is 0. Confined to one thread at a time.
 */
public final class MatchedRecords {
    private final GrowingBytes bytes = new GrowingBytes(0, Integer.MAX_VALUE, BatchDefect.TOO_LARGE);

    /** Copies the current record of an open batch. */
    public void add(BatchFilter records) {
        bytes.writeInt((int) (records.offset() >>> Integer.SIZE));
        bytes.writeInt((int) records.offset());
        records.copyRecord(records.timestamp(), bytes);
    }

    public int sizeInBytes() {
        return bytes.size();
    }

    /** A copy of the encoded records. */
    public byte[] toArray() {
        return Arrays.copyOf(bytes.array(), bytes.size());
    }

    /**
     * Decodes the result of {@link #toArray}; the records are slices of it.
     *
     * @throws InvalidBatchException if the bytes are not such records
     */
    public static List<LogRecord> read(byte[] encoded) {
        ByteBuffer buffer = ByteBuffer.wrap(encoded);
        RecordCursor cursor = new RecordCursor();
        List<LogRecord> records = new ArrayList<>();
        for (int at = 0; at < encoded.length; at = cursor.fieldsAt() + cursor.fieldsLength()) {
            cursor.wrap(buffer, at + Long.BYTES, encoded.length);
            cursor.nextRecord();
            records.add(new LogRecord(
                    buffer.getLong(at),
                    cursor.timestampDelta(),
                    cursor.hasKey() ? cursor.key() : null,
                    cursor.hasValue() ? cursor.value() : null,
                    List.of(cursor.headers())));
        }
        return records;
    }
}
