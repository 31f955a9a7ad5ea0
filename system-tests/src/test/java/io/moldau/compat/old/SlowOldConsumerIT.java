package io.moldau.compat.old;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.Limits;
import io.moldau.process.NativeCommand;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Consumers that ask for 50 MB of converted records, a hundred times in a row, and read no response hold little of the
 * broker's memory.
 */
@Tag("chaos")
class SlowOldConsumerIT {
    private static final int RECORDS = 5_400;
    private static final int VALUE_BYTES = 10_000;
    private static final int CONSUMERS = 8;
    private static final int FETCHES = 100;
    private static final int OFFSETS_APART = 7;

    /** A connection stops reading once 1 MiB is unsent, so it has at most three responses. */
    private static final long MAX_BYTES_EACH = 6 << 20;

    /** Dead objects that a full collection leaves in place, and a pool's spare chunks, belong to no consumer. */
    @RegisterExtension
    static final BrokerFixture BROKER = BrokerFixture.of(
            BrokerKind.MOLDAU,
            broker -> broker.withJvmOptions(
                    "-Xmx256m",
                    "-XX:NativeMemoryTracking=summary",
                    "-XX:MarkSweepAlwaysCompactCount=1",
                    "-Dio.netty.allocator.type=unpooled"));

    @ParameterizedTest
    @CsvSource({"none,0", "lz4,3"})
    void eachHoldsAFewMegabytesAndStillGetsItsRecords(String codec, short version) throws Exception {
        fill(codec);
        List<Socket> consumers = new ArrayList<>();
        try {
            long before = heldBytes();
            while (consumers.size() < CONSUMERS) {
                Socket socket = new Socket();
                consumers.add(socket);
                sendFetches(socket, version, codec);
                await().atMost(Limits.HANG).until(() -> socket.getInputStream().available() > 0);
            }
            long each = (steadyBytes() - before) / CONSUMERS;
            System.out.printf("A slow consumer of Fetch %d holds %d KiB (%s)%n", version, each >> 10, codec);
            assertThat(each).as("bytes of heap and direct memory").isLessThan(MAX_BYTES_EACH);

            var in = new DataInputStream(consumers.get(0).getInputStream());
            long records = 0;
            for (int i = 0; i < FETCHES; i++) {
                ByteBuffer response = ByteBuffer.wrap(in.readNBytes(in.readInt()));
                records += check(
                        (FetchResponse) AbstractResponse.parseResponse(response, header(version, i)),
                        i * OFFSETS_APART);
            }
            assertThat(records * VALUE_BYTES).isGreaterThan(50_000_000);
        } finally {
            for (Socket socket : consumers) {
                socket.close();
            }
        }
    }

    /** The topic has the name of its codec. Its batches are full, because their sizes decide those of the responses. */
    private static void fill(String codec) throws Exception {
        try (Admin admin = BROKER.admin()) {
            new Topics(admin, BROKER.bootstrap()).create(Map.of(codec, Map.of()));
        }
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                BROKER.bootstrap(),
                "compression.type",
                codec,
                "batch.size",
                500_000,
                "linger.ms",
                60_000);
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            List<Future<?>> sent = new ArrayList<>();
            for (int offset = 0; offset < RECORDS; offset++) {
                sent.add(producer.send(new ProducerRecord<>(codec, value(offset))));
            }
            producer.flush();
            for (Future<?> one : sent) {
                one.get();
            }
        }
    }

    private static byte[] value(long offset) {
        byte[] value = new byte[VALUE_BYTES];
        new Random(offset).nextBytes(value);
        return value;
    }

    private static RequestHeader header(short version, int correlationId) {
        return new RequestHeader(ApiKeys.FETCH, version, "slow", correlationId);
    }

    /** Each asks for the rest of the topic. */
    private static void sendFetches(Socket socket, short version, String topic) throws IOException {
        socket.setReceiveBufferSize(64 << 10);
        socket.setSoTimeout(Limits.HANG_MS);
        socket.connect(new InetSocketAddress(
                InetAddress.getLoopbackAddress(), BROKER.broker().port()));
        var out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        for (long i = 0; i < FETCHES; i++) {
            var rest = new FetchRequest.PartitionData(
                    Uuid.ZERO_UUID, i * OFFSETS_APART, -1, Integer.MAX_VALUE, Optional.empty());
            byte[] request = Utils.toArray(
                    FetchRequest.Builder.forConsumer(version, 0, 0, Map.of(new TopicPartition(topic, 0), rest))
                            .build(version)
                            .serializeWithHeader(header(version, (int) i)));
            out.writeInt(request.length);
            out.write(request);
        }
        out.flush();
    }

    /** Returns the number of records. */
    private static int check(FetchResponse response, int firstOffset) {
        int offset = firstOffset;
        var partition = response.data().responses().get(0).partitions().get(0);
        for (Record record : FetchResponse.recordsOrFail(partition).records()) {
            record.ensureValid();
            assertThat(record.offset()).isEqualTo(offset);
            assertThat(record.value()).isEqualTo(ByteBuffer.wrap(value(offset++)));
        }
        return offset - firstOffset;
    }

    /** What the broker holds once it has filled the sockets. */
    private static long steadyBytes() {
        var last = new AtomicLong();
        return await().atMost(Limits.HANG)
                .until(SlowOldConsumerIT::heldBytes, now -> Math.abs(now - last.getAndSet(now)) < 256 << 10);
    }

    /** The live objects after a full collection, and the native memory under which the JVM counts direct buffers. */
    private static long heldBytes() {
        return number("GC.class_histogram", "Total +\\d+ +(\\d+)")
                + 1_024 * number("VM.native_memory", "Other \\(reserved=\\d+KB, committed=(\\d+)KB");
    }

    private static long number(String command, String pattern) {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        String output = NativeCommand.output(
                Map.of(), jcmd, Long.toString(BROKER.broker().pid()), command);
        Matcher matcher = Pattern.compile(pattern).matcher(output);
        assertThat(matcher.find()).as(output).isTrue();
        return Long.parseLong(matcher.group(1));
    }
}
