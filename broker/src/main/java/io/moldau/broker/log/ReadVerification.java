package io.moldau.broker.log;

import io.moldau.broker.log.segment.BatchChecksum;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.Segment;
import java.io.IOException;

/** Verifies the batches of a read before they are sent, for {@code moldau.audit.verify.reads}. Stateless. */
final class ReadVerification {
    private ReadVerification() {}

    /**
     * The end of the valid batches that fit into {@code maxBytes}, from the cursor's batch on, which always counts. The
     * cursor returns to that batch. A defect of a later batch ends the read before it, and the next read reports it.
     *
     * @throws CorruptSegmentException if the first batch is damaged
     */
    static int validEnd(
            Segment segment, BatchCursor cursor, BatchChecksum checksum, int maxBytes, int end, boolean mayHaveGaps)
            throws IOException {
        int first = (int) cursor.position();
        if (!cursor.isCrcValid(checksum)) {
            throw new CorruptSegmentException(segment.logPath(), first, "the checksum does not match");
        }
        long limit = Math.min(end, (long) first + maxBytes);
        long validEnd = cursor.nextPosition();
        while (nextFollows(cursor, mayHaveGaps) && cursor.nextPosition() <= limit && cursor.isCrcValid(checksum)) {
            validEnd = cursor.nextPosition();
        }
        segment.start(cursor, first, end);
        cursor.next();
        return (int) validEnd;
    }

    /** Moves to the next batch, and checks its base offset, which no checksum covers. */
    private static boolean nextFollows(BatchCursor cursor, boolean mayHaveGaps) throws IOException {
        long expected = cursor.batch().nextOffset();
        try {
            return cursor.next()
                    && (mayHaveGaps
                            ? cursor.batch().baseOffset() >= expected
                            : cursor.batch().baseOffset() == expected);
        } catch (CorruptSegmentException e) {
            return false;
        }
    }
}
