package io.moldau.broker.coordinator;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Receives the stored records of a log in their order, off the loop. */
interface RecordSink {

    /**
     * Receives a record that is in effect.
     *
     * @param key between position and limit; valid during the call
     * @param value likewise, or null for a tombstone
     */
    void accept(ByteBuffer key, @Nullable ByteBuffer value);

    /** Receives a record of a transaction that is still open. */
    void acceptPending(long producerId, ByteBuffer key, @Nullable ByteBuffer value);

    /** Receives the end of a producer's transaction. */
    void endTransaction(long producerId, boolean committed);
}
