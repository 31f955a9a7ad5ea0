package io.moldau.protocol.transport.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.HostPort;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.MetadataRequest;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.LeakGuard;
import io.moldau.sim.network.SimTransport;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(LeakGuard.class)
class BrokerClientsTest {
    private final Timeline scheduler = new Timeline();
    private final SimTransport transport = new SimTransport(scheduler);
    private final SimLoop loop = scheduler.loop("client");
    private final BrokerClients clients = new BrokerClients(
            new Dialer(
                    transport,
                    scheduler.clock(),
                    loop,
                    new RpcOptions("test", 500, 700, 3, ConnectionOptions.defaults())),
            100,
            new Random(1));

    @Test
    void aBrokerHasOneConnectionAtItsLatestAddress() {
        FakeBroker before = new FakeBroker(transport);
        FakeBroker after = new FakeBroker(transport);

        List.of(before, before, after).forEach(this::callBrokerOneAt);

        assertThat(before.received(ApiKey.API_VERSIONS)).as("handshakes").hasSize(1);
        assertThat(after.received(ApiKey.METADATA)).hasSize(1);
        assertThat(transport.connections()).isEqualTo(1);
        loop.call(clients::closeAll);
        scheduler.runReady();
        assertThat(transport.connections()).isZero();
    }

    private void callBrokerOneAt(FakeBroker broker) {
        broker.on(ApiKey.METADATA, (request, header) -> null);
        Call<?> call = Call.of(
                new MetadataRequest(List.of(), false, false, false), MetadataResponse.class, 700, new RpcCallback<>() {
                    @Override
                    public void onResponse(MetadataResponse response, int version) {}

                    @Override
                    public void onFailure(RpcFailure failure) {}
                });
        loop.call(() -> clients.of(1, new HostPort("localhost", broker.port())).send(call));
        scheduler.runReady();
    }
}
