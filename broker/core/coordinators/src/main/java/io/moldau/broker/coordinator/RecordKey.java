package io.moldau.broker.coordinator;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The key of a stored record. Ordered, so that a hash table stays fast even if clients choose group names with equal
 * hashes.
 */
final class RecordKey implements Comparable<RecordKey> {

    private final byte[] bytes;

    private RecordKey(byte[] bytes) {
        this.bytes = bytes;
    }

    /** The caller must not modify the array. */
    byte[] bytes() {
        return bytes;
    }

    /** Copies the bytes between position and limit. */
    static RecordKey of(ByteBuffer key) {
        return new RecordKey(copy(key));
    }

    static byte[] copy(ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(bytes.position(), copy);
        return copy;
    }

    @Override
    public int compareTo(RecordKey other) {
        return Arrays.compare(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RecordKey key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }
}
