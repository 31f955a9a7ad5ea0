package io.moldau.broker.api;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.api.produce.ProduceHandler;
import io.moldau.broker.api.topics.DescribeTopicPartitionsHandler;
import io.moldau.broker.coordinator.txn.NoCoordinator;
import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.network.RawClient;
import io.moldau.broker.network.Request;
import io.moldau.broker.network.RequestHandler;
import io.moldau.broker.network.TestBroker;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ApiVersionsResponse;
import io.moldau.protocol.message.ApiVersionsResponse.ApiVersion;
import io.moldau.protocol.message.ControlledShutdownRequest;
import io.moldau.protocol.message.ControlledShutdownResponse;
import io.moldau.protocol.message.ListGroupsRequest;
import io.moldau.protocol.message.ListGroupsResponse;
import io.moldau.protocol.message.MetadataRequest;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.message.MetadataResponse.MetadataResponseBroker;
import io.moldau.protocol.message.ProduceRequest;
import io.moldau.protocol.transport.LeakGuard;
import io.moldau.protocol.wire.WireReader;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(LeakGuard.class)
@Timeout(300)
class RequestDispatcherTest {

    private static final int API_VERSIONS = 18;
    private static final int LIST_GROUPS = 16;
    private static final int METADATA = 3;
    private static final int PRODUCE = 0;
    private static final long HEAP_BYTES = 64 << 20;

    private static TestBroker broker(ApiHandler<?>... handlers) {
        return new TestBroker(
                new RequestDispatcher(List.of(handlers), () -> FinalizedFeatures.UNKNOWN, HEAP_BYTES), Map.of());
    }

    private static ApiVersionsResponse read(byte[] response, int version) {
        WireReader in = new WireReader(Unpooled.wrappedBuffer(response));
        in.readInt32();
        ApiVersionsResponse message = ApiVersionsResponse.read(in, version);
        in.expectEnd();
        return message;
    }

    @Test
    void offersApisWithAHandlerAndProduceFromVersionZero() throws Exception {
        try (TestBroker broker = broker(new ListGroups((request, message) -> {}), new Produce());
                RawClient client = new RawClient(broker.port())) {
            for (int version = 0; version <= 2; version++) {
                client.header(API_VERSIONS, version, version, 10).flush();
                ApiVersionsResponse response = read(client.responseBytes(), version);
                assertThat(response.errorCode()).isZero();
                assertThat(response.apiKeys())
                        .containsExactly(
                                new ApiVersion((short) PRODUCE, (short) 0, (short) 12),
                                new ApiVersion((short) LIST_GROUPS, (short) 0, (short) 4),
                                new ApiVersion((short) API_VERSIONS, (short) 0, (short) 4));
            }
        }
    }

    @Test
    void theVersionsOfKafka4AreOfferedOnlyWithoutOlderBrokers() throws Exception {
        AtomicBoolean isAlone = new AtomicBoolean();
        var dispatcher = new RequestDispatcher(
                List.of(new DescribeTopicPartitionsHandler(new OneBroker().metadata, 1)),
                () -> FinalizedFeatures.UNKNOWN.offeringKafka4(isAlone.get()),
                HEAP_BYTES);
        try (TestBroker broker = new TestBroker(dispatcher, Map.of());
                RawClient client = new RawClient(broker.port())) {
            client.header(API_VERSIONS, 0, 1, 10).flush();
            assertThat(read(client.responseBytes(), 0).apiKeys())
                    .containsExactly(new ApiVersion((short) API_VERSIONS, (short) 0, (short) 4));
            isAlone.set(true);
            client.header(API_VERSIONS, 0, 2, 10).flush();
            assertThat(read(client.responseBytes(), 0).apiKeys())
                    .containsExactly(
                            new ApiVersion((short) API_VERSIONS, (short) 0, (short) 5),
                            new ApiVersion(ApiKey.DESCRIBE_TOPIC_PARTITIONS.id(), (short) 0, (short) 0));
        }
    }

    /** librdkafka 2.0 asks in version 3, and reads the first byte of the epoch as a length. */
    @Test
    void theEpochOfTheFeaturesBeginsWithZeroForOlderClients() throws Exception {
        var dispatcher =
                new RequestDispatcher(List.of(), () -> new FinalizedFeatures(Long.MAX_VALUE, Map.of()), HEAP_BYTES);
        byte[] softwareAndNoTags = {0, 2, 'a', 2, '1', 0};
        try (TestBroker broker = new TestBroker(dispatcher, Map.of());
                RawClient client = new RawClient(broker.port())) {
            client.header(API_VERSIONS, 3, 1, 16).raw(softwareAndNoTags).flush();
            assertThat(read(client.responseBytes(), 3).finalizedFeaturesEpoch()).isEqualTo(0x007f_ffff_ffff_ffffL);
            client.header(API_VERSIONS, 4, 2, 16).raw(softwareAndNoTags).flush();
            assertThat(read(client.responseBytes(), 4).finalizedFeaturesEpoch()).isEqualTo(Long.MAX_VALUE);
        }
    }

    /** A response must not show an older state than one that was sent before it: {@link RequestHandler#isPipelined}. */
    @Test
    void onlyProduceIsPipelined() {
        var dispatcher = new RequestDispatcher(
                List.of(
                        new ListGroups((request, message) -> {}),
                        new ProduceHandler(
                                new PartitionFixture(1).partitions(),
                                () -> MetadataImage.EMPTY,
                                NoCoordinator.verifier())),
                () -> FinalizedFeatures.UNKNOWN,
                HEAP_BYTES);
        assertThat(dispatcher.isPipelined(ApiKey.PRODUCE)).isTrue();
        assertThat(dispatcher.isPipelined(ApiKey.LIST_GROUPS)).isFalse();
        assertThat(dispatcher.isPipelined(ApiKey.FETCH)).as("not offered").isFalse();
    }

    @Test
    void answersAnUnknownVersionOfApiVersionsInVersionZero() throws Exception {
        try (TestBroker broker = broker();
                RawClient client = new RawClient(broker.port())) {
            client.header(API_VERSIONS, 99, 5, 13)
                    .raw((byte) 1, (byte) 2, (byte) 3)
                    .flush();
            ApiVersionsResponse response = read(client.responseBytes(), 0);
            assertThat(response.errorCode()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
            assertThat(response.apiKeys()).containsExactly(new ApiVersion((short) API_VERSIONS, (short) 0, (short) 4));
            client.header(API_VERSIONS, 0, 6, 10).flush();
            assertThat(read(client.responseBytes(), 0).errorCode()).isZero();
        }
    }

    @Test
    void anUnsupportedApiOrVersionClosesTheConnection() throws Exception {
        try (TestBroker broker = broker(new ListGroups((request, message) -> {}), new Produce())) {
            for (int[] keyAndVersion : new int[][] {{3, 1}, {LIST_GROUPS, 5}, {PRODUCE, 2}}) {
                try (RawClient client = new RawClient(broker.port())) {
                    client.header(keyAndVersion[0], keyAndVersion[1], 1, 11)
                            .raw((byte) 0)
                            .flush();
                    assertThat(client.isClosedByBroker()).isTrue();
                }
            }
        }
    }

    @Test
    void anApiThatNeedsTheListenerOfBrokersIsRefusedOnAnother() throws Exception {
        Map<String, String> twoListeners = Map.of(
                "listeners", "PLAINTEXT://localhost:0,CLIENTS://localhost:0",
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CLIENTS:PLAINTEXT");
        var dispatcher = new RequestDispatcher(List.of(new Shutdown()), () -> FinalizedFeatures.UNKNOWN, HEAP_BYTES);
        try (TestBroker broker = new TestBroker(dispatcher, twoListeners)) {
            assertThat(shutDown(broker.port())).isEqualTo(ErrorCode.NONE);
            assertThat(shutDown(broker.server().port("CLIENTS"))).isEqualTo(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
        }
    }

    private static ErrorCode shutDown(int port) throws IOException {
        try (RawClient client = new RawClient(port)) {
            client.header(ApiKey.CONTROLLED_SHUTDOWN.id(), 1, 1, 10 + Integer.BYTES)
                    .rawInt(1)
                    .flush();
            return ErrorCode.of(ByteBuffer.wrap(client.responseBytes()).getShort(Integer.BYTES));
        }
    }

    private static final class Shutdown implements ApiHandler<ControlledShutdownRequest> {
        @Override
        public ApiKey api() {
            return ApiKey.CONTROLLED_SHUTDOWN;
        }

        @Override
        public void handle(Request request, ControlledShutdownRequest message) {
            request.respond(ControlledShutdownResponse.builder().build());
        }

        @Override
        public ApiMessage failure(ControlledShutdownRequest message, ApiException error) {
            return ControlledShutdownResponse.builder()
                    .errorCode(error.error().code())
                    .build();
        }
    }

    @Test
    void aMalformedBodyClosesTheConnection() throws Exception {
        try (TestBroker broker = broker(new Metadata());
                RawClient client = new RawClient(broker.port())) {
            client.header(METADATA, 1, 1, 10 + Integer.BYTES).rawInt(1).flush();
            assertThat(client.isClosedByBroker()).isTrue();
        }
    }

    /** A handler needs much more memory for a partition than the request does. */
    @Test
    void aRequestWithMoreListElementsThanThereIsMemoryForClosesTheConnection() throws Exception {
        long forTen = 10 * 8 * 512;
        var dispatcher = new RequestDispatcher(List.of(new Metadata()), () -> FinalizedFeatures.UNKNOWN, forTen);
        try (TestBroker broker = new TestBroker(dispatcher, Map.of());
                RawClient client = new RawClient(broker.port())) {
            for (int topics : new int[] {10, 11}) {
                client.header(METADATA, 1, topics, 10 + Integer.BYTES + 2 * topics)
                        .rawInt(topics)
                        .raw(new byte[2 * topics])
                        .flush();
                if (topics == 10) {
                    assertThat(client.response()).isEqualTo(topics);
                }
            }
            assertThat(client.isClosedByBroker()).isTrue();
        }
    }

    /** librdkafka from 2.1 on sends such requests for all topics. */
    @Test
    void bytesAfterARequestAreIgnored() throws Exception {
        try (TestBroker broker = broker(new Metadata());
                RawClient client = new RawClient(broker.port())) {
            byte[] allTopicsAndThreeMore = {0, 0, 0, 0, 0, 0, 0, 0};
            client.header(METADATA, 12, 1, 10 + allTopicsAndThreeMore.length)
                    .raw(allTopicsAndThreeMore)
                    .flush();
            assertThat(client.response()).isEqualTo(1);
            client.header(METADATA, 1, 2, 10 + Integer.BYTES).rawInt(-1).flush();
            assertThat(client.response()).isEqualTo(2);
        }
    }

    @Test
    void anErrorBecomesTheHandlersResponse() throws Exception {
        ListGroups failing = new ListGroups((request, message) -> {
            throw new ApiException(ErrorCode.COORDINATOR_NOT_AVAILABLE, "none yet");
        });
        try (TestBroker broker = broker(failing);
                RawClient client = new RawClient(broker.port())) {
            byte[] response = client.request(1, 0).flush().responseBytes();
            assertThat(response[5]).isEqualTo((byte) ErrorCode.COORDINATOR_NOT_AVAILABLE.code());
        }
    }

    /** Whatever caused the defect, it must not end the broker, nor the connection. */
    @Test
    void aDefectFailsOnlyItsRequest() throws Exception {
        ListGroups failing = new ListGroups((request, message) -> {
            switch (request.header().correlationId()) {
                case 0 -> throw new IllegalStateException("at once");
                case 1 ->
                    request.loop().execute(() -> {
                        throw new IllegalStateException("later");
                    });
                case 2 -> request.respond(groupsNamed("too long for a string of the protocol".repeat(1_000)));
                case 3 -> {
                    request.respond(groupsNamed("first"));
                    request.respond(groupsNamed("second"));
                }
                default -> request.respond(groupsNamed("fine"));
            }
        });
        try (TestBroker broker = broker(failing);
                RawClient client = new RawClient(broker.port())) {
            for (int i = 0; i < 3; i++) {
                assertThat(client.request(i, 0).flush().responseBytes()[5])
                        .as("request %d", i)
                        .isEqualTo((byte) ErrorCode.UNKNOWN_SERVER_ERROR.code());
            }
            assertThat(new String(client.request(3, 0).flush().responseBytes(), US_ASCII))
                    .contains("first");
            assertThat(new String(client.request(4, 0).flush().responseBytes(), US_ASCII))
                    .contains("fine");
            assertThat(broker.server().defectCount()).isEqualTo(4);
        }
    }

    private static ListGroupsResponse groupsNamed(String name) {
        return ListGroupsResponse.builder()
                .groups(List.of(
                        ListGroupsResponse.ListedGroup.builder().groupId(name).build()))
                .build();
    }

    @Test
    void anErrorThatNoResponseCanCarryClosesTheConnection() throws Exception {
        try (TestBroker broker = broker(new Produce());
                RawClient client = new RawClient(broker.port())) {
            client.header(PRODUCE, 3, 1, 10 + 12)
                    .raw(new byte[] {-1, -1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0})
                    .flush();
            assertThat(client.isClosedByBroker()).isTrue();
        }
    }

    @Test
    void aFrameIsReleasedBeforeAHandlerThatDoesNotNeedIt() throws Exception {
        long[] held = {-1};
        TestBroker[] self = new TestBroker[1];
        ListGroups handler = new ListGroups((request, message) -> {
            held[0] = self[0].server().requestMemoryBytes();
            request.respond(ListGroupsResponse.builder().build());
        });
        try (TestBroker broker = broker(handler);
                RawClient client = new RawClient(broker.port())) {
            self[0] = broker;
            client.request(1, 0).flush().response();
            assertThat(held[0]).isZero();
        }
    }

    @Test
    void twoHandlersForOneApiAreRefused() {
        ListGroups one = new ListGroups((request, message) -> {});
        assertThatThrownBy(() -> new RequestDispatcher(List.of(one, one), () -> FinalizedFeatures.UNKNOWN, HEAP_BYTES))
                .hasMessageContaining("LIST_GROUPS");
    }

    @Test
    void servesTheKafkaAdminClient() throws Exception {
        Metadata cluster = new Metadata();
        try (TestBroker broker = broker(cluster)) {
            cluster.port[0] = broker.port();
            Properties properties = new Properties();
            properties.put("bootstrap.servers", "localhost:" + broker.port());
            try (Admin admin = Admin.create(properties)) {
                var described = admin.describeCluster();
                assertThat(described.clusterId().get(240, TimeUnit.SECONDS)).isEqualTo("a-cluster");
                assertThat(described.nodes().get(240, TimeUnit.SECONDS))
                        .extracting(Node::id)
                        .containsExactly(7);
            }
        }
    }

    @Test
    void aMalformedNameOrVersionOfTheSoftwareIsRefused() throws Exception {
        byte[][] bodies = {{0, 1, 2, '1', 0}, {0, 2, 'a', 1, 0}, {0, 3, 'a', '-', 2, '1', 0}};
        try (TestBroker broker = broker();
                RawClient client = new RawClient(broker.port())) {
            for (byte[] body : bodies) {
                client.header(API_VERSIONS, 3, 1, 10 + body.length).raw(body).flush();
                assertThat(read(client.responseBytes(), 3).errorCode()).isEqualTo(ErrorCode.INVALID_REQUEST.code());
            }
        }
    }

    @Test
    void anEarlierReleaseNamesItselfOnlyOnce() throws Exception {
        byte[] nameless = {0, 1, 1, 0};
        byte[][] bodies = {{0, 7, 'm', 'o', 'l', 'd', 'a', 'u', 2, '1', 0}, nameless, nameless};
        try (TestBroker broker = broker();
                RawClient client = new RawClient(broker.port())) {
            for (byte[] body : bodies) {
                client.header(API_VERSIONS, 3, 1, 10 + body.length).raw(body).flush();
                assertThat(read(client.responseBytes(), 3).apiKeys()).isNotEmpty();
            }
        }
    }

    private static final class ListGroups implements ApiHandler<ListGroupsRequest> {
        private final BiConsumer<Request, ListGroupsRequest> action;

        ListGroups(BiConsumer<Request, ListGroupsRequest> action) {
            this.action = action;
        }

        @Override
        public ApiKey api() {
            return ApiKey.LIST_GROUPS;
        }

        @Override
        public int highestVersion() {
            return 4;
        }

        @Override
        public void handle(Request request, ListGroupsRequest message) {
            action.accept(request, message);
        }

        @Override
        public ApiMessage failure(ListGroupsRequest message, ApiException error) {
            return ListGroupsResponse.builder().errorCode(error.error().code()).build();
        }
    }

    private static final class Produce implements ApiHandler<ProduceRequest> {
        @Override
        public ApiKey api() {
            return ApiKey.PRODUCE;
        }

        @Override
        public int lowestVersion() {
            return 3;
        }

        @Override
        public boolean keepsFrame() {
            return true;
        }

        @Override
        public void handle(Request request, ProduceRequest message) {
            throw new ApiException(ErrorCode.INVALID_REQUIRED_ACKS);
        }

        @Override
        public @Nullable ApiMessage failure(ProduceRequest message, ApiException error) {
            return null;
        }
    }

    private static final class Metadata implements ApiHandler<MetadataRequest> {
        private final int[] port = new int[1];

        @Override
        public ApiKey api() {
            return ApiKey.METADATA;
        }

        @Override
        public void handle(Request request, MetadataRequest message) {
            request.respond(MetadataResponse.builder()
                    .clusterId("a-cluster")
                    .controllerId(7)
                    .brokers(List.of(new MetadataResponseBroker(7, "localhost", port[0], null)))
                    .topics(List.of())
                    .build());
        }
    }
}
