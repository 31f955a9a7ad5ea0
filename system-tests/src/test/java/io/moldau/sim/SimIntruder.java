package io.moldau.sim;

import io.moldau.config.ClientConfig;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ProduceResponse;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.sim.check.Rule;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import java.util.List;
import java.util.Map;

/** A client that keeps writing to each broker, although the plug-in denies it or fails on it. */
final class SimIntruder implements RpcCallback<ProduceResponse> {

    static final String CLIENT_ID = "intruder";

    private static final int PAUSE_MS = 150;
    private static final int TIMEOUT_MS = 1_000;

    private final World world;
    private final String topic;
    private final SimLoop loop;
    private final ClusterClient client;
    private int sent;

    SimIntruder(World world, String topic) {
        this.world = world;
        this.topic = topic;
        SimProcess process = new SimProcess(CLIENT_ID, world.timeline(), new SimClock(world.timeline()));
        this.loop = process.loop(CLIENT_ID);
        this.client = new ClusterClient(
                ClientConfig.of(Map.of("bootstrap.servers", world.bootstrap(), "client.id", CLIENT_ID)),
                false,
                world.network().transport(CLIENT_ID, process, List.of(loop)),
                loop,
                process.clock(),
                process.newChance());
    }

    void start() {
        loop.execute(client::refreshMetadata);
        loop.execute(this::sendLater);
    }

    private void sendLater() {
        loop.schedule(PAUSE_MS, () -> {
            ApiMessage request = SampleRequest.of(ApiKey.PRODUCE, 9, "name=" + topic);
            int broker = 1 + sent++ % world.brokers().size();
            client.send(
                    broker,
                    Call.of(request, ProduceResponse.class, TIMEOUT_MS, this).withVersions(9, 9));
        });
    }

    @Override
    public void onResponse(ProduceResponse response, int version) {
        ErrorCode error = ErrorCode.of(
                response.responses().get(0).partitionResponses().get(0).errorCode());
        if (error != ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
            throw Rule.FAILURE_DENIES.broken(topic, "the response has " + error);
        }
        sendLater();
    }

    @Override
    public void onFailure(RpcFailure failure) {
        sendLater();
    }
}
