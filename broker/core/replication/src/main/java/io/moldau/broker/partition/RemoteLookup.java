package io.moldau.broker.partition;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogTier;
import io.moldau.broker.log.TimestampedOffset;
import io.moldau.config.TopicTiering;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the offsets that ListOffsets requests of a tiered log. Each look-up asks the segments first, and then the bucket
 * for what lay below them at that moment, so it misses no record that leaves the disk meanwhile. Stateless.
 */
final class RemoteLookup {
    private RemoteLookup() {}

    /** Whether the answer for a timestamp depends on the bucket. */
    static boolean isNeeded(Log log, long timestamp) {
        if (timestamp == OffsetLookup.LATEST_TIERED || timestamp == OffsetLookup.EARLIEST_PENDING_UPLOAD) {
            return log.tier().hasRemoteRecords()
                    || TopicTiering.of(log.config()).enabled();
        }
        return (timestamp >= 0 || timestamp == OffsetLookup.MAX_TIMESTAMP)
                && log.tier().hasRemoteRecords();
    }

    /**
     * Finds an offset that {@link #isNeeded needs} the bucket.
     *
     * @param end exclusive: the reader sees no record from there on
     */
    static CompletableFuture<TimestampedOffset> find(Log log, long timestamp, long end) {
        if (timestamp >= 0) {
            TimestampedOffset local = log.offsetForTimestamp(timestamp);
            return log.tier()
                    .records()
                    .offsetForTimestamp(timestamp)
                    .thenApply(remote -> OffsetLookup.visible(remote == null ? local : remote, end));
        } else if (timestamp == OffsetLookup.MAX_TIMESTAMP) {
            TimestampedOffset local = log.offsetOfMaxTimestamp();
            return log.tier()
                    .records()
                    .offsetOfMaxTimestamp(local == null ? 0 : local.timestamp())
                    .thenApply(remote -> OffsetLookup.visible(remote == null ? local : remote, end));
        }
        return uploadedEnd(log).thenApply(uploaded -> {
            if (timestamp == OffsetLookup.EARLIEST_PENDING_UPLOAD) {
                return OffsetLookup.at(log, Math.max(uploaded, log.logStartOffset()));
            }
            return uploaded > log.logStartOffset() ? OffsetLookup.at(log, uploaded - 1) : OffsetLookup.NOT_FOUND;
        });
    }

    private static CompletableFuture<Long> uploadedEnd(Log log) {
        if (log.tier().uploadedEnd() != LogTier.UNKNOWN) {
            return CompletableFuture.completedFuture(log.tier().uploadedEnd());
        } else if (log.tier().remote() == null && !log.tier().hasRemoteRecords()) {
            return CompletableFuture.completedFuture(0L);
        }
        return log.tier().records().uploadedEnd();
    }

    /** Continues an answer of version 0 with the bucket's segments, if it has room for them. */
    static CompletableFuture<List<Long>> withSegments(Log log, List<Long> local, long timestamp, int maxOffsets) {
        if (timestamp == OffsetLookup.EARLIEST
                || local.size() >= maxOffsets
                || !log.tier().hasRemoteRecords()) {
            return CompletableFuture.completedFuture(local);
        }
        return log.tier().records().segments().thenApply(segments -> {
            List<Long> all = new ArrayList<>(local);
            for (int i = segments.size() - 1; i >= 0 && all.size() < maxOffsets; i--) {
                if (!all.isEmpty() || segments.get(i).lastAppendMs() <= timestamp) {
                    all.add(segments.get(i).baseOffset());
                }
            }
            return all;
        });
    }
}
