package io.moldau.chaos.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.ResidentMemory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.SimpleRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Bad input that takes many frames, many connections or much time, against a broker with 128 MB of heap. */
@Tag("chaos")
@Tag("timed")
class FloodIT {

    private static final int MAX_FRAME_BYTES = 4 << 20;
    private static final String TOPIC = "flooded";
    private static final long RESIDENT_LIMIT_BYTES = 400L << 20;

    @RegisterExtension
    static final BrokerFixture BROKER = BrokerFixture.underTest(broker -> broker.withJvmOptions(
                    broker.kind() == BrokerKind.KAFKA ? "-Xmx3g" : "-Xmx128m", "-XX:+ExitOnOutOfMemoryError")
            .with("log.cleaner.dedupe.buffer.size", "4194304")
            .with("connections.max.idle.ms", "5000")
            .with("socket.request.max.bytes", Integer.toString(MAX_FRAME_BYTES)));

    private static CorrectClient correctClient;

    @BeforeAll
    static void startWitness() throws Exception {
        try (Admin admin = BROKER.admin()) {
            NewTopic large = new NewTopic(TOPIC, 1, (short) 1).configs(Map.of("max.message.bytes", "8000000"));
            admin.createTopics(List.of(new NewTopic("correct-client", 1, (short) 1), large))
                    .all()
                    .get();
        }
        correctClient = CorrectClient.start(BROKER.bootstrap(), "correct-client", Duration.ofSeconds(5));
    }

    @AfterAll
    static void otherClientsAreNotAffected() throws Exception {
        assertThat(correctClient.finish()).isPositive();
        assertThat(BROKER.broker().isAlive()).isTrue();
        assertThat(BROKER.broker().output()).doesNotContain("OutOfMemoryError");
        if (BROKER.broker().kind() == BrokerKind.MOLDAU) {
            assertThat(ResidentMemory.bytes(BROKER.broker().pid()))
                    .as("resident memory")
                    .isLessThan(RESIDENT_LIMIT_BYTES);
        }
    }

    @Test
    void aFrameOfExactlyTheLimitIsServed() throws Exception {
        int similar = MAX_FRAME_BYTES - 1_000; // so close that every length takes as many bytes
        int overhead = produce(similar).length - similar;
        byte[] wire = produce(MAX_FRAME_BYTES + 4 - overhead);
        assertThat(wire.length).isEqualTo(MAX_FRAME_BYTES + 4);
        assertThat(BadInput.of("frame size", "exactly the limit", ApiKeys.PRODUCE, 9, wire)
                        .outcome(BROKER.broker().port()))
                .isEqualTo(BadInput.NONE);
    }

    @Test
    void tenThousandRequestsAtOnceAreAnsweredInOrder() throws Exception {
        int requests = 10_000;
        Frames pipeline = Frames.empty();
        for (int i = 0; i < requests; i++) {
            pipeline.raw(Frames.empty().int16(18).int16(0).int32(i).int16(-1).sized());
        }
        try (RawConnection connection = new RawConnection(BROKER.broker().port())) {
            Thread writer = new Thread(() -> {
                try {
                    connection.send(pipeline.unsized());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            writer.start();
            for (int i = 0; i < requests; i++) {
                ByteBuffer response = connection.read();
                if (response == null) {
                    throw new AssertionError("closed before response " + i);
                }
                assertThat(response.getInt(0)).as("correlation id").isEqualTo(i);
            }
            writer.join();
        }
    }

    /** The broker stops reading from a client that does not read responses, so the client's writes block. */
    @Test
    void aClientThatDoesNotReadIsThrottled() throws Exception {
        long limitBytes = 256L << 20;
        ByteBuffer request =
                ByteBuffer.wrap(Frames.header(ApiKeys.METADATA, 1).int32(-1).sized());
        try (SocketChannel channel = SocketChannel.open()) {
            channel.setOption(StandardSocketOptions.SO_RCVBUF, 4_096);
            channel.connect(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), BROKER.broker().port()));
            channel.configureBlocking(false);
            long written = 0;
            long lastProgress = System.nanoTime();
            while (System.nanoTime() - lastProgress < Duration.ofSeconds(2).toNanos()) {
                if (!request.hasRemaining()) {
                    request.rewind();
                }
                int count = channel.write(request);
                written += count;
                assertThat(written).as("bytes written without reading").isLessThan(limitBytes);
                if (count > 0) {
                    lastProgress = System.nanoTime();
                } else {
                    Thread.onSpinWait();
                }
            }
        }
    }

    @Test
    void aThousandUnfinishedFramesTakeLittleMemory() throws Exception {
        assumeThat(BROKER.broker().kind())
                .as("Apache Kafka allocates memory for all frames and dies")
                .isEqualTo(BrokerKind.MOLDAU);
        List<RawConnection> connections = new ArrayList<>();
        try {
            for (int i = 0; i < 1_000; i++) {
                RawConnection connection = new RawConnection(BROKER.broker().port());
                connections.add(connection.send(
                        Frames.empty().int32(MAX_FRAME_BYTES).int16(0).int16(9).unsized()));
            }
            assertThat(BadInput.of(
                                    "unfinished frame",
                                    "a correct request besides them",
                                    ApiKeys.METADATA,
                                    1,
                                    Frames.header(ApiKeys.METADATA, 1).int32(0).sized())
                            .outcome(BROKER.broker().port()))
                    .isEqualTo(BadInput.NONE);
        } finally {
            for (RawConnection connection : connections) {
                connection.close();
            }
        }
    }

    @Test
    void theBrokerClosesAConnectionWithAnUnfinishedFrameAfterTheIdleLimit() throws Exception {
        try (RawConnection connection = new RawConnection(BROKER.broker().port())) {
            connection.send(Frames.empty().int32(100).int16(3).unsized());
            Awaitility.await("the broker closes").atMost(Duration.ofSeconds(40)).until(() -> connection.read() == null);
        }
    }

    /** Many fetches with a huge minimum size and wait time, over many connections. */
    @Test
    void aFloodOfParkedFetchesDoesNotEndTheBroker() throws Exception {
        BadInput waiting = FetchCases.all(TOPIC).stream()
                .filter(input -> input.name().startsWith("an endless wait"))
                .findFirst()
                .orElseThrow();
        List<RawConnection> connections = new ArrayList<>();
        try {
            for (int i = 0; i < 300; i++) {
                RawConnection connection = new RawConnection(BROKER.broker().port());
                connections.add(connection);
                for (int pipelined = 0; pipelined < 10; pipelined++) {
                    connection.send(Frames.bytes(waiting.wire().duplicate()));
                }
            }
            assertThat(BROKER.broker().isAlive()).isTrue();
        } finally {
            for (RawConnection connection : connections) {
                connection.close();
            }
        }
    }

    private static byte[] produce(int valueBytes) {
        SimpleRecord record = new SimpleRecord(System.currentTimeMillis(), null, new byte[valueBytes]);
        return RecordCases.request(TOPIC, 1, 1, Batch.of(record).bytes());
    }
}
