package io.moldau.broker.maintenance.scan;

import io.moldau.protocol.message.ScanResponse.ScanResult;
import io.moldau.protocol.message.ScanStepResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;

/**
 * The results that the client has not fetched. A result is ready when all earlier ones of its partition are, so the
 * client receives each partition in the order of its offsets, and can resume after the last result. On the scans' loop.
 */
final class ScanResults {
    /** The limit of the ready results, and that of the others. Steps in flight may exceed it. */
    static final int MAX_BYTES = 2 << 20;

    private static final int RESPONSE_BYTES = 1 << 20;

    /** The memory of a result without its matches. */
    private static final int RESULT_BYTES = 128;

    private static final class PartitionResults {
        private final long endOffset;

        /** Results that wait for earlier ones, by the offset at which their step began. */
        private final Map<Long, ScanResult> early = new HashMap<>();

        private long readyOffset;

        PartitionResults(long startOffset, long endOffset) {
            this.readyOffset = startOffset;
            this.endOffset = endOffset;
        }
    }

    private final Map<Integer, PartitionResults> partitions = new HashMap<>();
    private final Queue<ScanResult> ready = new ArrayDeque<>();
    private long readyBytes;
    private long earlyBytes;

    void expect(int partition, long startOffset, long endOffset) {
        partitions.put(partition, new PartitionResults(startOffset, endOffset));
    }

    /** Whether the result of a step from this offset would be ready at once. */
    boolean isNext(int partition, long offset) {
        return of(partition).readyOffset == offset;
    }

    /** Whether a step may begin. Early results never block the step that they wait for. */
    boolean hasRoomFor(int partition, long offset) {
        return readyBytes < MAX_BYTES && (earlyBytes < MAX_BYTES || isNext(partition, offset));
    }

    void add(int partition, long startOffset, ScanStepResponse step) {
        PartitionResults results = of(partition);
        ScanResult added = new ScanResult(
                partition,
                step.nextOffset(),
                results.endOffset,
                step.deletedOffsets(),
                step.scannedBytes(),
                step.matchCount(),
                step.matches());
        results.early.put(startOffset, added);
        earlyBytes += sizeOf(added);
        while (results.early.containsKey(results.readyOffset)) {
            ScanResult next = results.early.remove(results.readyOffset);
            results.readyOffset = next.nextOffset();
            earlyBytes -= sizeOf(next);
            readyBytes += sizeOf(next);
            ready.add(next);
        }
    }

    boolean hasReady() {
        return !ready.isEmpty();
    }

    /** Whether the ready results have records, or fill a response. Mere progress can wait. */
    boolean isWorthSending() {
        return readyBytes > (long) RESULT_BYTES * ready.size() || readyBytes >= RESPONSE_BYTES;
    }

    /** Removes the results of one response. */
    List<ScanResult> take() {
        List<ScanResult> taken = new ArrayList<>();
        long keptBytes = readyBytes - RESPONSE_BYTES;
        while (hasReady() && readyBytes > keptBytes) {
            readyBytes -= sizeOf(ready.element());
            taken.add(ready.remove());
        }
        return taken;
    }

    private PartitionResults of(int partition) {
        return Objects.requireNonNull(partitions.get(partition));
    }

    private static int sizeOf(ScanResult result) {
        return RESULT_BYTES + result.matches().length;
    }
}
