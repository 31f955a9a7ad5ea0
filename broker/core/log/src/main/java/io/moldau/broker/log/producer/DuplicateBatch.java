package io.moldau.broker.log.producer;

/**
 * The position of a batch that was sent again.
 *
 * @param baseOffset -1 if the batch is in the log, but its offsets are no longer known
 * @param lastOffset inclusive, or the largest offset that the batch can have
 * @param timestamp the batch's largest, or -1 if unknown
 */
public record DuplicateBatch(long baseOffset, long lastOffset, long timestamp) {}
