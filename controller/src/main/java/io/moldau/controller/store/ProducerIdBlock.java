package io.moldau.controller.store;

/**
 * Producer ids that are reserved for one broker forever.
 *
 * @param endId exclusive
 */
public record ProducerIdBlock(long firstId, long endId) {

    /** How many ids are allocated at a time. */
    public static final int SIZE = 1_000;
}
