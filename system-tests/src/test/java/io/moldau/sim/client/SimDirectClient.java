package io.moldau.sim.client;

import io.moldau.chaos.history.Value;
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
import io.moldau.protocol.record.Codecs;
import io.moldau.protocol.record.Compression;
import io.moldau.protocol.record.LogRecord;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.record.RecordBatchBuilder;
import io.moldau.protocol.record.RecordBatches;
import io.moldau.protocol.record.RecordIterator;
import io.moldau.protocol.record.RecordReader;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.sim.World;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Writes and reads one partition at one broker, a request at a time and without retries. Each call runs the world until
 * its answer.
 */
public final class SimDirectClient implements AutoCloseable {

    /** The size of a value. */
    public static final int VALUE_BYTES = 100;

    /** The last version of Produce and of Fetch that this client needs, and that names a topic. */
    private static final int VERSION = 10;

    private static final int WAIT_MS = 700;
    private static final int TIMEOUT_MS = 1_000;
    private static final int MAX_BYTES = 1 << 20;

    /** The answer to a fetch: the records by their offsets, and the range that the broker serves. */
    public record Fetched(ErrorCode error, long startOffset, long endOffset, NavigableMap<Long, Value> records) {}

    private final World world;
    private final TopicPartition partition;
    private final SimLoop loop;
    private final ClusterClient client;

    /** Connects to {@code address} with the first call. */
    public SimDirectClient(World world, String address, TopicPartition partition) {
        SimProcess process = new SimProcess("direct", world.timeline(), new SimClock(world.timeline()));
        this.world = world;
        this.partition = partition;
        this.loop = process.loop("direct");
        this.client = new ClusterClient(
                ClientConfig.of(Map.of("bootstrap.servers", address)),
                false,
                world.network().transport(process.name(), process, List.of(loop)),
                loop,
                process.clock(),
                process.newChance());
    }

    /** Writes a batch of one record with acks=all, and returns its offset if the broker acknowledges it. */
    public Optional<Long> write(Value value, long ageMs) {
        var batch = new RecordBatchBuilder(Compression.NONE, 2 * VALUE_BYTES, MAX_BYTES);
        batch.tryAppend(
                loop.process().clock().wallMs() - ageMs, null, ByteBuffer.wrap(value.toBytes(VALUE_BYTES)), List.of());
        MemoryRecords records;
        try (Codecs codecs = new Codecs()) {
            records = new MemoryRecords(Unpooled.wrappedBuffer(batch.build(codecs, -1, (short) -1, -1)));
        }
        ProduceRequest request = ProduceRequest.builder()
                .acks((short) -1)
                .timeoutMs(WAIT_MS)
                .topicData(List.of(new TopicProduceData(
                        partition.topic(), List.of(new PartitionProduceData(partition.partition(), records)))))
                .build();
        return ask(
                        request,
                        ProduceResponse.class,
                        answer -> answer.responses().get(0).partitionResponses().get(0))
                .filter(answer -> answer.errorCode() == ErrorCode.NONE.code())
                .map(answer -> answer.baseOffset());
    }

    /** Fetches as a consumer; empty without an answer. Waits for records only if {@code waits}. */
    public Optional<Fetched> fetch(long offset, boolean waits) {
        return fetch(offset, waits ? WAIT_MS : 0);
    }

    /** The same with a wait of less than a second. */
    public Optional<Fetched> fetch(long offset, int waitMs) {
        FetchPartition wanted = FetchPartition.builder()
                .partition(partition.partition())
                .fetchOffset(offset)
                .partitionMaxBytes(MAX_BYTES)
                .build();
        FetchRequest request = FetchRequest.builder()
                .maxWaitMs(waitMs)
                .minBytes(1)
                .topics(List.of(FetchTopic.builder()
                        .topic(partition.topic())
                        .partitions(List.of(wanted))
                        .build()))
                .build();
        return ask(
                request,
                FetchResponse.class,
                answer -> decode(answer.responses().get(0).partitions().get(0)));
    }

    private static Fetched decode(PartitionData data) {
        NavigableMap<Long, Value> values = new TreeMap<>();
        if (data.records() instanceof MemoryRecords records) {
            var batches = new RecordBatches(records.buffer().nioBuffer());
            try (var reader = new RecordReader(MAX_BYTES)) {
                while (batches.next()) {
                    for (RecordIterator each = reader.read(batches.batch()); each.hasNext(); ) {
                        LogRecord record = each.next();
                        ByteBuffer value = Objects.requireNonNull(record.value());
                        byte[] bytes = new byte[value.remaining()];
                        value.get(value.position(), bytes);
                        values.put(record.offset(), Value.parse(bytes));
                    }
                }
            }
        }
        return new Fetched(ErrorCode.of(data.errorCode()), data.logStartOffset(), data.highWatermark(), values);
    }

    private <R extends ApiMessage, T> Optional<T> ask(ApiMessage request, Class<R> type, Function<R, T> read) {
        CompletableFuture<Optional<T>> result = new CompletableFuture<>();
        RpcCallback<R> callback = new RpcCallback<>() {
            @Override
            public void onResponse(R response, int version) {
                result.complete(Optional.of(read.apply(response)));
            }

            @Override
            public void onFailure(RpcFailure failure) {
                result.complete(Optional.empty());
            }
        };
        loop.execute(() -> client.sendToFirstBootstrapServer(
                Call.of(request, type, TIMEOUT_MS, callback).withVersions(0, VERSION)));
        world.timeline().runUntil(result::isDone, 2 * TIMEOUT_MS);
        return result.getNow(Optional.empty());
    }

    @Override
    public void close() {
        loop.execute(client::close);
    }
}
