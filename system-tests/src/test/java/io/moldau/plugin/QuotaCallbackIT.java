package io.moldau.plugin;

import static io.moldau.process.AccessRules.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.plugins.TeamQuotas;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.ClassPaths;
import io.moldau.process.KafkaClients;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Quota callbacks throttle on Moldau as on Kafka. */
@Tag("chaos")
class QuotaCallbackIT {

    private static final String KEY = "client.quota.callback.class";
    private static final String STRIMZI = "client.quota.callback.static.";

    @Test
    void bothBrokersTellTheCallbackTheSameAndATeamSharesItsQuota() throws Exception {
        assertThat(session(BrokerKind.MOLDAU)).containsExactlyInAnyOrderElementsOf(session(BrokerKind.KAFKA));
    }

    private static List<String> session(BrokerKind kind) throws Exception {
        try (BrokerProcess broker = broker(kind)
                .withPlugins(OwnPlugins.jar())
                .with(KEY, TeamQuotas.class.getName())
                .start()) {
            createTopic(broker);
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) {
                limit(admin, Collections.singletonMap("client-id", null));
                limit(admin, Map.of("user", "CN=a b", "client-id", "c/d"));
                limit(admin, Map.of("user", "red"));
            }
            eventually(() -> assertThat(OwnPlugins.calls(broker, "quotas"))
                    .anyMatch(call -> call.startsWith("remove CONTROLLER_MUTATION user red")));
            assertThat(throttleMs(broker, "red-member1", 200_000)).isPositive();
            assertThat(throttleMs(broker, "red-member2", 10)).isPositive();
            assertThat(throttleMs(broker, "blue-member1", 200_000)).isZero();
            broker.stop();
            broker.assertNoDefect();
            return OwnPlugins.calls(broker, "quotas");
        }
    }

    @Test
    void strimzisPluginLimitsAllProducersTogether() throws Exception {
        try (BrokerProcess broker = strimzi().with(STRIMZI + "produce", "1000").start()) {
            createTopic(broker);
            assertThat(throttleMs(broker, "one", 200_000)).isPositive();
            assertThat(throttleMs(broker, "other", 10)).isPositive();
        }
    }

    @Test
    void strimzisPluginStopsProducersWhenADiskIsShort() throws Exception {
        try (BrokerProcess broker = strimzi()) {
            broker.with(STRIMZI + "produce", "1000000000")
                    .with(STRIMZI + "storage.per.volume.limit.min.available.bytes", Long.toString(1L << 60))
                    .with(STRIMZI + "storage.check-interval", "4")
                    .start();
            createTopic(broker);
            eventually(() -> assertThat(throttleMs(broker, "one", 1_000)).isPositive());
        }
    }

    private static BrokerProcess broker(BrokerKind kind) {
        return new BrokerProcess(kind, BrokerFixture.freshDirectory("QuotaCallbackIT"));
    }

    private static BrokerProcess strimzi() {
        BrokerProcess broker = broker(BrokerKind.underTest());
        return broker.with(STRIMZI + "kafka.admin.bootstrap.servers", broker.bootstrap())
                .withPlugins(ClassPaths.plugin("quotas"))
                .with(KEY, "io.strimzi.kafka.quotas.StaticQuotaCallback")
                .with(STRIMZI + "storage.check-interval", "0");
    }

    private static void createTopic(BrokerProcess broker) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
        }
    }

    private static void limit(Admin admin, Map<String, String> entity) throws Exception {
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(entity),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1_000.0)))))
                .all()
                .get();
    }

    /** The delay that a new producer is told after one record. */
    private static double throttleMs(BrokerProcess broker, String clientId, int bytes) throws Exception {
        try (var producer =
                KafkaClients.at(broker.bootstrap()).with("client.id", clientId).byteProducer()) {
            producer.send(new ProducerRecord<>("t", new byte[bytes])).get();
            return producer.metrics().values().stream()
                    .filter(metric -> metric.metricName().name().equals("produce-throttle-time-max"))
                    .mapToDouble(metric -> (Double) metric.metricValue())
                    .sum();
        }
    }
}
