package io.moldau.broker.quota;

import io.moldau.config.NetworkConfig;
import io.moldau.config.QuotaConfig;
import io.moldau.config.QuotaType;
import io.moldau.protocol.transport.Admission;
import java.net.InetAddress;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits the rate of new connections (KIP-612). Above the limit of the broker or of a listener, the listener pauses and
 * connections wait in the kernel. A pause cannot affect one address alone, so a connection above the quota of its
 * address is closed, after a delay that slows the next attempt. Safe from any thread.
 */
public final class ConnectionRates {

    private final ClientQuotas quotas;
    private final TokenBucket broker;
    private final Map<String, OfListener> listeners = new ConcurrentHashMap<>();
    private volatile NetworkConfig config;

    /**
     * The metrics of one listener.
     *
     * @param accepted counts the accepted connections and the pauses
     * @param refused the delays of connections above the quota of their address
     */
    public record OfListener(TokenBucket accepted, ThrottleTimes refused) {}

    /** Limits the listeners of {@code config}, and addresses by {@code quotas}. */
    public ConnectionRates(NetworkConfig config, ClientQuotas quotas) {
        this.config = config;
        this.quotas = quotas;
        this.broker = new TokenBucket(quotas.clock());
        config.listeners().forEach(endpoint -> add(endpoint.listener()));
    }

    /** Counts the connections of a listener from now on, unless it does already. */
    public void add(String listener) {
        listeners.computeIfAbsent(
                listener, name -> new OfListener(new TokenBucket(quotas.clock()), new ThrottleTimes()));
    }

    /** Applies other limits from now on. */
    public void configure(NetworkConfig changed) {
        config = changed;
    }

    /** Counts a new connection. One that is refused does not count, so one address cannot pause a listener for all. */
    public Admission admit(String listener, InetAddress address) {
        OfListener counted = Objects.requireNonNull(listeners.get(listener));
        Quota ofAddress = quotas.find(QuotaType.CONNECTION, StoredQuotas.entityOf(address));
        if (ofAddress != null) {
            double held = ofAddress.bucket().takeIfHolds(ofAddress.limit(), 1, 1);
            if (held < 1) {
                int delayMs = Math.min(ofAddress.limit().delayMs(held - 1), quotas.windowMs());
                counted.refused().record(delayMs);
                return new Admission(false, delayMs);
            }
        }
        QuotaConfig limits = config.quotas();
        int pauseMs = take(
                counted.accepted(), limits.listenerConnectionRates().getOrDefault(listener, QuotaConfig.UNLIMITED));
        if (!quotas.network().isForBrokersAlone(listener)) {
            pauseMs = Math.max(pauseMs, take(broker, limits.maxConnectionRate()));
        }
        if (pauseMs > 0) {
            counted.accepted().throttles().record(pauseMs);
        }
        return new Admission(true, pauseMs);
    }

    /** A limit of 0 admits one connection per second, as in Kafka: an operator can still connect to correct it. */
    private int take(TokenBucket bucket, int perSecond) {
        double rate = Math.max(1, perSecond);
        // The bound on the debt keeps the pause short when an operator lowers the limit during a flood.
        double capacity = rate * config.quotas().burstSeconds();
        TokenBucket.Limit limit = new TokenBucket.Limit(rate, capacity, capacity);
        bucket.take(limit, 1);
        return limit.delayMs(bucket.tokens(limit));
    }

    /** Counts the connections of all listeners that clients use. */
    public TokenBucket ofBroker() {
        return broker;
    }

    /** The metrics by listener. */
    public Map<String, OfListener> ofListeners() {
        return listeners;
    }
}
