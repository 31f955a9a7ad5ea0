package io.moldau.protocol.transport.client;

import io.moldau.config.HostPort;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * One {@link BrokerClient} for each broker that another broker calls, at that broker's latest address. On the dialer's
 * loop only.
 */
public final class BrokerClients {
    private static final int FIRST_BACKOFF_MS = 50;
    private static final int MAX_IDLE_MS = 60_000;

    private final Dialer dialer;
    private final Backoff backoff;
    private final Map<Integer, BrokerClient> clients = new HashMap<>();

    /**
     * Opens no connection.
     *
     * @param maxBackoffMs the longest pause between two attempts to connect, during which calls wait
     */
    public BrokerClients(Dialer dialer, long maxBackoffMs, RandomGenerator random) {
        this.dialer = dialer;
        this.backoff = new Backoff(FIRST_BACKOFF_MS, maxBackoffMs, random);
    }

    /** The client of a broker. If the broker has moved, the calls to its former address fail before this returns. */
    public BrokerClient of(int broker, HostPort address) {
        BrokerClient known = clients.get(broker);
        if (known != null && known.address().equals(address)) {
            return known;
        }
        BrokerClient client = new BrokerClient(address, dialer, backoff, MAX_IDLE_MS);
        // First, because the callback of a failed call may ask for this broker again.
        clients.put(broker, client);
        if (known != null) {
            known.close();
        }
        return client;
    }

    /** Closes all clients so far; their calls fail. */
    public void closeAll() {
        List<BrokerClient> open = List.copyOf(clients.values());
        clients.clear();
        open.forEach(BrokerClient::close);
    }
}
