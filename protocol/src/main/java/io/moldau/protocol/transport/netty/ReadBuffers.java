package io.moldau.protocol.transport.netty;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/** Lets a socket read into the unfinished frame of its decoder, which saves a copy. On the connection's loop only. */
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
            return room != null ? room : super.allocate(allocator);
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMore) {
            return ((ExtendedHandle) delegate()).continueReading(maybeMore);
        }
    }
}
