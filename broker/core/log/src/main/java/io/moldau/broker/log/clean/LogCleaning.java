package io.moldau.broker.log.clean;

import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.disk.DiskFullException;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentDraft;
import io.moldau.broker.log.segment.SegmentList;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.BatchFilter;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One cleaning of one log. It notes the keys of the dirty part, then rewrites all segments up to the end of that part,
 * merging small neighbours, and replaces them. It runs in steps of bounded size in the background; between the steps,
 * on the partition's loop, it checks how the log has changed. Used once.
 *
 * <p>The log may change meanwhile. Appends are beyond the part that is read. Retention may delete segments: their draft
 * is discarded, and the others are grouped again. A truncation into the part, a clean shutdown and a deletion {@link
 * #abort} the cleaning: segments that were replaced stay replaced, but do not count as clean.
 */
public final class LogCleaning {
    private static final Logger LOG = LoggerFactory.getLogger(LogCleaning.class);

    private static final int MAX_DECOMPRESSED_BYTES = 256 << 20;
    private static final long NANOS_PER_MS = 1_000_000;

    private final LogContext context;
    private final CleaningTarget log;
    private final SegmentList segments;
    private final TopicConfig config;
    private final CleanerLimits limits;
    private final CleaningSteps steps;
    private final CleaningJob job;
    private final SegmentScanner scanner;
    private final CleanableRange range;
    private final long nowMs;
    private final Consumer<CleaningResult> done;
    private final long startNs;
    private final BatchFilter records = new BatchFilter(MAX_DECOMPRESSED_BYTES);
    private @Nullable SegmentDraft draft;

    /** The outcomes of the transactions before the current group of segments. */
    private TransactionOutcomes transactions = new TransactionOutcomes();

    /** Bytes of the segments that were replaced, and of their replacements. */
    private long bytesBefore;

    private long bytesAfter;

    /** The utilisation of the offset map, from 0 to 1. */
    private double keyMemoryShare;

    /** @param done receives the result on the loop */
    public LogCleaning(
            LogContext context,
            CleaningTarget log,
            SegmentList segments,
            TopicConfig config,
            CleanerLimits limits,
            CleanableRange range,
            long nowMs,
            Consumer<CleaningResult> done) {
        this.context = context;
        this.log = log;
        this.segments = segments;
        this.config = config;
        this.limits = limits;
        this.range = range;
        this.nowMs = nowMs;
        this.done = done;
        this.startNs = limits.clock().nanos();
        this.job = new CleaningJob(context, segments, range, log::cancelled);
        this.steps = new CleaningSteps(context, limits, this::onStopped);
        int largestBytes = Math.max(limits.bufferBytes(), config.maxMessageBytes());
        this.scanner = new SegmentScanner(
                context, steps, new ReadBuffer(limits.bufferBytes(), largestBytes), job::onRead, this::onStopped);
    }

    /** Nothing at or beyond it is read. */
    public long endOffset() {
        return range.endOffset();
    }

    public void start() {
        LOG.debug("{}: cleaning, dirty from {} to {}", context.partition(), range.startOffset(), range.endOffset());
        steps.run(this::prepare, keys -> {
            var outcomes = new TransactionOutcomes();
            scan(keys, new KeyScan(keys, records, outcomes, range.startOffset()), outcomes, range.startOffset());
        });
    }

    /** Blocks. */
    private KeyOffsets prepare() throws IOException {
        // After a crash, offsets that are missing beyond the stored recovery point count as lost writes.
        context.dir().recoveryPoints().writeIfChanged();
        return new KeyOffsets(range.endOffset() - range.startOffset(), limits.keyMemoryBytes(), limits.loadFactor());
    }

    /** Runs the first pass, from the segment that holds {@code offset} on. */
    private void scan(KeyOffsets keys, KeyScan scan, TransactionOutcomes outcomes, long offset) {
        int index = Math.max(0, segments.floor(offset));
        // A segment begins at its first batch, which may be far beyond the end of the segment before.
        Segment segment = offset < segments.get(index).endOffset() ? segments.get(index) : segments.after(index);
        if (segment == null || offset >= range.endOffset() || segment.baseOffset() >= range.endOffset()) {
            rewrite(keys, range.endOffset());
            return;
        }
        read(segment, Math.max(offset, segment.baseOffset()), scan, outcomes, () -> 0, complete -> {
            if (complete) {
                scan(keys, scan, outcomes, segment.endOffset());
            } else {
                LOG.info("{}: {} keys fill the cleaner's memory", context.partition(), keys.size());
                rewrite(keys, scan.endOffset());
            }
        });
    }

    /** Passes on the aborted transactions of a segment, then its batches. */
    private void read(
            Segment segment,
            long offset,
            BatchVisitor visitor,
            TransactionOutcomes outcomes,
            IntSupplier writtenBytes,
            Consumer<Boolean> then) {
        try {
            outcomes.expect(segments.abortedTransactions(segment.baseOffset(), segment.endOffset()));
        } catch (IOException | CorruptSegmentException e) {
            onStopped(e);
            return;
        }
        scanner.read(segment, offset, visitor, writtenBytes, then);
    }

    private void rewrite(KeyOffsets keys, long endOffset) {
        job.startRewrite();
        keyMemoryShare = Math.min(1, (double) keys.size() * KeyOffsets.ENTRY_BYTES / limits.keyMemoryBytes());
        long deleteRetentionMs = config.compaction().deleteRetentionMs();
        var selection = new RecordSelection(
                keys, records, endOffset, log.lastBatches(), nowMs, deleteRetentionMs, legacyExpiredEnd());
        rewriteFrom(Long.MIN_VALUE, selection, endOffset);
    }

    /**
     * The end of the segments whose tombstones of formats 0 and 1 have expired. As in Kafka, a clean segment must be
     * {@code delete.retention.ms} younger than they are: it was cleaned no sooner than it was written.
     */
    private long legacyExpiredEnd() {
        int clean = segments.floor(range.startOffset());
        long end = 0;
        for (int i = 0; i < clean; i++) {
            long youngerByMs =
                    segments.get(clean - 1).lastAppendMs() - segments.get(i).lastAppendMs();
            if (youngerByMs < config.compaction().deleteRetentionMs()) {
                break;
            }
            end = segments.get(i).endOffset();
        }
        return end;
    }

    /** Runs the second pass on the next group of neighbours, then on those after it. */
    private void rewriteFrom(long offset, RecordSelection selection, long endOffset) {
        List<Segment> group = SegmentGroups.next(segments, offset, endOffset, config.segments());
        if (group.isEmpty()) {
            LOG.info(
                    "{} is clean up to offset {}, was dirty from {} on: {} bytes became {}",
                    context.partition(),
                    endOffset,
                    range.startOffset(),
                    bytesBefore,
                    bytesAfter);
            log.cleanedUpTo(endOffset);
            job.succeed(bytesBefore, bytesAfter);
            end(true);
            return;
        }
        steps.run(() -> createDraft(group.get(0).baseOffset()), created -> draft = created, created -> {
            var rewrite = new SegmentRewrite(selection, transactions.copy(), created);
            Consumer<Long> next = newStart -> rewriteFrom(newStart, selection, endOffset);
            boolean isLast = group.get(group.size() - 1).endOffset() >= endOffset;
            copy(group, 0, rewrite, created, () -> finish(group, created, rewrite, isLast, next));
        });
    }

    private SegmentDraft createDraft(long baseOffset) throws IOException {
        return SegmentDraft.create(
                context.disk(),
                context.directory(),
                baseOffset,
                config.segments().maxIndexBytes(),
                config.segments().indexIntervalBytes(),
                limits.bufferBytes());
    }

    private void copy(List<Segment> group, int index, SegmentRewrite rewrite, SegmentDraft into, Runnable then) {
        // If retention has deleted a segment of the group, its files have another name, and the draft is discarded.
        if (index == group.size() || !segments.hasSealed(group)) {
            then.run();
            return;
        }
        Segment segment = group.get(index);
        read(
                segment,
                segment.baseOffset(),
                rewrite,
                rewrite.transactions(),
                into::sizeInBytes,
                complete -> copy(group, index + 1, rewrite, into, then));
    }

    private void finish(
            List<Segment> group, SegmentDraft written, SegmentRewrite rewrite, boolean isLast, Consumer<Long> then) {
        long lastAppendMs =
                group.stream().mapToLong(Segment::lastAppendMs).max().orElse(nowMs);
        steps.run(
                () -> {
                    if (isLast) {
                        rewrite.keepLastBatch();
                    }
                    written.finish(lastAppendMs);
                    return written;
                },
                finished -> replace(group, finished, rewrite, then));
    }

    private void replace(List<Segment> group, SegmentDraft finished, SegmentRewrite rewrite, Consumer<Long> then) {
        draft = null;
        long startOffset = group.get(0).baseOffset();
        if (!segments.hasSealed(group)) {
            discard(finished, () -> {
                if (!steps.isEnded()) {
                    then.accept(startOffset);
                }
            });
            return;
        }
        transactions = rewrite.transactions();
        long endOffset = group.get(group.size() - 1).endOffset();
        bytesBefore += group.stream().mapToLong(Segment::sizeInBytes).sum();
        bytesAfter += finished.sizeInBytes();
        try {
            log.replace(group, finished, rewrite.removedAtEnd(), config.segments());
        } catch (IOException e) {
            job.stop(e);
            end(false);
            context.dir().fail("replacing cleaned segments of " + context.partition(), e);
            return;
        }
        steps.run(
                () -> {
                    context.disk().syncDirectory(context.directory());
                    return endOffset;
                },
                then);
    }

    private void onStopped(@Nullable Throwable error) {
        job.stop(error);
        end(false);
        if (error != null && (error instanceof CorruptSegmentException || context.isLostFile(error))) {
            if (!steps.isAborted()) {
                log.damaged(String.valueOf(error.getMessage()));
            }
        } else if (error instanceof ApiException e && e.error() == ErrorCode.UNSUPPORTED_COMPRESSION_TYPE) {
            log.lacksCodec(String.valueOf(e.getMessage()));
        } else if (error instanceof DiskFullException e) {
            LOG.warn("{} is not cleaned until its volume has more room: {}", context.partition(), e.getMessage());
        } else if (error instanceof IOException e) {
            context.dir().fail("cleaning " + context.partition(), e);
        } else if (error != null && !(error instanceof RejectedExecutionException)) {
            throw new IllegalStateException("cleaning " + context.partition(), error);
        }
    }

    /** Ends the cleaning once its running step is done. Segments that were replaced stay replaced. */
    public void abort() {
        steps.abort();
    }

    private void end(boolean cleaned) {
        if (steps.isEnded()) {
            return;
        }
        steps.end();
        scanner.close();
        records.close();
        log.ended();
        CleaningResult result = cleaned ? result() : CleaningResult.NONE;
        SegmentDraft unfinished = draft;
        if (unfinished != null) {
            discard(unfinished, () -> done.accept(result));
        } else {
            done.accept(result);
        }
    }

    private CleaningResult result() {
        long tookMs = (limits.clock().nanos() - startNs) / NANOS_PER_MS;
        return new CleaningResult(1, bytesBefore, bytesAfter, tookMs, keyMemoryShare, range.overdueMs());
    }

    /** Deletes a draft. If that fails, the next startup deletes it. */
    private void discard(SegmentDraft obsoleteDraft, Runnable then) {
        context.attempt(
                () -> {
                    obsoleteDraft.discard();
                    return true;
                },
                (discarded, error) -> {
                    if (error != null) {
                        LOG.warn("{}: a draft stays until the next start: {}", context.partition(), error.toString());
                    }
                    then.run();
                });
    }
}
