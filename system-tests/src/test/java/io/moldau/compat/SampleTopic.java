package io.moldau.compat;

import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * A topic of sample records in one codec, with small segments: tests write it to one broker and read it from another.
 */
record SampleTopic(String name, String codec, int records) {

    static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

    private static final int PARTITIONS = 2;
    private static final Map<String, String> CONFIGS =
            Map.of("segment.bytes", "1000000", "index.interval.bytes", "1000", "segment.index.bytes", "100000");

    /** One topic for every codec. */
    static List<SampleTopic> ofEveryCodec(int records) {
        return CODECS.stream()
                .map(codec -> new SampleTopic("sample-" + codec, codec, records))
                .toList();
    }

    void create(String bootstrap) throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            admin.createTopics(List.of(new NewTopic(name, PARTITIONS, (short) 1).configs(CONFIGS)))
                    .all()
                    .get();
        }
    }

    /** Appends sample records that depend on {@code seed}. */
    void append(String bootstrap, long seed) throws ExecutionException, InterruptedException {
        SampleRecords sample = new SampleRecords(name, PARTITIONS, seed);
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (var producer = KafkaClients.at(bootstrap)
                .with("compression.type", codec)
                .with("linger.ms", 5)
                .byteProducer()) {
            for (int i = 0; i < records; i++) {
                sent.add(producer.send(sample.next()));
            }
            for (Future<RecordMetadata> record : sent) {
                record.get();
            }
        }
    }

    /** Reads the whole topic and returns one checksum per partition, over offsets and records. */
    List<String> read(String bootstrap) {
        List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(name, partition))
                .toList();
        Map<Integer, RecordChecksum> checksums = new HashMap<>();
        try (var consumer =
                KafkaClients.at(bootstrap).with("auto.offset.reset", "none").byteConsumer()) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            long deadline = System.nanoTime() + Limits.HANG.toNanos();
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                if (System.nanoTime() > deadline) {
                    throw new AssertionError("could not read " + name + " up to " + ends);
                }
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(100))) {
                    RecordChecksum checksum =
                            checksums.computeIfAbsent(record.partition(), partition -> new RecordChecksum());
                    checksum.addOffset(record.offset());
                    checksum.add(record.timestamp(), record.key(), record.value(), record.headers());
                }
            }
            return partitions.stream()
                    .map(partition -> ends.get(partition) + " "
                            + checksums
                                    .getOrDefault(partition.partition(), new RecordChecksum())
                                    .finish())
                    .toList();
        }
    }
}
