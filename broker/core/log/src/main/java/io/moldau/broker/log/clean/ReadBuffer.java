package io.moldau.broker.log.clean;

import io.moldau.protocol.record.RecordBatch;
import java.nio.ByteBuffer;

/** The buffer into which a cleaner or a scan reads batches: as large as configured, or as the largest batch so far. */
public final class ReadBuffer {
    private final int trustedBytes;
    private ByteBuffer bytes;

    /**
     * @param bytes the initial size
     * @param trustedBytes up to this size the buffer grows because a batch header says so; beyond, the checksum is
     *     checked first
     */
    public ReadBuffer(int bytes, int trustedBytes) {
        this.bytes = ByteBuffer.allocate(Math.max(bytes, RecordBatch.HEADER_SIZE));
        this.trustedBytes = trustedBytes;
    }

    int trustedBytes() {
        return trustedBytes;
    }

    ByteBuffer cleared() {
        return bytes.clear();
    }

    void grow(int newBytes) {
        bytes = ByteBuffer.allocate(newBytes);
    }
}
