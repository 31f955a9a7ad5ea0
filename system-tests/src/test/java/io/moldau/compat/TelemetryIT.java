package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.process.MoldauCommand;
import io.moldau.process.Ports;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What Kafka's producer pushes appears in /metrics and in SQL. */
class TelemetryIT {

    private static final String SENT = "org.apache.kafka.producer.topic.record.send.total";
    private static final int HTTP_PORT = Ports.free();

    @RegisterExtension
    static final BrokerFixture BROKER = BrokerFixture.of(
            BrokerKind.MOLDAU,
            broker -> broker.with("moldau.telemetry.enable", "true")
                    .with("moldau.http.port", Integer.toString(HTTP_PORT)));

    @Test
    void aCounterOfAProducerIsItsTotal() throws Exception {
        MoldauCommand.run(
                BROKER.bootstrap(),
                0,
                "config",
                "set",
                "--subscription=s",
                "metrics=" + SENT,
                "interval.ms=100",
                "match=client_id=app");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", BROKER.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
        }
        try (var producer =
                KafkaClients.at(BROKER.bootstrap()).with("client.id", "app").producer()) {
            for (int sent = 1; sent <= 2; sent++) {
                producer.send(new ProducerRecord<>("t", "value")).get();
                String sample =
                        "moldau_client_counter_total{metric=\"%s\",client_id=\"app\",client_instance_id=\"%s\",label_topic=\"t\"} %d.0"
                                .formatted(SENT, producer.clientInstanceId(Duration.ofMinutes(1)), sent);
                Awaitility.await()
                        .atMost(Limits.HANG)
                        .untilAsserted(
                                () -> assertThat(PrometheusText.fetch(HTTP_PORT).lines())
                                        .contains(sample));
            }
        }

        assertThat(MoldauCommand.run(
                        BROKER.bootstrap(), 0, "query", "select client_id, topic, value from client_metrics"))
                .containsPattern("app +t +2");
    }
}
