package io.moldau.sim.client;

import io.moldau.config.ClientConfig;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ListOffsetsRequest;
import io.moldau.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.moldau.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.moldau.protocol.message.ListOffsetsResponse;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.ClusterMetadata;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.sim.World;
import io.moldau.sim.check.BatchMark;
import io.moldau.sim.check.Invariants;
import io.moldau.sim.check.Rule;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** A client that looks up the times of committed batches in a topic that keeps all its records. */
public final class SimSeeker {
    private static final int MAX_PAUSE_MS = 400;
    private static final int TIMEOUT_MS = 3_000;
    private static final int CONSUMER = -1;

    private final SimLoop loop;
    private final RandomGenerator chance;
    private final ClusterClient client;
    private final Invariants invariants;
    private final String topic;
    private final int partitions;
    private boolean settled;
    private int found;

    public SimSeeker(World world, SimProcess process, String topic, int partitions) {
        this.loop = process.loop("seeker");
        this.chance = process.newChance();
        this.invariants = world.invariants();
        this.topic = topic;
        this.partitions = partitions;
        this.client = new ClusterClient(
                ClientConfig.of(Map.of("bootstrap.servers", world.bootstrap(), "metadata.max.age.ms", "2000")),
                false,
                world.network().transport(process.name(), process, List.of(loop)),
                loop,
                process.clock(),
                process.newChance());
    }

    /** Begins. */
    public SimSeeker start() {
        loop.execute(() -> client.addTopics(List.of(topic)));
        later();
        return this;
    }

    /** No former leader is left, which may not know a batch: every later look-up has to find its record. */
    public void settle() {
        settled = true;
    }

    /** How many look-ups have found their record. */
    public int found() {
        return found;
    }

    private void later() {
        Loop.Timer unused = loop.schedule(1 + chance.nextInt(MAX_PAUSE_MS), this::ask);
    }

    private void ask() {
        TopicPartition partition = new TopicPartition(topic, chance.nextInt(partitions));
        List<BatchMark> batches = invariants.committed(partition, 0, Long.MAX_VALUE);
        ClusterMetadata.Broker leader = client.metadata().leader(partition);
        if (batches.isEmpty() || leader == null) {
            later();
            return;
        }
        long timeMs = batches.get(chance.nextInt(batches.size())).maxTimestampMs() - chance.nextInt(2);
        BatchMark expected = batches.stream()
                .filter(batch -> batch.maxTimestampMs() >= timeMs)
                .findFirst()
                .orElseThrow();
        ListOffsetsPartition question = ListOffsetsPartition.builder()
                .partitionIndex(partition.partition())
                .timestamp(timeMs)
                .build();
        ListOffsetsRequest request = ListOffsetsRequest.builder()
                .replicaId(CONSUMER)
                .topics(List.of(new ListOffsetsTopic(topic, List.of(question))))
                .build();
        boolean mustFind = settled;
        client.send(leader.id(), Call.of(request, ListOffsetsResponse.class, TIMEOUT_MS, new RpcCallback<>() {
            @Override
            public void onResponse(ListOffsetsResponse response, int version) {
                var answer = response.topics().get(0).partitions().get(0);
                long offset = answer.offset();
                if (answer.errorCode() != ErrorCode.NONE.code()) {
                    client.refreshMetadata();
                } else if (offset >= expected.baseOffset() && offset < expected.nextOffset()) {
                    found++;
                } else if (offset >= 0 || mustFind) {
                    throw Rule.TIME_FINDS_FIRST.broken(partition, offset + " for " + timeMs + ", not in " + expected);
                }
                later();
            }

            @Override
            public void onFailure(RpcFailure failure) {
                client.refreshMetadata();
                later();
            }
        }));
    }
}
