package io.moldau.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.BrokerConfig;
import io.moldau.config.NetworkConfig;
import io.moldau.config.QuotaEntity;
import io.moldau.config.QuotaType;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.protocol.transport.Admission;
import io.moldau.sim.runtime.Timeline;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which quota applies to a client, which clients share it, and what new connections may do. */
class ClientQuotasTest {

    private static final QuotaEntity ALICE = QuotaEntity.client("al ice", "app");

    private final Timeline scheduler = new Timeline();
    private final NetworkConfig network = BrokerConfig.of(Map.of(
                    "listeners",
                    "A://localhost:1,B://localhost:2,BROKERS://localhost:3",
                    "listener.security.protocol.map",
                    "A:PLAINTEXT,B:PLAINTEXT,BROKERS:PLAINTEXT",
                    "inter.broker.listener.name",
                    "BROKERS",
                    "max.connection.creation.rate",
                    "4",
                    "listener.name.b.max.connection.creation.rate",
                    "2"))
            .network();
    private final ClientQuotas quotas = new ClientQuotas(scheduler.clock(), network);
    private final ConnectionRates rates = new ConnectionRates(network, quotas);

    private void store(String path, Map<String, String> settings) {
        String[] parts = path.split("/", 2);
        quotas.onConfig(
                new ConfigEntity(ConfigEntity.Kind.valueOf(parts[0].toUpperCase(Locale.ROOT)), parts[1]),
                Optional.of(settings));
    }

    private void limit(String path, int bytes) {
        store(path, Map.of("producer_byte_rate", Integer.toString(bytes)));
    }

    private Quota of(String user, String clientId) {
        return Objects.requireNonNull(quotas.find(QuotaType.PRODUCE, QuotaEntity.client(user, clientId)));
    }

    @Test
    void theMostSpecificOfEightLevelsApplies() {
        List<String> levels = List.of(
                "users/al%20ice/clients/app",
                "users/al%20ice/clients/<default>",
                "users/al%20ice",
                "users/<default>/clients/app",
                "users/<default>/clients/<default>",
                "users/<default>",
                "clients/app",
                "clients/<default>");
        levels.forEach(path -> limit(path, 1));
        for (String path : levels) {
            assertThat(StoredQuotas.configEntity(of("al ice", "app").owner()).path())
                    .isEqualTo(path);
            assertThat(quotas.find(QuotaType.FETCH, ALICE)).isNull();
            store(path, Map.of("SCRAM-SHA-256", "salt="));
        }
        assertThat(quotas.isEmpty()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "users/<default>,true,false",
        "clients/<default>,false,true",
        "users/<default>/clients/<default>,false,false"
    })
    void clientsShareAQuotaByThePartsOfItsOwner(String path, boolean withOtherId, boolean withOtherUser) {
        limit(path, 100);
        assertThat(of("alice", "").take(1_250)).isEqualTo(2_500);
        assertThat(of("alice", "other").delayMs() > 0).isEqualTo(withOtherId);
        assertThat(of("bob", "").delayMs() > 0).isEqualTo(withOtherUser);
    }

    @Test
    void debtEndsWithTimeOrWithAHigherLimitAndIdleTimeSavesOneBurst() {
        limit("users/alice", 100);
        of("alice", "a").take(1);
        scheduler.advance(1_000_000);
        assertThat(of("alice", "a").take(1_500)).isEqualTo(5_000);
        scheduler.advance(2_000);
        assertThat(of("alice", "a").delayMs()).isEqualTo(3_000);
        limit("users/alice", 200);
        assertThat(of("alice", "a").delayMs()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "1.5", "NaN", "much", ""})
    void anInvalidStoredLimitLeavesTheDefaultInForce(String text) {
        limit("users/<default>", 7);
        store("users/alice", Map.of("producer_byte_rate", text));
        assertThat(of("alice", "a").limit().perSecond()).isEqualTo(7);
    }

    @Test
    void inventedClientIdsNeitherGrowTheTableNorThrottleOtherUsers() {
        limit("users/<default>/clients/<default>", 100);
        of("mallory", "x".repeat(30_000)).take(2_000);
        assertThat(of("mallory", "y".repeat(30_000)).delayMs()).isPositive();
        for (int i = 0; i < TokenBuckets.MAX_BUCKETS + 100; i++) {
            of("mallory", "id" + i).take(1_000);
        }
        assertThat(quotas.buckets(QuotaType.PRODUCE).active()).hasSize(TokenBuckets.MAX_BUCKETS);
        assertThat(of("mallory", "new").delayMs()).isPositive();
        assertThat(of("alice", "new").delayMs()).isZero();

        scheduler.advance(10_000);
        of("bob", "new").take(1);
        assertThat(quotas.buckets(QuotaType.PRODUCE).active())
                .containsOnlyKeys(QuotaEntity.client("mallory", QuotaEntity.DEFAULT), QuotaEntity.client("bob", "new"));
    }

    /** The admission of the last of several connections. */
    private Admission connect(int count, String listener, String address) throws IOException {
        InetAddress peer = InetAddress.getByName(address);
        for (int i = 1; i < count; i++) {
            rates.admit(listener, peer);
        }
        return rates.admit(listener, peer);
    }

    @Test
    void aListenerPausesAboveItsOwnRateOrTheBrokersAndBrokersAreExempt() throws IOException {
        assertThat(connect(100, "BROKERS", "10.0.0.1")).isEqualTo(Admission.AT_ONCE);
        assertThat(connect(21, "B", "10.0.0.1")).isEqualTo(new Admission(true, 500));
        assertThat(connect(19, "A", "10.0.0.1")).isEqualTo(Admission.AT_ONCE);
        assertThat(connect(1, "A", "10.0.0.1")).isEqualTo(new Admission(true, 250));
        assertThat(connect(1, "BROKERS", "10.0.0.1")).isEqualTo(Admission.AT_ONCE);
    }

    @Test
    void anAddressAboveItsRateIsRefusedWithoutPausingOthers() throws IOException {
        store("ips/<default>", Map.of("connection_creation_rate", "2"));
        store("ips/0:0:0:0:0:0:0:1", Map.of("connection_creation_rate", "0"));
        assertThat(connect(1, "A", "::1")).isEqualTo(new Admission(false, 1_000));
        assertThat(connect(20, "A", "10.0.0.1")).isEqualTo(Admission.AT_ONCE);
        assertThat(connect(100, "A", "10.0.0.1")).isEqualTo(new Admission(false, 500));
        assertThat(connect(1, "A", "10.0.0.2")).isEqualTo(Admission.AT_ONCE);
        scheduler.advance(500);
        assertThat(connect(1, "A", "10.0.0.1")).isEqualTo(Admission.AT_ONCE);
    }
}
