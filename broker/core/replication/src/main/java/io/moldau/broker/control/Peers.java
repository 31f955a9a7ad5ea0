package io.moldau.broker.control;

import io.moldau.config.HostPort;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcOptions;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What {@link BrokerCalls} needs to reach other brokers. It holds no connection. Any thread.
 *
 * @param addresses the inter-broker address of a broker, or null while it is not live
 * @param random must be thread-safe
 */
public record Peers(Dialer dialer, IntFunction<@Nullable HostPort> addresses, RandomGenerator random) {
    /** The loop that owns the connections. */
    public Loop loop() {
        return dialer.loop();
    }

    /** The limit for a handshake, and the usual one for a response. */
    public int timeoutMs() {
        return dialer.options().requestTimeoutMs();
    }

    /** A copy whose connections belong to {@code loop}. */
    public Peers on(Loop loop) {
        return with(loop, dialer.options());
    }

    /** A copy with another {@link #timeoutMs}, and with at most {@code maxInFlight} calls on a connection. */
    public Peers withLimits(int timeoutMs, int maxInFlight) {
        RpcOptions usual = dialer.options();
        RpcOptions options = new RpcOptions(
                usual.clientId(), usual.dialTimeoutMs(), timeoutMs, maxInFlight, usual.connection(), usual.security());
        return with(loop(), options);
    }

    private Peers with(Loop loop, RpcOptions options) {
        return new Peers(new Dialer(dialer.transport(), dialer.clock(), loop, options), addresses, random);
    }
}
