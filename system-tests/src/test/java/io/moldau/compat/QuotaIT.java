package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Apache's producer and consumer, as fast as they can, converge to their quotas on Moldau as on Kafka, and lose no
 * record. The broker's append times measure the producers, because one with {@code acks=0} cannot measure itself.
 */
@Tag("chaos")
@Tag("timed")
class QuotaIT {

    private static final int BYTES_PER_SECOND = 500_000;
    private static final int RECORD_BYTES = 5_000;
    private static final int RECORDS_PER_SECOND = BYTES_PER_SECOND / RECORD_BYTES;

    /** Not measured: the burst of an idle client, and some more. */
    private static final int FIRST_RECORDS = 8 * RECORDS_PER_SECOND;

    private static final int RECORDS = FIRST_RECORDS + 25 * RECORDS_PER_SECOND;

    @RegisterExtension
    static final BrokerFixture MOLDAU =
            BrokerFixture.of(BrokerKind.MOLDAU, broker -> broker.with("quota.window.num", "4"));

    @RegisterExtension
    static final BrokerFixture KAFKA =
            BrokerFixture.of(BrokerKind.KAFKA, broker -> broker.with("quota.window.num", "4"));

    private final ExecutorService clients = Executors.newCachedThreadPool();

    /** @param name of the topic, and the id of both clients */
    private record Load(String name, String quota, String acks) {}

    @AfterEach
    void stop() {
        clients.shutdownNow();
    }

    @Test
    void ratesConvergeToTheQuota() throws Exception {
        Map<String, Future<Double>> measuring = new TreeMap<>();
        for (BrokerFixture broker : List.of(MOLDAU, KAFKA)) {
            for (Load load : List.of(
                    new Load("produce", "producer_byte_rate", "all"),
                    new Load("produce-acks-0", "producer_byte_rate", "0"),
                    new Load("fetch", "consumer_byte_rate", "all"))) {
                measuring.put(
                        broker.broker().kind().name() + " " + load.name(),
                        clients.submit(() -> shareOfQuota(broker.bootstrap(), load)));
            }
        }
        Map<String, Double> shares = new TreeMap<>();
        for (Map.Entry<String, Future<Double>> each : measuring.entrySet()) {
            shares.put(each.getKey(), each.getValue().get(Limits.HANG.toMillis(), TimeUnit.MILLISECONDS));
        }
        System.out.println("QuotaIT: rate / quota: " + shares);
        // Kafka's rate swings with its samples.
        shares.forEach((name, share) ->
                assertThat(Math.abs(share - 1)).as(name).isLessThan(name.startsWith("KAFKA") ? 0.35 : 0.1));
    }

    private double shareOfQuota(String bootstrap, Load load) throws Exception {
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", bootstrap))) {
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                            new ClientQuotaEntity(Map.of("client-id", load.name())),
                            List.of(new ClientQuotaAlteration.Op(load.quota(), (double) BYTES_PER_SECOND)))))
                    .all()
                    .get();
            admin.createTopics(List.of(new NewTopic(load.name(), 1, (short) 1)
                            .configs(Map.of("message.timestamp.type", "LogAppendTime"))))
                    .all()
                    .get();
        }
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                bootstrap,
                "client.id",
                load.name(),
                "acks",
                load.acks(),
                "auto.offset.reset",
                "earliest",
                // The part of a batch that ends a response counts, too, so a response holds 20 whole ones.
                "batch.size",
                0,
                "max.partition.fetch.bytes",
                102_000);
        try (var producer = KafkaClients.of(settings).byteProducer();
                var consumer = KafkaClients.of(settings).byteConsumer()) {
            TopicPartition partition = new TopicPartition(load.name(), 0);
            consumer.assign(List.of(partition));
            assertThat(consumer.position(partition, Limits.HANG)).isZero();
            Future<Double> share =
                    clients.submit(() -> read(consumer, load.quota().equals("producer_byte_rate")));
            for (int i = 0; i < RECORDS; i++) {
                var unused = producer.send(new ProducerRecord<>(
                        load.name(), ByteBuffer.allocate(RECORD_BYTES).putInt(i).array()));
            }
            return share.get();
        }
    }

    private static double read(KafkaConsumer<byte[], byte[]> consumer, boolean byAppendTime) {
        long startMs = 0;
        long lastMs = 0;
        int next = 0;
        while (next < RECORDS) {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Limits.HANG)) {
                assertThat(ByteBuffer.wrap(record.value()).getInt()).isEqualTo(next);
                lastMs = byAppendTime ? record.timestamp() : System.currentTimeMillis();
                if (++next == FIRST_RECORDS) {
                    startMs = lastMs;
                }
            }
        }
        return (RECORDS - FIRST_RECORDS) * 1e3 / (lastMs - startMs) / RECORDS_PER_SECOND;
    }
}
