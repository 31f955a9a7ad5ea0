package io.moldau.protocol.transport.netty;

import io.moldau.protocol.transport.LeasedFileRegion;
import io.moldau.protocol.transport.Parts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ReferenceCounted;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The frames that wait to be encrypted. They are taken one chunk at a time, when the kernel has the chunk before: a
 * client that does not read its fetch response holds one chunk of memory, and not the response. On the connection's
 * loop only.
 */
final class TlsOutput {
    /** Four TLS records. */
    private static final int CHUNK_BYTES = 64 * 1024;

    private record Part(
            ReferenceCounted content, long bytes, @Nullable Runnable onSent) {}

    private final Deque<Part> parts = new ArrayDeque<>();

    /** Of the first part. */
    private long takenBytes;

    private long queuedBytes;

    /** Takes ownership of the parts of a frame. */
    void add(List<? extends ReferenceCounted> frame, @Nullable Runnable onSent) {
        for (int i = 0; i < frame.size(); i++) {
            long bytes = Parts.sizeInBytes(frame.get(i));
            parts.add(new Part(frame.get(i), bytes, i == frame.size() - 1 ? onSent : null));
            queuedBytes += bytes;
        }
    }

    long queuedBytes() {
        return queuedBytes;
    }

    /**
     * Removes the next bytes, and returns them in a buffer that the caller owns.
     *
     * @param onSent receives the callbacks of the frames that end in this chunk
     */
    ByteBuf nextChunk(ByteBufAllocator allocator, List<Runnable> onSent) throws IOException {
        int size = (int) Math.min(CHUNK_BYTES, queuedBytes);
        ByteBuf chunk = allocator.directBuffer(size, size);
        try {
            while (!parts.isEmpty() && copy(parts.element(), chunk)) {
                Part complete = parts.remove();
                takenBytes = 0;
                complete.content().release();
                if (complete.onSent() != null) {
                    onSent.add(complete.onSent());
                }
            }
            return chunk.retain();
        } finally {
            chunk.release();
        }
    }

    /** Copies as much as fits; returns whether that was the rest of the part. */
    private boolean copy(Part part, ByteBuf chunk) throws IOException {
        int bytes = (int) Math.min(chunk.writableBytes(), part.bytes() - takenBytes);
        if (part.content() instanceof ByteBuf buffer) {
            chunk.writeBytes(buffer, buffer.readerIndex() + (int) takenBytes, bytes);
        } else {
            ((LeasedFileRegion) part.content()).copyTo(chunk, takenBytes, bytes);
        }
        takenBytes += bytes;
        queuedBytes -= bytes;
        return takenBytes == part.bytes();
    }

    /** Drops all frames. */
    void clear() {
        parts.forEach(part -> part.content().release());
        parts.clear();
        queuedBytes = 0;
    }
}
