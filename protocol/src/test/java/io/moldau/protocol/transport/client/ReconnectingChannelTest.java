package io.moldau.protocol.transport.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.HostPort;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.MetadataRequest;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.transport.Connection;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.ConnectionRefusedException;
import io.moldau.protocol.transport.LeakGuard;
import io.moldau.sim.network.SimTransport;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(LeakGuard.class)
class ReconnectingChannelTest {

    private static final int BACKOFF_MS = 100;

    private final Timeline scheduler = new Timeline();
    private final SimTransport transport = new SimTransport(scheduler);
    private final SimLoop loop = scheduler.loop("client");
    private final FakeBroker broker = new FakeBroker(transport);
    private final List<String> events = new ArrayList<>();
    private final Dialer dialer = new Dialer(
            transport, scheduler.clock(), loop, new RpcOptions("test", 500, 700, 3, ConnectionOptions.defaults()));
    private @Nullable HostPort address = new HostPort("localhost", broker.port());
    private final ReconnectingChannel channel = new ReconnectingChannel(
            "the broker", () -> address, dialer, failures -> (long) failures * BACKOFF_MS, new Events());

    private void open() {
        loop.call(channel::open);
        scheduler.runReady();
    }

    private void closeAllConnections() {
        List<FakeBroker.Received> received = broker.received(ApiKey.API_VERSIONS);
        Connection connection = received.get(received.size() - 1).connection();
        connection.loop().execute(connection::close);
        scheduler.runReady();
    }

    @Test
    void aStableConnectionReconnectsAtOnceAndReportsARefusal() {
        open();
        scheduler.advance(1_000);
        transport.unplug(broker.port());
        scheduler.runReady();
        assertThat(events).containsExactly("ready", "refused");
        transport.plug(broker.port());
        scheduler.advance(BACKOFF_MS);
        assertThat(events).containsExactly("ready", "refused", "ready");
        loop.call(channel::close);
    }

    @Test
    void aBrokerThatClosesEveryConnectionIsReconnectedWithBackoff() {
        open();
        closeAllConnections();
        assertThat(events).containsExactly("ready");
        scheduler.advance(BACKOFF_MS);
        closeAllConnections();
        scheduler.advance(BACKOFF_MS);
        assertThat(events).containsExactly("ready", "ready");
        scheduler.advance(BACKOFF_MS);
        assertThat(events).containsExactly("ready", "ready", "ready");
        loop.call(channel::close);
    }

    @Test
    void disconnectFailsTheCallsAndReconnectsAtOnce() {
        broker.on(ApiKey.METADATA, (request, header) -> null);
        open();
        loop.call(() -> channel.send(
                Call.of(MetadataRequest.builder().build(), MetadataResponse.class, 1_000, new RpcCallback<>() {
                    @Override
                    public void onResponse(MetadataResponse response, int version) {}

                    @Override
                    public void onFailure(RpcFailure failure) {
                        events.add("failed");
                    }
                })));
        loop.call(channel::disconnect);
        scheduler.runReady();
        assertThat(events).containsExactly("ready", "failed", "ready");
        loop.call(channel::close);
    }

    @Test
    void anUnknownAddressIsRetried() {
        HostPort later = address;
        address = null;
        open();
        scheduler.advance(BACKOFF_MS);
        assertThat(events).isEmpty();
        address = later;
        scheduler.advance(2 * BACKOFF_MS);
        assertThat(events).containsExactly("ready");
        loop.call(channel::close);
    }

    @Test
    void closedChannelsDoNotReconnect() {
        open();
        loop.call(channel::close);
        open();
        scheduler.advance(10_000);
        assertThat(events).containsExactly("ready");
        assertThat(transport.connections()).isZero();
    }

    private final class Events implements ReconnectingChannel.Listener {

        @Override
        public void onReady() {
            events.add("ready");
        }

        @Override
        public void onUnreachable(@Nullable Throwable cause) {
            events.add(cause instanceof ConnectionRefusedException ? "refused" : "unreachable");
        }
    }
}
