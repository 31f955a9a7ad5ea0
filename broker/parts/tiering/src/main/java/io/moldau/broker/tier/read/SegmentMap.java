package io.moldau.broker.tier.read;

import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.tier.bucket.RemoteSegment;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Divides a remote segment into chunks, at entries of its offset index: so each chunk has whole batches, however large
 * they are. On one loop.
 */
final class SegmentMap {
    static final long NO_ANCHOR = -1;

    private static final int INDEX_ENTRY_BYTES = 8;

    /** The heap of an aborted transaction in a list. */
    static final int ABORTED_HEAP_BYTES = 56;

    private final String key;
    private final RemoteSegment segment;
    private final List<AbortedTransaction> aborted;

    /** Where each chunk begins, and where the last one ends. */
    private final int[] positions;

    /** For each chunk an offset that the index places into it. */
    private final long[] anchors;

    /** For each chunk an offset that no earlier one reaches. An index has only the last offsets of batches. */
    private final long[] starts;

    /** @param index if it cannot be this segment's, the segment is one chunk */
    SegmentMap(String key, RemoteSegment segment, ByteBuffer index, List<AbortedTransaction> aborted, int chunkBytes) {
        this.key = key;
        this.segment = segment;
        this.aborted = aborted;
        int entries = isPlausible(index, segment) ? index.limit() / INDEX_ENTRY_BYTES : 0;
        int[] cuts = new int[Math.min(entries, segment.sizeInBytes() / chunkBytes) + 2];
        long[] offsets = new long[cuts.length];
        offsets[0] = NO_ANCHOR;
        int last = 0;
        for (int at = 0; at < entries * INDEX_ENTRY_BYTES; at += INDEX_ENTRY_BYTES) {
            int position = index.getInt(at + Integer.BYTES);
            boolean isCut = position - cuts[last] >= chunkBytes
                    && segment.sizeInBytes() - cuts[last] > largestChunk(chunkBytes);
            if (isCut || position == 0) {
                last += isCut ? 1 : 0;
                cuts[last] = position;
                offsets[last] = segment.baseOffset() + index.getInt(at);
            }
        }
        cuts[last + 1] = segment.sizeInBytes();
        this.positions = Arrays.copyOf(cuts, last + 2);
        this.anchors = Arrays.copyOf(offsets, last + 1);
        this.starts = anchors.clone();
        starts[0] = segment.baseOffset();
    }

    /** The rest of a segment is not divided up to this size: a small last chunk would cost a request. */
    static int largestChunk(int chunkBytes) {
        return chunkBytes + chunkBytes / 2;
    }

    private static boolean isPlausible(ByteBuffer index, RemoteSegment segment) {
        int offset = -1;
        int position = -1;
        for (int at = 0; at + INDEX_ENTRY_BYTES <= index.limit(); at += INDEX_ENTRY_BYTES) {
            if (index.getInt(at) <= offset || index.getInt(at + Integer.BYTES) <= position) {
                return false;
            }
            offset = index.getInt(at);
            position = index.getInt(at + Integer.BYTES);
        }
        return position < segment.sizeInBytes() && segment.baseOffset() + offset < segment.endOffset();
    }

    /** Of the object with the batches. */
    String key() {
        return key;
    }

    RemoteSegment segment() {
        return segment;
    }

    List<AbortedTransaction> aborted() {
        return aborted;
    }

    int chunks() {
        return anchors.length;
    }

    boolean isLast(int chunk) {
        return chunk == chunks() - 1;
    }

    int position(int chunk) {
        return positions[chunk];
    }

    int sizeInBytes(int chunk) {
        return positions[chunk + 1] - positions[chunk];
    }

    /** An offset that the chunk must have, or {@link #NO_ANCHOR}. */
    long anchor(int chunk) {
        return anchors[chunk];
    }

    /** The chunk that has an offset of the segment, or the one before it. */
    int floor(long offset) {
        int found = Arrays.binarySearch(starts, offset);
        return found >= 0 ? found : Math.max(0, -found - 2);
    }

    /** Notes the exclusive end of a verified chunk. */
    void noteEnd(int chunk, long endOffset) {
        if (!isLast(chunk)) {
            starts[chunk + 1] = Math.min(starts[chunk + 1], endOffset);
        }
    }

    long heapBytes() {
        return (long) ABORTED_HEAP_BYTES * aborted.size() + (Integer.BYTES + 2L * Long.BYTES) * chunks();
    }
}
