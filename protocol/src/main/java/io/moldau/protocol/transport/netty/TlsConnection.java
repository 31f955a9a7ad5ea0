package io.moldau.protocol.transport.netty;

import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.system.NettyLoop;
import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.transport.ConnectionHandler;
import io.moldau.protocol.transport.ConnectionOptions;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCounted;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * A connection behind Netty's {@link SslHandler}. On the channel's loop only; other threads compute the handshake, so
 * that new clients do not delay the requests of others. The handler limits how long the handshake may take.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the listener of a write handles its failure
final class TlsConnection extends NettyConnection {
    /** The content types with which TLS begins (RFC 8446, section 5.1); no frame is so large that its size does. */
    private static final int ALERT = 21;

    private static final int HANDSHAKE = 22;

    /** A peer that does not read must not keep a closed connection open. */
    private static final long CLOSE_NOTIFY_MS = 100;

    private final SSLEngine engine;
    private final Background handshakes;
    private final TlsOutput output = new TlsOutput();
    private boolean received;
    private boolean established;
    private boolean writing;

    /** Steps of the handshake on other threads. Nothing is read meanwhile, as Netty would buffer it without a bound. */
    private int computing;

    TlsConnection(
            NettyLoop loop,
            Channel channel,
            InetSocketAddress peer,
            ConnectionOptions options,
            ConnectionHandler handler,
            SSLEngine engine,
            Background handshakes) {
        super(loop, channel, peer, options, handler);
        this.engine = engine;
        this.handshakes = handshakes;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        SslHandler ssl = new SslHandler(engine, this::compute);
        ssl.setHandshakeTimeoutMillis(0);
        ssl.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MS);
        context.pipeline().addBefore(context.name(), null, new Ciphertext()).addBefore(context.name(), null, ssl);
    }

    /** Any thread: Netty may begin the next step on the thread of the last. */
    private void compute(Runnable step) {
        loop().run(() -> {
            computing++;
            updateAutoRead();
            handshakes.run(
                    () -> {
                        if (channel.isActive()) {
                            step.run();
                        }
                        return true;
                    },
                    loop(),
                    (done, error) -> {
                        computing--;
                        if (error != null) {
                            end(new IOException("too many TLS handshakes at once", error));
                        }
                        updateAutoRead();
                    });
        });
    }

    @Override
    boolean wantsBytes() {
        return computing == 0 && super.wantsBytes();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        super.userEventTriggered(context, event);
        if (!(event instanceof SslHandshakeCompletionEvent handshake) || established) {
            return;
        }
        if (handshake.isSuccess()) {
            established = true;
            // Without a cipher suite a renegotiation fails: it would cost much, and could change the peer's identity.
            if (!engine.getSession().getProtocol().equals("TLSv1.3")) {
                engine.setEnabledCipherSuites(new String[0]);
            }
            guarded(() -> handler.onHandshake(peerSubject()));
            flushSoon();
        } else if (!(handshake.cause() instanceof ClosedChannelException)) {
            end(explained(handshake.cause()));
        } else if (engine.getUseClientMode()) {
            end(new IOException("the broker has closed the connection during the TLS handshake"
                    + (received ? "" : " (does its listener use TLS?)")));
        }
    }

    private @Nullable X500Principal peerSubject() {
        try {
            return (X500Principal) engine.getSession().getPeerPrincipal();
        } catch (SSLPeerUnverifiedException e) {
            return null;
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        end(explained(cause));
    }

    /** In TLS 1.3 a client learns only after its handshake that the broker refuses its certificate. */
    private static Throwable explained(Throwable thrown) {
        Throwable cause = thrown instanceof DecoderException && thrown.getCause() != null ? thrown.getCause() : thrown;
        return cause instanceof SSLHandshakeException
                ? new AuthenticationException("the TLS handshake has failed: " + cause.getMessage())
                : cause;
    }

    @Override
    void write(List<? extends ReferenceCounted> parts, @Nullable Runnable onSent) {
        output.add(parts, onSent);
    }

    @Override
    void flush() {
        if (!established || writing || isEnded() || output.queuedBytes() == 0) {
            return;
        }
        List<Runnable> onSent = new ArrayList<>();
        boolean wasWritable = isWritable();
        ByteBuf chunk;
        try {
            chunk = output.nextChunk(allocator(), onSent);
        } catch (IOException | OutOfMemoryError e) {
            end(e);
            return;
        }
        writing = true;
        channel.writeAndFlush(chunk).addListener(written -> {
            writing = false;
            if (!written.isSuccess()) {
                end(explained(written.cause()));
            } else if (output.queuedBytes() > 0) {
                flushSoon();
            }
            for (int i = 0; i < onSent.size() && !isEnded(); i++) {
                guarded(onSent.get(i));
            }
        });
        if (!wasWritable && isWritable()) {
            guarded(handler::onWritable);
        }
    }

    @Override
    public boolean isWritable() {
        return !isEnded() && output.queuedBytes() <= NettyTransport.WATER_MARKS.high();
    }

    /** One chunk never fills the channel: the peer makes the engine answer, as with key updates, and does not read. */
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isActive() && !channel.isWritable()) {
            end(new IOException("the peer does not read the TLS messages that it asks for"));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        output.clear();
        super.channelInactive(context);
    }

    /** Between the socket and the engine. */
    private final class Ciphertext extends ChannelDuplexHandler {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            if (!received && bytes.isReadable()) {
                received = true;
                int type = bytes.getByte(bytes.readerIndex());
                if (type != HANDSHAKE && type != ALERT) {
                    // Without an alert, which Kafka's Java client would take for the size of a response of 350 MB.
                    context.close();
                    end(new AuthenticationException("the peer speaks plain text, and this end TLS"));
                }
            }
            if (isEnded()) {
                bytes.release();
            } else {
                context.fireChannelRead(onHeap(bytes));
            }
        }

        /** The JDK decrypts in place; outside the heap it copies each kilobyte there and back. */
        private ByteBuf onHeap(ByteBuf bytes) {
            try {
                return allocator().heapBuffer(bytes.readableBytes()).writeBytes(bytes);
            } finally {
                bytes.release();
            }
        }

        /** Netty's handler asks for more bytes by itself while it cannot decrypt. */
        @Override
        public void read(ChannelHandlerContext context) {
            if (computing == 0) {
                context.read();
            }
        }
    }
}
