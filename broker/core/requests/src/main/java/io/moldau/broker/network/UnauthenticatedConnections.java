package io.moldau.broker.network;

import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.FrameBudget;
import java.net.InetAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The connections of one listener on one loop whose clients have not authenticated yet, and the memory of their frames.
 * Both are limited separately from authenticated clients, which a flood therefore cannot displace (CVE-2022-34917).
 * On that loop only.
 */
final class UnauthenticatedConnections implements FrameBudget {
    /** What a connection holds at most without a reservation: the state of its handshake, one read, a small frame. */
    private static final int CONNECTION_BYTES = 128 * 1024;

    /** Enough for all mechanisms, except for Kerberos tickets with very many groups. */
    private static final int SMALL_FRAME_BYTES = 16 * 1024;

    private static final int MIN_CONNECTIONS = 32;

    /** Time to authenticate: without it, many clients that connect at once would displace each other. */
    static final long GRACE_MS = 1_000;

    private final Clock clock;
    private final long maxConnections;
    private final long maxReservedBytes;

    /** For each address, the close action and the opening time of each connection; the oldest first. */
    private final Map<InetAddress, Map<Runnable, Long>> byAddress = new LinkedHashMap<>();

    private int count;
    private long reservedBytes;

    /** @param memoryBytes for connections; large frames may take a quarter more, or at least the size of one frame */
    UnauthenticatedConnections(Clock clock, long memoryBytes, int maxFrameBytes) {
        this.clock = clock;
        this.maxConnections = Math.max(MIN_CONNECTIONS, memoryBytes / CONNECTION_BYTES);
        this.maxReservedBytes = Math.max(memoryBytes / 4, maxFrameBytes);
    }

    /**
     * Makes room for a connection if there is none: closes the oldest one of the address that has the most.
     *
     * @return false if the new connection has to give way instead
     */
    boolean makeRoom(InetAddress address) {
        if (count < maxConnections) {
            return true;
        }
        var most = Collections.max(
                byAddress.entrySet(),
                Comparator.comparingInt(entry -> entry.getValue().size()));
        var oldest = most.getValue().entrySet().iterator().next();
        int own = byAddress.getOrDefault(address, Map.of()).size();
        boolean hadItsTime = clock.monotonicMs() - oldest.getValue() >= GRACE_MS;
        // No address displaces its own connections: a flood would get a new handshake for each.
        if (own >= (hadItsTime ? most.getValue().size() : most.getValue().size() / 2)) {
            return false;
        }
        Runnable close = oldest.getKey();
        remove(most.getKey(), close);
        close.run();
        return true;
    }

    /** Adds a connection, which {@code close} closes and identifies. */
    void add(InetAddress address, Runnable close) {
        byAddress.computeIfAbsent(address, any -> new LinkedHashMap<>()).put(close, clock.monotonicMs());
        count++;
    }

    /** Removes a connection, if it is here. */
    void remove(InetAddress address, Runnable close) {
        Map<Runnable, Long> open = byAddress.get(address);
        if (open != null && open.remove(close) != null) {
            count--;
            if (open.isEmpty()) {
                byAddress.remove(address);
            }
        }
    }

    @Override
    public boolean admits(int frameBytes) {
        return true;
    }

    @Override
    public void whenAdmitting(Loop loop, Runnable resume) {
        loop.execute(resume);
    }

    /** A connection has one frame at a time, so the number of connections bounds the small ones. */
    @Override
    public boolean reserve(int frameBytes, int bytes) {
        if (frameBytes > SMALL_FRAME_BYTES && reservedBytes + bytes > maxReservedBytes) {
            return false;
        }
        reservedBytes += bytes;
        return true;
    }

    @Override
    public void release(int bytes) {
        reservedBytes -= bytes;
    }
}
