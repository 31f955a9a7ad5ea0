package io.moldau.broker.log;

import io.moldau.broker.log.segment.BatchChecksum;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.SegmentList;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;

/** Finds the checksum that tells two histories apart where their leader epochs are equal. Stateless. */
public final class LastChecksum {

    /** In place of a checksum. */
    public static final long NONE = -1;

    private static final int BUFFER_BYTES = 4096;

    private LastChecksum() {}

    /** Whether compaction may have changed a batch's checksum. */
    public static boolean mayBeRewritten(RecordBatch header) {
        return header.isLegacy() || header.hasDeleteHorizon() || header.recordCount() <= header.lastOffsetDelta();
    }

    /** See {@link Log#checksumBefore}. */
    static long before(SegmentList segments, BatchCursor cursor, long offset) throws IOException {
        try {
            if (!segments.get(segments.floor(offset - 1)).seek(cursor, offset - 1)) {
                return NONE;
            }
            RecordBatch batch = cursor.batch();
            long crc = batch.crc();
            return batch.baseOffset() < offset
                            && !mayBeRewritten(batch)
                            && cursor.isCrcValid(new BatchChecksum(BUFFER_BYTES))
                    ? crc
                    : NONE;
        } catch (CorruptSegmentException e) {
            return NONE;
        }
    }
}
