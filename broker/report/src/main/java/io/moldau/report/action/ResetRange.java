package io.moldau.report.action;

import io.moldau.protocol.api.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The committed offset of a group in one partition, and the range of offsets it can be reset to.
 *
 * @param committed null when the group has none
 * @param start offset of the oldest record
 * @param end offset that the next record will have
 */
public record ResetRange(TopicPartition partition, @Nullable Long committed, long start, long end) {

    /** The nearest offset to this one within the log. */
    long clamp(long offset) {
        return Math.max(start, Math.min(end, offset));
    }
}
