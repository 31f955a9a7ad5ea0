package io.moldau.broker.log.store;

/** What becomes of the files of a log that the store gives up. */
public enum Disposal {
    /** The store deletes them after {@code file.delete.delay.ms}. */
    DELETE,
    /** They stay in a directory with Kafka's suffix {@code -stray} until an operator deletes them. */
    KEEP_AS_STRAY
}
