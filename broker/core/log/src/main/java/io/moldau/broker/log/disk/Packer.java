package io.moldau.broker.log.disk;

import java.util.Arrays;
import java.util.Collection;
import java.util.function.Consumer;

/** Writes numbers into few bytes, as zigzag varints that an {@link Unpacker} reads in the same order. For one thread. */
public final class Packer {
    private static final int MAX_NUMBER_BYTES = 10;

    private byte[] bytes = new byte[128];
    private int size;

    public void put(long number) {
        if (size + MAX_NUMBER_BYTES > bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * bytes.length);
        }
        long rest = (number << 1) ^ (number >> 63);
        while ((rest & ~0x7FL) != 0) {
            bytes[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[size++] = (byte) rest;
    }

    public void put(boolean flag) {
        put(flag ? 1 : 0);
    }

    /** Writes the number of the elements, and lets {@code each} write them. */
    public <T> void putAll(Collection<T> elements, Consumer<T> each) {
        put(elements.size());
        elements.forEach(each);
    }

    public byte[] toBytes() {
        return Arrays.copyOf(bytes, size);
    }
}
