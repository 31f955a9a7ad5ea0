package io.moldau.broker.log.segment;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The segments of a log by base offset. Never empty while the log is open; the last one is active. Owned by the log's
 * owner.
 *
 * <p>Invariant: base offsets rise strictly.
 */
public final class SegmentList {
    private final ArrayList<Segment> segments;

    /** Null until the first append. */
    private @Nullable RecentAppends recent;

    /** Null while nobody reads old records. */
    private @Nullable LoadedRanges loaded;

    public SegmentList(List<Segment> segments) {
        this.segments = new ArrayList<>(segments);
    }

    public int size() {
        return segments.size();
    }

    public Segment get(int index) {
        return segments.get(index);
    }

    public Segment first() {
        return segments.get(0);
    }

    public Segment active() {
        return segments.get(segments.size() - 1);
    }

    public void add(Segment segment) {
        segments.add(segment);
    }

    /** Adds a sealed segment that ends where the first one begins. */
    public void addFirst(Segment segment) {
        segments.add(0, segment);
    }

    /** Notes bytes that the active segment is about to get. */
    public void appending(int bytes, long nowMs) {
        if (recent == null) {
            recent = new RecentAppends();
        }
        recent.add(active().endOffset(), bytes, nowMs);
    }

    /** Whether the page cache presumably has all records from an offset on, because they are new. */
    public boolean isRecent(long offset, long nowMs) {
        return recent != null && recent.cover(offset, nowMs);
    }

    /** Notes a read that another thread may load, with what follows it. */
    public void remember(ColdRead read) {
        if (loaded == null) {
            loaded = new LoadedRanges();
        }
        loaded.offer(read);
    }

    /** Whether an earlier read has just loaded all that this one needs. */
    public boolean isLoaded(long offset, int maxBytes) {
        return loaded != null && loaded.cover(offset, maxBytes);
    }

    /** The index of the last segment that starts at or before {@code offset}, or -1. */
    public int floor(long offset) {
        int low = -1;
        int high = segments.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (segments.get(middle).baseOffset() <= offset) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** The segment after the one at {@code index}, or null. */
    public @Nullable Segment after(int index) {
        return index + 1 < segments.size() ? segments.get(index + 1) : null;
    }

    /** Whether the list has these segments, consecutively, and none of them is active. */
    public boolean hasSealed(List<Segment> oldSegments) {
        int at = segments.indexOf(oldSegments.get(0));
        int end = at + oldSegments.size();
        return at >= 0 && end < segments.size() && segments.subList(at, end).equals(oldSegments);
    }

    /** Replaces consecutive segments with others that cover the same offsets. */
    public void replace(List<Segment> oldSegments, List<Segment> replacements) {
        int at = segments.indexOf(oldSegments.get(0));
        remove(at, at + oldSegments.size());
        segments.addAll(at, replacements);
    }

    /** Replaces all segments by one. */
    public void replaceAll(Segment replacement) {
        segments.clear();
        segments.add(replacement);
    }

    public List<Segment> removeFirst(int count) {
        return remove(0, count);
    }

    /**
     * Removes the segments from {@code index} on.
     *
     * @return newest first, the order in which their files have to go: a kill in between must leave a shorter log, not
     *     one with a hole
     */
    public List<Segment> removeFrom(int index) {
        var newestFirst = new ArrayList<>(remove(index, segments.size()));
        Collections.reverse(newestFirst);
        return newestFirst;
    }

    /** A copy of the list. */
    public List<Segment> all() {
        return List.copyOf(segments);
    }

    public long sizeInBytes() {
        long sum = 0;
        for (Segment segment : segments) {
            sum += segment.sizeInBytes();
        }
        return sum;
    }

    /**
     * The aborted transactions that have records in a range of offsets. The index of a segment lists the transactions
     * whose markers it holds: the search starts in the segment of {@code fromOffset}, and ends once everything below
     * {@code toOffset} is decided.
     *
     * @param fromOffset inclusive
     * @param toOffset exclusive
     * @throws CorruptSegmentException if an index is damaged
     */
    public List<AbortedTransaction> abortedTransactions(long fromOffset, long toOffset) throws IOException {
        var found = new ArrayList<AbortedTransaction>(0);
        for (int i = Math.max(0, floor(fromOffset)); i < segments.size(); i++) {
            if (!segments.get(i).transactions().collect(fromOffset, toOffset, found)) {
                break;
            }
        }
        return found;
    }

    /** Closes the files that no reader uses. */
    public void closeIdle() throws IOException {
        for (Segment segment : segments) {
            segment.closeIdle();
        }
    }

    /** Closes all files until they are used again. */
    public void closeUntilUsed() throws IOException {
        if (loaded != null && loaded.isObsolete()) {
            loaded = null;
        }
        for (Segment segment : segments) {
            segment.closeUntilUsed();
        }
    }

    /** Closes every segment as a clean shutdown does. */
    public void close() throws IOException {
        for (Segment segment : segments) {
            segment.close();
        }
    }

    /** Closes the files of every segment as they are. */
    public void abandon() throws IOException {
        for (Segment segment : segments) {
            segment.abandon();
        }
    }

    private List<Segment> remove(int from, int to) {
        List<Segment> range = segments.subList(from, to);
        List<Segment> removed = List.copyOf(range);
        range.clear();
        return removed;
    }
}
