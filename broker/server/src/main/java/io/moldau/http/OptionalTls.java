package io.moldau.http;

import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.Tls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import javax.net.ssl.SSLEngine;

/**
 * Tells TLS from plain text by a connection's first byte, so that probes and scrapers need no change when a port gets
 * TLS. Other threads compute the handshake. On the port's loop, for one connection.
 */
@SuppressWarnings("FutureReturnValueIgnored") // no code waits until a connection is closed
final class OptionalTls extends ChannelDuplexHandler {

    /** The content type with which TLS begins (RFC 8446, section 5.1); no method of HTTP does. */
    private static final int HANDSHAKE = 22;

    /** Netty would keep without a bound what arrives during a handshake, and the answers to key updates. */
    private static final int MAX_UNSERVED_BYTES = 64 << 10;

    private final Tls tls;
    private final Loop loop;
    private boolean isEncrypted;
    private int computing;
    private boolean wasReading;
    private long unservedBytes;

    OptionalTls(Tls tls, Loop loop) {
        this.tls = tls;
        this.loop = loop;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (!isEncrypted && bytes.isReadable()) {
            if (bytes.getByte(bytes.readerIndex()) != HANDSHAKE) {
                context.fireChannelRead(bytes);
                context.pipeline().remove(this);
                return;
            }
            isEncrypted = true;
            context.pipeline().addAfter(context.name(), null, handler(context));
        }
        boolean isStalled = computing > 0 || !context.channel().isWritable();
        unservedBytes = isStalled ? unservedBytes + bytes.readableBytes() : 0;
        if (unservedBytes > MAX_UNSERVED_BYTES) {
            bytes.release();
            context.close();
        } else {
            context.fireChannelRead(bytes);
        }
    }

    /** Netty asks for more throughout a handshake, while a client of TLS 1.3 may be sending a large body already. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (computing == 0) {
            context.read();
        }
    }

    private SslHandler handler(ChannelHandlerContext context) {
        SSLEngine engine = tls.context().get().serverEngine();
        SslHandler handler = new SslHandler(engine, step -> loop.run(() -> compute(context, step)));
        handler.setHandshakeTimeoutMillis(0); // that of the first request covers it
        handler.handshakeFuture().addListener(done -> {
            // Without a cipher suite a renegotiation fails, which would cost the server more than the client.
            if (done.isSuccess() && !engine.getSession().getProtocol().equals("TLSv1.3")) {
                engine.setEnabledCipherSuites(new String[0]);
            }
        });
        return handler;
    }

    private void compute(ChannelHandlerContext context, Runnable step) {
        if (computing++ == 0) {
            wasReading = context.channel().config().isAutoRead();
            context.channel().config().setAutoRead(false);
        }
        tls.handshakes()
                .run(
                        () -> {
                            if (context.channel().isActive()) {
                                step.run();
                            }
                            return true;
                        },
                        loop,
                        (done, error) -> {
                            computing--;
                            if (error != null) {
                                context.close();
                            } else if (computing == 0 && wasReading) {
                                context.channel().config().setAutoRead(true);
                            }
                        });
    }
}
