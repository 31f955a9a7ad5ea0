package io.moldau.broker.log;

import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.log.checkpoint.LeaderEpochFile;
import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentList;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the leader epochs of a log that is being opened, from their file or from the batches. Blocks. */
final class StoredEpochs {
    private static final Logger LOG = LoggerFactory.getLogger(StoredEpochs.class);

    private StoredEpochs() {}

    /** The epochs in the file, or null if the file is damaged. */
    static @Nullable List<EpochStart> read(LogContext context) throws IOException {
        try {
            return LeaderEpochFile.read(context.disk(), context.directory());
        } catch (MalformedFileException e) {
            LOG.warn("The leader epochs of {} are damaged: {}", context.partition(), e.getMessage());
            return null;
        }
    }

    /**
     * Reads the epochs of the batches before the first known epoch. The file of epochs follows a raised log start
     * offset sooner than its checkpoint does, so a restart can bring back records that the file no longer covers.
     */
    static void restoreOldest(
            BatchCursor cursor, LogContext context, SegmentList segments, LeaderEpochs epochs, long startOffset)
            throws IOException {
        List<EpochStart> known = epochs.entries();
        long knownFrom =
                known.isEmpty() ? segments.active().endOffset() : known.get(0).startOffset();
        if (knownFrom <= startOffset) {
            return;
        }

        epochs.clear();
        try {
            for (Segment segment : segments.all().subList(0, segments.floor(knownFrom - 1) + 1)) {
                segment.start(cursor, 0, segment.sizeInBytes());
                while (cursor.next() && cursor.batch().baseOffset() < knownFrom) {
                    epochs.assign(
                            cursor.batch().partitionLeaderEpoch(),
                            cursor.batch().baseOffset());
                }
            }
        } catch (CorruptSegmentException e) {
            LOG.warn("Some leader epochs of {} stay unknown: {}", context.partition(), e.getMessage());
        }
        known.forEach(entry -> epochs.assign(entry.epoch(), entry.startOffset()));
    }
}
