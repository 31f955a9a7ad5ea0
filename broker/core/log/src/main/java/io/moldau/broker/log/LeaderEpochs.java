package io.moldau.broker.log;

import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.protocol.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The leader epochs of a log and the offset where each begins: followers and consumers find their truncation point with
 * them (KIP-101, KIP-279). Pure state, owned by the log.
 *
 * <p>Invariant: epochs and start offsets rise strictly from entry to entry.
 */
public final class LeaderEpochs {
    /** The epoch is unknown. */
    public static final int NO_EPOCH = -1;

    /** The offset is unknown. */
    public static final long NO_OFFSET = -1;

    private final List<EpochStart> entries = new ArrayList<>(0);

    LeaderEpochs(List<EpochStart> entries) {
        entries.forEach(entry -> assign(entry.epoch(), entry.startOffset()));
    }

    /**
     * Adds an epoch whose first record gets {@code startOffset}. Removes the entries that start there or later: those
     * epochs never had a record.
     *
     * @return false if the epoch is not newer than all others; nothing changes then
     */
    boolean assign(int epoch, long startOffset) {
        if (epoch <= latestEpoch() || epoch < 0) {
            return false;
        }
        entries.removeIf(entry -> entry.startOffset() >= startOffset);
        entries.add(new EpochStart(epoch, startOffset));
        return true;
    }

    /** Notes a batch that is read again. A message of format 0 or 1 has no epoch, and ends those before it. */
    void replay(RecordBatch batch) {
        if (batch.isLegacy()) {
            entries.removeIf(entry -> entry.startOffset() <= batch.lastOffset());
        } else {
            assign(batch.partitionLeaderEpoch(), batch.baseOffset());
        }
    }

    /** The newest epoch, or {@link #NO_EPOCH}. */
    public int latestEpoch() {
        return entries.isEmpty() ? NO_EPOCH : entries.get(entries.size() - 1).epoch();
    }

    /** The epoch of the record at {@code offset}, or {@link #NO_EPOCH}. */
    public int epochFor(long offset) {
        for (int i = entries.size() - 1; i >= 0; i--) {
            if (entries.get(i).startOffset() <= offset) {
                return entries.get(i).epoch();
            }
        }
        return NO_EPOCH;
    }

    /**
     * The largest known epoch that is not larger than {@code epoch}, and the offset after its last record. Both are -1
     * if the log knows no epoch as large as {@code epoch}.
     *
     * @param logEndOffset the end of the newest epoch
     */
    public EpochEnd endOf(int epoch, long logEndOffset) {
        if (epoch < 0 || entries.isEmpty() || epoch > latestEpoch()) {
            return EpochEnd.UNKNOWN;
        }
        if (epoch == latestEpoch()) {
            return new EpochEnd(epoch, logEndOffset);
        }
        int floor = NO_EPOCH;
        for (EpochStart entry : entries) {
            if (entry.epoch() > epoch) {
                // Older than every epoch here: its records, if it had any, end where the first known epoch begins.
                return new EpochEnd(floor == NO_EPOCH ? epoch : floor, entry.startOffset());
            }
            floor = entry.epoch();
        }
        return EpochEnd.UNKNOWN;
    }

    /** Removes the epochs that start at or after {@code endOffset}; returns whether there were any. */
    boolean truncateFromEnd(long endOffset) {
        return entries.removeIf(entry -> entry.startOffset() >= endOffset);
    }

    /**
     * Removes the epochs that end at or before {@code startOffset}. The epoch of that offset starts there from now on.
     *
     * @return whether anything changed
     */
    boolean truncateFromStart(long startOffset) {
        int first = 0;
        while (first + 1 < entries.size() && entries.get(first + 1).startOffset() <= startOffset) {
            first++;
        }
        boolean moves = !entries.isEmpty() && entries.get(first).startOffset() < startOffset;
        if (moves) {
            entries.set(first, new EpochStart(entries.get(first).epoch(), startOffset));
        }
        entries.subList(0, first).clear();
        return moves || first > 0;
    }

    /** Removes every epoch; returns whether there were any. */
    boolean clear() {
        boolean had = !entries.isEmpty();
        entries.clear();
        return had;
    }

    /**
     * A test, for any thread, of whether a batch has another epoch than is recorded now for its offsets.
     *
     * @param compacted whether an epoch may begin before its entry: a follower records the first batch that it receives
     */
    public Predicate<RecordBatch> contradiction(boolean compacted) {
        var starts = new TreeMap<Long, Integer>();
        entries.forEach(entry -> starts.put(entry.startOffset(), entry.epoch()));
        return batch -> {
            Map.Entry<Long, Integer> recorded = starts.floorEntry(batch.lastOffset());
            Map.Entry<Long, Integer> next = compacted ? starts.higherEntry(batch.lastOffset()) : null;
            int epoch = batch.partitionLeaderEpoch();
            return recorded != null
                    && epoch != NO_EPOCH
                    && (epoch < recorded.getValue() || epoch > (next == null ? recorded : next).getValue());
        };
    }

    /** All epochs, oldest first; a copy. */
    public List<EpochStart> entries() {
        return List.copyOf(entries);
    }
}
