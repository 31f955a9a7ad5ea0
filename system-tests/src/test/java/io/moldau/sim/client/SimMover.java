package io.moldau.sim.client;

import io.moldau.config.ClientConfig;
import io.moldau.config.LogMoveConfig;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.AlterReplicaLogDirsRequest;
import io.moldau.protocol.message.AlterReplicaLogDirsRequest.AlterReplicaLogDir;
import io.moldau.protocol.message.AlterReplicaLogDirsRequest.AlterReplicaLogDirTopic;
import io.moldau.protocol.message.AlterReplicaLogDirsResponse;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest.AlterableConfig;
import io.moldau.protocol.message.IncrementalAlterConfigsResponse;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.sim.World;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** An operator who asks one broker once to move replicas to one of its log directories, whatever it answers. */
public final class SimMover {

    private static final int TIMEOUT_MS = 2_000;
    private static final byte BROKER = 4;
    private static final byte SET = 0;

    private final SimLoop loop;
    private final ClusterClient client;
    private final int broker;
    private boolean hasAsked;

    public SimMover(World world, int broker) {
        var process = new SimProcess("mover", world.timeline(), new SimClock(world.timeline()));
        this.loop = process.loop("mover");
        this.broker = broker;
        this.client = new ClusterClient(
                ClientConfig.of(Map.of("bootstrap.servers", world.bootstrap())),
                false,
                world.network().transport(process.name(), process, List.of(loop)),
                loop,
                process.clock(),
                process.newChance());
    }

    /** Sets the throttle, and then asks for the moves. */
    public void move(Collection<TopicPartition> partitions, String directory, long bytesPerSecond) {
        var rate = new AlterableConfig(LogMoveConfig.RATE, SET, Long.toString(bytesPerSecond));
        var throttle = IncrementalAlterConfigsRequest.builder()
                .resources(List.of(new AlterConfigsResource(BROKER, Integer.toString(broker), List.of(rate))))
                .build();
        var moves = new AlterReplicaLogDirsRequest(List.of(new AlterReplicaLogDir(
                directory,
                TopicPartition.byTopic(partitions, TopicPartition::partition).entrySet().stream()
                        .map(topic -> new AlterReplicaLogDirTopic(topic.getKey(), topic.getValue()))
                        .toList())));
        Runnable close = () -> loop.execute(client::close);
        Runnable request = () -> client.send(broker, call(moves, AlterReplicaLogDirsResponse.class, close));
        loop.execute(() -> {
            client.onMetadata(metadata -> {
                if (!hasAsked) {
                    hasAsked = true;
                    client.send(broker, call(throttle, IncrementalAlterConfigsResponse.class, request));
                }
            });
            client.refreshMetadata();
        });
    }

    private static <R extends ApiMessage> Call<R> call(ApiMessage request, Class<R> type, Runnable then) {
        return Call.of(request, type, TIMEOUT_MS, new RpcCallback<>() {
            @Override
            public void onResponse(R response, int version) {
                then.run();
            }

            @Override
            public void onFailure(RpcFailure failure) {
                then.run();
            }
        });
    }
}
