package io.moldau.broker.partition;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.TimestampedOffset;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the offsets that ListOffsets requests, without the bucket. Stateless. */
final class OffsetLookup {

    static final long LATEST = -1;
    static final long EARLIEST = -2;
    static final long MAX_TIMESTAMP = -3;
    static final long EARLIEST_LOCAL = -4;
    static final long LATEST_TIERED = -5;
    static final long EARLIEST_PENDING_UPLOAD = -6;

    /** The log has no record with that timestamp or a later one, or no tiered record. Not an error (KIP-79). */
    static final TimestampedOffset NOT_FOUND = new TimestampedOffset(-1, -1, -1);

    private OffsetLookup() {}

    /**
     * Finds an offset.
     *
     * @param timestamp one of the constants above or milliseconds since the epoch
     * @param end exclusive: the reader sees no record from there on
     * @param leaderEpoch of the leader that answers
     * @throws ApiException UNSUPPORTED_VERSION for a negative timestamp without a meaning
     */
    static TimestampedOffset find(Log log, long timestamp, long end, int leaderEpoch) {
        if (timestamp == LATEST) {
            return new TimestampedOffset(-1, end, leaderEpoch);
        } else if (timestamp == EARLIEST) {
            return at(log, log.logStartOffset());
        } else if (timestamp == EARLIEST_LOCAL) {
            return at(log, log.localStartOffset());
        } else if (timestamp == LATEST_TIERED || timestamp == EARLIEST_PENDING_UPLOAD) {
            return NOT_FOUND;
        } else if (timestamp == MAX_TIMESTAMP) {
            return visible(log.offsetOfMaxTimestamp(), end);
        } else if (timestamp < 0) {
            throw new ApiException(ErrorCode.UNSUPPORTED_VERSION, "timestamp " + timestamp + " has no meaning here");
        }
        return visible(log.offsetForTimestamp(timestamp), end);
    }

    /**
     * Finds an offset for a consumer of the leader.
     *
     * @param end the high watermark, or the last stable offset
     * @param sure whether the high watermark is at least that of every earlier leader
     * @throws ApiException also OFFSET_NOT_AVAILABLE, if the answer depends on a high watermark that may be stale
     */
    static TimestampedOffset findVisible(Log log, long timestamp, long end, int leaderEpoch, boolean sure) {
        return requireSure(find(log, timestamp, end, leaderEpoch), timestamp, sure);
    }

    /** See {@link #findVisible}. */
    static TimestampedOffset requireSure(TimestampedOffset found, long timestamp, boolean sure) {
        if (!sure && (timestamp == LATEST || (timestamp >= 0 && found.equals(NOT_FOUND)))) {
            throw new ApiException(ErrorCode.OFFSET_NOT_AVAILABLE);
        }
        return found;
    }

    /** Answers ListOffsets version 0, which predates record timestamps; no offset is above {@code end}. */
    static List<Long> findSegments(Log log, long timestamp, int maxOffsets, long end, long nowMs) {
        if (timestamp == EARLIEST) {
            return maxOffsets < 1 ? List.of() : List.of(log.logStartOffset());
        }
        List<TimestampedOffset> starts = new ArrayList<>(log.segmentStarts());
        starts.add(new TimestampedOffset(nowMs, log.endOffset(), -1));
        Collections.reverse(starts);
        return starts.stream()
                .dropWhile(start -> timestamp != LATEST && start.timestamp() > timestamp)
                .map(start -> Math.min(start.offset(), end))
                .distinct()
                .limit(Math.max(0, maxOffsets))
                .toList();
    }

    static TimestampedOffset at(Log log, long offset) {
        return new TimestampedOffset(-1, offset, log.epochs().epochFor(offset));
    }

    static TimestampedOffset visible(@Nullable TimestampedOffset found, long end) {
        return found == null || found.offset() >= end ? NOT_FOUND : found;
    }
}
