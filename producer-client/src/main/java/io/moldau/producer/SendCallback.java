package io.moldau.producer;

import org.jspecify.annotations.Nullable;

/** Receives the result of a record, exactly once. One callback may serve any number of records. */
@FunctionalInterface
public interface SendCallback {
    /**
     * Runs on the producer's loop, and must not block; for a record that the producer refuses at once, on the sending
     * thread. The producer logs what it throws.
     *
     * @param metadata null if the record has failed
     * @param failure null if the record is acknowledged according to {@code acks}
     */
    void onCompletion(@Nullable RecordMetadata metadata, @Nullable ProduceException failure);
}
