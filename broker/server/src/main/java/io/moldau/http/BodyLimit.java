package io.moldau.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;

/**
 * Counts the bytes of bodies that one connection has sent and whose answers are still to come. Bodies arrive before
 * anyone is identified and share the memory with the broker, so only a few connections may hold large ones. On the
 * port's loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // no code waits until a connection is closed
final class BodyLimit extends ChannelInboundHandlerAdapter {

    private static final int SMALL_BYTES = 32 << 10;

    private final PortLimits limits;
    private long heldBytes;

    BodyLimit(PortLimits limits) {
        this.limits = limits;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpContent part) {
            heldBytes += part.content().readableBytes();
            if (heldBytes > SMALL_BYTES && !limits.addLargeBody(this)) {
                part.release();
                context.close();
                return;
            }
        }
        context.fireChannelRead(message);
    }

    void answered(int bodyBytes) {
        heldBytes -= bodyBytes;
        if (heldBytes <= SMALL_BYTES) {
            limits.removeLargeBody(this);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        limits.removeLargeBody(this);
        context.fireChannelInactive();
    }
}
