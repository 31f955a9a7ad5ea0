package io.moldau.broker.log.disk;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Reads what a {@link Packer} has written. It checks nothing, so stored bytes need a checksum. For one thread. */
public final class Unpacker {
    private final byte[] bytes;
    private int position;

    public Unpacker(byte[] bytes) {
        this.bytes = bytes;
    }

    public long nextLong() {
        long zigzag = 0;
        int shift = 0;
        byte next;
        do {
            next = bytes[position++];
            zigzag |= (next & 0x7FL) << shift;
            shift += 7;
        } while (next < 0);
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    public int nextInt() {
        return Math.toIntExact(nextLong());
    }

    public boolean nextFlag() {
        return nextLong() != 0;
    }

    /** The counterpart of {@link Packer#putAll}. */
    public <T> List<T> nextAll(Supplier<T> each) {
        int count = nextInt();
        List<T> elements = count == 0 ? List.of() : new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            elements.add(each.get());
        }
        return elements;
    }
}
