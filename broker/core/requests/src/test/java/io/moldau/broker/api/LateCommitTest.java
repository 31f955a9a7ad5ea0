package io.moldau.broker.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.network.RawClient;
import io.moldau.broker.network.Request;
import io.moldau.broker.network.TestBroker;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On real sockets: unlike the simulation's, they may hide the end of a connection behind unread requests. */
@Timeout(300)
class LateCommitTest {
    private static final int HEADER_BYTES = 10;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final BlockingQueue<Request> begun = new LinkedBlockingQueue<>();

    /** A connection that has produced stays open for its last batches, as does one above a quota. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theQueuedCommitsOfAClientThatHasLeftAreDropped(boolean produces) throws Exception {
        List<Keeper> handlers = Stream.of(ApiKey.PRODUCE, ApiKey.OFFSET_COMMIT)
                .map(api -> new Keeper(api, begun))
                .toList();
        var dispatcher = new RequestDispatcher(handlers, () -> FinalizedFeatures.UNKNOWN, 64 << 20);
        try (TestBroker broker = new TestBroker(dispatcher, Map.of())) {
            Request slow;
            try (RawClient client = new RawClient(broker.port())) {
                if (produces) {
                    produce(client).flush();
                    begun.take().respondNothing();
                }
                produce(commit(commit(commit(client)))).flush();
                slow = begun.take();
            }

            // This keeps a commit that waits for an authorizer from its handler.
            await().atMost(PATIENCE).until(() -> !slow.isAwaited());
            slow.respondNothing();
            await().atMost(PATIENCE).until(slow.connectionEnded()::getAsBoolean);

            assertThat(begun)
                    .extracting(request -> request.header().apiKey())
                    .isEqualTo(produces ? List.of(ApiKey.PRODUCE) : List.of());
        }
    }

    private static RawClient commit(RawClient client) throws IOException {
        return withoutTopics(client, ApiKey.OFFSET_COMMIT, 20);
    }

    private static RawClient produce(RawClient client) throws IOException {
        return withoutTopics(client, ApiKey.PRODUCE, 12);
    }

    private static RawClient withoutTopics(RawClient client, ApiKey api, int bodyBytes) throws IOException {
        return client.header(api.id(), 3, 1, HEADER_BYTES + bodyBytes).raw(new byte[bodyBytes]);
    }

    private record Keeper(ApiKey api, BlockingQueue<Request> begun) implements ApiHandler<ApiMessage> {
        @Override
        public void handle(Request request, ApiMessage message) {
            begun.add(request);
        }
    }
}
