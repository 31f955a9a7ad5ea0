package io.moldau.broker.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.message.ListGroupsResponse;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DescriptorLimitTest {
    private final FastClock clock = new FastClock();

    @Test
    void aFullServerRefusesConnectionsAndClosesIdleOnesButNoneThatWaitsForAnAnswer() throws Exception {
        CompletableFuture<Request> parked = new CompletableFuture<>();
        RequestHandler handler = request -> {
            if (request.header().correlationId() == 1) {
                parked.complete(request);
            } else {
                answer(request);
            }
        };
        try (TestBroker broker = new TestBroker(handler, Map.of("connections.max.idle.ms", "-1"), clock)) {
            broker.server().holdToDescriptors(2);
            try (RawClient waiting = new RawClient(broker.port());
                    RawClient idle = new RawClient(broker.port())) {
                waiting.request(1, 0).flush();
                Request request = parked.get();
                assertThat(idle.request(2, 0).flush().response()).isEqualTo(2);
                assertThat(isServed(broker)).isFalse();

                clock.start();
                assertThat(idle.isClosedByBroker()).isTrue();
                RawClient.await(() -> broker.server().connectionCount() == 1);
                assertThat(isServed(broker)).isTrue();
                request.loop().execute(() -> answer(request));
                assertThat(waiting.response()).isEqualTo(1);
            }
        }
    }

    @Test
    void countsSocketsThatNoLoopHasTakenAndLeavesRoomForBrokers() {
        DescriptorLimit limit = new DescriptorLimit(clock, () -> 99);
        limit.holdTo(100);
        limit.onAdmitted();

        assertThat(limit.isReached(false)).isTrue();
        assertThat(limit.isReached(true)).isFalse();
        limit.onTaken();
        assertThat(limit.isReached(false)).isFalse();
    }

    @Test
    void aShortageHalvesTheConnectionsForATime() {
        DescriptorLimit limit = new DescriptorLimit(clock, () -> 80);
        limit.holdTo(100);
        limit.onShortage();

        assertThat(limit.share()).isEqualTo(40);
        clock.start();
        RawClient.await(() -> limit.share() == 100);
    }

    private static void answer(Request request) {
        request.respond(ListGroupsResponse.builder().build());
    }

    private static boolean isServed(TestBroker broker) throws IOException {
        try (RawClient client = new RawClient(broker.port())) {
            return !client.request(3, 0).flush().isClosedByBroker();
        }
    }
}
