package io.moldau.protocol.transport.netty;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.FastThreadLocal;
import org.jspecify.annotations.Nullable;

/**
 * The buffer into which all connections of a loop read while no frame refers to it. It stays in the processor's cache,
 * needs no allocation, and is large enough that most frames arrive in one read. A loop never has a second one, so
 * frames that are held for long keep at most this one alive beyond their budget.
 */
final class LoopReadBuffer {
    static final int BYTES = 256 * 1024;

    /** Has one reference to the buffer, until the loop's thread ends. */
    private static final FastThreadLocal<ByteBuf> OF_LOOP = new FastThreadLocal<>() {
        @Override
        protected ByteBuf initialValue() {
            return Unpooled.directBuffer(BYTES, BYTES);
        }

        @Override
        protected void onRemoval(ByteBuf buffer) {
            buffer.release();
        }
    };

    private LoopReadBuffer() {}

    /** The empty buffer of the calling loop, which the caller releases; null while any slice of it is in use. */
    static @Nullable ByteBuf borrow() {
        ByteBuf buffer = OF_LOOP.get();
        return buffer.refCnt() == 1 ? buffer.clear().retain() : null;
    }
}
