package io.moldau.broker.coordinator;

import io.moldau.broker.log.EpochEnd;
import io.moldau.broker.log.Log;

/**
 * Identifies the records that a checkpoint covers: those of one log before {@code endOffset}.
 *
 * @param endOffset exclusive
 * @param leaderEpoch of the last record before {@code endOffset}; −1 if the log has no epochs
 * @param takenAtMs wall clock when {@code endOffset} was chosen
 * @param records how many records the checkpoint holds: the latest one of each key
 */
record CheckpointHeader(long endOffset, int leaderEpoch, long takenAtMs, int records) {

    /**
     * Whether the state of the log is this checkpoint plus the records after it. The leader epoch shows whether the log
     * was truncated and has other records now (KIP-101). An old checkpoint does not fit either: compaction may have
     * removed a tombstone that was written after the checkpoint, and the deleted record would return. A checkpoint from
     * the future has an unknown age, because the clock was wrong.
     */
    boolean fits(Log log, long nowMs) {
        if (endOffset > log.endOffset() || endOffset < log.logStartOffset()) {
            return false;
        }
        EpochEnd epochEnd = log.endOfEpoch(leaderEpoch);
        boolean sameHistory = leaderEpoch < 0
                ? log.epochs().latestEpoch() < 0 && !log.formats().storesLegacy()
                : epochEnd.epoch() == leaderEpoch && epochEnd.endOffset() >= endOffset;
        return sameHistory
                && (endOffset == log.endOffset()
                        || Math.abs(nowMs - takenAtMs)
                                <= log.config().compaction().deleteRetentionMs());
    }
}
