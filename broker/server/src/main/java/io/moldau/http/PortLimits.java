package io.moldau.http;

import io.moldau.broker.log.file.ProcessLimits;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/** Limits the connections of a port, their large bodies and their unsent bytes. On the port's loop. */
final class PortLimits {

    /** Fewer under a low limit of descriptors, which the logs need. */
    private static final int MAX_CONNECTIONS = Math.min(256, Math.max(8, ProcessLimits.connections() / 4));

    private static final long MAX_PENDING_BYTES = 128 << 20;
    private static final int MAX_LARGE_BODIES = 16;

    /** In the order in which they opened or had their last answer. */
    private final Set<HttpConnection> open = new LinkedHashSet<>();

    private final Set<BodyLimit> largeBodies = new HashSet<>();
    private long pendingBytes;

    /**
     * Adds a connection. At the limit it evicts the connection that has been idle longest: clients that open
     * connections and are silent must not keep out a health check.
     */
    void opened(HttpConnection connection) {
        if (open.size() >= MAX_CONNECTIONS) {
            open.stream()
                    .filter(HttpConnection::isIdle)
                    .findFirst()
                    .orElse(connection)
                    .close();
        }
        open.add(connection);
    }

    void answered(HttpConnection connection) {
        if (open.remove(connection)) {
            open.add(connection);
        }
    }

    void closed(HttpConnection connection) {
        open.remove(connection);
    }

    /** Lets a connection hold a large body, if there is room for it. */
    boolean addLargeBody(BodyLimit connection) {
        return largeBodies.contains(connection)
                || (largeBodies.size() < MAX_LARGE_BODIES && largeBodies.add(connection));
    }

    void removeLargeBody(BodyLimit connection) {
        largeBodies.remove(connection);
    }

    /** Counts an answer that its client has yet to read, if there is room for it. */
    boolean addPending(int size) {
        if (pendingBytes > 0 && pendingBytes + size > MAX_PENDING_BYTES) {
            return false;
        }
        pendingBytes += size;
        return true;
    }

    void removePending(int size) {
        pendingBytes -= size;
    }
}
