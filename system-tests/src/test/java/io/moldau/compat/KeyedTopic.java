package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A compacted topic with one partition, and the table of its keys and last values. Apache Kafka's producer writes it:
 * some keys per codec, and some tombstones. Used by one thread.
 */
final class KeyedTopic {
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    private static final int KEYS_PER_CODEC = 40;
    private static final int ONE_TOMBSTONE_IN = 8;
    private static final String FILLER = "filler";

    private final String name;
    private final Random chance;
    private final Map<String, String> table = new TreeMap<>();
    private long written;

    KeyedTopic(String name, long seed) {
        this.name = name;
        this.chance = new Random(seed);
    }

    /** The content of the topic, read from the first record to the last. */
    record Content(Map<String, String> table, long records, long tombstones) {}

    void create(Admin admin, short replicas) throws Exception {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("cleanup.policy", "compact");
        settings.put("segment.bytes", "60000");
        settings.put("min.cleanable.dirty.ratio", "0.01");
        settings.put("delete.retention.ms", "500");
        settings.put("file.delete.delay.ms", "500");
        admin.createTopics(List.of(new NewTopic(name, 1, replicas).configs(settings)))
                .all()
                .get();
    }

    String name() {
        return name;
    }

    /** The last value of each key. */
    Map<String, String> table() {
        return table;
    }

    long written() {
        return written;
    }

    /** Writes this many records with each codec, and waits until they are acknowledged. */
    void write(String bootstrap, int recordsPerCodec) throws Exception {
        for (String codec : CODECS) {
            List<Future<?>> sent = new ArrayList<>();
            try (KafkaProducer<String, String> producer = producer(bootstrap, codec)) {
                for (int i = 0; i < recordsPerCodec; i++) {
                    String key = codec + "-" + chance.nextInt(KEYS_PER_CODEC);
                    boolean isTombstone = chance.nextInt(ONE_TOMBSTONE_IN) == 0;
                    sent.add(send(
                            producer, key, isTombstone ? null : key + "=" + written + "x".repeat(chance.nextInt(200))));
                }
            }
            for (Future<?> acknowledgement : sent) {
                acknowledgement.get();
            }
        }
    }

    /** Writes records of one key until a segment is full, so that the log cleaner may compact all earlier ones. */
    void fillSegment(String bootstrap) throws Exception {
        List<Future<?>> sent = new ArrayList<>();
        try (KafkaProducer<String, String> producer = producer(bootstrap, "none")) {
            for (int i = 0; i < 5; i++) {
                sent.add(send(producer, FILLER, written + "x".repeat(15_000)));
            }
        }
        for (Future<?> acknowledgement : sent) {
            acknowledgement.get();
        }
    }

    private Future<?> send(KafkaProducer<String, String> producer, String key, @Nullable String value) {
        written++;
        if (value == null) {
            table.remove(key);
        } else {
            table.put(key, value);
        }
        return producer.send(new ProducerRecord<>(name, 0, key, value));
    }

    private static KafkaProducer<String, String> producer(String bootstrap, String codec) {
        return KafkaClients.at(bootstrap)
                .with("compression.type", codec)
                .with("acks", "all")
                .with("linger.ms", 5)
                .with("batch.size", 4_000)
                .with("delivery.timeout.ms", Limits.HANG_MS)
                .with("request.timeout.ms", 5_000)
                .producer();
    }

    /** Reads the whole topic, and checks that offsets rise. */
    Content read(String bootstrap) {
        TopicPartition partition = new TopicPartition(name, 0);
        Map<String, String> read = new TreeMap<>();
        long records = 0;
        long tombstones = 0;
        try (var consumer = KafkaClients.at(bootstrap)
                .with("auto.offset.reset", "none")
                .with("check.crcs", "true")
                .consumer()) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            long end =
                    consumer.endOffsets(List.of(partition)).values().iterator().next();
            long last = -1;
            while (consumer.position(partition) < end) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(1))) {
                    assertThat(record.offset()).isGreaterThan(last);
                    last = record.offset();
                    records++;
                    if (record.value() == null) {
                        tombstones++;
                        read.remove(record.key());
                    } else {
                        read.put(record.key(), record.value());
                    }
                }
            }
        }
        return new Content(read, records, tombstones);
    }
}
