package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.config.ConsumerConfig;
import io.moldau.config.ProducerConfig;
import io.moldau.consumer.Consumer;
import io.moldau.consumer.Consumers;
import io.moldau.consumer.Deserializers;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.producer.Producer;
import io.moldau.producer.ProducerRecord;
import io.moldau.producer.Producers;
import io.moldau.producer.Serializers;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** After the same session, Moldau's clients have the MBeans of kafka-clients, and count the same. */
class ClientMetricsIT {

    @RegisterExtension
    static final BrokerFixture BROKER = BrokerFixture.shared(BrokerKind.underTest());

    private static final String TOPIC = "client-metrics";
    private static final int RECORDS = 20;

    /** Attributes that Moldau's clients leave out, by what they are about. */
    private static final Pattern LEFT_OUT = Pattern.compile(String.join(
            "|",
            "CommitId|commit-id",
            // the thread that selects sockets
            "select-.*|io-.*|iotime-total|poll-idle-ratio-avg",
            // logins and transactions, which they do not have
            ".*authentication.*|txn-.*",
            // how long calls of the user's took
            ".*-time-ns-total|bufferpool-wait-(time-total|ratio)",
            // listeners, and single steps of a rebalance
            "partition-.*|rebalance-latency-.*|failed-rebalance-.*|last-(rebalance|heartbeat)-seconds-ago",
            "records-(lag|lead)-.*|preferred-read-replica"));

    private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();

    @Test
    void showWhatKafkasClientsShow() throws Exception {
        try (Admin admin = BROKER.admin()) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all().get();
        }
        Map<String, String> consumer = Map.of(
                "bootstrap.servers",
                BROKER.bootstrap(),
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                "false");
        try (var kafkaProducer = KafkaClients.at(BROKER.bootstrap())
                        .with("client.id", "kafka")
                        .producer();
                Producer<String, String> moldauProducer = Producers.open(
                        ProducerConfig.of(Map.of("bootstrap.servers", BROKER.bootstrap(), "client.id", "moldau")),
                        Serializers.string(),
                        Serializers.string());
                var kafkaConsumer = KafkaClients.of(with(consumer, "kafka")).consumer();
                Consumer<String, String> moldauConsumer = Consumers.open(
                        ConsumerConfig.of(with(consumer, "moldau")), Deserializers.string(), Deserializers.string())) {
            for (int i = 0; i < RECORDS; i++) {
                kafkaProducer
                        .send(new org.apache.kafka.clients.producer.ProducerRecord<>(TOPIC, "value"))
                        .get();
                moldauProducer.send(ProducerRecord.of(TOPIC, null, "value")).get();
            }
            kafkaConsumer.subscribe(List.of(TOPIC));
            moldauConsumer.subscribe(List.of(TOPIC));
            int[] read = {0, 0};
            await().atMost(Limits.HANG).until(() -> {
                read[0] += kafkaConsumer.poll(Duration.ofMillis(50)).count();
                read[1] += moldauConsumer.poll(Duration.ofMillis(50)).size();
                return read[0] == 2 * RECORDS && read[1] == 2 * RECORDS;
            });
            kafkaConsumer.commitSync();
            moldauConsumer.commitSync(Duration.ofMillis(Limits.HANG_MS));

            Map<String, Set<String>> ofKafka = beans("kafka");
            Map<String, Set<String>> ofMoldau = beans("moldau");
            assertThat(ofMoldau.keySet()).isEqualTo(ofKafka.keySet());
            ofKafka.forEach((name, attributes) ->
                    assertThat(ofMoldau.get(name)).as(name).containsAll(attributes));
            assertThat(counts("moldau")).isEqualTo(counts("kafka"));
            assertThat(moldauProducer.metrics().get("kafka.producer:type=producer-metrics,client-id=moldau"))
                    .containsEntry("record-send-total", (double) RECORDS);
            assertThat(moldauConsumer.metrics())
                    .containsKey("kafka.consumer:type=consumer-coordinator-metrics,client-id=moldau");
        }
        assertThat(beans("moldau")).isEmpty();
    }

    private static Map<String, String> with(Map<String, String> settings, String client) {
        Map<String, String> all = new TreeMap<>(settings);
        all.put("client.id", client);
        all.put("group.id", "client-metrics-" + client);
        return all;
    }

    /** The names of a client's MBeans, without its id, and those of their attributes that both should have. */
    private Map<String, Set<String>> beans(String client) throws JMException {
        Map<String, Set<String>> beans = new TreeMap<>();
        for (ObjectName name : server.queryNames(new ObjectName("kafka.*:*"), null)) {
            if (name.toString().matches(".*[,:](client-)?id=" + client + "(,.*)?") && !isOfOne(name.toString())) {
                Set<String> attributes = new TreeSet<>();
                Arrays.stream(server.getMBeanInfo(name).getAttributes())
                        .map(MBeanAttributeInfo::getName)
                        .filter(attribute -> !LEFT_OUT.matcher(attribute).matches())
                        .forEach(attributes::add);
                beans.put(name.toString().replace("id=" + client, "id="), attributes);
            }
        }
        return beans;
    }

    /** Kafka's count of MBeans, and its bootstrap servers, of which the clients choose one. */
    private static boolean isOfOne(String name) {
        return name.contains("kafka-metrics-count") || name.contains("node-id=node--");
    }

    private Map<String, Object> counts(String client) throws JMException {
        Map<String, Object> counts = new TreeMap<>();
        for (String read : List.of(
                "kafka.producer:type=producer-metrics,client-id=%s record-send-total",
                "kafka.producer:type=producer-metrics,client-id=%s record-error-total",
                "kafka.producer:type=producer-metrics,client-id=%s buffer-total-bytes",
                "kafka.producer:type=producer-metrics,client-id=%s records-per-request-avg",
                "kafka.producer:type=producer-metrics,client-id=%s batch-size-avg",
                "kafka.producer:type=producer-topic-metrics,client-id=%s,topic=client-metrics byte-total",
                "kafka.consumer:type=consumer-fetch-manager-metrics,client-id=%s records-consumed-total",
                "kafka.consumer:type=consumer-fetch-manager-metrics,client-id=%s records-lag-max",
                "kafka.consumer:type=consumer-fetch-manager-metrics,client-id=%s,topic=client-metrics,partition=0"
                        + " records-lag",
                "kafka.consumer:type=consumer-fetch-manager-metrics,client-id=%s,topic=client-metrics,partition=0"
                        + " records-lead",
                "kafka.consumer:type=consumer-coordinator-metrics,client-id=%s assigned-partitions",
                "kafka.consumer:type=consumer-coordinator-metrics,client-id=%s commit-total")) {
            String[] parts = read.split(" ", -1);
            counts.put(read, server.getAttribute(new ObjectName(parts[0].formatted(client)), parts[1]));
        }
        return counts;
    }
}
