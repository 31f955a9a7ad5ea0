package io.moldau.protocol.security;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a client offers in its first message (RFC 8446, section 4.1.2), by the numbers of TLS and in the client's order.
 * It only serves to choose an engine, which then reads and checks the message itself.
 *
 * @param keyShares the groups for which the message has a key
 */
record ClientHello(
        List<Integer> versions,
        List<Integer> suites,
        List<Integer> groups,
        List<Integer> keyShares,
        List<Integer> signatures) {
    private static final int HANDSHAKE = 22;
    private static final int CLIENT_HELLO = 1;
    private static final int VERSION_AND_RANDOM_BYTES = 34;

    private static final int SUPPORTED_GROUPS = 10;
    private static final int SIGNATURE_ALGORITHMS = 13;
    private static final int SUPPORTED_VERSIONS = 43;
    private static final int KEY_SHARE = 51;

    /** Null unless the first record in {@code bytes} has a whole hello with extensions. Leaves the position as it is. */
    static @Nullable ClientHello of(ByteBuffer bytes) {
        try {
            ByteBuffer header = bytes.slice();
            if (take(header, 3).get() != HANDSHAKE) {
                return null;
            }
            ByteBuffer record = vector(header, 2);
            return record.get() == CLIENT_HELLO ? read(vector(record, 3)) : null;
        } catch (BufferUnderflowException e) {
            return null;
        }
    }

    private static ClientHello read(ByteBuffer body) {
        take(body, VERSION_AND_RANDOM_BYTES);
        vector(body, 1); // the session id
        List<Integer> suites = numbers(vector(body, 2));
        vector(body, 1); // the compression methods
        List<Integer> versions = List.of();
        List<Integer> groups = List.of();
        List<Integer> signatures = List.of();
        List<Integer> keyShares = new ArrayList<>();
        for (ByteBuffer extensions = vector(body, 2); extensions.hasRemaining(); ) {
            int type = extensions.getChar();
            ByteBuffer data = vector(extensions, 2);
            switch (type) {
                case SUPPORTED_VERSIONS -> versions = numbers(vector(data, 1));
                case SUPPORTED_GROUPS -> groups = numbers(vector(data, 2));
                case SIGNATURE_ALGORITHMS -> signatures = numbers(vector(data, 2));
                case KEY_SHARE -> {
                    ByteBuffer shares = vector(data, 2);
                    while (shares.hasRemaining()) {
                        keyShares.add((int) shares.getChar());
                        vector(shares, 2);
                    }
                }
                default -> {}
            }
        }
        return new ClientHello(versions, suites, groups, keyShares, signatures);
    }

    private static List<Integer> numbers(ByteBuffer vector) {
        List<Integer> numbers = new ArrayList<>();
        while (vector.hasRemaining()) {
            numbers.add((int) vector.getChar());
        }
        return numbers;
    }

    private static ByteBuffer vector(ByteBuffer from, int lengthBytes) {
        int length = 0;
        for (int i = 0; i < lengthBytes; i++) {
            length = length << Byte.SIZE | Byte.toUnsignedInt(from.get());
        }
        return take(from, length);
    }

    private static ByteBuffer take(ByteBuffer from, int length) {
        if (length > from.remaining()) {
            throw new BufferUnderflowException();
        }
        ByteBuffer taken = from.slice(from.position(), length);
        from.position(from.position() + length);
        return taken;
    }
}
