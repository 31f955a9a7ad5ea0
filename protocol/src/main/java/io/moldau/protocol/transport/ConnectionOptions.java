package io.moldau.protocol.transport;

import io.moldau.protocol.security.Tls;
import org.jspecify.annotations.Nullable;

/**
 * The bounds and socket options of a connection.
 *
 * @param maxFrameBytes a larger frame ends the connection
 * @param sendBufferBytes SO_SNDBUF, -1 for the system's default
 * @param receiveBufferBytes SO_RCVBUF, -1 for the system's default
 * @param budget limits the memory of received frames over many connections
 * @param tls null for plain text
 */
public record ConnectionOptions(
        int maxFrameBytes,
        int sendBufferBytes,
        int receiveBufferBytes,
        FrameBudget budget,
        @Nullable Tls tls) {

    private static final int DEFAULT_MAX_FRAME_BYTES = 100 * 1024 * 1024;

    /** The options of a connection in plain text. */
    public ConnectionOptions(int maxFrameBytes, int sendBufferBytes, int receiveBufferBytes, FrameBudget budget) {
        this(maxFrameBytes, sendBufferBytes, receiveBufferBytes, budget, null);
    }

    /** These options with that encryption, or with none. */
    public ConnectionOptions with(@Nullable Tls encryption) {
        return new ConnectionOptions(maxFrameBytes, sendBufferBytes, receiveBufferBytes, budget, encryption);
    }

    /** For a client: frames up to 100 MiB, default socket buffers, no shared budget. */
    public static ConnectionOptions defaults() {
        return new ConnectionOptions(DEFAULT_MAX_FRAME_BYTES, -1, -1, FrameBudget.UNLIMITED);
    }
}
