package io.moldau.protocol.record;

import java.nio.ByteBuffer;

/**
 * Iterates over the uncompressed records of one batch and stores the position of each field. It checks every length
 * against the record, and the record against the batch, before it uses them; it allocates nothing.
 */
final class RecordCursor {
    private static final int NULL_LENGTH = -1;

    /** An empty header has two bytes, and less when it is compressed, but takes a hundred bytes as an object. */
    private static final int MAX_HEADERS = 1 << 20;

    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private int at;
    private int end;
    private int recordEnd;

    private byte attributes;
    private int fieldsAt;
    private long timestampDelta;
    private int offsetDelta;
    private int keyAt;
    private int keyLength;
    private int valueAt;
    private int valueLength;
    private int headersAt;
    private int headerCount;

    /** Starts at the absolute position {@code start}; the records end at {@code end}. */
    void wrap(ByteBuffer buffer, int start, int end) {
        this.buffer = buffer;
        this.at = start;
        this.end = end;
        this.recordEnd = end;
    }

    boolean atEnd() {
        return at == end;
    }

    /**
     * Reads the lengths of the next record's fields, headers included; throws {@link InvalidBatchException} if they are
     * inconsistent.
     */
    void nextRecord() {
        recordEnd = end;
        int length = bounded(0, "record length");
        recordEnd = at + length;
        attributes = readByte();
        timestampDelta = varlong();
        offsetDelta = varint();
        fieldsAt = at;
        keyLength = nullableLength();
        keyAt = skip(keyLength);
        valueLength = nullableLength();
        valueAt = skip(valueLength);
        headerCount = bounded(0, "header count");
        headersAt = at;
        for (int i = 0; i < headerCount; i++) {
            skip(length());
            skip(nullableLength());
        }
        if (at != recordEnd) {
            throw bad("record ends at " + at + " instead of " + recordEnd);
        }
    }

    byte attributes() {
        return attributes;
    }

    /** The position of the fields after the two deltas: key, value and headers. */
    int fieldsAt() {
        return fieldsAt;
    }

    /** The size of those fields. */
    int fieldsLength() {
        return recordEnd - fieldsAt;
    }

    long timestampDelta() {
        return timestampDelta;
    }

    int offsetDelta() {
        return offsetDelta;
    }

    boolean hasKey() {
        return keyLength != NULL_LENGTH;
    }

    boolean hasHeaders() {
        return headerCount > 0;
    }

    boolean hasValue() {
        return valueLength != NULL_LENGTH;
    }

    /** The key's bytes as a slice of the wrapped buffer; only if {@link #hasKey()}. */
    ByteBuffer key() {
        return buffer.slice(keyAt, keyLength);
    }

    /** The value's bytes as a slice of the wrapped buffer; only if {@link #hasValue()}. */
    ByteBuffer value() {
        return buffer.slice(valueAt, valueLength);
    }

    /**
     * The record's headers in their order; their values are slices of the wrapped buffer. Throws {@link
     * InvalidBatchException} when there are more than a million.
     */
    RecordHeader[] headers() {
        if (headerCount > MAX_HEADERS) {
            throw bad(headerCount + " headers");
        }
        RecordHeader[] headers = new RecordHeader[headerCount];
        int recordsEnd = at;
        at = headersAt;
        for (int i = 0; i < headerCount; i++) {
            int keySize = length();
            String key = Utf8.decode(buffer, skip(keySize), keySize);
            int valueSize = nullableLength();
            int valueStart = skip(valueSize);
            headers[i] = new RecordHeader(key, valueSize == NULL_LENGTH ? null : buffer.slice(valueStart, valueSize));
        }
        at = recordsEnd;
        return headers;
    }

    /** Appends key and value as a message of format 0 or 1 has them. */
    void writeKeyAndValue(GrowingBytes out) {
        out.writeInt(keyLength);
        out.write(buffer, keyAt, Math.max(0, keyLength));
        out.writeInt(valueLength);
        out.write(buffer, valueAt, Math.max(0, valueLength));
    }

    boolean keyMatches(FieldPredicate predicate) {
        return matches(predicate, keyAt, keyLength);
    }

    boolean valueMatches(FieldPredicate predicate) {
        return matches(predicate, valueAt, valueLength);
    }

    boolean anyHeaderMatches(FieldPredicate predicate) {
        boolean found = false;
        at = headersAt;
        while (at < recordEnd && !found) {
            int length = nullableLength();
            found = matches(predicate, skip(length), length);
        }
        at = recordEnd;
        return found;
    }

    private boolean matches(FieldPredicate predicate, int start, int length) {
        return length != NULL_LENGTH && predicate.test(buffer.array(), buffer.arrayOffset() + start, length);
    }

    private int length() {
        return bounded(0, "length");
    }

    private int nullableLength() {
        return bounded(NULL_LENGTH, "length");
    }

    /** Reads a number between {@code lowest} and the bytes left. Small enough to inline, without the message. */
    private int bounded(int lowest, String name) {
        int value = varint();
        if (value < lowest || value > recordEnd - at) {
            throw outOfBounds(name, value);
        }
        return value;
    }

    private InvalidBatchException outOfBounds(String name, int value) {
        return bad(name + " " + value + " with " + (recordEnd - at) + " bytes left");
    }

    /** Skips a field and returns its start. */
    private int skip(int length) {
        int start = at;
        at += Math.max(0, length);
        return start;
    }

    /** Most have one byte; this method is small enough for the compiler to inline it. */
    private int varint() {
        byte first = readByte();
        return first >= 0 ? (first >>> 1) ^ -(first & 1) : longerVarint(first);
    }

    private int longerVarint(byte first) {
        int value = first & 0x7f;
        for (int shift = 7; shift < 35; shift += 7) {
            byte next = readByte();
            if (shift == 28 && (next & 0xf0) != 0) {
                break;
            }
            value |= (next & 0x7f) << shift;
            if (next >= 0) {
                return (value >>> 1) ^ -(value & 1);
            }
        }
        throw bad("varint of more than 32 bits");
    }

    private long varlong() {
        long value = 0;
        for (int shift = 0; shift < 70; shift += 7) {
            byte next = readByte();
            if (shift == 63 && (next & 0xfe) != 0) {
                break;
            }
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return (value >>> 1) ^ -(value & 1);
            }
        }
        throw bad("varint of more than 64 bits");
    }

    private byte readByte() {
        if (at >= recordEnd) {
            throw bad("record ends in the middle of a field");
        }
        return buffer.get(at++);
    }

    private static InvalidBatchException bad(String what) {
        return new InvalidBatchException(BatchDefect.BAD_RECORD, what);
    }
}
