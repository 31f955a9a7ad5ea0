package io.moldau.broker.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.QueryResponse;
import io.moldau.protocol.transport.LeakGuard;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(LeakGuard.class)
@Timeout(300)
class UnreadResponsesTest {
    /** More than the limit of the test broker, and than the buffers of a socket hold. */
    private final QueryResponse large =
            QueryResponse.builder().rows(new byte[12 << 20]).build();

    private final AtomicInteger answered = new AtomicInteger();

    private void answer(Request request) {
        request.respond(large);
        answered.incrementAndGet();
    }

    private void query(RawClient client) throws IOException {
        int number = answered.get() + 1;
        byte noTaggedFields = 0;
        client.header(ApiKey.QUERY.id(), 0, number, 11).raw(noTaggedFields).flush();
        RawClient.await(() -> answered.get() == number);
    }

    @Test
    void anOlderUnreadResultMakesRoomForANewOne() throws Exception {
        // The broker has two loops, so two of three clients share one.
        try (TestBroker broker = new TestBroker(this::answer, Map.of());
                RawClient first = new RawClient(broker.port());
                RawClient second = new RawClient(broker.port());
                RawClient reader = new RawClient(broker.port())) {
            query(first);
            query(second);
            query(reader);

            RawClient.await(() -> broker.server().connectionCount() < 3);
            assertThat(reader.response()).isEqualTo(3);
            query(reader);
            assertThat(reader.response())
                    .as("a result that was read no longer counts")
                    .isEqualTo(4);
        }
    }
}
