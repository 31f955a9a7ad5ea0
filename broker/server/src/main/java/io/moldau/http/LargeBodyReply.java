package io.moldau.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;

/** Adds the cause to Netty's refusal of a body that is too large, which is empty. On the port's loop. */
@SuppressWarnings("FutureReturnValueIgnored") // the future is the caller's promise
final class LargeBodyReply extends ChannelOutboundHandlerAdapter {

    private final int maxBytes;

    LargeBodyReply(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof FullHttpResponse empty
                && empty.status().equals(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE)) {
            FullHttpResponse reply = empty.replace(Unpooled.copiedBuffer(
                    "{\"error\":\"the body has more than " + maxBytes + " bytes\"}\n", StandardCharsets.UTF_8));
            reply.headers()
                    .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON)
                    .set(HttpHeaderNames.CONTENT_LENGTH, reply.content().readableBytes());
            empty.release();
            context.write(reply, promise);
        } else {
            context.write(message, promise);
        }
    }
}
