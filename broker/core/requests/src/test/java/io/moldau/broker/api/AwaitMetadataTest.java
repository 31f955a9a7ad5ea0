package io.moldau.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.cluster.DescribeClusterHandler;
import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.network.RawClient;
import io.moldau.broker.network.TestBroker;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.DescribeClusterResponse;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.runtime.system.NettyLoop;
import io.moldau.protocol.runtime.system.NettyLoopGroup;
import io.moldau.protocol.wire.WireReader;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class AwaitMetadataTest {

    private static final int DESCRIBE_CLUSTER = 60;
    private static final byte OF_CONTROLLERS = 2;
    private static final byte NO_TAGS = 0;

    private final NettyLoopGroup loops = new NettyLoopGroup("home", 1, (where, cause) -> {});
    private final NettyLoop controllerLoop = loops.loops().get(0);
    private final MetadataCache metadata = new MetadataCache(controllerLoop);
    private final TestBroker broker = new TestBroker(
            new RequestDispatcher(
                    List.of(new AwaitMetadata<>(new DescribeClusterHandler(metadata, "a-cluster"), metadata)),
                    () -> FinalizedFeatures.UNKNOWN,
                    64 << 20),
            Map.of());

    @AfterEach
    void close() {
        broker.close();
        loops.close();
    }

    private void updateMetadata(int controllerId) {
        controllerLoop.run(() -> metadata.apply(
                UpdateMetadataRequest.builder().controllerId(controllerId).build()));
    }

    private static void sendRequest(RawClient client) throws IOException {
        client.header(DESCRIBE_CLUSTER, 0, 1, 13)
                .raw(NO_TAGS, (byte) 0, NO_TAGS)
                .flush();
    }

    private static DescribeClusterResponse readResponse(RawClient client, int version) throws IOException {
        WireReader in = new WireReader(Unpooled.wrappedBuffer(client.responseBytes()));
        in.readInt32(); // the correlation id
        in.readInt8(); // no tagged fields
        return DescribeClusterResponse.read(in, version);
    }

    @Test
    void aRequestWaitsForTheFirstMetadata() throws Exception {
        try (RawClient client = new RawClient(broker.port())) {
            // The loop is held until the update, so that the timeout cannot come first.
            CompletableFuture<Void> sent = new CompletableFuture<>();
            controllerLoop.execute(() -> {
                sent.join();
                updateMetadata(7);
            });
            sendRequest(client);
            sent.complete(null);
            assertThat(readResponse(client, 0).controllerId()).isEqualTo(7);
            sendRequest(client);
            assertThat(readResponse(client, 0).controllerId()).isEqualTo(7);
        }
    }

    @Test
    void aRequestIsAnsweredWithoutMetadataAfterATimeout() throws Exception {
        try (RawClient client = new RawClient(broker.port())) {
            sendRequest(client);
            assertThat(readResponse(client, 0).controllerId()).isEqualTo(-1);
        }
    }

    @Test
    void anInvalidRequestGetsItsErrorAfterTheWait() throws Exception {
        try (RawClient client = new RawClient(broker.port())) {
            client.header(DESCRIBE_CLUSTER, 1, 1, 14)
                    .raw(NO_TAGS, (byte) 0, OF_CONTROLLERS, NO_TAGS)
                    .flush();
            assertThat(readResponse(client, 1).errorCode()).isEqualTo(ErrorCode.MISMATCHED_ENDPOINT_TYPE.code());
        }
    }
}
