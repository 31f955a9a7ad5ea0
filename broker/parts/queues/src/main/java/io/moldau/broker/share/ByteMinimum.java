package io.moldau.broker.share;

import java.util.concurrent.atomic.AtomicLong;

/** The bytes for which one share fetch waits, and those that its partitions have ready. Their loops share it. */
public final class ByteMinimum {
    private final int bytes;
    private final AtomicLong ready = new AtomicLong();

    /** @param bytes 0 for a fetch that waits for no records, but only while its partitions load */
    public ByteMinimum(int bytes) {
        this.bytes = bytes;
    }

    /** Whether the fetch waits for no records. */
    public boolean isZero() {
        return bytes == 0;
    }

    void add(long change) {
        ready.addAndGet(change);
    }

    boolean isReached() {
        return ready.get() >= bytes;
    }
}
