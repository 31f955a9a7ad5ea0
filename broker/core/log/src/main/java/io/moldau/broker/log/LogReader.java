package io.moldau.broker.log;

import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.BatchChecksum;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.ColdRead;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentExtent;
import io.moldau.broker.log.segment.SegmentList;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.BatchFilter;
import io.moldau.protocol.record.InvalidBatchException;
import io.moldau.protocol.record.RecordBatch;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds batches by offset or by timestamp in a log's segments. A reader neither gets nor passes offsets in the {@link Quarantine}.
 * Other damage that it meets requests an audit; an I/O error takes
 * the directory offline. Owned by the log.
 */
final class LogReader {
    private static final Logger LOG = LoggerFactory.getLogger(LogReader.class);

    /** How far one search for the end of empty batches looks: a thousand headers. */
    private static final int EMPTY_BATCHES_BYTES = 64 * 1024;

    private final LogContext context;
    private final LogState state;
    private final SegmentList segments;
    private final BatchCursor cursor;
    private final Quarantine quarantine;

    /** The damage logged last: a consumer that cannot pass it sends the same fetch again and again. */
    private @Nullable String lastLoggedError;

    LogReader(LogContext context, LogState state, BatchCursor cursor) {
        this.context = context;
        this.state = state;
        this.segments = state.segments();
        this.cursor = cursor;
        this.quarantine = state.integrity().quarantine();
    }

    /**
     * The batches from the one that holds {@code offset} on, up to {@code upperOffset}; the caller closes the slice.
     */
    LogSlice read(long offset, int maxBytes, long upperOffset, boolean wholeFirstBatch) {
        context.requireOpen();
        if (offset >= state.start() && offset < state.localStart()) {
            throw new ApiException(
                    ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE,
                    "only the bucket has offset " + offset + " of " + context.partition());
        }
        if (offset < state.start() || offset > state.end()) {
            throw new ApiException(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    context.partition() + " has offsets " + state.start() + " to " + state.end() + ", not " + offset);
        }
        if (offset >= Math.min(upperOffset, state.end())) {
            return LogSlice.empty(offset);
        }
        try {
            return slice(offset, maxBytes, upperOffset, wholeFirstBatch);
        } finally {
            cursor.stop();
            state.files().used();
        }
    }

    /** See {@link Log#coldRead}. */
    @Nullable
    ColdRead coldRead(long offset, int maxBytes, long upperOffset) {
        if (offset >= Math.min(upperOffset, state.end()) || isRecent(offset) || segments.isLoaded(offset, maxBytes)) {
            return null;
        }
        int index = Math.max(0, segments.floor(offset));
        SegmentExtent first = segments.get(index).extent();
        // Compaction may have removed the rest of the first segment.
        Segment next = segments.after(index);
        List<SegmentExtent> visited = next == null ? List.of(first) : List.of(first, next.extent());
        var read = new ColdRead(context.disk(), context.clock(), context.directory(), visited, offset, upperOffset);
        segments.remember(read);
        return read;
    }

    /** See {@link Log#coldSearch}. */
    @Nullable
    Runnable coldSearch(long timestamp) {
        if (state.localStart() == state.end() || isRecent(state.localStart())) {
            return null;
        }
        List<Segment> searched =
                segments.all().subList(Math.max(0, segments.floor(state.localStart())), segments.size());
        long wanted = timestamp >= 0
                ? timestamp
                : searched.stream()
                        .mapToLong(Segment::knownMaxTimestamp)
                        .filter(known -> known != Long.MAX_VALUE)
                        .max()
                        .orElse(Long.MAX_VALUE);
        List<SegmentExtent> visited = searched.stream()
                .filter(segment -> segment.sizeInBytes() > 0 && segment.knownMaxTimestamp() >= wanted)
                .map(Segment::extent)
                .toList();
        var read = new ColdRead(
                context.disk(), context.clock(), context.directory(), visited, state.localStart(), state.end());
        return visited.isEmpty() ? null : () -> read.loadTimestamp(wanted);
    }

    private boolean isRecent(long offset) {
        return segments.isRecent(offset, context.clock().wallMs());
    }

    /** See {@link Log#readRecords}. */
    LogSlice readRecords(long offset, int maxBytes, long upperOffset, boolean wholeFirstBatch) {
        LogSlice slice = read(offset, maxBytes, upperOffset, wholeFirstBatch);
        if (!slice.beginsWithEmptyBatch()) {
            return slice;
        }
        slice.close();
        return read(afterEmptyBatches(offset, upperOffset), maxBytes, upperOffset, wholeFirstBatch);
    }

    /** The offset after the empty batches from {@code offset} on, or in the last of them if nothing follows. */
    private long afterEmptyBatches(long offset, long upperOffset) {
        long next = offset;
        while (true) {
            try (LogSlice slice = read(next, EMPTY_BATCHES_BYTES, upperOffset, true)) {
                if (slice.isEmpty()) {
                    return next - 1;
                }
                if (!slice.beginsWithEmptyBatch()) {
                    return next;
                }
                for (slice.start(cursor); cursor.next(); next = cursor.batch().nextOffset()) {
                    long end = cursor.batch().nextOffset();
                    // No checksum covers a base offset: the read that follows reports one that is impossible.
                    if (!cursor.isEmptyBatch() || end <= next || end > Math.min(upperOffset, state.end())) {
                        return next;
                    }
                }
            } catch (CorruptSegmentException | IOException e) {
                throw failure(e, OffsetRange.of(next));
            } finally {
                cursor.stop();
            }
        }
    }

    /** See {@link Log#readMessages}. */
    LogSlice readMessages(long offset, int maxBytes, long upperOffset, boolean wholeFirstBatch) {
        long from = offset;
        while (true) {
            LogSlice slice = read(from, maxBytes, upperOffset, wholeFirstBatch);
            long next = slice.isEmpty() ? from : firstWithRecord(slice, from, Math.min(upperOffset, state.end()));
            if (next == from) {
                return slice;
            }
            slice.close();
            from = next;
        }
    }

    /** The offset after the batches at a slice's beginning that have no record from an offset on, but markers. */
    private long firstWithRecord(LogSlice slice, long offset, long endOffset) {
        long next = offset;
        try {
            for (slice.start(cursor); cursor.next(); next = cursor.batch().nextOffset()) {
                long end = cursor.batch().nextOffset();
                if (end <= next || end > endOffset || hasRecordFrom(slice, next)) {
                    break;
                }
            }
            return next;
        } catch (CorruptSegmentException | InvalidBatchException | ApiException e) {
            // The reader of the records reports it.
            return next;
        } catch (IOException e) {
            slice.close();
            throw failure(e, OffsetRange.of(next));
        } finally {
            cursor.stop();
        }
    }

    /** Reads the cursor's batch only if the answer may be no: a damaged header must not hide records. */
    private boolean hasRecordFrom(LogSlice slice, long offset) throws IOException {
        RecordBatch header = cursor.batch();
        if (header.isLegacy()
                || (!header.isControl() && header.recordCount() > Math.max(0, offset - header.baseOffset()))) {
            return true;
        }
        ByteBuffer bytes = ByteBuffer.allocate(cursor.sizeInBytes());
        slice.read((int) (cursor.position() - slice.position()), bytes);
        RecordBatch batch = new RecordBatch().wrap(bytes.clear(), 0);
        if (!batch.isCrcValid() || batch.isControl()) {
            return !batch.isCrcValid();
        }
        try (var records = new BatchFilter(TimestampSearch.MAX_BYTES)) {
            for (records.open(batch); records.next(); ) {
                if (records.offset() >= offset) {
                    return true;
                }
            }
            return false;
        }
    }

    /** See {@link Log#beforeEmptyBatches}. */
    LogSlice beforeEmptyBatches(LogSlice slice) {
        if (slice.isEmpty() || !state.compaction().mayHaveGaps()) {
            return slice;
        }
        try {
            boolean followsEmpty = false;
            for (slice.start(cursor); cursor.next(); followsEmpty = cursor.isEmptyBatch()) {
                if (followsEmpty && cursor.isEmptyBatch()) {
                    return slice.upTo(cursor.position());
                }
            }
            return slice;
        } catch (CorruptSegmentException e) {
            // The reader takes the batches before the damage, and the read that begins there reports it.
            return slice;
        } catch (IOException e) {
            slice.close();
            throw failure(e, OffsetRange.of(slice.baseOffset()));
        } finally {
            cursor.stop();
        }
    }

    private LogSlice slice(long offset, int maxBytes, long upperOffset, boolean wholeFirstBatch) {
        OffsetRange damaged = quarantine.firstDamaged(offset, upperOffset);
        long limit = damaged == null ? upperOffset : damaged.start();
        for (int i = segments.floor(offset); i < segments.size(); i++) {
            Segment segment = segments.get(i);
            long from = Math.max(offset, segment.baseOffset());
            if (from >= limit) {
                break;
            }
            try {
                LogSlice slice = damaged == null && state.integrity().readChecksum() == null
                        ? segment.read(cursor, offset, maxBytes, limit, wholeFirstBatch)
                        : readUndamaged(
                                segment,
                                offset,
                                maxBytes,
                                damaged == null ? segment.endPositionBelow(cursor, limit) : endBefore(segment, damaged),
                                wholeFirstBatch);
                if (slice != null) {
                    if (damaged != null && slice.isEmpty() && !slice.isWithheld()) {
                        break;
                    }
                    return requireWhole(segment, slice);
                }
                requireLegalGap(segment, new OffsetRange(from, segment.endOffset()));
            } catch (CorruptSegmentException | IOException e) {
                throw failure(e, OffsetRange.of(from));
            }
        }
        if (damaged != null) {
            throw quarantine.refusal(damaged);
        }
        return LogSlice.empty(offset);
    }

    /** Like {@link Segment#read}, but up to a position, and verified if reads are. */
    private @Nullable LogSlice readUndamaged(
            Segment segment, long offset, int maxBytes, int end, boolean wholeFirstBatch) throws IOException {
        if (!segment.seek(cursor, offset)) {
            return null;
        }
        return cursor.position() < end
                ? segment.slice(cursor, maxBytes, verifiedEnd(segment, maxBytes, end), wholeFirstBatch)
                : LogSlice.empty(offset);
    }

    /** The end of the batches before damage, whose own header may be unreadable. */
    private int endBefore(Segment segment, OffsetRange damaged) throws IOException {
        if (damaged.start() >= segment.endOffset() || !segment.seek(cursor, damaged.start() - 1)) {
            return segment.sizeInBytes();
        }
        return (int) (cursor.batch().nextOffset() <= damaged.start() ? cursor.nextPosition() : cursor.position());
    }

    /**
     * If reads are verified, the end of the valid batches that fit into {@code maxBytes}, from the cursor's batch on,
     * which always counts. The cursor returns to that batch. A defect of a later batch ends the read before it, and the
     * next read reports it.
     *
     * @throws CorruptSegmentException if the first batch is damaged
     */
    private int verifiedEnd(Segment segment, int maxBytes, int end) throws IOException {
        BatchChecksum checksum = state.integrity().readChecksum();
        if (checksum == null) {
            return end;
        }
        boolean mayHaveGaps = state.compaction().mayHaveGaps();
        int first = (int) cursor.position();
        if (!cursor.isCrcValid(checksum)) {
            throw new CorruptSegmentException(segment.logPath(), first, "the checksum does not match");
        }
        long limit = Math.min(end, (long) first + maxBytes);
        long validEnd = cursor.nextPosition();
        while (nextFollows(mayHaveGaps) && cursor.nextPosition() <= limit && cursor.isCrcValid(checksum)) {
            validEnd = cursor.nextPosition();
        }
        segment.start(cursor, first, end);
        cursor.next();
        return (int) validEnd;
    }

    /** Moves to the next batch, and checks its base offset, which no checksum covers. */
    private boolean nextFollows(boolean mayHaveGaps) throws IOException {
        long expected = cursor.batch().nextOffset();
        try {
            return cursor.next()
                    && cursor.batch().follows(expected)
                    && (mayHaveGaps || cursor.batch().baseOffset() <= expected);
        } catch (CorruptSegmentException e) {
            return false;
        }
    }

    /** {@code sendfile} would break the connection at the end of a short file, and no read would ever get that far. */
    private LogSlice requireWhole(Segment segment, LogSlice slice) throws IOException {
        try {
            if (segment != segments.active() && slice.isCutOff()) {
                throw new EOFException(segment.logPath() + " has become shorter");
            }
            return slice;
        } catch (IOException e) {
            slice.close();
            throw e;
        }
    }

    /** A short segment, or the absence of the next one, looks like a gap that compaction has left. */
    private void requireLegalGap(Segment segment, OffsetRange gap) {
        boolean compacted = state.compaction().mayHaveGaps() && !quarantine.isSuspected(gap);
        if (!compacted && !quarantine.isAcceptedGap(gap)) {
            throw new CorruptSegmentException(segment.logPath(), segment.sizeInBytes(), gap + " are missing");
        }
    }

    /** The aborted transactions that have records in a slice, without those that ended before {@code fromOffset}. */
    List<AbortedTransaction> aborted(long fromOffset, LogSlice slice) {
        context.requireOpen();
        if (slice.isEmpty()) {
            return List.of();
        }
        return aborted(
                fromOffset,
                () -> segments.get(Math.max(0, segments.floor(slice.baseOffset())))
                        .offsetBoundAt(slice.position() + slice.sizeInBytes()));
    }

    /** Finds an offset, perhaps in an index. */
    interface Bound {
        long offset() throws IOException;
    }

    /** The aborted transactions that begin below a bound, and do not end below {@code fromOffset}. */
    List<AbortedTransaction> aborted(long fromOffset, Bound end) {
        context.requireOpen();
        for (OffsetRange damaged : quarantine.damaged()) {
            // The index of a missing segment is missing as well, and may have listed a transaction of this slice.
            if (damaged.end() > fromOffset
                    && segments.get(segments.floor(damaged.end())).baseOffset() == damaged.end()) {
                throw quarantine.refusal(damaged);
            }
        }
        try {
            return segments.abortedTransactions(fromOffset, end.offset());
        } catch (CorruptSegmentException | IOException e) {
            throw failureFrom(fromOffset, e);
        } finally {
            state.files().used();
        }
    }

    /** See {@link Log#offsetForTimestamp}. */
    @Nullable
    TimestampedOffset offsetForTimestamp(long timestamp) {
        TimestampedOffset found =
                search((all, batches) -> new TimestampSearch(all, batches, state.localStart()).first(timestamp));
        requireUndamagedBelow(found == null ? state.end() : found.offset() + 1);
        return found;
    }

    /** See {@link Log#offsetOfMaxTimestamp}. */
    @Nullable
    TimestampedOffset offsetOfMaxTimestamp() {
        requireUndamagedBelow(state.end());
        return search((all, batches) -> new TimestampSearch(all, batches, state.localStart()).maxTimestamp());
    }

    /** A damaged batch may have the timestamp that a search wants. */
    private void requireUndamagedBelow(long offset) {
        OffsetRange damaged = quarantine.firstDamaged(state.localStart(), offset);
        if (damaged != null) {
            throw quarantine.refusal(damaged);
        }
    }

    /** A question that spans the segments. */
    interface Search<T> {
        @Nullable
        T run(SegmentList segments, BatchCursor cursor) throws IOException;
    }

    /** Answers a question. May wait for the disk, and fails at damage as a read does. */
    <T> @Nullable T search(Search<T> search) {
        context.requireOpen();
        try {
            return search.run(segments, cursor);
        } catch (CorruptSegmentException | IOException e) {
            throw failureFrom(state.localStart(), e);
        } finally {
            cursor.stop();
            state.files().used();
        }
    }

    /** The error for a failure anywhere from an offset on. Suspects known damage, or else all these sealed segments. */
    private ApiException failureFrom(long offset, Exception error) {
        OffsetRange known = quarantine.firstDamaged(offset, state.end());
        var sealed =
                new OffsetRange(offset, Math.max(offset + 1, state.integrity().sealedEnd()));
        return failure(error, known == null ? sealed : known);
    }

    private ApiException failure(Exception error, OffsetRange suspected) {
        // Appends must not continue in a file that has lost its end.
        boolean sealed = suspected.start() < state.integrity().sealedEnd();
        if (error instanceof IOException e && !(sealed && context.isLostFile(e))) {
            return context.dir().fail("reading " + context.partition(), e);
        }
        quarantine.suspect(suspected);
        String message = String.valueOf(error.getMessage());
        if (!message.equals(lastLoggedError)) {
            lastLoggedError = message;
            LOG.error("{}: {}", context.partition(), message);
        }
        return quarantine.refusal(message);
    }
}
