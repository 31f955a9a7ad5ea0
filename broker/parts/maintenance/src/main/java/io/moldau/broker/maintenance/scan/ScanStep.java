package io.moldau.broker.maintenance.scan;

import io.moldau.broker.log.clean.BatchVisitor;
import io.moldau.broker.log.clean.TransactionOutcomes;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.protocol.message.ScanStepRequest;
import io.moldau.protocol.message.ScanStepResponse;
import io.moldau.protocol.record.BatchFilter;
import io.moldau.protocol.record.MatchedRecords;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.ScanOption;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects records from the batches of one step, as a {@code read_committed} consumer would see them. The step ends
 * early, even within a batch, when it has enough matches or has done enough work. For one job thread; used once.
 */
final class ScanStep implements BatchVisitor {
    /** A step reads at most this many bytes, or one larger batch. */
    static final int BYTES = 8 << 20;

    /** A step returns a larger match only if the request allows it. */
    static final int LARGE_MATCH_BYTES = 512 << 10;

    private static final int ENOUGH_MATCH_BYTES = 512 << 10;

    /** In decompressed bytes plus instructions of the pattern: some tens of milliseconds. */
    private static final long ENOUGH_COST = 32 << 20;

    private final ScanStepRequest request;
    private final BatchFilter records;
    private final @Nullable ScanPattern pattern;
    private final TransactionOutcomes transactions = new TransactionOutcomes();
    private final MatchedRecords matches = new MatchedRecords();

    /** The step has decided about every record below it. */
    private long nextOffset;

    private long matchCount;
    private long recordBytes;
    private int scannedBytes;
    private boolean atLargeMatch;

    /**
     * Where the step ends if its last batch follows a gap. No checksum covers a base offset: only the next batch tells
     * a damaged one from a gap that compaction has left. So the next step begins at the gap, and the log checks it.
     */
    private @Nullable Progress beforeGap;

    private record Progress(long nextOffset, int scannedBytes, long matchCount, int matchBytes) {}

    /** @param records still owned by the caller */
    ScanStep(ScanStepRequest request, List<AbortedTransaction> aborted, BatchFilter records) {
        this.request = request;
        this.records = records;
        this.pattern = request.pattern() == null ? null : new ScanPattern(request.pattern(), request.options());
        this.nextOffset = request.startOffset();
        transactions.expect(aborted);
    }

    @Override
    public boolean take(RecordBatch batch) {
        beforeGap = scannedBytes > 0 && batch.baseOffset() > nextOffset ? progress() : null;
        if (!batch.isControl() && !transactions.isAborted(batch)) {
            if (countsWhole(batch)) {
                matchCount += batch.recordCount();
            } else if (!selectFrom(batch)) {
                return false;
            }
        }
        scannedBytes += batch.sizeInBytes();
        nextOffset = Math.min(batch.nextOffset(), request.endOffset());
        return nextOffset < request.endOffset() && !hasDoneEnough();
    }

    private Progress progress() {
        return new Progress(nextOffset, scannedBytes, matchCount, matches.sizeInBytes());
    }

    private boolean countsWhole(RecordBatch batch) {
        return has(ScanOption.COUNT_ONLY)
                && pattern == null
                && request.sinceMs() < 0
                && request.untilMs() < 0
                && batch.baseOffset() >= nextOffset
                && batch.nextOffset() <= request.endOffset();
    }

    /** Returns false if the step ends before the batch does. */
    private boolean selectFrom(RecordBatch batch) {
        // The producer wrote the offset deltas: a wrong one must not move the scan beyond the batch.
        long endOffset = Math.min(batch.nextOffset(), request.endOffset());
        for (records.open(batch); records.next(); ) {
            long offset = records.offset();
            if (offset >= nextOffset && offset < endOffset) {
                if (hasDoneEnough() || (isSelected() && !addMatch())) {
                    return false;
                }
                nextOffset = offset + 1;
            }
            // An earlier step has paid for the records that this one skips in its first batch.
            if (nextOffset > request.startOffset()) {
                recordBytes += records.fieldBytes();
            }
        }
        return true;
    }

    private boolean hasDoneEnough() {
        return matches.sizeInBytes() >= ENOUGH_MATCH_BYTES
                || recordBytes + (pattern == null ? 0 : pattern.cost()) >= ENOUGH_COST;
    }

    private boolean isSelected() {
        if ((request.sinceMs() >= 0 && records.timestamp() < request.sinceMs())
                || (request.untilMs() >= 0 && records.timestamp() >= request.untilMs())) {
            return false;
        }
        if (pattern == null) {
            return true;
        }
        boolean found = (has(ScanOption.IN_KEY) && records.keyMatches(pattern))
                || (has(ScanOption.IN_VALUE) && records.valueMatches(pattern))
                || (has(ScanOption.IN_HEADERS) && records.anyHeaderMatches(pattern));
        return found != has(ScanOption.INVERT);
    }

    private boolean addMatch() {
        if (!has(ScanOption.COUNT_ONLY)) {
            atLargeMatch = records.fieldBytes() > LARGE_MATCH_BYTES && !request.allowLargeMatch();
            if (atLargeMatch) {
                return false;
            }
            matches.add(records);
        }
        matchCount++;
        return true;
    }

    private boolean has(ScanOption option) {
        return option.isIn(request.options());
    }

    ScanStepResponse response(long workNs) {
        Progress confirmed = beforeGap == null ? progress() : beforeGap;
        return ScanStepResponse.builder()
                .nextOffset(confirmed.nextOffset())
                .atLargeMatch(atLargeMatch && beforeGap == null)
                .scannedBytes(confirmed.scannedBytes())
                .workNs(workNs)
                .matchCount(confirmed.matchCount())
                .matches(Arrays.copyOf(matches.toArray(), confirmed.matchBytes()))
                .build();
    }
}
