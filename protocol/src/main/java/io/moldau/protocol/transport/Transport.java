package io.moldau.protocol.transport;

import io.moldau.protocol.runtime.Loop;

/** Opens connections with {@link #dial} and accepts them with {@link #listen}. Safe from any thread. */
public interface Transport {

    /**
     * Opens a connection that {@code loop} owns. Returns at once. Then it calls {@link ConnectionHandler#onOpen} or, if
     * no address of the host can be reached in time, only {@link ConnectionHandler#onClosed}, with a {@link
     * ConnectionRefusedException} if no process listens there.
     *
     * @param host a name or a numeric address
     * @param timeoutMs limit for each address, more than 0
     */
    void dial(String host, int port, int timeoutMs, Loop loop, ConnectionOptions options, ConnectionHandler handler);

    /**
     * Accepts connections until the result is closed. Blocks until the port is bound, so it must not be called on a
     * loop.
     *
     * @param host a name or address of this machine; empty for all of them
     * @param port 0 picks a free one, see {@link Listener#port}
     * @param backlog maximum connections that the kernel queues
     * @throws java.io.UncheckedIOException when the address cannot be bound
     */
    Listener listen(String host, int port, int backlog, ConnectionOptions options, Acceptor acceptor);

    /** A bound port. */
    interface Listener extends AutoCloseable {

        /** The port that was bound. */
        int port();

        /** Stops accepting; accepted connections stay open. */
        @Override
        void close();
    }
}
