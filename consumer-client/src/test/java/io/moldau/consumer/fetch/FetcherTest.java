package io.moldau.consumer.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.ConsumerConfig;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.message.FetchResponse.FetchableTopicResponse;
import io.moldau.protocol.message.FetchResponse.PartitionData;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.message.MetadataResponse.MetadataResponseBroker;
import io.moldau.protocol.message.MetadataResponse.MetadataResponsePartition;
import io.moldau.protocol.message.MetadataResponse.MetadataResponseTopic;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.FakeBroker;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.network.SimTransport;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FetcherTest {

    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    private final Timeline scheduler = new Timeline();
    private final SimTransport transport = new SimTransport(scheduler);
    private final SimLoop loop = scheduler.loop("consumer");
    private final FakeBroker broker = new FakeBroker(transport);
    private final List<PartitionEvent> events = new ArrayList<>();
    private long highWatermark;

    private MetadataResponse metadata() {
        return MetadataResponse.builder()
                .brokers(List.of(new MetadataResponseBroker(1, "localhost", broker.port(), null)))
                .topics(List.of(MetadataResponseTopic.builder()
                        .name(PARTITION.topic())
                        .partitions(List.of(
                                MetadataResponsePartition.builder().leaderId(1).build()))
                        .build()))
                .build();
    }

    /** A read_committed consumer sees no records while a transaction is open, however many are written behind it. */
    private FetchResponse nothingButProgress() {
        PartitionData data = PartitionData.builder()
                .highWatermark(++highWatermark)
                .lastStableOffset(0)
                .build();
        return FetchResponse.builder()
                .responses(List.of(new FetchableTopicResponse(PARTITION.topic(), Uuid.ZERO, List.of(data))))
                .build();
    }

    /** A user who does not poll takes no events, and must not cost memory. */
    @Test
    void addsNoEventsWhileOnlyTheHighWatermarkMoves() {
        transport.setLatencyMs(1);
        broker.on(ApiKey.METADATA, (request, header) -> metadata())
                .on(ApiKey.FETCH, 4, 12, (request, header) -> nothingButProgress());
        ConsumerConfig config = ConsumerConfig.of(
                Map.of("bootstrap.servers", "localhost:" + broker.port(), "isolation.level", "read_committed"));
        ClusterClient client =
                new ClusterClient(config.client(), false, transport, loop, scheduler.clock(), new Random(1));
        Fetcher fetcher =
                new Fetcher(config, client, scheduler.clock(), new Backoff(100, 1_000, new Random(2)), events::add);
        EndOffsets ends = new EndOffsets();

        loop.call(() -> fetcher.start(PARTITION, 1, new StartPosition.At(0), false, ends));
        scheduler.advance(10_000);

        assertThat(ends.end(false)).isGreaterThan(1_000);
        assertThat(ends.end(true)).isZero();
        assertThat(events).isEmpty();
    }
}
