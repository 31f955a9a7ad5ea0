package io.moldau.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.process.BrokerProcess;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;

/** The records, transactions and offsets that each release gets. The stored samples hold them: never change one. */
final class Orders {

    static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    static final TopicPartition PAYMENTS = new TopicPartition("payments", 0);
    static final OffsetAndMetadata BILLED = new OffsetAndMetadata(7, "seventh");
    static final OffsetAndMetadata PAID = new OffsetAndMetadata(3);
    static final List<ProducerRecord<byte[], byte[]>> RECORDS =
            IntStream.range(0, 20).mapToObj(Orders::order).toList();

    private Orders() {}

    private static ProducerRecord<byte[], byte[]> order(int number) {
        byte[] text = ("order " + number).getBytes(UTF_8);
        byte[] bytes = number == 1 ? new byte[] {(byte) 0xff} : text;
        return new ProducerRecord<>(
                ORDERS.topic(),
                0,
                1_700_000_000_000L + number * 1_000L,
                bytes,
                bytes,
                List.of(new RecordHeader("shop", bytes)));
    }

    /** Settings for coordinators with one partition each, and for ACLs that hold no test back. */
    static void configure(BrokerProcess broker) {
        broker.with("offsets.topic.num.partitions", "1")
                .with("transaction.state.log.num.partitions", "1")
                .with("group.initial.rebalance.delay.ms", "0")
                .with("moldau.coordinator.checkpoint.interval.ms", "100")
                .with("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer")
                .with("super.users", "User:ANONYMOUS");
    }

    /** The arguments of {@code topic create} for several segments with index entries, which never expire. */
    static String[] inSmallSegments(TopicPartition partition) {
        return (partition.topic() + " -c segment.bytes=1024 -c index.interval.bytes=100 -c retention.ms=-1")
                .split(" ", -1);
    }

    /** Writes {@link #RECORDS}, a batch for each, and commits {@link #BILLED} for the group billing. */
    static void write(BrokerProcess broker) throws Exception {
        try (var producer = producer(broker, Map.of())) {
            for (ProducerRecord<byte[], byte[]> record : RECORDS) {
                producer.send(record).get();
            }
        }
        try (var consumer = consumer(broker, "billing")) {
            consumer.commitSync(Map.of(ORDERS, BILLED));
        }
    }

    /** Commits the payment "good" with {@link #PAID} for the group paying, and aborts one with a later offset. */
    static void transact(BrokerProcess broker) throws Exception {
        try (var producer = producer(broker, Map.of("transactional.id", "till"))) {
            producer.initTransactions();
            pay(producer, "good", PAID);
            producer.commitTransaction();
            pay(producer, "bad", new OffsetAndMetadata(9));
            producer.abortTransaction();
        }
    }

    private static void pay(KafkaProducer<byte[], byte[]> producer, String value, OffsetAndMetadata offset)
            throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(PAYMENTS.topic(), value.getBytes(UTF_8)))
                .get();
        producer.sendOffsetsToTransaction(Map.of(ORDERS, offset), new ConsumerGroupMetadata("paying"));
    }

    /** Leaves a log in the broker's directory, which the broker sets aside when the topic gone is created. */
    static void leaveStray(BrokerProcess broker) {
        ByteBuffer batch = MemoryRecords.withRecords(
                        Compression.NONE, new SimpleRecord(1_700_000_000_000L, new byte[1]))
                .buffer();
        byte[] bytes = new byte[batch.remaining()];
        batch.get(bytes);
        try {
            Path log = Files.createDirectories(broker.data().resolve("gone-0"));
            Files.write(log.resolve("00000000000000000000.log"), bytes);
            Files.writeString(log.resolve("partition.metadata"), "version: 0\ntopic_id: " + new Uuid(1, 2));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static KafkaProducer<byte[], byte[]> producer(BrokerProcess broker, Map<String, Object> more) {
        return KafkaClients.of(more)
                .with("bootstrap.servers", broker.bootstrap())
                .with("max.block.ms", Limits.HANG_MS)
                .byteProducer();
    }

    static KafkaConsumer<byte[], byte[]> consumer(BrokerProcess broker, String group) {
        return KafkaClients.at(broker.bootstrap())
                .with("group.id", group)
                .with("group.instance.id", group + "-1")
                .with("enable.auto.commit", false)
                .with("auto.offset.reset", "earliest")
                .readCommitted()
                .with("fetch.max.wait.ms", 50)
                .with("default.api.timeout.ms", Limits.HANG_MS)
                .byteConsumer();
    }
}
