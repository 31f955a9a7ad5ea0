package io.moldau.broker.telemetry;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Walks the fields of one message of Protocol Buffers. Unlike generated classes it builds no objects for what its
 * caller skips, so the memory of a push does not grow with its content. Throws {@link Malformed}.
 */
final class Proto {

    static final int VARINT = 0;
    static final int FIXED64 = 1;
    static final int BYTES = 2;
    private static final int FIXED32 = 5;

    /** Bytes that are no such message. */
    static final class Malformed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Malformed(String problem) {
            super(problem);
        }
    }

    private final ByteBuffer bytes;
    private final int start;
    private final int end;

    private int at;
    private long tag;

    /** The number in the current field, or where its bytes begin. */
    private long value;

    /** @param message in a heap buffer */
    Proto(ByteBuffer message) {
        this(message.slice().order(ByteOrder.LITTLE_ENDIAN), 0, message.remaining());
    }

    private Proto(ByteBuffer bytes, int start, int end) {
        this.bytes = bytes;
        this.start = start;
        this.end = end;
        this.at = start;
    }

    /** Moves to the next field; false at the end, from where the next call begins again. */
    boolean next() {
        if (at == end) {
            at = start;
            return false;
        }
        tag = varint();
        if (tag >>> 3 == 0) {
            throw new Malformed("a field has the number 0");
        }
        value = switch ((int) (tag & 7)) {
            case VARINT -> varint();
            case FIXED64 -> bytes.getLong(skip(Long.BYTES));
            case BYTES -> skip(varint());
            case FIXED32 -> bytes.getInt(skip(Integer.BYTES));
            default -> throw new Malformed("a field has the wire type " + (tag & 7));
        };
        return true;
    }

    /** Whether the current field has this number and wire type. */
    boolean is(int number, int wireType) {
        return tag == (((long) number << 3) | wireType);
    }

    /** The bits of the current field, if it is a number. */
    long number() {
        return value;
    }

    /** The current field as a message. */
    Proto message() {
        return new Proto(bytes, (int) value, at);
    }

    /** The beginning of the current field as text. */
    String text(int maxBytes) {
        int from = (int) value;
        return new String(
                bytes.array(), bytes.arrayOffset() + from, Math.min(at - from, maxBytes), StandardCharsets.UTF_8);
    }

    /** Returns the position before the step. */
    private int skip(long count) {
        if (count < 0 || count > end - at) {
            throw new Malformed("a field is longer than its message");
        }
        int from = at;
        at += (int) count;
        return from;
    }

    private long varint() {
        long result = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte part = bytes.get(skip(1));
            result |= (long) (part & 0x7f) << shift;
            if (part >= 0) {
                return result;
            }
        }
        throw new Malformed("a number has more than ten bytes");
    }
}
