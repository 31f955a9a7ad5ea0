package io.moldau.broker.maintenance.audit;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogIntegrity.Sealed;
import io.moldau.broker.log.recovery.SegmentRecovery;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.Segment;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to replace a damaged segment. The old files stay as they are until the new ones are complete, verified
 * and durable. On the partition's loop; used once.
 *
 * <p>A repair keeps the valid batches and fetches only the others, each from any replica that has it. But a compacted
 * log takes all its sealed segments from one replica: in a mixture of two, a record could outlive the tombstone that
 * deletes it, or the marker that aborts it.
 */
final class Repair {
    private static final Logger LOG = LoggerFactory.getLogger(Repair.class);

    private final AuditSteps steps;
    private final Log log;
    private final SegmentCheck check;
    private final Verdict.Damaged damage;
    private final SegmentRecovery rules;
    private final boolean acceptsLoss;
    private final Set<Integer> sources = new TreeSet<>();
    private final List<OffsetRange> lost = new ArrayList<>();

    /** @param acceptsLoss whether to leave out the offsets that every replica certainly lacks */
    Repair(AuditSteps steps, SegmentCheck check, Verdict.Damaged damage, SegmentRecovery rules, boolean acceptsLoss) {
        this.steps = steps;
        this.log = steps.log();
        this.check = check;
        this.damage = damage;
        this.rules = rules;
        this.acceptsLoss = acceptsLoss;
    }

    /** The brokers from which the repair has copied. */
    Set<Integer> sources() {
        return sources;
    }

    /** The offsets that the repair has left out. */
    List<OffsetRange> lost() {
        return lost;
    }

    /**
     * Completes when the log has the new segments; fails with a {@link ReadFailure} if no replica provides the records.
     */
    CompletableFuture<Void> run() {
        return log.compaction().pause(() -> {
            steps.requireCurrent();
            if (!log.compaction().mayHaveGaps()
                    || damage.defects().stream()
                            .noneMatch(defect -> defect.offsets().overlaps(check.served()))) {
                return splice();
            }
            return sealIfCompacted(new OffsetRange(copiedEnd(), log.highWatermark()))
                    .thenCompose(ready -> fromAnySource(this::copyAll, List.of()))
                    .exceptionallyCompose(error -> {
                        requireAcceptedLoss(error);
                        log.compaction().markDirty();
                        return splice();
                    });
        });
    }

    private ReadFailure requireAcceptedLoss(Throwable error) {
        ReadFailure failure = ReadFailure.of(error);
        if (!acceptsLoss || failure.isTransient()) {
            throw failure;
        }
        return failure;
    }

    /** Tries the sources that have not failed yet, one after the other. */
    private <T> CompletableFuture<T> fromAnySource(IntFunction<CompletableFuture<T>> copy, List<ReadFailure> failures) {
        steps.requireCurrent();
        if (failures.size() == damage.sources().size()) {
            return CompletableFuture.failedFuture(ReadFailure.ofAll(failures));
        }
        int broker = damage.sources().get(failures.size());
        return copy.apply(broker)
                .thenApply(copied -> {
                    sources.add(broker);
                    return copied;
                })
                .exceptionallyCompose(error -> fromAnySource(
                        copy,
                        Stream.concat(
                                        failures.stream(),
                                        Stream.of(ReadFailure.of(error).at(broker)))
                                .toList()));
    }

    /** The end of the segments that {@link #copyAll} replaces. */
    private long copiedEnd() {
        return log.integrity()
                .sealed(OffsetRange.ALL)
                .mapToLong(each -> each.offsets().end())
                .max()
                .orElseThrow(AuditSteps.Outdated::new);
    }

    /**
     * A follower that has copied a compacted log lacks tombstones and markers even in its active segment. The repair
     * has to replace that segment as well, or it could bring back the records that they delete or abort.
     */
    private CompletableFuture<Void> sealIfCompacted(OffsetRange tail) {
        if (tail.isEmpty()) {
            return completedFuture(null);
        }
        return ReplicaReads.read(log, steps.threads(), tail)
                .thenCompose(chunk -> steps.pause(chunk.sizeInBytes()).thenApply(over -> chunk))
                .thenCompose(chunk -> {
                    if (!chunk.compacted()) {
                        return sealIfCompacted(tail.from(chunk.nextOffset()));
                    }
                    if (chunk.nextOffset() > log.integrity().sealedEnd()) {
                        log.integrity().seal(log.config().segments());
                    }
                    requireCopiedUpTo(chunk.nextOffset());
                    return sealIfCompacted(tail.from(copiedEnd()));
                });
    }

    private void requireCopiedUpTo(long compactedEnd) {
        if (copiedEnd() < compactedEnd) {
            throw new ApiException(
                    ErrorCode.OFFSET_NOT_AVAILABLE, "the high watermark has not reached the compacted records yet");
        }
    }

    private CompletableFuture<Void> copyAll(int broker) {
        requireCopiedUpTo(log.compaction().firstDirtyOffset());
        List<Sealed> all = log.integrity().sealed(OffsetRange.ALL).toList();
        var range = new OffsetRange(log.localStartOffset(), copiedEnd());
        return rewrite(
                all,
                new TransactionReplay(log),
                drafts -> fill(range, rest -> fetch(broker, rest, drafts)).thenRun(log.compaction()::markDirty));
    }

    private CompletableFuture<Void> splice() {
        var transactions = new TransactionReplay(log);
        return replayBefore(check.sealed(), transactions)
                .thenCompose(
                        replayed -> rewrite(List.of(check.sealed()), transactions, drafts -> spliceFrom(0, 0, drafts)));
    }

    /** Finds the transactions that are open where a segment begins: in its snapshot, or in the segments before it. */
    private CompletableFuture<Void> replayBefore(Sealed segment, TransactionReplay transactions) {
        long base = segment.offsets().start();
        return steps.inBackground(() -> transactions.beginAt(base)).thenCompose(known -> {
            if (known) {
                return completedFuture(null);
            }
            Sealed before =
                    log.integrity().sealed(OffsetRange.of(base - 1)).findFirst().orElseThrow(AuditSteps.Outdated::new);
            var earlier = new SegmentCheck(steps.on(List.of(before)), before, rules, transactions);
            return replayBefore(before, transactions)
                    .thenCompose(replayed -> earlier.run(bytes -> {}))
                    .thenRun(() -> {
                        if (!earlier.defects().isEmpty() || steps.quarantine().isDamaged(before.offsets())) {
                            steps.quarantine().suspect(before.offsets());
                            transactions.markIncomplete();
                        }
                    });
        });
    }

    /** Copies the valid batches from a position up to the next defect, then replaces that defect, and so on. */
    private CompletableFuture<Void> spliceFrom(int position, int nextDefect, RepairDrafts drafts) {
        if (nextDefect == damage.defects().size()) {
            return keep(position, check.fileBytes(), drafts);
        }
        Defect defect = damage.defects().get(nextDefect);
        return keep(position, defect.position(), drafts)
                .thenCompose(
                        kept -> fill(defect.offsets().from(check.served().start()), rest -> fetchOrLose(rest, drafts)))
                .thenCompose(filled -> spliceFrom(defect.endPosition(), nextDefect + 1, drafts));
    }

    private CompletableFuture<Void> keep(int position, int endPosition, RepairDrafts drafts) {
        if (position >= endPosition) {
            return completedFuture(null);
        }
        return steps.inBackground(
                        () -> drafts.append(readOwn(position, endPosition)).sizeInBytes())
                .thenCompose(
                        bytes -> steps.pause(bytes).thenCompose(over -> keep(position + bytes, endPosition, drafts)));
    }

    /** Blocks. */
    private VerifiedChunk readOwn(int position, int endPosition) throws IOException {
        OffsetRange offsets = check.sealed().offsets();
        Segment segment =
                Segment.load(steps.context().disk(), steps.context().directory(), offsets.start(), offsets.end(), 0);
        try {
            var cursor = new BatchCursor(RecordBatch.HEADER_SIZE);
            segment.start(cursor, position, endPosition);
            if (!cursor.next()) {
                throw new AuditSteps.Outdated();
            }
            try (LogSlice slice = segment.slice(cursor, VerifiedChunk.MAX_BYTES, endPosition, true)) {
                return VerifiedChunk.read(slice, offsets, batch -> false);
            }
        } finally {
            segment.abandon();
        }
    }

    /** @param step copies the beginning of a range, and returns the offset after that */
    private static CompletableFuture<Void> fill(
            OffsetRange range, Function<OffsetRange, CompletableFuture<Long>> step) {
        return range.isEmpty()
                ? completedFuture(null)
                : step.apply(range).thenCompose(next -> fill(range.from(next), step));
    }

    private CompletableFuture<Long> fetchOrLose(OffsetRange range, RepairDrafts drafts) {
        return fromAnySource(broker -> fetch(broker, range, drafts), List.of()).exceptionally(error -> {
            OffsetRange missing = range.below(requireAcceptedLoss(error).nextOffset());
            lost.add(missing);
            return missing.end();
        });
    }

    /** Verifies the chunk again: it has crossed the network, and only this replica knows whether it expects gaps. */
    private CompletableFuture<Long> fetch(int broker, OffsetRange range, RepairDrafts drafts) {
        return steps.read(broker, range, true)
                .thenCompose(chunk -> steps.inBackground(() -> {
                    boolean empty = !chunk.batches().hasRemaining();
                    long firstOffset = empty
                            ? chunk.nextOffset()
                            : new RecordBatch().wrapStored(chunk.batches(), 0).baseOffset();
                    if (firstOffset > range.start() && !check.mayHaveGaps()) {
                        throw new ReadFailure(
                                ErrorCode.CORRUPT_MESSAGE, "it lacks " + range.below(firstOffset), firstOffset);
                    }
                    return empty
                            ? chunk.nextOffset()
                            : drafts.append(VerifiedChunk.verify(
                                            chunk.batches(), range, check.mayHaveGaps(), batch -> false))
                                    .nextOffset();
                }));
    }

    private CompletableFuture<Void> rewrite(
            List<Sealed> old, TransactionReplay transactions, Function<RepairDrafts, CompletableFuture<Void>> write) {
        var drafts = new RepairDrafts(log, old, transactions);
        return write.apply(drafts)
                .thenCompose(written -> steps.on(old).inBackground(drafts::finish))
                .exceptionallyCompose(error -> discard(drafts, error))
                .thenAccept(finished -> {
                    log.integrity().install(old, finished, log.config().segments());
                    drafts.gaps().forEach(steps.quarantine()::acceptGap);
                });
    }

    private <T> CompletableFuture<T> discard(RepairDrafts drafts, Throwable reason) {
        // The name of a closed log's directory may belong to another log by now.
        boolean delete = !steps.context().isClosed();
        var failed = new CompletableFuture<T>();
        steps.context().attempt(() -> drafts.discard(delete), (count, error) -> {
            if (error != null) {
                LOG.warn("{}: the drafts of a repair stay until the next start: {}", log.partition(), error.toString());
            }
            failed.completeExceptionally(reason);
        });
        return failed;
    }
}
