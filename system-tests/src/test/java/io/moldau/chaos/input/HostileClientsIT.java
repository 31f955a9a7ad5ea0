package io.moldau.chaos.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.bench.ResidentMemory;
import io.moldau.process.BrokerFixture;
import io.moldau.protocol.runtime.TestSeed;
import io.moldau.protocol.runtime.system.BackgroundThreads;
import io.moldau.protocol.runtime.system.NettyLoopGroup;
import io.moldau.protocol.transport.Transport;
import io.moldau.protocol.transport.netty.NettyTransport;
import io.moldau.sim.hostile.HostileClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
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
 * small heap, and the latency of a correct producer stays below three times its usual value.
 */
@Tag("chaos")
@Tag("timed")
class HostileClientsIT {

    private static final long SEED = TestSeed.get();
    private static final Duration UNDISTURBED = Duration.ofSeconds(20);
    private static final Duration HOSTILE = Duration.ofMinutes(Long.getLong("moldau.hostile.minutes", 1));

    /** The first hostile requests make both JVMs compile every API, which takes one of two cores. */
    private static final Duration COMPILING = Duration.ofMinutes(1);

    private static final int CLIENTS = 50;

    /**
     * Each client's mean pause after a response, with five requests in flight: a thousand requests per second from all
     * clients.
     */
    private static final int PAUSE_MS = 250;

    private static final String TOPIC = "correct";
    private static final long HEAP_LIMIT_BYTES = 200L << 20;

    @RegisterExtension
    static final BrokerFixture BROKER =
            BrokerFixture.underTest(broker -> broker.withJvmOptions("-Xmx256m", "-XX:+ExitOnOutOfMemoryError")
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
        AtomicReference<Throwable> fault = new AtomicReference<>();
        NettyLoopGroup loops = new NettyLoopGroup("hostile", 1, (where, defect) -> fault.set(defect));
        BackgroundThreads resolver = new BackgroundThreads("resolver", 1, CLIENTS);
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", BROKER.bootstrap(), "acks", "all"),
                new VoidSerializer(),
                new ByteArraySerializer())) {
            latencies(producer, UNDISTURBED); // warms both sides up
            long undisturbedNs = percentile(latencies(producer, UNDISTURBED), 99);
            Transport transport = new NettyTransport(loops, resolver);
            List<HostileClient> clients = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(new HostileClient(
                                "127.0.0.1",
                                BROKER.broker().port(),
                                loops.loops().get(0),
                                transport,
                                new Random(SEED + i))
                        .pausing(PAUSE_MS)
                        .start());
            }
            long coldNs = percentile(latencies(producer, COMPILING), 99);
            long besideNs = percentile(latencies(producer, HOSTILE), 99);
            long heapBytes = LiveHeap.bytes(BROKER.broker().pid());
            loops.close(); // from here on this thread may read the clients' counts
            System.out.printf(
                    "HostileClientsIT: %d hostile requests in %s; p99 of a correct producer"
                            + " %.1f ms, before %.1f, cold %.1f; live heap %d MB, resident %d MB%n",
                    clients.stream().mapToLong(HostileClient::sent).sum(),
                    COMPILING.plus(HOSTILE),
                    besideNs / 1e6,
                    undisturbedNs / 1e6,
                    coldNs / 1e6,
                    heapBytes >> 20,
                    ResidentMemory.bytes(BROKER.broker().pid()) >> 20);
            assertThat(fault.get()).isNull();
            assertThat(BROKER.broker().isAlive()).isTrue();
            assertThat(heapBytes).isLessThan(HEAP_LIMIT_BYTES);
            assertThat(besideNs).as("p99 beside hostile clients").isLessThan(3 * undisturbedNs);
        } finally {
            loops.close();
            resolver.close();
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
