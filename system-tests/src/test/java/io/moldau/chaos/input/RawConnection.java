package io.moldau.chaos.input;

import io.moldau.process.Limits;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A TCP connection to a broker that sends arbitrary bytes. */
final class RawConnection implements AutoCloseable {

    static final int TIMEOUT_MS = Limits.HANG_MS;
    private static final int MAX_RESPONSE_BYTES = 16 << 20;

    private final Socket socket = new Socket();

    RawConnection(int port) throws IOException {
        this(port, TIMEOUT_MS);
    }

    /** @param readTimeoutMs how long {@link #read} waits for a response */
    RawConnection(int port, int readTimeoutMs) throws IOException {
        socket.setSoTimeout(readTimeoutMs);
        socket.setTcpNoDelay(true);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MS);
    }

    /** Writes bytes. If the broker has closed the connection meanwhile, {@link #read} returns null. */
    RawConnection send(byte[] bytes) throws IOException {
        try {
            socket.getOutputStream().write(bytes);
        } catch (SocketException e) {
            // read() finds the end of the stream
        }
        return this;
    }

    /**
     * Reads one response.
     *
     * @return its bytes after the size, or null if the broker has closed the connection
     * @throws SocketTimeoutException if there is no response in time
     */
    @Nullable
    ByteBuffer read() throws IOException {
        try {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            int size = in.readInt();
            if (size < 4 || size > MAX_RESPONSE_BYTES) {
                throw new AssertionError("a response of " + size + " bytes");
            }
            byte[] response = new byte[size];
            in.readFully(response);
            return ByteBuffer.wrap(response);
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (EOFException | SocketException e) {
            return null;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
