package io.moldau.broker.maintenance.audit;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.log.LogIntegrity.Sealed;
import io.moldau.broker.log.checkpoint.LeaderEpochFile;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.index.OffsetIndex;
import io.moldau.broker.log.recovery.IndexCheck;
import io.moldau.broker.log.recovery.SegmentRecovery;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.protocol.record.RecordBatch;
import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the files of one sealed segment, and finds what is wrong with them without another replica. It opens them by
 * name and keeps none open between its steps, so that it sees what a restart would. Created on the partition's loop;
 * its results are valid there once {@link #run} has completed. Used once.
 */
final class SegmentCheck {
    /** Further defects become part of the last one. */
    private static final int MAX_DEFECTS = 100;

    private final AuditSteps steps;
    private final LogContext context;
    private final Sealed sealed;
    private final SegmentRecovery rules;
    private final TransactionReplay replay;
    private final long logStartOffset;
    private final boolean compacted;
    private final Predicate<RecordBatch> hasWrongEpoch;
    private final List<Defect> defects = new ArrayList<>();

    private int position;
    private int fileBytes;
    private long nextOffset;
    private long checksum;
    private boolean foundCompaction;

    /**
     * The defect that the last batch would be, if offsets are missing before it: only the next batch confirms its
     * offset.
     */
    private @Nullable Defect unconfirmed;

    /** A defect whose end is not known yet. */
    private @Nullable Defect openDefect;

    private @Nullable Defect wrongEpochs;
    private long checksumBeforeWrongEpochs;
    private long checksumOfWrongEpochs;
    private @Nullable String indexProblem;
    private boolean transactionsValid = true;

    /** @param rules must not be used elsewhere meanwhile */
    SegmentCheck(AuditSteps steps, Sealed sealed, SegmentRecovery rules, TransactionReplay replay) {
        this.steps = steps;
        this.context = steps.context();
        this.sealed = sealed;
        this.rules = rules;
        this.replay = replay;
        this.logStartOffset = steps.log().localStartOffset();
        this.compacted = steps.log().compaction().mayHaveGaps();
        this.hasWrongEpoch = steps.log().epochs().contradiction(compacted);
        this.nextOffset = sealed.offsets().start();
    }

    /** The files as they are on disk, apart from the log's own view of them. */
    private record Files(Segment segment, IndexCheck indexes, TransactionIndexCheck transactions) implements Closeable {
        @Override
        public void close() throws IOException {
            indexes.close();
            segment.closeIdle();
        }
    }

    /** @param progress receives the bytes of each step */
    CompletableFuture<Void> run(LongConsumer progress) {
        return steps.inBackground(this::open)
                .thenCompose(files -> files.isEmpty() ? completedFuture(null) : readOn(files.get(), progress));
    }

    private CompletableFuture<Void> readOn(Files files, LongConsumer progress) {
        return steps.inBackground(() -> step(files))
                .thenCompose(bytes -> {
                    progress.accept(bytes);
                    return steps.pause(bytes);
                })
                .thenCompose(over -> position < fileBytes ? readOn(files, progress) : completedFuture(null));
    }

    private Optional<Files> open() throws IOException {
        long base = sealed.offsets().start();
        Segment segment;
        try {
            segment = Segment.load(
                    context.disk(), context.directory(), base, sealed.offsets().end(), 0);
        } catch (FileNotFoundException e) {
            if (!context.isLostFile(e)) {
                throw e;
            }
            defects.add(new Defect(sealed.offsets(), 0, 0, "the file is missing"));
            nextOffset = sealed.offsets().end();
            return Optional.empty();
        }
        fileBytes = segment.sizeInBytes();
        boolean knowsFirstOffsets = replay.beginAt(base) && !compacted;
        try (var files = new Files(
                segment,
                new IndexCheck(context.disk(), context.directory(), base, false),
                new TransactionIndexCheck(segment, replay, logStartOffset, knowsFirstOffsets))) {
            return Optional.of(files);
        }
    }

    private int step(Files files) throws IOException {
        int from = position;
        try (files) {
            files.segment().start(rules.cursor(), position, fileBytes);
            while (position < fileBytes && position - from < VerifiedChunk.MAX_BYTES) {
                readBatch(files);
            }
            if (position == fileBytes) {
                end(files);
            }
        } finally {
            rules.cursor().stop();
        }
        return position - from;
    }

    private void readBatch(Files files) throws IOException {
        BatchCursor cursor = rules.cursor();
        String problem;
        try {
            problem = cursor.next()
                    ? rules.defect(files.segment(), nextOffset, sealed.offsets().end())
                    : "a batch reaches beyond the end of the file";
        } catch (CorruptSegmentException e) {
            problem = e.reason();
        }
        if (problem == null) {
            accept(cursor.batch().isControl() ? cursor.wholeBatch() : cursor.batch(), files);
            position = (int) cursor.nextPosition();
        } else {
            beginDefect(problem);
            // The length of a damaged batch may be wrong, so the index bounds what is skipped.
            position =
                    (int) Math.min(cursor.nextPosition() > position ? cursor.nextPosition() : fileBytes, nextIndexed());
            files.segment().start(cursor, position, fileBytes);
        }
    }

    private int nextIndexed() throws IOException {
        long base = sealed.offsets().start();
        OffsetIndex index = OffsetIndex.load(
                context.disk(), SegmentFiles.path(context.directory(), base, SegmentFiles.OFFSET_INDEX), base, 0);
        try {
            int indexed = index.floorPosition(index.offsetBoundAt(position + 1L) - 1);
            return indexed > position ? Math.min(indexed, fileBytes) : fileBytes;
        } finally {
            index.close();
        }
    }

    private void accept(RecordBatch batch, Files files) throws IOException {
        foundCompaction |=
                VerifiedChunk.isRewritten(batch) || (unconfirmed != null && openDefect == null && defects.isEmpty());
        endDefect(batch.baseOffset());
        unconfirmed = batch.baseOffset() > nextOffset ? defectOf(batch, "") : null;
        if (batch.lastOffset() >= logStartOffset) {
            if (wrongEpochs == null) {
                checksumBeforeWrongEpochs = checksum;
            }
            checksum += VerifiedChunk.checksumOf(batch);
            if (hasWrongEpoch.test(batch)) {
                Defect wrong = defectOf(batch, "a leader epoch contradicts " + LeaderEpochFile.NAME);
                wrongEpochs = wrongEpochs == null ? wrong : wrongEpochs.span(wrong);
                checksumOfWrongEpochs = checksum - checksumBeforeWrongEpochs;
            }
        }
        nextOffset = batch.nextOffset();
        files.indexes().add(batch, position);
        files.transactions().add(batch);
    }

    private Defect defectOf(RecordBatch batch, String problem) {
        return new Defect(
                new OffsetRange(nextOffset, batch.nextOffset()), position, position + batch.sizeInBytes(), problem);
    }

    private void beginDefect(String problem) {
        if (openDefect == null) {
            int from = unconfirmed == null ? position : unconfirmed.position();
            nextOffset =
                    unconfirmed == null ? nextOffset : unconfirmed.offsets().start();
            openDefect =
                    new Defect(OffsetRange.ALL.from(nextOffset), from, fileBytes, problem + " at position " + position);
        }
    }

    private void endDefect(long endOffset) {
        if (openDefect == null) {
            return;
        }
        var defect = new Defect(
                openDefect.offsets().below(endOffset), openDefect.position(), position, openDefect.problem());
        openDefect = null;
        int last = defects.size() - 1;
        if (last >= 0 && (defects.size() == MAX_DEFECTS || defects.get(last).endPosition() == defect.position())) {
            Defect before = defects.remove(last);
            defect = new Defect(
                    new OffsetRange(before.offsets().start(), endOffset),
                    before.position(),
                    position,
                    before.problem());
        }
        defects.add(defect);
    }

    private void end(Files files) throws IOException {
        if (fileBytes < sealed.sizeInBytes()) {
            beginDefect("the file ends early");
        }
        if (openDefect != null) {
            endDefect(sealed.offsets().end());
            nextOffset = sealed.offsets().end();
        }
        transactionsValid = files.transactions().isValid();
        if (fileBytes > 0) {
            files.indexes().end(nextOffset);
            if (files.indexes().offsetsDefect() != null) {
                indexProblem = "the offset index is wrong: " + files.indexes().offsetsDefect();
            } else if (files.indexes().timesDefect() != null) {
                indexProblem = "the time index is wrong: " + files.indexes().timesDefect();
            }
        }
    }

    Sealed sealed() {
        return sealed;
    }

    /** The offsets of the segment that are not below the log's start. */
    OffsetRange served() {
        return sealed.offsets().from(logStartOffset);
    }

    int fileBytes() {
        return fileBytes;
    }

    /** What is damaged for certain, in the order of the file. */
    List<Defect> defects() {
        return defects;
    }

    /** The offsets after the last batch, often none: damage, unless compaction has removed their records. */
    Defect gapAtEnd() {
        return new Defect(served().from(nextOffset), fileBytes, fileBytes, "the records are missing");
    }

    /** The batches that have another leader epoch than the log has recorded, or null. Either side may be wrong. */
    @Nullable
    Defect wrongEpochs() {
        return wrongEpochs;
    }

    long checksumOfWrongEpochs() {
        return checksumOfWrongEpochs;
    }

    /** Whether the log is compacted, or the valid batches here show that it once was. */
    boolean mayHaveGaps() {
        return compacted || foundCompaction;
    }

    /** The {@linkplain VerifiedChunk#checksum checksum} of the {@link #served} offsets. */
    long checksum() {
        return checksum;
    }

    /** What is wrong with the offset index or the time index, or null. Meaningful only if the batches are all there. */
    @Nullable
    String indexProblem() {
        return indexProblem;
    }

    /** Whether the index of aborted transactions is right. Meaningful only if the batches are all there. */
    boolean transactionsValid() {
        return transactionsValid;
    }
}
