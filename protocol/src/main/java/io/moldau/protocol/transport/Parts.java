package io.moldau.protocol.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.FileRegion;
import io.netty.util.ReferenceCounted;
import java.io.IOException;
import java.util.List;

/** Utilities for the parts of an outgoing frame. Stateless. */
public final class Parts {

    private Parts() {}

    /** The total size of the parts. */
    public static long sizeInBytes(List<? extends ReferenceCounted> parts) {
        long total = 0;
        for (ReferenceCounted part : parts) {
            total += sizeInBytes(part);
        }
        return total;
    }

    /** The size of one part. */
    public static long sizeInBytes(ReferenceCounted part) {
        return part instanceof ByteBuf buffer ? buffer.readableBytes() : ((FileRegion) part).count();
    }

    /** Whether any part is in a file. */
    public static boolean hasFileRegion(List<? extends ReferenceCounted> parts) {
        for (int i = 0; i < parts.size(); i++) {
            if (parts.get(i) instanceof LeasedFileRegion) {
                return true;
            }
        }
        return false;
    }

    /** Releases every part, unsent. */
    public static void release(List<? extends ReferenceCounted> parts) {
        for (ReferenceCounted part : parts) {
            part.release();
        }
    }

    /**
     * Copies the parts into one buffer and releases them.
     *
     * @return a buffer that the caller owns
     * @throws IOException if a file cannot be read; the parts are released in this case, too
     */
    public static ByteBuf copyAndRelease(List<? extends ReferenceCounted> parts, ByteBufAllocator allocator)
            throws IOException {
        ByteBuf copy = Unpooled.EMPTY_BUFFER;
        try {
            copy = allocator.buffer(Math.toIntExact(sizeInBytes(parts)));
            for (ReferenceCounted part : parts) {
                if (part instanceof LeasedFileRegion region) {
                    region.copyTo(copy, 0, (int) region.count());
                } else {
                    ByteBuf buffer = (ByteBuf) part;
                    copy.writeBytes(buffer, buffer.readerIndex(), buffer.readableBytes());
                }
            }
            return copy.retain();
        } finally {
            copy.release();
            release(parts);
        }
    }
}
