package io.moldau.broker.log.store;

import org.jspecify.annotations.Nullable;

/**
 * What becomes of the files of a log that the store gives up.
 *
 * @param strayReason why the log is set aside, as a phrase for the operator; null if it is deleted
 */
public record Disposal(@Nullable String strayReason) {

    /** The store deletes the files after {@code file.delete.delay.ms}. */
    public static final Disposal DELETE = new Disposal(null);

    /**
     * The files stay, whole, in a directory with Kafka's suffix {@code -stray} until an operator decides. A log without
     * any batch is deleted, unless it has records in the bucket.
     */
    public static Disposal setAside(String reason) {
        return new Disposal(reason);
    }
}
