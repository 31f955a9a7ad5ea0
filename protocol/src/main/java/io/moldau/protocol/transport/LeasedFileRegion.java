package io.moldau.protocol.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.DefaultFileRegion;
import java.io.IOException;
import java.nio.channels.FileChannel;

/**
 * A slice of a file that is sent to a socket with {@code sendfile} if possible, otherwise through a small buffer. The
 * file channel is shared and stays open: when the region was sent or dropped, its lease is returned instead. Until then
 * the owner of the file must neither close nor truncate it.
 *
 * <p>A subclass of Netty's region because the native transports recognise only that one.
 */
public final class LeasedFileRegion extends DefaultFileRegion {

    /** The right to read the file. */
    @FunctionalInterface
    public interface Lease {
        /**
         * Returns the lease.
         *
         * @param wasRead false if the region was dropped, or if the socket or the file has failed
         */
        void end(boolean wasRead);
    }

    private final FileChannel channel;
    private final Lease lease;
    private long copiedBytes;

    /**
     * @param position of the first byte in the file
     * @param count bytes to send; the file must hold them until the lease is returned
     * @param lease ends once, on the thread that releases the last reference
     */
    public LeasedFileRegion(FileChannel channel, long position, long count, Lease lease) {
        super(channel, position, count);
        this.channel = channel;
        this.lease = lease;
    }

    /**
     * Appends a part of this region to a buffer, for a connection that encrypts it or merges it with others.
     *
     * @param offset of the first byte, from the start of the region
     */
    public void copyTo(ByteBuf target, long offset, int bytes) throws IOException {
        for (int copied = 0; copied < bytes; ) {
            int read = target.writeBytes(channel, position() + offset + copied, bytes - copied);
            if (read <= 0) {
                throw new IOException("file ends before its region does");
            }
            copied += read;
        }
        copiedBytes += bytes;
    }

    @Override
    protected void deallocate() {
        lease.end(transferred() + copiedBytes >= count());
    }
}
