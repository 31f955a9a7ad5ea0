package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.process.MoldauCommand;
import io.moldau.process.QueryGuide;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code moldau query} on clusters of processes. */
@Tag("chaos")
class QueriesIT {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    /** Metadata of version 1 for no topic, from the client id {@code legacy}. */
    private static final byte[] OLD_REQUEST =
            HexFormat.of().parseHex("00000014" + "0003" + "0001" + "00000001" + "00066c6567616379" + "00000000");

    private final List<String> outputs = new ArrayList<>();

    @Test
    void theQuestionsOfTheGuideHaveTheirAnswers() throws Exception {
        QueryGuide guide = QueryGuide.read();
        Iterator<String> questions = guide.queries().iterator();
        try (Cluster cluster = Cluster.start("QueriesIT", QueriesIT::replicateInternalTopics, 1, 2, 3);
                Socket legacy = new Socket(
                        InetAddress.getLoopbackAddress(), cluster.broker(2).port());
                var checkout = KafkaClients.at(cluster.bootstrap())
                        .with("transactional.id", "checkout")
                        .producer()) {
            prepare(cluster, checkout);
            legacy.getOutputStream().write(OLD_REQUEST);
            String first = cluster.broker(1).bootstrap();
            ask(first, questions.next(), 0, "SINCE\nbilling +orders +601 +\\S+Z\n$");
            ask(first, questions.next(), 0, "^TOPIC\nclicks\n$");
            ask(first, questions.next(), 0, "legacy +127.0.0.1 +unknown +Metadata +1 ");
            ask(first, questions.next(), 0, "(\n[123] +\\S+ +\\d+ +-?\\d+ +\\S+){3}");
            ask(first, questions.next(), 0, "\norders +3\\d{6} +604800000\nclicks +\\d+ +-1\n");
            ask(first, questions.next(), 0, "PERCENT\norders +0 +\\d+ +83\n$");
            ask(first, questions.next(), 0, "clicks +0 +0 +checkout +Ongoing");
            ask(first, questions.next(), 0, "(\n[123] +[1-9].*){3}");
            cluster.broker(3).kill9();
            ask(
                    first,
                    questions.next(),
                    1,
                    "\n3 +orders +3 +[1-9]\\d*\nmoldau: rows of broker 3 are missing: it is not live");
            ask(first, questions.next(), 0, "leader +orders +\\d +3 +[12]\n");

            Files.writeString(cluster.broker(1).directory().resolveSibling("sql.md"), guide.withOutputs(outputs));
        }
    }

    /** A producer that closes waits for its coordinator, which may have been on the killed broker. */
    private static void replicateInternalTopics(BrokerProcess broker) {
        broker.with("transaction.state.log.replication.factor", "3").with("offsets.topic.replication.factor", "3");
    }

    /** A skewed topic with a group that is behind, and a topic without a group that has an open transaction. */
    private static void prepare(Cluster cluster, KafkaProducer<String, String> producer) throws Exception {
        try (Admin admin = cluster.admin()) {
            admin.createTopics(List.of(
                            new NewTopic("orders", 3, (short) 3),
                            new NewTopic("clicks", 1, (short) 3).configs(Map.of("retention.ms", "-1"))))
                    .all()
                    .get();
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, "orders", 0, 1_000);
            send(producer, "orders", 1, 100);
            send(producer, "orders", 2, 100);
            producer.commitTransaction();
            admin.alterConsumerGroupOffsets("billing", Map.of(ORDERS, new OffsetAndMetadata(400)))
                    .all()
                    .get();
            producer.beginTransaction();
            send(producer, "clicks", 0, 50);
        }
    }

    private static void send(KafkaProducer<String, String> producer, String topic, int partition, int count) {
        for (int i = 0; i < count; i++) {
            var unused = producer.send(new ProducerRecord<>(topic, partition, null, "x".repeat(1_000)));
        }
        producer.flush();
    }

    @Test
    void aKafkaBrokerIsNamedAsMissingAndTheWorkerEndsWithItsBroker() {
        try (Cluster cluster =
                Cluster.start("QueriesIT-mixed", broker -> broker.with("zookeeper.session.timeout.ms", "6000"), 1)) {
            String kafka = cluster.add(BrokerKind.KAFKA, 2, broker -> {}).bootstrap();
            ask(kafka, "select count(*) n from brokers", 0, "^N\n2\n$");
            ask(kafka, "select broker from log_dirs", 1, "^BROKER\n1\n.*broker 2 .* Apache Kafka");

            ProcessHandle worker = ProcessHandle.of(cluster.broker(1).pid())
                    .orElseThrow()
                    .children()
                    .findFirst()
                    .orElseThrow();
            cluster.broker(1).kill9();
            Awaitility.await()
                    .atMost(Limits.HANG)
                    .until(() -> worker.info().command().isEmpty());
            ask(kafka, "select 1", 1, "no broker of this cluster answers queries");
        }
    }

    private void ask(String bootstrap, String sql, int status, String expected) {
        Awaitility.await()
                .atMost(Limits.HANG)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    String output = MoldauCommand.run(bootstrap, status, "query", sql);
                    assertThat(output).as(sql).containsPattern(expected);
                    outputs.add(output);
                });
    }
}
