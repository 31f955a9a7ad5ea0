package io.moldau.broker.maintenance.audit;

import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.protocol.api.TopicPartition;
import java.util.Locale;

/**
 * Something that an audit found wrong with a segment of a replica, and what became of it.
 *
 * @param baseOffset of the segment
 * @param detail the problem, and where the repair found the records or why it did not
 */
record Finding(TopicPartition partition, long baseOffset, OffsetRange offsets, Result result, String detail) {
    /** What became of the problem. */
    enum Result {
        REPAIRED,
        /** The operator accepted the loss of records that no replica has. */
        DROPPED,
        /** A replica that may have the records does not provide them now, or there is no room for them. */
        WAITING,
        NO_HEALTHY_COPY,
        /** The bucket lacks an object, and this replica cannot upload it again. */
        LOST_IN_BUCKET,
        UNDECIDED,
        NOT_AUDITED;

        boolean isResolved() {
            return this == REPAIRED || this == DROPPED;
        }

        String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    @Override
    public String toString() {
        return partition + " " + offsets + ": " + result.label() + ": " + detail;
    }
}
