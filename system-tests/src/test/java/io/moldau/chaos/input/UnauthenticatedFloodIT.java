package io.moldau.chaos.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.KafkaClients;
import io.moldau.process.ResidentMemory;
import io.moldau.process.SecuredListeners;
import io.moldau.process.SecuredListeners.Listener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * 10,000 connections that never authenticate, against a broker with 128 MB of heap: its heap stays bounded, a client
 * that is connected hardly notices, and a new one gets in.
 */
@Tag("chaos")
@Tag("timed")
class UnauthenticatedFloodIT {
    private static final int CONNECTIONS = 10_000;
    private static final int CONNECTIONS_PER_SECOND = Integer.getInteger("moldau.connections.per.second", 500);
    private static final int MAX_FRAME_BYTES = 524_288;
    private static final long LIVE_HEAP_LIMIT_BYTES = 80L << 20;
    private static final long PAUSE_NS = 2_000_000;
    private static final String TOPIC = "correct-client";

    /** The p99 of an idle machine drifts by more than the limit, so the median of several pairs is judged. */
    private static final int PAIRS = 5;

    /** The p99 during a flood, and in the quiet time that follows it. */
    private record Pair(double floodedMs, double quietMs) {}

    /** What a connection sends before it falls silent. */
    private record Attack(Listener listener, ByteBuffer bytes) {
        Attack(Listener listener, Frames bytes) {
            this(listener, ByteBuffer.wrap(bytes.unsized()));
        }
    }

    private final SecuredListeners listeners = new SecuredListeners();
    private final BrokerProcess broker = listeners
            .configure(new BrokerProcess(BrokerKind.MOLDAU, BrokerFixture.freshDirectory("UnauthenticatedFlood")))
            .withJvmOptions("-Xmx128m", "-XX:+ExitOnOutOfMemoryError")
            .with("moldau.authentication.timeout.ms", "10000")
            .start();
    private final List<SocketChannel> flood = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        broker.close();
        closeFlood();
    }

    private void closeFlood() throws IOException {
        for (SocketChannel connection : flood) {
            connection.close();
        }
        flood.clear();
    }

    private static List<Attack> attacks() throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        hello.flip();
        // CVE-2026-111115: the header of ApiVersions 3 claims two million tagged fields.
        byte[] tags = Frames.empty()
                .int16(18)
                .int16(3)
                .int32(0)
                .int16(-1)
                .raw(new byte[] {-1, -1, 127})
                .raw(new byte[10_000])
                .sized();
        return List.of(
                new Attack(Listener.SASL_SSL, Frames.empty()),
                new Attack(Listener.SASL_SSL, hello),
                new Attack(Listener.SASL_SSL, hello.slice(0, 20)),
                new Attack(Listener.SASL_PLAINTEXT, Frames.empty().int32(100 << 20)), // CVE-2022-34917
                new Attack(
                        Listener.SASL_PLAINTEXT,
                        Frames.empty().int32(MAX_FRAME_BYTES).raw(new byte[MAX_FRAME_BYTES / 2])),
                new Attack(Listener.SASL_PLAINTEXT, Frames.empty().int32(16_000).raw(new byte[8_000])),
                new Attack(Listener.SASL_PLAINTEXT, ByteBuffer.wrap(tags)));
    }

    @Test
    void theHeapStaysBoundedAndOtherClientsAreServed() throws Exception {
        try (Admin admin = listeners.admin(broker)) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all().get();
        }
        try (var connected = producer()) {
            for (int i = 0; i < 2; i++) {
                p99Ms(connected, flood(CONNECTIONS)); // compiles the code of both
            }
            List<Pair> pairs = new ArrayList<>();
            for (int i = 0; i < PAIRS; i++) {
                double floodedMs = p99Ms(connected, flood(CONNECTIONS));
                // Second, as the compilers would make it look worse.
                double quietMs = p99Ms(connected, quiet());
                pairs.add(new Pair(floodedMs, quietMs));
            }
            System.out.println("UnauthenticatedFloodIT: " + pairs);
            pairs.sort(Comparator.comparingDouble(pair -> pair.floodedMs() / pair.quietMs()));
            Pair median = pairs.get(PAIRS / 2);

            Future<?> more = flood(CONNECTIONS / 4);
            try (var late = producer()) {
                late.send(new ProducerRecord<>(TOPIC, "late")).get();
            }
            assertThat(more).as("the flood when a new client has written").isNotDone();
            long heapBytes = LiveHeap.bytes(broker.pid());
            more.get();

            System.out.printf(
                    "UnauthenticatedFloodIT: %d connections, %d a second: live heap %d MB, resident %d MB, p99 %.2f ms, without them %.2f ms%n",
                    CONNECTIONS,
                    CONNECTIONS_PER_SECOND,
                    heapBytes >> 20,
                    ResidentMemory.bytes(broker.pid()) >> 20,
                    median.floodedMs(),
                    median.quietMs());
            assertThat(heapBytes).isLessThan(LIVE_HEAP_LIMIT_BYTES);
            assertThat(median.floodedMs()).isLessThan(2 * median.quietMs());
        }
    }

    private KafkaProducer<String, String> producer() {
        return KafkaClients.of(listeners.client(
                        broker, Listener.SASL_SSL, SecuredListeners.login("PLAIN", SecuredListeners.ADMIN)))
                .producer();
    }

    /** Ends the flood, and lasts as long as one. */
    private Future<?> quiet() throws IOException {
        closeFlood();
        return new CompletableFuture<>()
                .completeOnTimeout(true, CONNECTIONS / CONNECTIONS_PER_SECOND, TimeUnit.SECONDS);
    }

    private static double p99Ms(KafkaProducer<String, String> producer, Future<?> until) throws Exception {
        List<Long> latenciesNs = new ArrayList<>();
        while (!until.isDone()) {
            long startNs = System.nanoTime();
            producer.send(new ProducerRecord<>(TOPIC, "record")).get();
            latenciesNs.add(System.nanoTime() - startNs);
            LockSupport.parkNanos(PAUSE_NS);
        }
        until.get();
        Collections.sort(latenciesNs);
        return latenciesNs.get(latenciesNs.size() * 99 / 100) / 1e6;
    }

    /**
     * Opens connections from another address than that of the correct clients, and trickles bytes into earlier ones.
     */
    private Future<?> flood(int connections) throws Exception {
        closeFlood();
        List<Attack> attacks = attacks();
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            long startNs = System.nanoTime();
            for (int i = 0; i < connections; i++) {
                Attack attack = attacks.get(i % attacks.size());
                SocketChannel connection = SocketChannel.open().bind(new InetSocketAddress("127.0.0.2", 0));
                flood.add(connection);
                connection.connect(new InetSocketAddress(
                        InetAddress.getLoopbackAddress(), listeners.port(broker, attack.listener())));
                connection.configureBlocking(false);
                send(connection, attack.bytes().duplicate());
                send(flood.get(Math.max(0, flood.size() - CONNECTIONS_PER_SECOND)), ByteBuffer.allocate(1));
                LockSupport.parkNanos(startNs + i * 1_000_000_000L / CONNECTIONS_PER_SECOND - System.nanoTime());
            }
            return true;
        });
        new Thread(task, "flood").start();
        return task;
    }

    private static void send(SocketChannel connection, ByteBuffer bytes) throws IOException {
        try {
            connection.write(bytes);
        } catch (IOException closedByTheBroker) {
            connection.close();
        }
    }
}
