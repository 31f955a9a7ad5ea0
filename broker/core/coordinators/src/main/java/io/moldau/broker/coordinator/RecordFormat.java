package io.moldau.broker.coordinator;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the records of one kind of coordinator with Kafka's key and value schemas, so that Kafka's tools and
 * coordinators can read the log as well. Stateless; any thread.
 *
 * @param <R> one record, decoded
 */
public interface RecordFormat<R> {

    /** The record's key: of all records with equal keys, the latest one is valid. */
    byte[] key(R record);

    /** The record's value, or null for a tombstone. */
    byte @Nullable [] value(R record);

    /**
     * Decodes a stored record.
     *
     * @param key between position and limit; not kept
     * @param value likewise, or null for a tombstone
     * @return null for a type of record that this version does not know, which is skipped
     * @throws IllegalArgumentException if the bytes do not fit the schema of their version
     */
    @Nullable
    R read(ByteBuffer key, @Nullable ByteBuffer value);
}
