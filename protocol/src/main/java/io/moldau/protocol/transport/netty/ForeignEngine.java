package io.moldau.protocol.transport.netty;

import static javax.net.ssl.SSLEngineResult.HandshakeStatus.NEED_TASK;
import static javax.net.ssl.SSLEngineResult.HandshakeStatus.NEED_WRAP;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Drives an engine of someone else's through the records of one connection. One thread at a time: any that may block
 * until the handshake has ended, then the loop.
 */
final class ForeignEngine {
    private static final int HEADER_BYTES = 5;
    private static final int HANDSHAKE = 22;

    /** A record with the overhead of any suite (RFC 5246, section 6.2.3); the JDK accepts twice as much. */
    private static final int RECORD_BYTES = HEADER_BYTES + (18 << 10);

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    /**
     * What one step of the handshake has done.
     *
     * @param consumed bytes of the input
     * @param reply for the peer, also after a failure
     * @param plain what the peer has sent along with the end of its handshake
     * @param session null unless the handshake has succeeded
     * @param failure null unless it has failed
     */
    record Progress(
            int consumed,
            ByteBuf reply,
            ByteBuf plain,
            @Nullable SSLSession session,
            @Nullable X500Principal subject,
            @Nullable SSLHandshakeException failure) {}

    private final Supplier<SSLEngine> source;
    private @Nullable SSLEngine engine;
    private ByteBuffer scratch = NOTHING;

    ForeignEngine(Supplier<SSLEngine> source) {
        this.source = source;
    }

    /** The size of the first record, or 0 if it is incomplete. */
    static int recordBytes(ByteBuf bytes) {
        if (bytes.readableBytes() < HEADER_BYTES) {
            return 0;
        }
        int size = HEADER_BYTES + bytes.getUnsignedShort(bytes.readerIndex() + HEADER_BYTES - Short.BYTES);
        return size <= bytes.readableBytes() ? size : 0;
    }

    /** Creates the engine if there is none, and shakes hands until it needs more than these records. Blocks. */
    Progress shakeHands(ByteBuf records) {
        ByteBuf reply = Unpooled.buffer();
        ByteBuf plain = Unpooled.buffer(0);
        try {
            if (engine == null) {
                engine = Objects.requireNonNull(source.get(), "there is no engine");
                scratch = ByteBuffer.allocate(RECORD_BYTES);
                engine.beginHandshake();
            }
            SSLSession session = advance(records, reply, plain) ? engine.getSession() : null;
            // Some engines say that they are not shaking hands when they have given up.
            if (session != null && (engine.isInboundDone() || engine.isOutboundDone())) {
                throw new SSLException("the engine has closed the connection");
            }
            return new Progress(
                    records.readerIndex(), reply, plain, session, session == null ? null : subject(session), null);
        } catch (SSLException e) {
            close(reply);
            return new Progress(0, reply, plain, null, null, new SSLHandshakeException(e.getMessage()));
        } catch (RuntimeException | Error e) {
            throw new IllegalStateException(e.toString()); // even its message is foreign code
        }
    }

    /** Returns whether the handshake has ended. */
    private boolean advance(ByteBuf records, ByteBuf reply, ByteBuf plain) throws SSLException {
        while (true) {
            switch (engine().getHandshakeStatus()) {
                case NEED_TASK ->
                    Objects.requireNonNull(engine().getDelegatedTask(), "the engine has no task")
                            .run();
                case NEED_WRAP -> {
                    SSLEngineResult result = transform(true, NOTHING, reply);
                    if (result.bytesProduced() == 0 && result.getHandshakeStatus() == NEED_WRAP) {
                        throw new SSLException("the engine has nothing to send");
                    }
                }
                case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
                    if (recordBytes(records) == 0) {
                        return false;
                    }
                    unwrap(records, plain);
                }
                case FINISHED, NOT_HANDSHAKING -> {
                    return true;
                }
            }
        }
    }

    private static @Nullable X500Principal subject(SSLSession session) {
        try {
            return session.getPeerPrincipal() instanceof X500Principal subject ? subject : null;
        } catch (SSLPeerUnverifiedException e) {
            return null;
        }
    }

    /** Consumes one complete record after the handshake; {@code reply} gets what the engine answers by itself. */
    void decrypt(ByteBuf records, ByteBuf plain, ByteBuf reply) throws SSLException {
        // It would run key and trust managers here, and could change the peer's identity.
        if (records.getByte(records.readerIndex()) == HANDSHAKE) {
            throw new SSLException("the peer asks for a second handshake");
        }
        SSLEngineResult.HandshakeStatus status = unwrap(records, plain).getHandshakeStatus();
        if (status == NEED_TASK) {
            throw new SSLException("the peer asks for a second handshake");
        } else if (status == NEED_WRAP) {
            transform(true, NOTHING, reply);
        }
    }

    private SSLEngineResult unwrap(ByteBuf records, ByteBuf plain) throws SSLException {
        int size = recordBytes(records);
        ByteBuffer record = records.nioBuffer(records.readerIndex(), size);
        records.skipBytes(size);
        SSLEngineResult result;
        do {
            result = transform(false, record, plain);
        } while (record.hasRemaining() && result.bytesConsumed() + result.bytesProduced() > 0);
        if (record.hasRemaining() && result.getStatus() != Status.CLOSED) {
            throw new SSLException("the engine does not take a record");
        }
        return result;
    }

    /** Appends the records for all of {@code plain}, which it does not consume. */
    void encrypt(ByteBuf plain, ByteBuf records) throws SSLException {
        ByteBuffer rest = plain.nioBuffer();
        while (rest.hasRemaining()) {
            SSLEngineResult result = transform(true, rest, records);
            if (result.bytesConsumed() + result.bytesProduced() == 0) {
                throw new SSLException("the engine has closed the connection");
            }
        }
    }

    /** Appends the alert that tells the peer why the connection ends. */
    void close(ByteBuf reply) {
        try {
            engine().closeOutbound();
            transform(true, NOTHING, reply);
        } catch (SSLException e) {
            // The peer only misses the reason.
        }
    }

    private SSLEngineResult transform(boolean wraps, ByteBuffer from, ByteBuf to) throws SSLException {
        while (true) {
            scratch.clear();
            SSLEngineResult result = wraps ? engine().wrap(from, scratch) : engine().unwrap(from, scratch);
            to.writeBytes(scratch.flip());
            if (result.getStatus() != Status.BUFFER_OVERFLOW) {
                return result;
            } else if (scratch.capacity() > 2 * RECORD_BYTES) {
                throw new SSLException("the engine's record has more than " + scratch.capacity() + " bytes");
            }
            scratch = ByteBuffer.allocate(2 * scratch.capacity());
        }
    }

    private SSLEngine engine() {
        return Objects.requireNonNull(engine);
    }
}
