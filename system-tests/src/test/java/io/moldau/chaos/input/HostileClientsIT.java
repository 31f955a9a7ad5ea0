package io.moldau.chaos.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.JavaProcess;
import io.moldau.process.ResidentMemory;
import io.moldau.protocol.runtime.TestSeed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.VoidSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Fifty clients send requests with harmful values for {@code -Dmoldau.hostile.minutes}. The broker keeps running with a
 * small heap and the shipped JVM options, and from the first of these requests on the latency of a correct producer
 * stays below three times its usual value.
 */
@Tag("chaos")
@Tag("timed")
class HostileClientsIT {

    private static final long SEED = TestSeed.get();
    private static final Duration UNDISTURBED = Duration.ofSeconds(20);
    private static final Duration HOSTILE = Duration.ofMinutes(Long.getLong("moldau.hostile.minutes", 1));

    private static final String TOPIC = "correct";
    private static final long HEAP_LIMIT_BYTES = 200L << 20;

    @RegisterExtension
    static final BrokerFixture BROKER = BrokerFixture.underTest(
            broker -> broker.withJvmOptions("@../config/jvm.options", "-Xmx256m", "-XX:+ExitOnOutOfMemoryError")
                    .with("listeners", "PLAINTEXT://" + broker.bootstrap() + ",BROKERS://127.0.0.1:0")
                    .with("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,BROKERS:PLAINTEXT")
                    .with("inter.broker.listener.name", "BROKERS"));

    @Test
    void aCorrectProducerKeepsItsLatency() throws Exception {
        try (Admin admin = BROKER.admin()) {
            // Hostile clients may change the defaults of all topics, so this topic has explicit settings.
            Map<String, String> topicSettings = Map.of(
                    "min.insync.replicas", "1", "max.message.bytes", "1048588", "message.timestamp.type", "CreateTime");
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1).configs(topicSettings)))
                    .all()
                    .get();
        }
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", BROKER.bootstrap(), "acks", "all"),
                new VoidSerializer(),
                new ByteArraySerializer())) {
            latencies(producer, UNDISTURBED); // warms both sides up
            long undisturbedNs = percentile(latencies(producer, UNDISTURBED), 99);
            try (JavaProcess hostile = HostileClients.start(BROKER.broker(), SEED)) {
                long besideNs = percentile(latencies(producer, HOSTILE), 99);
                long heapBytes = LiveHeap.bytes(BROKER.broker().pid());
                System.out.printf(
                        "HostileClientsIT: %d hostile requests in %s; p99 of a correct producer"
                                + " %.1f ms, before %.1f ms; live heap %d MB, resident %d MB%n",
                        HostileClients.sent(hostile),
                        HOSTILE,
                        besideNs / 1e6,
                        undisturbedNs / 1e6,
                        heapBytes >> 20,
                        ResidentMemory.bytes(BROKER.broker().pid()) >> 20);
                assertThat(hostile.isAlive()).as(hostile::tail).isTrue();
                assertThat(HostileClients.sent(hostile)).isPositive();
                assertThat(BROKER.broker().isAlive()).isTrue();
                assertThat(heapBytes).isLessThan(HEAP_LIMIT_BYTES);
                assertThat(besideNs).as("p99 beside hostile clients").isLessThan(3 * undisturbedNs);
            }
        }
    }

    /** Sends one record at a time, and returns the time from each send to its acknowledgement in nanoseconds. */
    private static List<Long> latencies(KafkaProducer<Void, byte[]> producer, Duration length) throws Exception {
        List<Long> latencies = new ArrayList<>();
        long endNs = System.nanoTime() + length.toNanos();
        while (System.nanoTime() < endNs) {
            long startNs = System.nanoTime();
            producer.send(new ProducerRecord<>(TOPIC, 0, null, new byte[100])).get();
            latencies.add(System.nanoTime() - startNs);
            Thread.sleep(5);
        }
        return latencies;
    }

    private static long percentile(List<Long> latencies, int percent) {
        List<Long> sorted = latencies.stream().sorted().toList();
        return sorted.get((int) ((sorted.size() - 1L) * percent / 100));
    }
}
