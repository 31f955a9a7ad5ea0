package io.moldau.consumer;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Turns the bytes of keys or values into objects, on the thread that polls. */
@FunctionalInterface
public interface Deserializer<T> {

    /**
     * Deserializes a key or a value. An exception fails this poll, and later ones until the consumer seeks past the
     * record.
     *
     * @param data from its position to its limit, valid during the call only; null for a null key or value
     */
    @Nullable
    T deserialize(String topic, @Nullable ByteBuffer data);
}
