package io.moldau.bench;

import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.message.FetchResponse.FetchableTopicResponse;
import io.moldau.protocol.message.FetchResponse.PartitionData;
import io.moldau.protocol.message.ProduceRequest;
import io.moldau.protocol.message.ProduceRequest.PartitionProduceData;
import io.moldau.protocol.message.ProduceRequest.TopicProduceData;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.record.Records;
import io.moldau.protocol.transport.Frames;
import io.moldau.protocol.transport.Parts;
import io.moldau.protocol.wire.Uuid;
import io.moldau.protocol.wire.WireReader;
import io.moldau.protocol.wire.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.util.ReferenceCounted;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** The messages around batches, one batch for each partition. The broker copies no batch in these steps. */
@State(Scope.Thread)
public class MessageBenchmark {
    private static final int PRODUCE_VERSION = 11;
    private static final int FETCH_VERSION = 16;

    @Param({"1", "10"})
    public int partitions;

    private ByteBuf produceRequest;
    private FetchResponse fetchResponse;

    @Setup
    public void prepare() throws IOException {
        Records records = new MemoryRecords(Unpooled.directBuffer().writeZero(FullBatch.BYTES));
        List<Integer> indexes =
                Stream.iterate(0, index -> index + 1).limit(partitions).toList();
        TopicProduceData produced = TopicProduceData.builder()
                .name("orders")
                .partitionData(indexes.stream()
                        .map(index -> PartitionProduceData.builder()
                                .index(index)
                                .records(records)
                                .build())
                        .toList())
                .build();
        WireWriter out = new WireWriter(ByteBufAllocator.DEFAULT, FullBatch.BYTES);
        ProduceRequest.builder().topicData(List.of(produced)).build().write(out, PRODUCE_VERSION);
        produceRequest = Parts.copyAndRelease(out.parts(), ByteBufAllocator.DEFAULT);

        FetchableTopicResponse fetched = FetchableTopicResponse.builder()
                .topicId(new Uuid(1, 2))
                .partitions(indexes.stream()
                        .map(index -> PartitionData.builder()
                                .partitionIndex(index)
                                .records(records)
                                .build())
                        .toList())
                .build();
        fetchResponse = FetchResponse.builder().responses(List.of(fetched)).build();
    }

    @Benchmark
    public ProduceRequest decodeProduceRequest() {
        return ProduceRequest.read(new WireReader(produceRequest), PRODUCE_VERSION);
    }

    @Benchmark
    public List<ReferenceCounted> encodeFetchResponse() {
        List<ReferenceCounted> parts = Frames.response(ByteBufAllocator.DEFAULT, 1, fetchResponse, FETCH_VERSION);
        Parts.release(parts);
        return parts;
    }
}
