package io.moldau.broker.control;

import io.moldau.broker.metadata.MetadataCache;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataBroker;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataEndpoint;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.FakeBroker;
import io.moldau.protocol.transport.client.RpcOptions;
import io.moldau.sim.network.SimTransport;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;

/** Broker 1 with its channels to controllers, and two brokers, 2 and 3, that a test can elect as controller. */
final class ControlFixture {

    static final int BROKER = 1;
    static final long EPOCH = 70;
    static final int TIMEOUT_MS = 1_000;
    static final String LISTENER = "PLAINTEXT";

    final Timeline scheduler = new Timeline();
    final SimTransport transport = new SimTransport(scheduler);
    final SimLoop loop = scheduler.loop("home");
    final MetadataCache metadata = new MetadataCache(loop);
    final FakeBroker two = new FakeBroker(transport);
    final FakeBroker three = new FakeBroker(transport);
    final List<Integer> refused = new ArrayList<>();
    final List<ApiMessage> requestsToThisBroker = new ArrayList<>();
    final Dialer dialer = new Dialer(
            transport,
            scheduler.clock(),
            loop,
            new RpcOptions("1", TIMEOUT_MS, TIMEOUT_MS, 5, ConnectionOptions.defaults()));
    final ControllerChannel link = new ControllerChannel(
            BROKER, LISTENER, dialer, (request, respond) -> requestsToThisBroker.add(request), refused::add);

    private int controllerEpoch;

    ControlFixture() {
        loop.call(() -> metadata.onRegistered(EPOCH));
        metadata.listen(link::onImage);
    }

    /** The new controller sends UpdateMetadata to this broker. */
    void elect(int controllerId) {
        controllerEpoch++;
        UpdateMetadataRequest request = UpdateMetadataRequest.builder()
                .controllerId(controllerId)
                .controllerEpoch(controllerEpoch)
                .brokerEpoch(EPOCH)
                .liveBrokers(List.of(live(BROKER, 1), live(2, two.port()), live(3, three.port())))
                .build();
        loop.call(() -> metadata.apply(request));
        scheduler.runReady();
    }

    private static UpdateMetadataBroker live(int id, int port) {
        return UpdateMetadataBroker.builder()
                .id(id)
                .endpoints(List.of(UpdateMetadataEndpoint.builder()
                        .host("localhost")
                        .port(port)
                        .listener(LISTENER)
                        .build()))
                .build();
    }
}
