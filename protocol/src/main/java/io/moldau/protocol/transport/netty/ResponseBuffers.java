package io.moldau.protocol.transport.netty;

import io.moldau.protocol.runtime.Loop;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;

/**
 * Reuses the buffers of large responses while one follows another, as when a consumer catches up. Netty would map and
 * clear fresh memory for each. On the connection's loop only; any thread may release a frame.
 */
final class ResponseBuffers {
    static final int MAX_FRAME_BYTES = 16 << 20;

    /** Up to this size, Netty's allocator reuses memory. */
    private static final int POOLED_BYTES = 1 << 20;

    private static final int MAX_KEPT_BYTES = 2 * MAX_FRAME_BYTES;

    /** Buffers stay for this long after a large response began: a process may have hundreds of connections. */
    static final int KEEP_MS = 1_000;

    private final ByteBufAllocator allocator;
    private final Loop loop;

    /** This list has one reference to each buffer; a frame in use has another. */
    private final List<ByteBuf> kept = new ArrayList<>();

    private Loop.Timer expiry = () -> {};

    ResponseBuffers(ByteBufAllocator allocator, Loop loop) {
        this.allocator = allocator;
        this.loop = loop;
    }

    /** An empty buffer of exactly this capacity, at most {@link #MAX_FRAME_BYTES}; the caller releases it. */
    ByteBuf allocate(int bytes) {
        if (bytes <= POOLED_BYTES) {
            return allocator.buffer(bytes, bytes);
        }
        expiry.cancel();
        expiry = loop.schedule(KEEP_MS, this::clear);
        for (Iterator<ByteBuf> buffers = kept.iterator(); buffers.hasNext(); ) {
            ByteBuf buffer = buffers.next();
            if (buffer.capacity() < bytes) {
                buffers.remove();
                buffer.release();
            } else if (buffer.refCnt() == 1) {
                return buffer.retainedSlice(0, bytes).clear();
            }
        }
        // Rounded up, as the next response may be a little larger.
        ByteBuf added = allocator.buffer((bytes + POOLED_BYTES - 1) / POOLED_BYTES * POOLED_BYTES);
        kept.add(added);
        kept.sort(Comparator.comparingInt(ByteBuf::capacity));
        ByteBuf frame = added.retainedSlice(0, bytes).clear();
        while (kept.stream().mapToInt(ByteBuf::capacity).sum() > MAX_KEPT_BYTES) {
            kept.remove(0).release();
        }
        return frame;
    }

    /** Keeps no buffer any longer: after a small response, a pause, and at the end. Frames in use stay valid. */
    void clear() {
        if (!kept.isEmpty()) {
            expiry.cancel();
            kept.forEach(ByteBuf::release);
            kept.clear();
        }
    }
}
