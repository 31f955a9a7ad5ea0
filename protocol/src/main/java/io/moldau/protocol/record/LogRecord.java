package io.moldau.protocol.record;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One record of a batch. Key, value and header values are slices, not copies. For an uncompressed batch they are slices
 * of the batch's buffer, so a caller that keeps a record longer than that buffer must copy them.
 *
 * @param timestamp milliseconds since the epoch, or {@link RecordBatch#NO_TIMESTAMP}
 * @param value null for a tombstone; an empty value is not a tombstone
 */
public record LogRecord(
        long offset,
        long timestamp,
        @Nullable ByteBuffer key,
        @Nullable ByteBuffer value,
        List<RecordHeader> headers) {}
