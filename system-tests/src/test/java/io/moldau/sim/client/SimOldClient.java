package io.moldau.sim.client;

import io.moldau.config.ClientConfig;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.FetchRequest;
import io.moldau.protocol.message.FetchRequest.FetchPartition;
import io.moldau.protocol.message.FetchRequest.FetchTopic;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.message.FetchResponse.PartitionData;
import io.moldau.protocol.message.ProduceRequest;
import io.moldau.protocol.message.ProduceRequest.PartitionProduceData;
import io.moldau.protocol.message.ProduceRequest.TopicProduceData;
import io.moldau.protocol.message.ProduceResponse;
import io.moldau.protocol.message.ProduceResponse.PartitionProduceResponse;
import io.moldau.protocol.record.BatchFilter;
import io.moldau.protocol.record.Codecs;
import io.moldau.protocol.record.Compression;
import io.moldau.protocol.record.CompressionType;
import io.moldau.protocol.record.InvalidBatchException;
import io.moldau.protocol.record.LogRecord;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatchBuilder;
import io.moldau.protocol.record.RecordBatches;
import io.moldau.protocol.record.RecordReader;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.ClusterMetadata;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.sim.World;
import io.moldau.sim.check.Rule;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Writes and reads one partition as clients from before Kafka 0.11 do, with another version and codec for each request.
 * It objects if an offset has two values, if a read skips one, or if it gets a format that its version lacks.
 */
public final class SimOldClient {
    private static final int TIMEOUT_MS = 2_000;
    private static final int MAX_PAUSE_MS = 50;
    private static final int MAX_BYTES = 1 << 20;

    private final TopicPartition partition;
    private final SimProcess process;
    private final SimLoop loop;
    private final RandomGenerator chance;
    private final ClusterClient client;

    /** By offset, as acknowledged or read. */
    private final Map<Long, Long> values = new HashMap<>();

    private long nextValue;
    private long acknowledgedEnd;
    private long position;

    /** Starts to write and to read. */
    public SimOldClient(World world, SimProcess process, TopicPartition partition) {
        this.partition = partition;
        this.process = process;
        this.loop = process.loop("old-client");
        this.chance = process.newChance();
        this.client = new ClusterClient(
                ClientConfig.of(Map.of("bootstrap.servers", world.bootstrap(), "metadata.max.age.ms", "2000")),
                false,
                world.network().transport(process.name(), process, List.of(loop)),
                loop,
                process.clock(),
                process.newChance());
        loop.execute(() -> {
            client.addTopics(List.of(partition.topic()));
            write();
            read();
        });
    }

    /** The offset after the last acknowledged record. */
    public long acknowledgedEnd() {
        return acknowledgedEnd;
    }

    /** The offset of the next record to read. */
    public long position() {
        return position;
    }

    private void write() {
        int version = chance.nextInt(3);
        int count = 1 + chance.nextInt(4);
        long first = nextValue;
        nextValue += count;
        var records = new MemoryRecords(Unpooled.wrappedBuffer(messages((byte) (version / 2), first, count)));
        ProduceRequest request = ProduceRequest.builder()
                .acks((short) -1)
                .timeoutMs(TIMEOUT_MS)
                .topicData(List.of(new TopicProduceData(
                        partition.topic(), List.of(new PartitionProduceData(partition.partition(), records)))))
                .build();
        send(request, version, ProduceResponse.class, this::write, response -> {
            PartitionProduceResponse answer =
                    response.responses().get(0).partitionResponses().get(0);
            if (isSuccess(answer.errorCode())) {
                for (int i = 0; i < count; i++) {
                    note(answer.baseOffset() + i, first + i);
                }
                acknowledgedEnd = answer.baseOffset() + count;
            }
        });
    }

    private ByteBuffer messages(byte format, long firstValue, int count) {
        var codec = Compression.of(chance.nextBoolean() ? CompressionType.NONE : CompressionType.GZIP);
        var builder = new RecordBatchBuilder(codec, 0, MAX_BYTES);
        for (int i = 0; i < count; i++) {
            ByteBuffer value =
                    ByteBuffer.allocate(Long.BYTES + chance.nextInt(200)).putLong(0, firstValue + i);
            builder.tryAppend(process.clock().wallMs(), null, value, List.of());
        }
        try (var codecs = new Codecs();
                var filter = new BatchFilter(MAX_BYTES)) {
            ByteBuffer batch = builder.build(
                    codecs, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, RecordBatch.NO_SEQUENCE);
            for (filter.open(new RecordBatch().wrap(batch, 0)); filter.next(); ) {
                filter.keep();
            }
            return filter.writeMessages(format);
        }
    }

    private void read() {
        int version = chance.nextInt(4);
        FetchPartition wanted = FetchPartition.builder()
                .partition(partition.partition())
                .fetchOffset(position)
                .partitionMaxBytes(chance.nextBoolean() ? MAX_BYTES : 1 + chance.nextInt(500))
                .build();
        FetchRequest request = FetchRequest.builder()
                .topics(List.of(FetchTopic.builder()
                        .topic(partition.topic())
                        .partitions(List.of(wanted))
                        .build()))
                .build();
        send(request, version, FetchResponse.class, this::read, response -> {
            PartitionData data = response.responses().get(0).partitions().get(0);
            if (isSuccess(data.errorCode()) && data.records() instanceof MemoryRecords records) {
                take(records.buffer().nioBuffer(), version / 2);
            }
        });
    }

    private void take(ByteBuffer messages, int format) {
        try (var reader = new RecordReader(MAX_BYTES)) {
            for (var batches = new RecordBatches(messages); batches.next(); ) {
                if (batches.batch().magic() > format || !batches.batch().isCrcValid()) {
                    throw Rule.CONVERTED_UNCHANGED.broken(partition, batches.batch() + " is not of format " + format);
                }
                reader.read(batches.batch()).forEachRemaining(this::take);
            }
        } catch (InvalidBatchException e) {
            throw Rule.CONVERTED_UNCHANGED.broken(partition, "the messages cannot be read: " + e.getMessage());
        }
    }

    private void take(LogRecord record) {
        if (record.offset() > position) {
            throw Rule.RECORDS_IN_ORDER.broken(partition, "offset " + record.offset() + " instead of " + position);
        }
        note(record.offset(), Objects.requireNonNull(record.value()).getLong(0));
        position = Math.max(position, record.offset() + 1);
    }

    private void note(long offset, long value) {
        Long known = values.put(offset, value);
        if (known != null && known != value) {
            throw Rule.CONVERTED_UNCHANGED.broken(partition, "offset " + offset + " has " + known + " and " + value);
        }
    }

    private boolean isSuccess(short errorCode) {
        if (errorCode != ErrorCode.NONE.code()) {
            client.refreshMetadata();
        }
        return errorCode == ErrorCode.NONE.code();
    }

    private <R extends ApiMessage> void send(
            ApiMessage request, int version, Class<R> type, Runnable next, Consumer<R> onResponse) {
        RpcCallback<R> callback = new RpcCallback<>() {
            @Override
            public void onResponse(R response, int answered) {
                onResponse.accept(response);
                later(next);
            }

            @Override
            public void onFailure(RpcFailure failure) {
                client.refreshMetadata();
                later(next);
            }
        };
        ClusterMetadata.Broker leader = client.metadata().leader(partition);
        if (leader == null) {
            client.refreshMetadata();
            later(next);
        } else {
            client.send(
                    leader.id(), Call.of(request, type, TIMEOUT_MS, callback).withVersions(version, version));
        }
    }

    private void later(Runnable next) {
        Loop.Timer unused = loop.schedule(1 + chance.nextInt(MAX_PAUSE_MS), next);
    }
}
