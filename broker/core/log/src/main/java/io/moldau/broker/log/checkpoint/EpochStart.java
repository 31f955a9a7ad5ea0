package io.moldau.broker.log.checkpoint;

/**
 * Where a leader epoch begins.
 *
 * @param startOffset the offset of the epoch's first record, or of its next record if it has none
 */
public record EpochStart(int epoch, long startOffset) {}
