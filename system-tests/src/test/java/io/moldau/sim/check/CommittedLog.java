package io.moldau.sim.check;

import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Every batch of a partition that was ever below the high watermark of a leader. Batches are only added. */
final class CommittedLog {

    private final TreeMap<Long, BatchMark> batches = new TreeMap<>();
    private long end;

    long end() {
        return end;
    }

    /**
     * A leader has committed up to {@code newEnd}.
     *
     * @param marks the leader's batches from {@link #end} on
     */
    void extend(List<BatchMark> marks, long newEnd) {
        marks.forEach(mark -> batches.put(mark.baseOffset(), mark));
        end = newEnd;
    }

    /** The batches from the one that holds {@code from} to the one before {@code to}. */
    List<BatchMark> between(long from, long to) {
        return from >= Math.min(to, end)
                ? List.of()
                : List.copyOf(batches.subMap(from(from), to).values());
    }

    /** The first offset from {@code offset} on at which no batch begins; {@code offset} if there is none. */
    long insideBatch(long offset) {
        for (long inside = offset; inside < end; inside++) {
            if (!batches.containsKey(inside)) {
                return inside;
            }
        }
        return offset;
    }

    /** The first difference between a log and the committed batches between two offsets; null if there is none. */
    @Nullable
    String difference(ReplicaLog log, long from, long to) {
        if (from >= to) {
            return null;
        }
        List<BatchMark> found = log.marks(from, to);
        int next = 0;
        for (BatchMark mark : batches.tailMap(from(from), true).values()) {
            if (mark.baseOffset() >= to) {
                break;
            }
            if (next == found.size()) {
                return "nothing instead of " + mark;
            }
            if (!found.get(next).equals(mark)) {
                return found.get(next) + " instead of " + mark;
            }
            next++;
        }
        return null;
    }

    /** The base offset of the batch that holds an offset. */
    private long from(long offset) {
        Long base = batches.floorKey(offset);
        return base == null ? offset : base;
    }
}
