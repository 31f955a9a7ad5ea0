package io.moldau.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.config.ConsumerConfig;
import io.moldau.config.ProducerConfig;
import io.moldau.consumer.Consumer;
import io.moldau.consumer.Consumers;
import io.moldau.consumer.Deserializers;
import io.moldau.process.BrokerFixture;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.producer.ProduceException;
import io.moldau.producer.Producer;
import io.moldau.producer.ProducerRecord;
import io.moldau.producer.Producers;
import io.moldau.producer.RecordMetadata;
import io.moldau.producer.Serializers;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.RecordHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Moldau's producer with a broker of either kind: Kafka's consumer reads its records. */
abstract class MoldauProducerSession {
    private static final int RECORDS = 5_000;
    private static final int COPIED = 300;

    private final BrokerFixture broker;

    MoldauProducerSession(BrokerFixture broker) {
        this.broker = broker;
    }

    @ParameterizedTest
    @CsvSource({"none, all", "gzip, all", "snappy, all", "lz4, all", "zstd, all", "none, 1", "lz4, 1", "none, 0"})
    void kafkasConsumerReadsAllRecords(String codec, String acks) throws Exception {
        String topic = "moldau-" + codec + "-" + acks;
        createTopic(topic, 1);
        RecordChecksum sent = new RecordChecksum();
        SampleRecords sample = new SampleRecords(topic, 1, topic.hashCode());
        List<CompletableFuture<RecordMetadata>> futures = new ArrayList<>();
        try (Producer<byte[], byte[]> producer = open("compression.type", codec, "acks", acks)) {
            for (int i = 0; i < RECORDS; i++) {
                var record = sample.next();
                sent.add(record.timestamp(), record.key(), record.value(), record.headers());
                List<RecordHeader> headers = new ArrayList<>();
                record.headers().forEach(header -> headers.add(RecordHeader.of(header.key(), header.value())));
                futures.add(producer.send(
                        new ProducerRecord<>(topic, 0, record.timestamp(), record.key(), record.value(), headers)));
            }
            producer.flush();
            for (int i = 0; i < RECORDS; i++) {
                assertThat(futures.get(i).get().offset()).isEqualTo(acks.equals("0") ? -1 : i);
            }
        }
        assertThat(read(topic, RECORDS)).isEqualTo(sent.finish());
    }

    @Test
    void keyedRecordsGoToTheSamePartitionAsWithKafkasProducer() throws Exception {
        createTopic("keyed", 5);
        try (Producer<byte[], byte[]> producer = open()) {
            for (int i = 0; i < 50; i++) {
                byte[] key = ("key-" + i).getBytes(UTF_8);
                RecordMetadata metadata =
                        producer.send(ProducerRecord.of("keyed", key, key)).get();
                int expected = BuiltInPartitioner.partitionForKey(key, 5);
                assertThat(metadata.partition().partition()).isEqualTo(expected);
            }
        }
    }

    @Test
    void onlyTheRecordThatIsTooLargeForItsTopicFails() throws Exception {
        NewTopic topic = new NewTopic("narrow", 1, (short) 1).configs(Map.of("max.message.bytes", "2000"));
        try (Admin admin = broker.admin()) {
            admin.createTopics(List.of(topic)).all().get();
        }
        try (Producer<byte[], byte[]> producer = open("batch.size", "20000", "linger.ms", "50")) {
            List<CompletableFuture<RecordMetadata>> small = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                small.add(producer.send(ProducerRecord.of("narrow", null, new byte[300])));
            }
            CompletableFuture<RecordMetadata> large = producer.send(ProducerRecord.of("narrow", null, new byte[5_000]));
            CompletableFuture<RecordMetadata> last = producer.send(ProducerRecord.of("narrow", null, new byte[300]));
            producer.flush();
            for (int i = 0; i < 30; i++) {
                assertThat(small.get(i).get().offset())
                        .as("offset after the batch was split")
                        .isEqualTo(i);
            }
            assertThat(last.get().offset()).isEqualTo(30);
            Throwable failure = large.handle((metadata, cause) -> cause).get();
            assertThat(failure)
                    .isInstanceOfSatisfying(
                            ProduceException.class,
                            e -> assertThat(e.errorCode()).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE));
        }
    }

    /** Reads, writes and commits in transactions, of which every third is aborted and repeated. */
    @Test
    void copiesEveryRecordOnceInTransactions() throws Exception {
        createTopic("source", 1);
        createTopic("copy", 1);
        io.moldau.protocol.api.TopicPartition source = new io.moldau.protocol.api.TopicPartition("source", 0);
        try (Producer<byte[], byte[]> producer = open()) {
            for (int i = 0; i < COPIED; i++) {
                send(producer, "source", "record " + i);
            }
        }
        Producer<byte[], byte[]> first = open("transactional.id", "copier");
        try (Consumer<byte[], byte[]> consumer = copier()) {
            consumer.subscribe(List.of("source"));
            long next = 0;
            int transactions = 0;
            while (next < COPIED) {
                var records = consumer.poll(Duration.ofMillis(200));
                if (records.isEmpty()) {
                    continue;
                }
                transactions++;
                first.beginTransaction();
                records.forEach(record -> send(first, "copy", new String(record.value(), UTF_8)));
                long end = records.get(records.size() - 1).offset() + 1;
                first.sendOffsetsToTransaction(Map.of(source, end), consumer.groupMetadata());
                if (transactions % 3 == 0) {
                    first.abortTransaction();
                    consumer.seek(source, next);
                } else {
                    first.commitTransaction();
                    next = end;
                }
            }
        }
        first.beginTransaction();
        send(first, "copy", "never seen");
        try (Producer<byte[], byte[]> successor = open("transactional.id", "copier")) {
            successor.initTransactions();
            assertThatThrownBy(first::commitTransaction).isInstanceOf(ProduceException.class);
            first.close();
            successor.beginTransaction();
            send(successor, "copy", "end");
            successor.commitTransaction();
        }
        assertThat(readCommitted("copy", COPIED + 1))
                .containsExactlyElementsOf(
                        Stream.concat(IntStream.range(0, COPIED).mapToObj(i -> "record " + i), Stream.of("end"))
                                .toList());
        try (Admin admin = broker.admin()) {
            assertThat(admin.listConsumerGroupOffsets("copiers")
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .containsEntry(new TopicPartition("source", 0), new OffsetAndMetadata(COPIED, ""));
        }
    }

    private static void send(Producer<byte[], byte[]> producer, String topic, String value) {
        CompletableFuture<?> unused = producer.send(ProducerRecord.of(topic, null, value.getBytes(UTF_8)));
    }

    private Consumer<byte[], byte[]> copier() {
        return Consumers.open(
                ConsumerConfig.of(Map.of(
                        "bootstrap.servers",
                        broker.bootstrap(),
                        "group.id",
                        "copiers",
                        "enable.auto.commit",
                        "false",
                        "auto.offset.reset",
                        "earliest",
                        "max.poll.records",
                        "30")),
                Deserializers.bytes(),
                Deserializers.bytes());
    }

    /** Reads until that many records have come, with Kafka's consumer. */
    private List<String> readCommitted(String topic, int count) {
        List<String> values = new ArrayList<>();
        try (var consumer = KafkaClients.at(broker.bootstrap()).readCommitted().byteConsumer()) {
            TopicPartition partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            await().atMost(Limits.HANG).until(() -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(new String(record.value(), UTF_8)));
                return values.size() >= count;
            });
        }
        return values;
    }

    private Producer<byte[], byte[]> open(String... settings) {
        Map<String, String> properties = new HashMap<>(Map.of("bootstrap.servers", broker.bootstrap()));
        for (int i = 0; i < settings.length; i += 2) {
            properties.put(settings[i], settings[i + 1]);
        }
        return Producers.open(ProducerConfig.of(properties), Serializers.bytes(), Serializers.bytes());
    }

    private void createTopic(String topic, int partitions) throws Exception {
        try (Admin admin = broker.admin()) {
            admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1)))
                    .all()
                    .get();
        }
    }

    private String read(String topic, int count) {
        RecordChecksum checksum = new RecordChecksum();
        try (var consumer = KafkaClients.at(broker.bootstrap()).byteConsumer()) {
            TopicPartition partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            int read = 0;
            long deadlineNs = System.nanoTime() + Limits.HANG.toNanos();
            while (read < count && System.nanoTime() < deadlineNs) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(200))) {
                    checksum.add(record.timestamp(), record.key(), record.value(), record.headers());
                    read++;
                }
            }
            assertThat(read).isEqualTo(count);
        }
        return checksum.finish();
    }
}
