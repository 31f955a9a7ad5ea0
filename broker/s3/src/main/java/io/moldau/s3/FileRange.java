package io.moldau.s3;

import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.tier.store.StoreRequest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;

/** The bytes of the caller's file that a request transfers, through small buffers. */
record FileRange(StoreRequest request, DiskFile file, long position, long bytes) {
    private static final int BUFFER_BYTES = 64 << 10;

    /** At most {@code size} bytes, from {@code offset} in this range on. */
    FileRange part(long offset, long size) {
        return new FileRange(request, file, position + offset, Math.min(size, bytes - offset));
    }

    /** Reads the range from its beginning. */
    InputStream open() {
        return new Reader();
    }

    /** Writes the range. */
    void fill(InputStream from) throws IOException {
        byte[] buffer = new byte[(int) Math.min(bytes, BUFFER_BYTES)];
        for (long done = 0; done < bytes; ) {
            int count = from.readNBytes(buffer, 0, (int) Math.min(bytes - done, buffer.length));
            if (count == 0) {
                throw new IOException("the answer ends after " + done + " of " + bytes + " bytes");
            }
            request.write(file, ByteBuffer.wrap(buffer, 0, count), position + done);
            done += count;
        }
    }

    /** The SDK reads a few kilobytes at a time. */
    private final class Reader extends InputStream {
        private final ByteBuffer buffer =
                ByteBuffer.allocate((int) Math.min(bytes, BUFFER_BYTES)).limit(0);
        private long done;

        @Override
        public int read() throws IOException {
            return hasMore() ? Byte.toUnsignedInt(buffer.get()) : -1;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            Objects.checkFromIndexSize(offset, length, into.length);
            if (length > 0 && !hasMore()) {
                return -1;
            }
            int count = Math.min(length, buffer.remaining());
            buffer.get(into, offset, count);
            return count;
        }

        private boolean hasMore() throws IOException {
            if (!buffer.hasRemaining() && done < bytes) {
                request.read(
                        file, buffer.clear().limit((int) Math.min(bytes - done, buffer.capacity())), position + done);
                done += buffer.flip().limit();
            }
            return buffer.hasRemaining();
        }
    }
}
