package io.moldau.broker.partition;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.ColdRead;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.store.Disposal;
import io.moldau.broker.partition.LeaderLog.Batch;
import io.moldau.broker.partition.LeaderLog.Bounds;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the leader has the records of a log that no replica uses, by the offsets, epochs and checksums of
 * batches. It compares a small log whole, and a larger one at the ends of each epoch and at the ends and the middle of
 * each segment: histories that have parted never meet again, and files go missing whole. Samples miss damage, so it
 * reads all of a large log too, slowly, if no other replica could repair the leader's. Used once, on the log's loop.
 */
final class LogComparison {
    private static final int WINDOW_BYTES = 64 << 10;
    private static final int SMALL_LOG_BYTES = 1 << 20;
    private static final long NONE = -1;

    /** Between two windows of a large log that is read whole: at most 16 MiB a second. */
    private static final long PAUSE_MS = 4;

    private final Log log;
    private final LogContext context;
    private final LeaderLog leader;
    private final boolean isLastSpare;
    private final NavigableSet<Long> samples = new TreeSet<>();
    private final CompletableFuture<Disposal> verdict = new CompletableFuture<>();
    private long leaderEnd;

    /** The batches since the last equal one, for which only compaction can answer. */
    private long compactedFrom = NONE;

    private long compactedEnd;

    private LogComparison(Log log, LeaderLog leader, List<Integer> added) {
        this.log = log;
        this.context = log.integrity().context();
        this.leader = leader;
        this.isLastSpare = leader.isr().size() == 1 && !added.containsAll(leader.isr());
    }

    /**
     * Fails if the leader cannot show its records now, or the log cannot be read.
     *
     * @param added the replicas that have only just copied the partition, and have checked each batch on the way
     */
    static CompletableFuture<Disposal> of(Log log, LeaderLog leader, List<Integer> added) {
        var comparison = new LogComparison(log, leader, added);
        comparison.after(leader.bounds(), comparison::begin);
        return comparison.verdict;
    }

    private <T> void after(CompletableFuture<T> step, Consumer<T> next) {
        CompletableFuture<?> unused = step.thenAccept(result -> {
                    context.requireOpen();
                    next.accept(result);
                })
                .exceptionally(error -> {
                    verdict.completeExceptionally(error);
                    return null;
                });
    }

    private void begin(Bounds bounds) {
        if (Math.max(bounds.orderedStart(), log.localStartOffset()) < Math.min(bounds.start(), log.endOffset())
                && log.head()
                        .keepsRecordsBelow(
                                bounds.start(),
                                log.config().retention(),
                                context.clock().wallMs())) {
            setAside("the leader's log starts at offset %d, and no order is known to have deleted the records before it"
                    .formatted(bounds.start()));
            return;
        }
        String objection = Proof.againstStart(
                log, bounds.start(), leader.uncleanEpoch(), context.clock().wallMs());
        if (objection != null) {
            setAside(objection);
            return;
        }
        leaderEnd = bounds.end();
        long start = Math.max(bounds.start(), log.localStartOffset());
        samples.addAll(List.of(start, log.highWatermark() - 1, leaderEnd - 1, leaderEnd));
        log.epochs().entries().forEach(epoch -> samples.addAll(List.of(epoch.startOffset() - 1, epoch.startOffset())));
        log.describeSegments(each ->
                        List.of(each.baseOffset(), (each.baseOffset() + each.endOffset()) / 2, each.endOffset() - 1))
                .forEach(samples::addAll);
        continueAt(start);
    }

    private void continueAt(long from) {
        Long offset = isLastSpare || log.sizeInBytes() <= SMALL_LOG_BYTES ? Long.valueOf(from) : samples.ceiling(from);
        if (offset == null || offset >= log.endOffset()) {
            conclude();
            return;
        }
        OffsetRange damaged = log.integrity().quarantine().firstDamaged(offset, offset + 1);
        if (damaged != null) {
            samples.add(damaged.end());
            continueAt(damaged.end());
            return;
        }
        ColdRead cold = log.coldRead(offset, WINDOW_BYTES, log.endOffset());
        after(inBackground(() -> cold == null ? 0 : cold.load(WINDOW_BYTES, true, false)), loaded -> {
            LogSlice slice = log.readRecords(offset, WINDOW_BYTES, log.endOffset(), true);
            after(
                    inBackground(() -> batchesOf(slice)).whenComplete((own, error) -> slice.close()),
                    own -> ask(offset, own));
        });
    }

    private <T> CompletableFuture<T> inBackground(Callable<T> work) {
        var done = new CompletableFuture<T>();
        context.attempt(work, (result, error) -> {
            if (error == null) {
                done.complete(result);
            } else {
                done.completeExceptionally(error);
            }
        });
        return done;
    }

    /** Those with records. Blocks. */
    private static List<Batch> batchesOf(LogSlice slice) throws IOException {
        List<Batch> batches = new ArrayList<>();
        if (!slice.isEmpty()) {
            var cursor = new BatchCursor(BatchCursor.SMALL_WINDOW_BYTES);
            for (slice.start(cursor); cursor.next(); ) {
                if (!cursor.isEmptyBatch()) {
                    batches.add(Batch.of(cursor.batch()));
                }
            }
            if (batches.isEmpty() && cursor.hasRest()) {
                throw new IOException("no whole batch at offset " + slice.baseOffset());
            }
        }
        return batches;
    }

    private void ask(long offset, List<Batch> own) {
        if (own.isEmpty()) {
            conclude();
        } else if (own.get(0).lastOffset() >= leaderEnd) {
            onParted(Math.max(own.get(0).baseOffset(), leaderEnd));
        } else {
            after(leader.read(Math.max(offset, own.get(0).lastOffset()), WINDOW_BYTES), theirs -> compare(own, theirs));
        }
    }

    private void compare(List<Batch> own, List<Batch> theirs) {
        long next = NONE;
        int at = 0;
        for (Batch mine : own) {
            while (at < theirs.size() && theirs.get(at).lastOffset() < mine.lastOffset()) {
                at++;
            }
            if (at == theirs.size()) {
                break;
            } else if (!accept(mine, theirs.get(at))) {
                onDifferent(mine, theirs.get(at));
                return;
            }
            next = mine.lastOffset() + 1;
        }
        if (next == NONE) {
            throw new ApiException(
                    ErrorCode.OFFSET_NOT_AVAILABLE,
                    "the leader does not serve offset " + own.get(0).lastOffset() + " yet");
        }
        if (isLastSpare && log.sizeInBytes() > SMALL_LOG_BYTES) {
            long from = next;
            var paused = new CompletableFuture<Long>();
            context.loop().schedule(PAUSE_MS, () -> paused.complete(from));
            after(paused, this::continueAt);
        } else {
            continueAt(next);
        }
    }

    /** @param other the leader's first batch that does not end before {@code mine} */
    private boolean accept(Batch mine, Batch other) {
        boolean samePlace = other.lastOffset() == mine.lastOffset() && other.epoch() == mine.epoch();
        if (samePlace && other.crc() == mine.crc()) {
            compactedFrom = NONE;
            return true;
        }
        boolean isAbsent = other.baseOffset() > mine.lastOffset() || mine.epoch() < 0;
        if (log.compaction().mayHaveGaps() && (isAbsent || (samePlace && (mine.rewritten() || other.rewritten())))) {
            if (isAbsent) {
                compactedFrom = compactedFrom == NONE ? mine.baseOffset() : compactedFrom;
                compactedEnd = mine.lastOffset() + 1;
            } else {
                compactedFrom = NONE;
            }
            return true;
        }
        return false;
    }

    /** A failover leaves records of another epoch in the place of the former leader's last ones, and never a hole. */
    private void onDifferent(Batch mine, Batch other) {
        if (mine.epoch() < 0 || (other.epoch() != mine.epoch() && other.baseOffset() <= mine.lastOffset())) {
            onParted(mine.baseOffset());
        } else {
            setAside("the leader has other records or none at offset " + mine.baseOffset());
        }
    }

    private void onParted(long offset) {
        String objection =
                Proof.againstDivergence(log, offset, uncomparedEnd(), leader.uncleanEpoch(), leader.restartEpoch());
        if (objection == null) {
            conclude();
        } else {
            setAside(objection);
        }
    }

    private @Nullable String objectionToLosing(long offset) {
        return Proof.againstTruncation(log, offset, uncomparedEnd(), leader.uncleanEpoch());
    }

    private long uncomparedEnd() {
        return log.dir().wasAbsent() ? log.endOffset() : 0;
    }

    /** Where compaction has left nothing to compare, the leader's epochs have to show that it has had the records. */
    private void conclude() {
        String objection = compactedFrom == NONE ? null : objectionToLosing(compactedFrom);
        if (objection == null) {
            verdict.complete(Disposal.DELETE);
            return;
        }
        boolean mayEndUnacknowledged = objectionToLosing(Math.max(compactedFrom, log.highWatermark())) == null;
        long end = mayEndUnacknowledged ? Math.min(compactedEnd, log.highWatermark()) : compactedEnd;
        int epoch = log.epochs().epochFor(end - 1);
        after(
                epoch < 0
                        ? CompletableFuture.completedFuture(leader.uncleanEpoch() < 0)
                        : leader.hasEpochUpTo(epoch, end),
                shared -> {
                    if (shared) {
                        verdict.complete(Disposal.DELETE);
                    } else {
                        setAside(objection);
                    }
                });
    }

    private void setAside(String reason) {
        verdict.complete(Disposal.setAside("the partition has left this broker, but " + reason));
    }
}
