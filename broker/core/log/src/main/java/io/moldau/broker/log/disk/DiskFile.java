package io.moldau.broker.log.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * An open file with positional reads and writes. There is one writer at a time; others may read and force meanwhile.
 */
public interface DiskFile extends Closeable {

    /** The size of the file. A system call in production, so owners count bytes themselves. */
    long size() throws IOException;

    /**
     * Reads until the buffer is full or the file ends.
     *
     * @return the bytes read; 0 at or beyond the end
     */
    int read(ByteBuffer into, long position) throws IOException;

    /** Brings a range into the page cache, as far as the file has it. Blocks until it is there. */
    default void load(long position, long bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(bytes, 64 * 1024));
        for (long done = 0; done < bytes; done += buffer.capacity()) {
            if (read(buffer.clear(), position + done) < buffer.capacity()) {
                return;
            }
        }
    }

    /**
     * Writes the bytes between the buffer's position and limit, and extends the file if necessary. After a failure, any
     * part of them may have been written.
     */
    void write(ByteBuffer from, long position) throws IOException;

    /**
     * Makes the bytes written so far durable. Blocks; never call it on a loop.
     *
     * @throws WritesLostException if it fails: which bytes are on disk is unknown then
     */
    void force() throws IOException;

    /** Truncates the file; does nothing if it is not longer than {@code sizeBytes}. */
    void truncate(long sizeBytes) throws IOException;

    /**
     * The channel of the file, for {@code sendfile}, or null if the disk has no channels. The caller must not close it.
     */
    @Nullable
    FileChannel channel();
}
