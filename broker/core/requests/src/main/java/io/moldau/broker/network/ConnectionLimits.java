package io.moldau.broker.network;

import io.moldau.config.NetworkConfig;
import io.moldau.config.QuotaConfig;
import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts open connections, in total, per listener and per address, against their limits. The limit on all connections
 * does not apply to a listener that only brokers use, so clients cannot lock brokers out (KIP-402). Safe from any
 * thread.
 */
final class ConnectionLimits {

    /** Decides which listeners only brokers use: a connection must leave the count that it has entered. */
    private final NetworkConfig atStart;

    private volatile NetworkConfig config;
    private volatile Map<String, Integer> ofHosts = Map.of();
    private final AtomicInteger total = new AtomicInteger();
    private final AtomicInteger ofClients = new AtomicInteger();
    private final ConcurrentMap<String, Integer> perListener = new ConcurrentHashMap<>();
    private final ConcurrentMap<InetAddress, Integer> perAddress = new ConcurrentHashMap<>();

    ConnectionLimits(NetworkConfig config) {
        this.atStart = config;
        this.config = config;
    }

    /** Applies other limits from now on. */
    void configure(NetworkConfig changed) {
        config = changed;
    }

    /** Applies these limits, by address, of the hosts that the configuration names. */
    void limitHosts(Map<String, Integer> byAddress) {
        ofHosts = byAddress;
    }

    /** Counts a connection; returns false, and counts nothing, if it exceeds a limit. */
    boolean admit(InetAddress address, String listener) {
        total.incrementAndGet();
        int clients = atStart.isForBrokersAlone(listener) ? 0 : ofClients.incrementAndGet();
        int ofListener = perListener.merge(listener, 1, Integer::sum);
        int ofAddress = perAddress.merge(address, 1, Integer::sum);
        if (clients > config.maxConnections()
                || ofListener > config.quotas().listenerConnections().getOrDefault(listener, QuotaConfig.UNLIMITED)
                || ofAddress
                        > ofHosts.getOrDefault(
                                address.getHostAddress(), config.maxConnectionsOf(address.getHostAddress()))) {
            release(address, listener);
            return false;
        }
        return true;
    }

    /** Stops counting a connection that was admitted. */
    void release(InetAddress address, String listener) {
        if (!atStart.isForBrokersAlone(listener)) {
            ofClients.decrementAndGet();
        }
        perListener.merge(listener, -1, Integer::sum);
        total.decrementAndGet();
        perAddress.computeIfPresent(address, (key, count) -> count == 1 ? null : Integer.valueOf(count - 1));
    }

    int open() {
        return total.get();
    }
}
