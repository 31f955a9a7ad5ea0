package io.moldau.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.config.ReporterConfig;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The topic of Cruise Control's reporter, which a broker writes without its jar. */
@Tag("chaos")
class CruiseControlIT {

    private static final String TOPIC = "__CruiseControlMetrics";
    private static final String PREFIX = "cruise.control.metrics.";
    private static final Duration PATIENCE = Duration.ofMillis(Limits.HANG_MS);

    @Test
    void theTopicGetsEachTypeAndFollowsItsKeys() throws Exception {
        try (BrokerProcess broker = reporting()
                .with(PREFIX + "topic.auto.create", "true")
                .with(PREFIX + "topic.num.partitions", "2")
                .with(PREFIX + "topic.replication.factor", "1")
                .start()) {
            awaitTopic(broker, 2, "18000000");
            readAllTypes(broker);

            broker.stop();
            broker.with(PREFIX + "topic.num.partitions", "3")
                    .with(PREFIX + "topic.retention.ms", "7200000")
                    .start();

            awaitTopic(broker, 3, "7200000");
            assertThat(broker.output()).doesNotContain("alarm", "not a known key");
        }
    }

    @Test
    void anAlarmLastsWhileTheTopicIsMissing() throws Exception {
        try (BrokerProcess broker = reporting()
                        .with(PREFIX + "reporter.linger.ms", "0")
                        .with(PREFIX + "reporter.max.block.ms", "500")
                        .start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) {
            await().atMost(PATIENCE).until(() -> broker.output().contains("alarm cruise-control: "));

            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all().get();

            await().atMost(PATIENCE).until(() -> broker.output().contains("alarm cruise-control has ended"));
        }
    }

    private static BrokerProcess reporting() {
        return new BrokerProcess(BrokerKind.MOLDAU, BrokerFixture.freshDirectory("CruiseControlIT"))
                .with("metric.reporters", ReporterConfig.CRUISE_CONTROL)
                .with(PREFIX + "reporter.metrics.reporting.interval.ms", "500");
    }

    private static void awaitTopic(BrokerProcess broker, int partitions, String retentionMs) {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) {
            await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
                assertThat(admin.describeTopics(List.of(TOPIC))
                                .allTopicNames()
                                .get()
                                .values())
                        .allSatisfy(found -> assertThat(found.partitions()).hasSize(partitions));
                assertThat(admin.describeConfigs(List.of(topic)).all().get().values())
                        .allSatisfy(found ->
                                assertThat(found.get("retention.ms").value()).isEqualTo(retentionMs));
            });
        }
    }

    /** As in Kafka, replication is not counted for each topic, which would be the types 11 and 12. */
    private static void readAllTypes(BrokerProcess broker) {
        Set<Integer> missing =
                new TreeSet<>(IntStream.rangeClosed(0, 62).boxed().toList());
        missing.removeAll(Set.of(11, 12));
        try (var consumer = KafkaClients.at(broker.bootstrap())
                .with("auto.offset.reset", "earliest")
                .byteConsumer()) {
            consumer.assign(List.of(new TopicPartition(TOPIC, 0), new TopicPartition(TOPIC, 1)));
            await().atMost(PATIENCE).pollInSameThread().untilAsserted(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> {
                    assertThat(new String(record.key(), UTF_8)).isEqualTo(record.value()[0] == 1 ? TOPIC : "1");
                    assertThat(record.partition()).isEqualTo(Utils.toPositive(Utils.murmur2(record.key())) % 2);
                    missing.remove((int) record.value()[2]);
                });
                assertThat(missing).isEmpty();
            });
        }
    }
}
