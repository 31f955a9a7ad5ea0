package io.moldau.protocol.transport.netty;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/** Chooses where a socket reads to: into the unfinished frame of its decoder, which saves a copy; else into the {@link LoopReadBuffer}; else into a new buffer. On the connection's loop only. */
@SuppressWarnings("deprecation") // Handle, which the interface demands
record ReadBuffers(RecvByteBufAllocator usual, FrameDecoder decoder) implements RecvByteBufAllocator {
    @Override
    public Handle newHandle() {
        return new IntoFrame(usual.newHandle());
    }

    private final class IntoFrame extends DelegatingHandle implements ExtendedHandle {
        IntoFrame(Handle usual) {
            super(usual);
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            ByteBuf room = decoder.lendRoom();
            if (room == null && decoder.latestFrameBytes() <= LoopReadBuffer.BYTES) {
                // Of a larger frame, all that this read brings would be copied.
                room = LoopReadBuffer.borrow();
            }
            return room != null ? room : super.allocate(allocator);
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMore) {
            return ((ExtendedHandle) delegate()).continueReading(maybeMore);
        }
    }
}
