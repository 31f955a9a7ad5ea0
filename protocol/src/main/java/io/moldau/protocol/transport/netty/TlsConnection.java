package io.moldau.protocol.transport.netty;

import io.moldau.protocol.api.ClientSoftware;
import io.moldau.protocol.runtime.system.NettyLoop;
import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.EngineSource;
import io.moldau.protocol.security.Tls;
import io.moldau.protocol.transport.ConnectionHandler;
import io.moldau.protocol.transport.ConnectionOptions;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCounted;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * A connection behind Netty's {@link SslHandler}, or {@link ForeignTls}. On the channel's loop only; other threads
 * compute the handshake, so that new clients do not delay the requests of others. The handler limits how long
 * the handshake may take.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the listener of a write handles its failure
final class TlsConnection extends NettyConnection {
    /** The content types with which TLS begins (RFC 8446, section 5.1); no frame is so large that its size does. */
    private static final int ALERT = 21;

    private static final int HANDSHAKE = 22;

    /** A fatal alert. */
    private static final byte[] UNEXPECTED_MESSAGE = {ALERT, 3, 3, 0, 2, 2, 10};

    private static final byte[] OWN_SOFTWARE =
            ((char) (ClientSoftware.NAME.length() + 1) + ClientSoftware.NAME).getBytes(StandardCharsets.US_ASCII);

    /** A peer that does not read must not keep a closed connection open. */
    private static final long CLOSE_NOTIFY_MS = 100;

    private static final int HEADER_BYTES = 5;
    private static final int MAX_RECORD_BYTES = 16 * 1024;

    /** How BoringSSL names an alert of the peer. */
    private static final Pattern NATIVE_ALERT = Pattern.compile(":(?:SSLV3|TLSV1)_(?:ALERT_)?(\\w+)");

    private final Tls tls;
    private final @Nullable InetSocketAddress dialed;
    private final TlsOutput output = new TlsOutput();

    /** Null until a client's first record has arrived, which chooses the engine. */
    private @Nullable SSLEngine engine;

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
            Tls tls,
            @Nullable InetSocketAddress dialed) {
        super(loop, channel, peer, options, handler);
        this.tls = tls;
        this.dialed = dialed;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        ChannelHandler next = tls.foreign() == null ? own() : foreign(tls.foreign());
        context.pipeline().addBefore(context.name(), null, new Ciphertext()).addBefore(context.name(), null, next);
    }

    private ChannelHandler own() {
        return dialed == null
                ? new FirstRecord()
                : adopt(tls.context()
                        .get()
                        .clientHandler(dialed.getHostString(), dialed.getPort(), allocator(), this::compute));
    }

    private ChannelHandler foreign(EngineSource source) {
        String host = dialed == null ? peer().getAddress().getHostAddress() : dialed.getHostString();
        int port = (dialed == null ? peer() : dialed).getPort();
        ForeignEngine foreign = new ForeignEngine(() -> source.create(dialed != null, host, port));
        return new ForeignTls(foreign, source.threadsFor(host), loop(), dialed != null, new ForeignTls.Owner() {
            @Override
            public void onComputing(boolean begins) {
                computing += begins ? 1 : -1;
                updateAutoRead();
            }

            @Override
            public void onEstablished(ForeignEngine.Progress last) {
                established = true;
                guarded(() -> handler.onHandshake(last.subject(), Objects.requireNonNull(last.session())));
                flushSoon();
            }
        });
    }

    private SslHandler adopt(SslHandler ssl) {
        engine = ssl.engine();
        ssl.setHandshakeTimeoutMillis(0);
        ssl.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MS);
        if (isNative()) {
            // Netty would keep a buffer for each read of a record that arrives byte by byte.
            ssl.setCumulator(ByteToMessageDecoder.MERGE_CUMULATOR);
            ssl.setWrapDataSize(0); // one buffer for all records of a chunk
        }
        return ssl;
    }

    boolean isNative() {
        return engine instanceof ReferenceCountedOpenSslEngine;
    }

    /** Any thread: Netty may begin the next step on the thread of the last. */
    private void compute(Runnable step) {
        loop().run(() -> {
            computing++;
            updateAutoRead();
            tls.handshakes()
                    .run(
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
            SSLEngine used = Objects.requireNonNull(engine);
            // Without a cipher suite a renegotiation fails: it would cost much, and could change the peer's identity.
            if (!used.getSession().getProtocol().equals("TLSv1.3")) {
                used.setEnabledCipherSuites(new String[0]);
            }
            guarded(() -> handler.onHandshake(peerSubject(used), used.getSession()));
            flushSoon();
        } else if (!(handshake.cause() instanceof ClosedChannelException)) {
            end(explained(handshake.cause()));
        } else if (dialed != null) {
            end(new IOException("the broker has closed the connection during the TLS handshake"
                    + (received ? "" : " (does its listener use TLS?)")));
        }
    }

    private static @Nullable X500Principal peerSubject(SSLEngine engine) {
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
    private Throwable explained(Throwable thrown) {
        Throwable cause = thrown instanceof DecoderException && thrown.getCause() != null ? thrown.getCause() : thrown;
        String failure = isNative() && cause instanceof SSLException
                ? nativeFailure(cause)
                : cause instanceof SSLHandshakeException ? String.valueOf(cause.getMessage()) : null;
        return failure == null ? cause : new AuthenticationException("the TLS handshake has failed: " + failure);
    }

    /** The JDK's words for a failed handshake, which operators search for; null for other failures. */
    private static @Nullable String nativeFailure(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        Matcher alert = NATIVE_ALERT.matcher(message);
        boolean inHandshake = failure instanceof SSLHandshakeException;
        if (failure.getCause() instanceof CertificateException refusal) {
            return String.valueOf(refusal.getMessage());
        } else if (message.contains("PEER_DID_NOT_RETURN_A_CERTIFICATE")) {
            return "Empty client certificate chain";
        } else if (alert.find()
                && (inHandshake || alert.group(1).matches(".*CERTIFICATE.*|UNKNOWN_CA|HANDSHAKE_FAILURE"))) {
            return "Received fatal alert: " + alert.group(1).toLowerCase(Locale.ROOT);
        }
        return inHandshake ? message : null;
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

    /** Waits for the first record of a client, and makes way for the engine that suits it. */
    private final class FirstRecord extends ByteToMessageDecoder {
        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> unused) {
            if (isEnded() || bytes.readableBytes() < HEADER_BYTES) {
                return;
            }
            int length = bytes.getUnsignedShort(bytes.readerIndex() + HEADER_BYTES - Short.BYTES);
            boolean isRecord = bytes.getByte(bytes.readerIndex() + 1) == 3 && length <= MAX_RECORD_BYTES;
            if (!isRecord || bytes.readableBytes() >= HEADER_BYTES + length) {
                SslHandler ssl =
                        tls.context().get().serverHandler(bytes.nioBuffer(), allocator(), TlsConnection.this::compute);
                context.pipeline().replace(this, null, adopt(ssl));
            }
        }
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
                    // Kafka's Java client would take an alert for the size of a response of 350 MB. Moldau's clients
                    // need it to tell this listener from a broker that is starting.
                    if (dialed == null && isFromMoldau(bytes)) {
                        context.writeAndFlush(Unpooled.wrappedBuffer(UNEXPECTED_MESSAGE));
                    }
                    context.close();
                    end(new AuthenticationException("the peer speaks plain text, and this end TLS"));
                }
            }
            if (isEnded()) {
                bytes.release();
            } else {
                context.fireChannelRead(isNative() ? bytes : onHeap(bytes));
            }
        }

        /** Its first request names the software, after the name's length. */
        private boolean isFromMoldau(ByteBuf request) {
            return ByteBufUtil.indexOf(Unpooled.wrappedBuffer(OWN_SOFTWARE), request) >= 0;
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
