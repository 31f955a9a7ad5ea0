package io.moldau.broker.log;

import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentList;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds batches and records in a log's segments. A damaged batch results in CORRUPT_MESSAGE; an I/O error takes
 * the directory offline. Owned by the log.
 */
final class LogReader {
    private static final Logger LOG = LoggerFactory.getLogger(LogReader.class);

    private final LogContext context;
    private final LogState state;
    private final SegmentList segments;
    private final BatchCursor cursor;

    /** The damage logged last: a consumer that cannot pass it sends the same fetch again and again. */
    private @Nullable String lastLoggedError;

    LogReader(LogContext context, LogState state, BatchCursor cursor) {
        this.context = context;
        this.state = state;
        this.segments = state.segments();
        this.cursor = cursor;
    }

    private interface Search<T> {
        @Nullable
        T run() throws IOException;
    }

    /**
     * The batches from the one that holds {@code offset} on, up to {@code upperOffset}; the caller closes the slice.
     */
    LogSlice read(long offset, int maxBytes, long upperOffset, boolean wholeFirstBatch) {
        context.requireOpen();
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
        } catch (CorruptSegmentException e) {
            throw corrupt(e);
        } catch (IOException e) {
            throw context.dir().fail("reading " + context.partition(), e);
        } finally {
            cursor.stop();
        }
    }

    private LogSlice slice(long offset, int maxBytes, long upperOffset, boolean wholeFirstBatch) throws IOException {
        for (int i = segments.floor(offset); i < segments.size(); i++) {
            Segment segment = segments.get(i);
            if (segment.baseOffset() >= upperOffset) {
                break;
            }
            LogSlice slice = segment.read(cursor, offset, maxBytes, upperOffset, wholeFirstBatch);
            if (slice != null) {
                return slice;
            }
        }
        return LogSlice.empty(offset);
    }

    /** The aborted transactions that have records in a slice, without those that ended before {@code fromOffset}. */
    List<AbortedTransaction> aborted(long fromOffset, LogSlice slice) {
        context.requireOpen();
        if (slice.isEmpty()) {
            return List.of();
        }
        try {
            Segment segment = segments.get(Math.max(0, segments.floor(slice.baseOffset())));
            return segments.abortedTransactions(
                    fromOffset, segment.offsetBoundAt(slice.position() + slice.sizeInBytes()));
        } catch (CorruptSegmentException e) {
            throw corrupt(e);
        } catch (IOException e) {
            throw context.dir().fail("reading " + context.partition(), e);
        }
    }

    /** The first record whose timestamp is at least {@code timestamp}. */
    @Nullable
    TimestampedOffset first(long timestamp) {
        return search(() -> new TimestampSearch(segments, cursor, state.start()).first(timestamp));
    }

    /** The first record with the largest timestamp. */
    @Nullable
    TimestampedOffset maxTimestamp() {
        return search(() -> new TimestampSearch(segments, cursor, state.start()).maxTimestamp());
    }

    private <T> @Nullable T search(Search<T> search) {
        context.requireOpen();
        try {
            return search.run();
        } catch (CorruptSegmentException e) {
            throw corrupt(e);
        } catch (IOException e) {
            throw context.dir().fail("searching " + context.partition(), e);
        } finally {
            cursor.stop();
        }
    }

    /** What the next round of retention does with each segment. */
    List<SegmentRetention> retention(TopicConfig.Retention rules, long nowMs) {
        return Objects.requireNonNull(
                search(() -> new Retention(rules, state.start(), state.highWatermark(), nowMs, segments.sizeInBytes())
                        .explain(segments, cursor)));
    }

    List<TimestampedOffset> segmentStarts() {
        context.requireOpen();
        return segments.all().stream()
                .map(segment -> new TimestampedOffset(
                        segment.lastAppendMs(), Math.max(segment.baseOffset(), state.start()), -1))
                .toList();
    }

    private ApiException corrupt(CorruptSegmentException damage) {
        String message = String.valueOf(damage.getMessage());
        if (!message.equals(lastLoggedError)) {
            lastLoggedError = message;
            LOG.error("{}: {}", context.partition(), message);
        }
        return new ApiException(ErrorCode.CORRUPT_MESSAGE, message);
    }
}
