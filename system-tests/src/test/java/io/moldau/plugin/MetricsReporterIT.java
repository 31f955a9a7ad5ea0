package io.moldau.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.plugins.RecordingReporter;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.process.MoldauCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A metrics reporter on Kafka and on Moldau. */
@Tag("chaos")
class MetricsReporterIT {

    private static final String KEY = "metric.reporters";
    private static final String REPORTER = RecordingReporter.class.getName();
    private static final Duration PATIENCE = Duration.ofMillis(Limits.HANG_MS);

    /** Kafka has these only with KRaft, or only while the consumer protocol or share groups are on. */
    private static final Predicate<String> NOT_WITH_ZOOKEEPER =
            line -> line.matches("\\S+ (consumer-|share-)?group-(count|rebalance).*");

    private record Seen(List<String> calls, List<String> answers, List<String> metrics) {}

    @Test
    void aReporterSeesWhatItSeesOnKafka() throws Exception {
        Seen kafka = run(BrokerKind.KAFKA);
        Seen moldau = run(BrokerKind.MOLDAU);

        assertThat(moldau.answers()).isEqualTo(kafka.answers());
        assertThat(moldau.calls()).isEqualTo(kafka.calls());
        assertThat(moldau.metrics().stream().filter(NOT_WITH_ZOOKEEPER.negate()))
                .hasSizeGreaterThan(50)
                .filteredOn(metric -> !kafka.metrics().contains(metric))
                .isEmpty();
    }

    private static Seen run(BrokerKind kind) throws Exception {
        try (BrokerProcess broker = broker(kind)
                        .with(KEY, REPORTER)
                        .with("recording.level", "low")
                        .with("num.partitions", "2")
                        .with("metrics.context.site", "north")
                        .start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) {
            awaitCalls(broker, "onUpdate", 1);
            produceUnderAQuota(broker, admin);
            List<String> answers = new ArrayList<>();
            answers.add(set(admin, "recording.level", "wrong"));
            answers.add(set(admin, KEY, REPORTER + ",com.example.Missing"));
            answers.add(set(admin, "recording.level", "high"));
            awaitCalls(broker, "reconfigure", 1);
            answers.add(set(admin, KEY, ""));
            awaitCalls(broker, "close", 1);
            answers.add(set(admin, KEY, REPORTER));
            awaitCalls(broker, "onUpdate", 2);
            broker.stop();
            return new Seen(OwnPlugins.calls(broker, "reporter"), answers, OwnPlugins.calls(broker, "metrics"));
        }
    }

    private static void produceUnderAQuota(BrokerProcess broker, Admin admin) throws Exception {
        admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "a client")),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6)))))
                .all()
                .get();
        try (var producer = KafkaClients.at(broker.bootstrap())
                .with("client.id", "a client")
                .producer()) {
            await().atMost(PATIENCE).until(() -> {
                producer.send(new ProducerRecord<>("t", "value")).get();
                return OwnPlugins.calls(broker, "metrics")
                        .contains("Produce byte-rate {user=, client-id=a client} true Double");
            });
        }
    }

    @Test
    void aBrokerWithoutPluginsTakesAReporterAtRunTime() throws Exception {
        try (BrokerProcess broker = broker(BrokerKind.MOLDAU).start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) {
            assertThat(set(admin, KEY, "com.example.Missing")).isEqualTo("InvalidRequestException");
            assertThat(set(admin, KEY, REPORTER)).isEqualTo("accepted");
            awaitCalls(broker, "init with metrics", 1);
        }
    }

    @Test
    void aMissingReporterRaisesAnAlarmAndStopsNothing() throws Exception {
        try (BrokerProcess broker = broker(BrokerKind.MOLDAU)
                        .with(KEY, "com.example.Missing," + REPORTER)
                        .start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) {
            awaitCalls(broker, "init with metrics", 1);
            await().atMost(PATIENCE).until(() -> broker.output().contains("alarm metrics-reporter"));

            assertThat(MoldauCommand.run(broker.bootstrap(), 1, "cluster", "health"))
                    .contains("metric.reporters=com.example.Missing");
            assertThat(set(admin, "log.retention.ms", "1000000")).isEqualTo("accepted");
        }
    }

    private static BrokerProcess broker(BrokerKind kind) {
        return new BrokerProcess(kind, BrokerFixture.freshDirectory("MetricsReporterIT")).withPlugins(OwnPlugins.jar());
    }

    private static void awaitCalls(BrokerProcess broker, String call, int times) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(OwnPlugins.calls(broker, "reporter"))
                        .filteredOn(line -> line.startsWith(call))
                        .hasSize(times));
    }

    private static String set(Admin admin, String key, String value) throws InterruptedException {
        try {
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.BROKER, "1"),
                            List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            return "accepted";
        } catch (ExecutionException e) {
            return String.valueOf(e.getCause()).replaceAll("^\\S*\\.(\\w+):(?s).*", "$1");
        }
    }
}
