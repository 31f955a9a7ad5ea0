package io.moldau.broker.log.segment;

import io.moldau.broker.log.disk.DiskFile;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/**
 * Computes the checksum of batches in a file through a buffer of fixed size, whatever length a damaged header claims.
 * For one thread at a time.
 */
public final class BatchChecksum {
    private Checksum crc = new CRC32C();
    private final int bufferBytes;

    /** Exclusive end of the bytes that {@link #crc} covers. */
    private long coveredEnd;

    /** Allocated by the first use. */
    private @Nullable ByteBuffer lazyBuffer;

    /** @param bufferBytes how much is read at a time */
    public BatchChecksum(int bufferBytes) {
        this.bufferBytes = bufferBytes;
    }

    /** The checksum of the batch with this header, which lies at this position. */
    public long of(DiskFile file, long position, RecordBatch header) throws IOException {
        start(header, position);
        return upTo(file, position + header.sizeInBytes());
    }

    /** Starts the checksum of a batch whose end is not known. */
    void start(RecordBatch header, long position) {
        crc = header.newChecksum();
        coveredEnd = position + header.checksummedFrom();
    }

    /**
     * The checksum of the batch if it ends at this position, which must not decrease between calls, so that each byte is
     * read once.
     */
    long upTo(DiskFile file, long endPosition) throws IOException {
        ByteBuffer buffer = buffer();
        while (coveredEnd < endPosition) {
            buffer.clear().limit((int) Math.min(buffer.capacity(), endPosition - coveredEnd));
            int count = file.read(buffer, coveredEnd);
            if (count == 0) {
                break;
            }
            crc.update(buffer.flip());
            coveredEnd += count;
        }
        return crc.getValue();
    }

    private ByteBuffer buffer() {
        ByteBuffer buffer = lazyBuffer;
        if (buffer == null) {
            buffer = ByteBuffer.allocateDirect(bufferBytes);
            lazyBuffer = buffer;
        }
        return buffer;
    }
}
