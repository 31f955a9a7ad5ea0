package io.moldau.bench;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.CpuTime;
import io.moldau.process.Limits;
import io.moldau.process.SecuredListeners;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures what TLS 1.3 costs a broker: one producer writes records of 1 kB, one consumer reads them, Apache Kafka
 * 3.9.2 and Moldau in turn. Prints a line of tab-separated figures per round; the first rounds include the JIT
 * compiler.
 */
final class TlsCost {
    private static final String TOPIC = "encrypted";
    private static final int PARTITIONS = 3;
    private static final int RECORD_BYTES = 1_000;
    private static final int RECORDS = Integer.getInteger("moldau.records", 1_000_000);
    private static final int BATCH_BYTES = Integer.getInteger("moldau.batch.bytes", 16_384);

    private TlsCost() {}

    /** Arguments: how many rounds, then which broker (default: both). */
    public static void main(String[] args) throws Exception {
        int rounds = args.length == 0 ? 4 : Integer.parseInt(args[0]);
        System.out.println("broker\tround\tproduce_mb_s\tproduce_cpu_s_gb\tconsume_mb_s\tconsume_cpu_s_gb");
        for (BrokerKind kind : BrokerKind.values()) {
            if (args.length < 2 || kind.name().equalsIgnoreCase(args[1])) {
                measure(kind, rounds);
            }
        }
    }

    private static void measure(BrokerKind kind, int rounds) throws Exception {
        SecuredListeners listeners = new SecuredListeners();
        try (BrokerProcess broker = listeners
                        .configure(new BrokerProcess(kind, BrokerFixture.freshDirectory("TlsCost-" + kind)))
                        .with("authorizer.class.name", "")
                        .asInProduction()
                        .start();
                Admin admin = listeners.admin(broker)) {
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1)))
                    .all()
                    .get();
            Map<String, Object> client = listeners.client(broker, SecuredListeners.Listener.SSL, Map.of());
            client.putAll(Map.of(
                    "ssl.enabled.protocols", "TLSv1.3", "batch.size", BATCH_BYTES, "auto.offset.reset", "earliest"));
            try (var producer = new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer());
                    var consumer =
                            new KafkaConsumer<>(client, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                consumer.assign(IntStream.range(0, PARTITIONS)
                        .mapToObj(partition -> new TopicPartition(TOPIC, partition))
                        .toList());
                for (int round = 1; round <= rounds; round++) {
                    System.out.printf(
                            "%s\t%d\t%s\t%s%n",
                            kind.name().toLowerCase(Locale.ROOT),
                            round,
                            cost(broker, () -> write(producer)),
                            cost(broker, () -> read(consumer)));
                }
            }
        }
    }

    private static String cost(BrokerProcess broker, Runnable load) throws IOException {
        double gigabytes = (double) RECORDS * RECORD_BYTES / 1e9;
        double cpuBefore = CpuTime.secondsOf(List.of(broker.pid()));
        long startNs = System.nanoTime();
        load.run();
        return String.format(
                Locale.ROOT,
                "%.0f\t%.2f",
                gigabytes * 1e12 / (System.nanoTime() - startNs),
                (CpuTime.secondsOf(List.of(broker.pid())) - cpuBefore) / gigabytes);
    }

    private static void write(KafkaProducer<byte[], byte[]> producer) {
        byte[] value = new byte[RECORD_BYTES];
        for (int i = 0; i < RECORDS; i++) {
            Future<?> unused = producer.send(new ProducerRecord<>(TOPIC, value)); // the consumer misses what fails
        }
        producer.flush();
    }

    private static void read(KafkaConsumer<byte[], byte[]> consumer) {
        for (int read = 0; read < RECORDS; ) {
            int polled = consumer.poll(Limits.HANG).count();
            if (polled == 0) {
                throw new IllegalStateException("the topic has only " + read + " new records");
            }
            read += polled;
        }
    }
}
