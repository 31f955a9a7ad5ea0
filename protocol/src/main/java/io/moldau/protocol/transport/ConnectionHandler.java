package io.moldau.protocol.transport;

import io.netty.buffer.ByteBuf;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Receives the events of one connection, on the connection's loop. An exception of a method is a defect: the loop's
 * fault handler receives it, and the connection is closed. The handler itself must handle errors of the peer.
 */
public interface ConnectionHandler {

    /** The connection is open. Called first, once, unless it could not be opened. */
    void onOpen(Connection connection);

    /**
     * The TLS handshake is complete. Called once, after {@link #onOpen} and before the first frame; never in plain
     * text. Frames that the handler sends earlier wait for it.
     *
     * @param subject of the peer's verified certificate; null if it has presented none
     */
    default void onHandshake(@Nullable X500Principal subject) {}

    /** The same with the session, which other threads may read; the transport calls this one. */
    default void onHandshake(@Nullable X500Principal subject, SSLSession session) {
        onHandshake(subject);
    }

    /**
     * A complete frame arrived.
     *
     * @param frame the frame without its size prefix, contiguous, at reader index 0. The receiver owns it and must
     *     release it and, if the connection has a {@link FrameBudget}, return its size to the budget
     */
    void onFrame(ByteBuf frame);

    /** The peer has closed its end, and frames {@linkplain Connection#allowHalfClosure may still follow}. */
    default void onPeerClosed() {}

    /** Enough queued bytes were sent, so that the connection is writable again. */
    default void onWritable() {}

    /**
     * The connection ended, or could not be opened. Called last, exactly once.
     *
     * @param cause the reason, or null after an orderly close by either side
     */
    void onClosed(@Nullable Throwable cause);
}
