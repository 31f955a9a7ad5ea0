package io.moldau.broker.log;

/**
 * Where an appended batch is.
 *
 * @param baseOffset -1 for a duplicate whose offsets are no longer known
 * @param lastOffset inclusive, or the largest offset that a duplicate can have: once that is replicated, the write is
 *     acknowledged
 * @param logAppendTimeMs the timestamp that the broker gave the records, or -1 if they keep their producer's
 * @param duplicate whether the batch was in the log already; the offsets are those of its first append
 */
public record AppendResult(long baseOffset, long lastOffset, long logAppendTimeMs, boolean duplicate) {}
