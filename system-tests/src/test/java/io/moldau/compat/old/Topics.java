package io.moldau.compat.old;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.moldau.process.DirectConnection;
import io.moldau.process.Limits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/** The side of the current Java client: it writes the topics that old clients read, and reads what they wrote. */
final class Topics {
    /** Five records with headers for each of none, gzip and snappy, which all clients have. */
    static final String CODECS = "codecs";

    static final String LZ4 = "lz4-batches";
    static final String APPEND_TIME = "append-time";
    static final String ZSTD_TOPIC = "zstd-topic";

    /** The producer chose zstd, and the topic names no codec. */
    static final String ZSTD_BATCHES = "zstd-batches";

    /** Offsets 0 to 4 are committed, 6 to 10 aborted, and 12 to 16 in no transaction. */
    static final String TRANSACTIONS = "transactions";

    /** Offsets 0 to 10, with gaps inside of compressed batches and between them. */
    static final String COMPACTED = "compacted";

    static final String NOT_CONVERTED = "not-converted";

    /** The record at offset 1 is larger than any of the clients fetches by default. */
    static final String LARGE = "large";

    /** Takes at most 2,000 bytes at a time, and has no record. */
    static final String EMPTY = "empty";

    /** The time of the first record of a topic; each further one is a second later. */
    static final long FIRST_MS = 1_000_000_000_000L;

    /** Longer than a block of snappy and of lz4. */
    static final String LONG_VALUE = "0123456789".repeat(7_000);

    /** The last version that names topics. */
    private static final short FETCH_VERSION = 12;

    private final Admin admin;
    private final String bootstrap;

    Topics(Admin admin, String bootstrap) {
        this.admin = admin;
        this.bootstrap = bootstrap;
    }

    /** Creates topics of one partition, and waits until they have their leader. */
    void create(Map<String, Map<String, String>> settings) throws Exception {
        List<NewTopic> topics = new ArrayList<>();
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        settings.forEach((name, own) -> {
            topics.add(new NewTopic(name, 1, (short) 1).configs(own));
            ends.put(new TopicPartition(name, 0), OffsetSpec.latest());
        });
        admin.createTopics(topics).all().get();
        await().atMost(Limits.HANG)
                .ignoreExceptions()
                .until(() -> admin.listOffsets(ends).all().get().size() == ends.size());
    }

    /** Creates and writes the topics that this class names. */
    void fill() throws Exception {
        create(Map.of(
                CODECS, Map.of(),
                LZ4, Map.of(),
                APPEND_TIME, Map.of("message.timestamp.type", "LogAppendTime"),
                ZSTD_TOPIC, Map.of("compression.type", "zstd"),
                ZSTD_BATCHES, Map.of(),
                TRANSACTIONS, Map.of(),
                COMPACTED, Map.of("cleanup.policy", "compact", "segment.ms", "60000", "min.cleanable.dirty.ratio", "0"),
                NOT_CONVERTED, Map.of("message.downconversion.enable", "false"),
                LARGE, Map.of("max.message.bytes", "2000000"),
                EMPTY, Map.of("max.message.bytes", "2000")));
        try (var producer = producer(Map.of("transactional.id", "writer", "compression.type", "snappy"))) {
            producer.initTransactions();
            producer.beginTransaction();
            write(producer, TRANSACTIONS, 0, sample("committed"));
            producer.commitTransaction();
            producer.beginTransaction();
            write(producer, TRANSACTIONS, 6, sample("aborted"));
            producer.abortTransaction();
        }
        await().atMost(Limits.HANG).until(() -> fetch(TRANSACTIONS).lastStableOffset() == 12);
        int offset = 0;
        for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
            try (var producer = producer(Map.of("compression.type", codec))) {
                write(
                        producer,
                        Map.of("lz4", LZ4, "zstd", ZSTD_BATCHES).getOrDefault(codec, CODECS),
                        offset,
                        sample(codec));
                offset += 5;
                if (codec.equals("none")) {
                    write(producer, APPEND_TIME, 0, sample(codec));
                    write(producer, ZSTD_TOPIC, 0, sample(codec));
                    write(producer, NOT_CONVERTED, 0, sample(codec));
                    write(producer, TRANSACTIONS, 12, sample("plain"));
                    write(producer, LARGE, 0, List.of("before,1"));
                    write(producer, LARGE, 1, List.of("large," + LONG_VALUE.repeat(20)));
                    write(producer, LARGE, 2, List.of("after,1"));
                } else if (codec.equals("gzip")) {
                    write(producer, APPEND_TIME, 5, sample(codec));
                    write(producer, COMPACTED, 0, List.of("a,1", "b,1", "c,1", "d,1", "e,1"));
                    write(producer, COMPACTED, 5, List.of("f,1"));
                    write(producer, COMPACTED, 6, List.of("a,2", "c,2", "e,null", "f,2"));
                    // Its time is past segment.ms, so that the others are no longer in the active segment.
                    write(producer, COMPACTED, 100, List.of("g,1"));
                }
            }
        }
        await("the compaction")
                .atMost(Limits.HANG)
                .until(() -> read(COMPACTED).get(0).startsWith("1:b"));
    }

    /** Five records as {@code KEY,VALUE}: null and empty keys and values, and a long value. */
    static List<String> sample(String value) {
        return List.of("a," + value, "null," + value, "c,null", ",", "e," + LONG_VALUE);
    }

    /** The records of a topic as a current client gets them, with what their batches say. */
    List<String> read(String topic) throws IOException {
        PartitionData data = fetch(topic);
        if (data.errorCode() != 0) {
            return List.of(Errors.forCode(data.errorCode()).name());
        }
        List<String> records = new ArrayList<>();
        for (RecordBatch batch : FetchResponse.recordsOrFail(data).batches()) {
            batch.ensureValid();
            for (Record record : batch) {
                records.add("%d:%s,%s@%d/%s/%s/v%d"
                        .formatted(
                                record.offset(),
                                text(record.key()),
                                text(record.value()),
                                record.timestamp(),
                                batch.timestampType(),
                                batch.compressionType(),
                                batch.magic()));
            }
        }
        return records;
    }

    private PartitionData fetch(String topic) throws IOException {
        var wanted = new FetchRequest.PartitionData(Uuid.ZERO_UUID, 0, -1, 10 << 20, Optional.empty());
        try (var connection = new DirectConnection(Map.of("bootstrap.servers", bootstrap))) {
            var response = (FetchResponse) connection.send(FetchRequest.Builder.forConsumer(
                    FETCH_VERSION, 0, 0, Map.of(new TopicPartition(topic, 0), wanted)));
            return response.data().responses().get(0).partitions().get(0);
        }
    }

    private KafkaProducer<String, String> producer(Map<String, Object> own) {
        Map<String, Object> settings = new HashMap<>(own);
        settings.put("bootstrap.servers", bootstrap);
        // Each flush sends one batch.
        settings.put("linger.ms", 60_000);
        settings.put("batch.size", 200_000);
        settings.put("max.request.size", 2_000_000);
        settings.put("max.block.ms", Limits.HANG_MS);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static void write(KafkaProducer<String, String> producer, String topic, int second, List<String> records)
            throws Exception {
        List<Future<?>> sent = new ArrayList<>();
        for (String text : records) {
            String[] fields = text.split(",", -1);
            var record = new ProducerRecord<>(
                    topic, 0, FIRST_MS + 1_000L * (second + sent.size()), field(fields[0]), field(fields[1]));
            record.headers().add("header", new byte[] {'h'});
            sent.add(producer.send(record));
        }
        producer.flush();
        for (Future<?> one : sent) {
            one.get();
        }
    }

    private static @Nullable String field(String text) {
        return text.equals("null") ? null : text;
    }

    private static String text(@Nullable ByteBuffer bytes) {
        return bytes == null ? "null" : UTF_8.decode(bytes).toString();
    }
}
