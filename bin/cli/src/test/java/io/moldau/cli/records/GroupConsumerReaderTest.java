package io.moldau.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.FindCoordinatorResponse;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.message.MetadataResponse.MetadataResponseBroker;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.message.OffsetCommitResponse;
import io.moldau.protocol.runtime.system.BackgroundThreads;
import io.moldau.protocol.runtime.system.NettyLoopGroup;
import io.moldau.protocol.transport.client.FakeBroker;
import io.moldau.protocol.transport.netty.NettyTransport;
import io.moldau.report.records.RecordReader.Incoming;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class GroupConsumerReaderTest {

    private final NettyLoopGroup loops = new NettyLoopGroup("broker", 1, (where, cause) -> cause.printStackTrace());
    private final BackgroundThreads resolver = new BackgroundThreads("dns", 1, 10);
    private final FakeBroker broker = new FakeBroker(new NettyTransport(loops, resolver));

    GroupConsumerReaderTest() {
        broker.on(
                        ApiKey.METADATA,
                        (request, header) -> MetadataResponse.builder()
                                .brokers(List.of(new MetadataResponseBroker(1, "localhost", broker.port(), null)))
                                .build())
                .on(
                        ApiKey.FIND_COORDINATOR,
                        0,
                        3,
                        (request, header) -> FindCoordinatorResponse.builder()
                                .nodeId(1)
                                .host("localhost")
                                .build())
                .on(
                        ApiKey.OFFSET_COMMIT,
                        (request, header) -> OffsetCommitResponse.builder().build());
    }

    @AfterEach
    void close() {
        broker.stop();
        resolver.close();
        loops.close();
    }

    /** A signal that arrives while the command prints must not prevent the commit of the printed records. */
    @Test
    void aWakeupDoesNotPreventACommit() {
        try (GroupReader reader =
                GroupConsumerReader.open(Map.of("bootstrap.servers", "localhost:" + broker.port(), "group.id", "g"))) {
            reader.wakeup();
            reader.commit(List.of(new Incoming("t", 2, 41, 0, null, null, List.of())));
        }
        assertThat(broker.received(ApiKey.OFFSET_COMMIT))
                .extracting(FakeBroker.Received::request)
                .singleElement()
                .satisfies(request -> assertThat(((OffsetCommitRequest) request)
                                .topics()
                                .get(0)
                                .partitions()
                                .get(0)
                                .committedOffset())
                        .isEqualTo(42));
    }
}
