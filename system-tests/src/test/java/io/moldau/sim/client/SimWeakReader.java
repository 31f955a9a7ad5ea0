package io.moldau.sim.client;

import io.moldau.config.ClientConfig;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.FetchRequest;
import io.moldau.protocol.message.FetchRequest.FetchPartition;
import io.moldau.protocol.message.FetchRequest.FetchTopic;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.message.FetchResponse.PartitionData;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.record.RecordBatches;
import io.moldau.protocol.record.RecordIterator;
import io.moldau.protocol.record.RecordReader;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.ClusterMetadata;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.sim.World;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Reads one partition from its start to its end as kafkajs, Sarama and kafka-go do: it advances by records only, and
 * repeats a fetch whose batches have none.
 */
public final class SimWeakReader {

    /** kafka-go's highest version of Fetch. */
    private static final int VERSION = 10;

    private static final int TIMEOUT_MS = 2_000;
    private static final int RETRY_MS = 50;
    private static final int MAX_BYTES = 1 << 20;

    private final TopicPartition partition;
    private final SimLoop loop;
    private final ClusterClient client;
    private final byte isolationLevel;
    private final int fetchBytes;
    private long position;

    /** The end of what it may read, from the first response. */
    private long end = Long.MAX_VALUE;

    private boolean done;

    /** Does nothing before {@link #start}. Draws its isolation level and the size of its fetches. */
    public SimWeakReader(World world, SimProcess process, TopicPartition partition) {
        RandomGenerator chance = process.newChance();
        this.partition = partition;
        this.loop = process.loop("weak-reader");
        this.isolationLevel = (byte) chance.nextInt(2);
        this.fetchBytes = chance.nextBoolean() ? MAX_BYTES : 1 + chance.nextInt(500);
        this.client = new ClusterClient(
                ClientConfig.of(Map.of("bootstrap.servers", world.bootstrap(), "metadata.max.age.ms", "2000")),
                false,
                world.network().transport(process.name(), process, List.of(loop)),
                loop,
                process.clock(),
                process.newChance());
    }

    /** Starts to read. */
    public SimWeakReader start() {
        loop.execute(() -> {
            client.addTopics(List.of(partition.topic()));
            fetch();
        });
        return this;
    }

    /** Whether it has read every record that the partition had at its first response. It has stopped then. */
    public boolean isDone() {
        return done;
    }

    private void fetch() {
        ClusterMetadata.Broker leader = client.metadata().leader(partition);
        if (leader == null) {
            retry();
            return;
        }
        FetchPartition wanted = FetchPartition.builder()
                .partition(partition.partition())
                .fetchOffset(position)
                .partitionMaxBytes(fetchBytes)
                .build();
        FetchRequest request = FetchRequest.builder()
                .isolationLevel(isolationLevel)
                .topics(List.of(FetchTopic.builder()
                        .topic(partition.topic())
                        .partitions(List.of(wanted))
                        .build()))
                .build();
        RpcCallback<FetchResponse> callback = new RpcCallback<>() {
            @Override
            public void onResponse(FetchResponse response, int version) {
                take(response.responses().get(0).partitions().get(0));
            }

            @Override
            public void onFailure(RpcFailure failure) {
                retry();
            }
        };
        client.send(
                leader.id(),
                Call.of(request, FetchResponse.class, TIMEOUT_MS, callback).withVersions(VERSION, VERSION));
    }

    private void retry() {
        client.refreshMetadata();
        Loop.Timer unused = loop.schedule(RETRY_MS, this::fetch);
    }

    private void take(PartitionData data) {
        if (data.errorCode() != ErrorCode.NONE.code()) {
            position = Math.max(position, data.logStartOffset());
            retry();
            return;
        }
        end = Math.min(end, isolationLevel == 0 ? data.highWatermark() : data.lastStableOffset());
        long before = position;
        long batchesEnd = data.records() instanceof MemoryRecords records
                ? advance(records.buffer().nioBuffer())
                : position;
        done = batchesEnd >= end;
        if (done) {
            client.close();
        } else if (position > before) {
            fetch();
        } else {
            retry();
        }
    }

    /** Moves the position past the records of a response, and returns the offset after its batches. */
    private long advance(ByteBuffer bytes) {
        long batchesEnd = position;
        long from = position;
        var batches = new RecordBatches(bytes);
        try (var reader = new RecordReader(MAX_BYTES)) {
            while (batches.next()) {
                batchesEnd = batches.batch().nextOffset();
                for (RecordIterator records = reader.read(batches.batch()); records.hasNext(); ) {
                    // Where compaction has removed the last records of a batch, these clients try the next offset.
                    position = Math.max(from, records.next().offset()) + 1;
                }
            }
        }
        return batchesEnd;
    }

    @Override
    public String toString() {
        return "a reader that advances by records only reads " + partition + " to offset " + end + "; it is at "
                + position;
    }
}
