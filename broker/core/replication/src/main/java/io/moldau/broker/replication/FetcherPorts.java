package io.moldau.broker.replication;

import io.moldau.broker.quota.ReplicationQuota;
import io.moldau.config.HostPort;
import io.moldau.config.ReplicationConfig;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.ClientSecurity;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.Transport;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcOptions;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What fetchers need from their broker; used on all partition loops.
 *
 * @param brokerEpoch of this broker's current registration, or −1
 * @param addresses the inter-broker address of the broker with this id, or null while it is not registered
 * @param random safe for use on several loops
 * @param followerQuota limits the rate at which this broker's throttled followers fetch
 * @param metrics shared by all fetchers of this broker
 * @param hasTopicIds whether leaders can resolve topic ids, which they learn from the controller
 */
public record FetcherPorts(
        int brokerId,
        LongSupplier brokerEpoch,
        ReplicationConfig config,
        IntFunction<@Nullable HostPort> addresses,
        Transport transport,
        ClientSecurity security,
        Clock clock,
        RandomGenerator random,
        ReplicationQuota followerQuota,
        SuspectReports suspects,
        FetcherMetrics metrics,
        BooleanSupplier hasTopicIds) {

    /** Opens the connections of the fetchers on one loop; each fetcher has one request in flight. */
    Dialer dialer(String clientId, Loop loop) {
        int timeoutMs = config.socketTimeoutMs();
        ConnectionOptions defaults = ConnectionOptions.defaults();
        ConnectionOptions connection = new ConnectionOptions(
                defaults.maxFrameBytes(),
                defaults.sendBufferBytes(),
                config.socketReceiveBufferBytes(),
                defaults.budget());
        return new Dialer(
                transport, clock, loop, new RpcOptions(clientId, timeoutMs, timeoutMs, 1, connection, security));
    }
}
