package io.moldau.broker.coordinator;

import io.moldau.broker.log.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads a file that ends with the CRC-32C of everything before, from its start through a large buffer. Refuses lengths
 * that exceed the file, so that a damaged file allocates no memory. For one thread; used once.
 */
final class ChecksummedReader {

    private static final int BUFFER_BYTES = 64 << 10;

    private final DiskFile file;
    private final long endPosition;
    private final CRC32C checksum = new CRC32C();
    private ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).limit(0);

    /** The file position after the bytes in the buffer. */
    private long position;

    /** @param endPosition the file position of the checksum */
    ChecksummedReader(DiskFile file, long endPosition) {
        this.file = file;
        this.endPosition = endPosition;
    }

    /** The next bytes, valid until the next call; null if the file has fewer, or the number is negative. */
    @Nullable
    ByteBuffer next(int bytes) throws IOException {
        if (bytes < 0 || bytes > buffer.remaining() + endPosition - position || !fill(bytes)) {
            return null;
        }
        ByteBuffer next = buffer.slice(buffer.position(), bytes);
        buffer.position(buffer.position() + bytes);
        checksum.update(next.duplicate());
        return next;
    }

    /** Reads until the buffer has this many bytes; false if the file has become shorter. */
    private boolean fill(int bytes) throws IOException {
        if (buffer.remaining() >= bytes) {
            return true;
        }
        buffer = bytes > buffer.capacity() ? ByteBuffer.allocate(bytes).put(buffer) : buffer.compact();
        buffer.limit((int) Math.min(buffer.capacity(), buffer.position() + endPosition - position));
        position += file.read(buffer, position);
        buffer.flip();
        return buffer.remaining() >= bytes;
    }

    /** Whether all bytes have been read and match the checksum. */
    boolean isWhole() throws IOException {
        if (buffer.hasRemaining() || position != endPosition) {
            return false;
        }
        ByteBuffer stored = ByteBuffer.allocate(Integer.BYTES);
        return file.read(stored, endPosition) == Integer.BYTES && stored.flip().getInt() == (int) checksum.getValue();
    }
}
