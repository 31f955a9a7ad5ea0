package io.moldau.broker.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.quota.StoredQuotas;
import io.moldau.config.QuotaEntity;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ListGroupsResponse;
import io.moldau.protocol.transport.LeakGuard;
import io.moldau.sim.runtime.Timeline;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Quotas and the limits on new connections, on real sockets. The broker's clock stands still, so no token returns. */
@ExtendWith(LeakGuard.class)
class ConnectionRateTest {

    private static TestBroker broker(Map<String, String> settings) {
        return new TestBroker(
                request -> request.respond(ListGroupsResponse.builder().build()), settings, new Timeline().clock());
    }

    @Test
    void aPausedListenerServesTheConnectionsThatWaited() throws IOException {
        try (TestBroker broker = broker(Map.of("max.connection.creation.rate", "30", "quota.window.num", "2"))) {
            for (int i = 0; i < 33; i++) {
                try (RawClient client = new RawClient(broker.port())) {
                    assertThat(client.request(i, 0).flush().response()).isEqualTo(i);
                }
            }
            assertThat(broker.server().rates().ofListeners().values())
                    .extracting(listener -> listener.accepted().throttles().count())
                    .containsExactly(3L);
        }
    }

    @Test
    void aConnectionAboveTheRateOfItsAddressIsClosedUnread() throws IOException {
        try (TestBroker broker = broker(Map.of("quota.window.num", "2"))) {
            broker.server()
                    .quotas()
                    .onConfig(
                            StoredQuotas.configEntity(QuotaEntity.address("127.0.0.1")),
                            Optional.of(Map.of("connection_creation_rate", "10")));
            for (int i = 0; i < 11; i++) {
                try (RawClient client = new RawClient(broker.port())) {
                    assertThat(client.request(i, 0).flush().isClosedByBroker()).isEqualTo(i == 10);
                }
            }
        }
    }

    @Test
    void aMutedProducerThatClosesLosesNoRequest() throws IOException {
        AtomicInteger handled = new AtomicInteger();
        RequestHandler withoutAcks = request -> {
            handled.incrementAndGet();
            request.respondNothing();
        };
        try (TestBroker broker = new TestBroker(withoutAcks, Map.of("quota.window.num", "2"), new Timeline().clock())) {
            broker.server()
                    .quotas()
                    .onConfig(ConfigEntity.user("ANONYMOUS"), Optional.of(Map.of("producer_byte_rate", "1000")));
            try (RawClient client = new RawClient(broker.port())) {
                for (int i = 0; i < 105; i++) {
                    client.produce(i);
                }
                client.flush();
            }
            RawClient.await(() -> handled.get() > 0 && broker.server().connectionCount() == 0);
            assertThat(handled).hasValue(105);
        }
    }

    /** The broker stops reading at its limit of unanswered requests, or while the last request waits for its turn. */
    @ParameterizedTest
    @CsvSource({"true, 200", "false, 2"})
    void aProducerThatClosesBeforeASlowAppendEndsLosesNoRequest(boolean pipelined, int requests) throws IOException {
        AtomicInteger handled = new AtomicInteger();
        RequestHandler slow = new RequestHandler() {
            @Override
            public void handle(Request request) {
                handled.incrementAndGet();
                request.loop().schedule(50, request::respondNothing);
            }

            @Override
            public boolean isPipelined(ApiKey api) {
                return pipelined;
            }
        };
        try (TestBroker broker = new TestBroker(slow, Map.of())) {
            try (RawClient client = new RawClient(broker.port())) {
                for (int i = 0; i < requests; i++) {
                    client.produce(i);
                }
                client.flush();
            }
            RawClient.await(() -> handled.get() > 0 && broker.server().connectionCount() == 0);
            assertThat(handled).hasValue(requests);
            RawClient.await(() -> broker.server().requestMemoryBytes() == 0);
        }
    }

    @Test
    void aListenerHasItsOwnLimitOfOpenConnections() throws IOException {
        try (TestBroker broker = broker(Map.of("listener.name.plaintext.max.connections", "1"));
                RawClient first = new RawClient(broker.port())) {
            assertThat(first.request(1, 0).flush().response()).isEqualTo(1);
            try (RawClient second = new RawClient(broker.port())) {
                assertThat(second.isClosedByBroker()).isTrue();
            }
        }
    }
}
