package io.moldau.protocol.record;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A byte array for appending that doubles its size up to a limit. Above the limit it throws an {@link
 * InvalidBatchException} with a given defect, which bounds the memory that a decompression bomb can use.
 */
final class GrowingBytes extends OutputStream {
    private static final int READ_STEP_BYTES = 4 * 1024;

    private final int maxBytes;
    private final BatchDefect whenFull;
    private byte[] array;
    private int size;

    GrowingBytes(int initialBytes, int maxBytes, BatchDefect whenFull) {
        this(new byte[Math.min(initialBytes, maxBytes)], maxBytes, whenFull);
    }

    /** Empty at first; overwrites {@code array}. */
    GrowingBytes(byte[] array, int maxBytes, BatchDefect whenFull) {
        this.array = array;
        this.maxBytes = maxBytes;
        this.whenFull = whenFull;
    }

    /** The array as it is now; the next write may replace it. */
    byte[] array() {
        return array;
    }

    int size() {
        return size;
    }

    /** Drops the bytes from {@code size} on, or includes bytes that were written into {@link #array()} directly. */
    void setSize(int size) {
        this.size = size;
    }

    /** Makes room for {@code count} more bytes. */
    void ensureRoom(int count) {
        if (count <= array.length - size) {
            return;
        }
        if (count > maxBytes - size) {
            throw new InvalidBatchException(whenFull, "more than " + maxBytes + " bytes");
        }
        int doubled = (int) Math.min(maxBytes, Math.max(64L, 2L * array.length));
        array = Arrays.copyOf(array, Math.max(doubled, size + count));
    }

    @Override
    public void write(int value) {
        ensureRoom(1);
        array[size++] = (byte) value;
    }

    @Override
    public void write(byte[] bytes, int from, int count) {
        ensureRoom(count);
        System.arraycopy(bytes, from, array, size, count);
        size += count;
    }

    /** Appends the bytes between the buffer's position and limit, without moving either. */
    void write(ByteBuffer bytes) {
        int count = bytes.remaining();
        ensureRoom(count);
        bytes.get(bytes.position(), array, size, count);
        size += count;
    }

    /** Appends bytes from an absolute position of a buffer. */
    void write(ByteBuffer bytes, int at, int count) {
        ensureRoom(count);
        bytes.get(at, array, size, count);
        size += count;
    }

    void writeLong(long value) {
        writeInt((int) (value >>> Integer.SIZE));
        writeInt((int) value);
    }

    void writeInt(int value) {
        ensureRoom(Integer.BYTES);
        array[size++] = (byte) (value >>> 24);
        array[size++] = (byte) (value >>> 16);
        array[size++] = (byte) (value >>> 8);
        array[size++] = (byte) value;
    }

    void writeVarint(int value) {
        int rest = (value << 1) ^ (value >> 31);
        while ((rest & ~0x7f) != 0) {
            write(rest | 0x80);
            rest >>>= 7;
        }
        write(rest);
    }

    void writeVarlong(long value) {
        long rest = (value << 1) ^ (value >> 63);
        while ((rest & ~0x7fL) != 0) {
            write((int) rest | 0x80);
            rest >>>= 7;
        }
        write((int) rest);
    }

    static int sizeOfVarint(int value) {
        int rest = (value << 1) ^ (value >> 31);
        return (38 - Integer.numberOfLeadingZeros(rest | 1)) / 7;
    }

    static int sizeOfVarlong(long value) {
        long rest = (value << 1) ^ (value >> 63);
        return (70 - Long.numberOfLeadingZeros(rest | 1)) / 7;
    }

    /** The written bytes, not copied. */
    ByteBuffer toBuffer() {
        return ByteBuffer.wrap(array, 0, size);
    }

    /** Appends all that the stream has left; throws {@link InvalidBatchException} if that is more than fits. */
    void writeAll(InputStream in) throws IOException {
        while (true) {
            int room = array.length - size;
            if (room == 0 && size < maxBytes) {
                ensureRoom(Math.min(READ_STEP_BYTES, maxBytes - size));
                room = array.length - size;
            }
            if (room == 0) {
                int beyond = in.read();
                if (beyond >= 0) {
                    ensureRoom(1);
                }
                return;
            }
            int count = in.read(array, size, room);
            if (count < 0) {
                return;
            }
            setSize(size + count);
        }
    }
}
