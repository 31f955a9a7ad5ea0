package io.moldau.broker.maintenance.audit;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.Segment;
import io.moldau.protocol.api.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Judges a segment by its {@link SegmentCheck} and by the checksums that other replicas have for the same offsets. On
 * the partition's loop; used once.
 */
final class SegmentComparison {
    private final AuditSteps steps;
    private final SegmentCheck check;
    private final List<Integer> others;
    private final boolean compacted;

    SegmentComparison(AuditSteps steps, SegmentCheck check) {
        this.steps = steps;
        this.check = check;
        this.others = steps.others();
        this.compacted = steps.log().compaction().mayHaveGaps();
    }

    /** @param answers by broker */
    private record Votes(Map<Integer, Long> answers, List<ReadFailure> failures) {
        List<Integer> brokersWith(long answer) {
            return answers.entrySet().stream()
                    .filter(vote -> vote.getValue() == answer)
                    .map(Map.Entry::getKey)
                    .toList();
        }

        /** Whether a replica that has not answered may do so later. */
        boolean isIncomplete() {
            return failures.stream()
                    .anyMatch(failure -> failure.isTransient() && failure.error() != ErrorCode.UNSUPPORTED_VERSION);
        }
    }

    CompletableFuture<Verdict> judge() {
        return isEndMissing().thenCompose(missing -> {
            List<Defect> defects = new ArrayList<>(check.defects());
            if (missing) {
                defects.add(check.gapAtEnd());
                if (compacted && !isQuarantined(check.served()) && indexProblem() == null) {
                    return completedFuture(new Verdict.Unproven(new Verdict.Damaged(
                            "another replica has records that are lost or compacted here", defects, others)));
                }
            }
            if (!defects.isEmpty()) {
                return completedFuture(new Verdict.Damaged(defects, others));
            }
            Defect wrongEpochs = check.wrongEpochs();
            String indexProblem = indexProblem();
            if (indexProblem != null && wrongEpochs == null) {
                return completedFuture(new Verdict.Damaged(indexProblem, List.of(), List.of()));
            }
            return wrongEpochs == null ? compare(check.served(), check.checksum()) : judgeEpochs(wrongEpochs);
        });
    }

    /** Whether records belong between the last batch and the next segment. */
    private CompletableFuture<Boolean> isEndMissing() {
        OffsetRange gap = check.gapAtEnd().offsets();
        if (steps.quarantine().isAcceptedGap(gap)) {
            return completedFuture(false);
        }
        if (compacted && isQuarantined(gap)) {
            // Even if no replica has records there: the lost ones may be tombstones of values that only this one keeps.
            return completedFuture(true);
        }
        return ask(
                        broker -> steps.read(broker, gap, false).thenApply(chunk -> (long) chunk.sizeInBytes()),
                        bytes -> bytes > 0)
                .thenApply(votes -> {
                    if (votes.brokersWith(0).size() < votes.answers().size()) {
                        return true;
                    } else if (votes.isIncomplete()) {
                        return !compacted;
                    } else if (votes.answers().isEmpty() && (!check.mayHaveGaps() || isQuarantined(gap))) {
                        return true;
                    }
                    steps.quarantine().acceptGap(gap);
                    return false;
                });
    }

    private @Nullable String indexProblem() {
        Segment segment = check.sealed().segment();
        if (!check.transactionsValid() || !segment.transactions().isComplete()) {
            segment.transactions().markIncomplete();
            return "the index of aborted transactions is wrong";
        }
        try {
            // An index without its last entries is right in itself, but the log still counts on them.
            boolean plausible = check.indexProblem() != null || segment.indexesPlausible();
            segment.closeIdle();
            return plausible ? check.indexProblem() : "an index does not fit the segment";
        } catch (IOException e) {
            return "an index cannot be read: " + e.getMessage();
        }
    }

    /** A replica answers only if its batches agree with its own leader epochs. */
    private CompletableFuture<Verdict> judgeEpochs(Defect wrong) {
        OffsetRange range = wrong.offsets().from(check.served().start());
        return askForChecksums(range, checksum -> true).thenApply(votes -> {
            if (votes.answers().containsValue(check.checksumOfWrongEpochs())) {
                return new Verdict.Undecided(wrong.problem() + ", but another replica has the same batches");
            }
            return votes.answers().isEmpty() && !isQuarantined(range)
                    ? new Verdict.Undecided(wrong.problem() + ", and no replica can decide: "
                            + ReadFailure.ofAll(votes.failures()).reason())
                    : new Verdict.Damaged(List.of(wrong), others);
        });
    }

    private CompletableFuture<Verdict> compare(OffsetRange range, long own) {
        return askForChecksums(range, checksum -> checksum == own || check.mayHaveGaps())
                .thenCompose(votes -> {
                    OffsetRange common = range.from(votes.failures().stream()
                            .filter(failure -> failure.error() == ErrorCode.OFFSET_OUT_OF_RANGE)
                            .mapToLong(ReadFailure::nextOffset)
                            .min()
                            .orElse(Long.MAX_VALUE));
                    if (votes.answers().isEmpty() && !common.isEmpty() && !isQuarantined(range)) {
                        // The other logs start within this segment.
                        return checksumOf(common, this::readOwn).thenCompose(ownPart -> compare(common, ownPart));
                    }
                    return completedFuture(decide(votes, own));
                });
    }

    private CompletableFuture<VerifiedChunk> readOwn(OffsetRange range) {
        return ReplicaReads.read(steps.log(), steps.threads(), range)
                .exceptionally(error -> {
                    throw new AuditSteps.Outdated();
                })
                .thenCompose(chunk -> steps.pause(chunk.sizeInBytes()).thenApply(over -> chunk));
    }

    private Verdict decide(Votes votes, long own) {
        boolean confirmed = votes.answers().containsValue(own);
        // Each replica compacts at its own pace, so a difference proves nothing there.
        if (confirmed || check.mayHaveGaps()) {
            return new Verdict.Healthy(confirmed);
        }
        for (long checksum : votes.answers().values()) {
            List<Integer> majority = votes.brokersWith(checksum);
            if (2 * majority.size() > others.size() + 1) {
                return new Verdict.Damaged(
                        List.of(new Defect(
                                check.sealed().offsets(),
                                0,
                                check.fileBytes(),
                                "brokers " + majority + " agree on other records")),
                        majority);
            }
        }
        if (!votes.answers().isEmpty()) {
            return new Verdict.Undecided(
                    "brokers " + votes.answers().keySet() + " have other records, and no version has a majority");
        }
        return votes.isIncomplete() && isQuarantined(check.served())
                ? new Verdict.Undecided("the offsets stay in quarantine until another replica confirms them")
                : new Verdict.Healthy(false);
    }

    private boolean isQuarantined(OffsetRange range) {
        return steps.quarantine().isDamaged(range);
    }

    private CompletableFuture<Votes> askForChecksums(OffsetRange range, LongPredicate suffices) {
        return ask(
                broker -> checksumOf(
                        range, rest -> steps.read(broker, rest, false).thenApply(this::requireComparable)),
                suffices);
    }

    /** A topic may have lost its policy of compaction after only some replicas had cleaned. */
    private VerifiedChunk requireComparable(VerifiedChunk chunk) {
        if (chunk.compacted() && !check.mayHaveGaps()) {
            throw new ReadFailure(ErrorCode.CORRUPT_MESSAGE, "it has compacted these offsets");
        }
        return chunk;
    }

    /** Asks one replica after the other, until an answer suffices. */
    private CompletableFuture<Votes> ask(IntFunction<CompletableFuture<Long>> question, LongPredicate suffices) {
        var votes = new Votes(new LinkedHashMap<>(), new ArrayList<>());
        return AuditSteps.forEach(
                        others,
                        broker -> votes.answers().values().stream().anyMatch(suffices::test)
                                ? completedFuture(null)
                                : question.apply(broker)
                                        .thenAccept(answer -> votes.answers().put(broker, answer))
                                        .exceptionally(error -> {
                                            votes.failures()
                                                    .add(ReadFailure.of(error).at(broker));
                                            return null;
                                        }))
                .thenRun(steps::requireCurrent)
                .thenApply(asked -> votes);
    }

    private static CompletableFuture<Long> checksumOf(
            OffsetRange range, Function<OffsetRange, CompletableFuture<VerifiedChunk>> replica) {
        return range.isEmpty()
                ? completedFuture(0L)
                : replica.apply(range).thenCompose(chunk -> {
                    long first = chunk.checksum();
                    return checksumOf(range.from(chunk.nextOffset()), replica).thenApply(rest -> first + rest);
                });
    }
}
