package io.moldau.compat;

import io.moldau.process.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * What transactional producers do, as a program: they commit, abort, replace each other and die. It keeps to the part
 * of the Java API that kafka-clients 2.8 to 4.3 share and runs in a process whose class path holds one of them.
 *
 * <p>Argument: bootstrap address. Ends with status 0 when a reader of committed records gets those, and nothing else.
 */
final class TransactionSession {

    private static final int PARTITIONS = 2;
    private static final int TRANSACTIONS = 30;
    private static final int ABORTED_EVERY = 3;
    private static final int SHORT_TIMEOUT_MS = 1_000;
    private static final int LONG_TIMEOUT_MS = Limits.HANG_MS;

    private final String bootstrap;
    private final String version = ClientVersion.get();
    private final String topic = "transactions-" + version;
    private final List<String> committed = new ArrayList<>();

    private TransactionSession(String bootstrap) {
        this.bootstrap = bootstrap;
    }

    public static void main(String[] args) throws Exception {
        TransactionSession session = new TransactionSession(args[0]);
        session.createTopic();
        session.commitAndAbort();
        session.replace();
        session.abandon();
        session.awaitCommitted();
        System.out.println("PASSED: kafka-clients " + session.version);
        // A producer that was abandoned would wait for its transaction.
        Runtime.getRuntime().halt(0);
    }

    private void createTopic() throws Exception {
        try (Admin admin = Admin.create(properties())) {
            admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1)))
                    .all()
                    .get();
        }
    }

    private Properties properties() {
        Properties properties = new Properties();
        properties.put("bootstrap.servers", bootstrap);
        return properties;
    }

    private KafkaProducer<String, String> producer(String id, int timeoutMs) {
        Properties properties = properties();
        properties.put("transactional.id", id + "-" + version);
        properties.put("transaction.timeout.ms", timeoutMs);
        KafkaProducer<String, String> producer =
                new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        return producer;
    }

    /** One record in each partition. */
    private void write(KafkaProducer<String, String> producer, String value) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            // The end of the transaction reports what failed.
            Future<RecordMetadata> unused = producer.send(new ProducerRecord<>(topic, partition, null, value));
        }
    }

    private void commitAndAbort() {
        TopicPartition source = new TopicPartition(topic, 0);
        try (KafkaProducer<String, String> producer = producer("steady", LONG_TIMEOUT_MS)) {
            long startedMs = System.currentTimeMillis();
            for (int i = 0; i < TRANSACTIONS; i++) {
                producer.beginTransaction();
                write(producer, "steady-" + i);
                producer.sendOffsetsToTransaction(
                        Map.of(source, new OffsetAndMetadata(i)), new ConsumerGroupMetadata(topic));
                if (i % ABORTED_EVERY == 0) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                    committed.add("steady-" + i);
                }
            }
            System.out.println(TRANSACTIONS + " transactions took " + (System.currentTimeMillis() - startedMs) + " ms");
        }
        // A commit returns before its markers are written. Unlike an admin client, a consumer waits for them (KIP-447).
        Properties properties = properties();
        properties.put("group.id", topic);
        try (var consumer = new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
            long offset = Objects.requireNonNull(
                            consumer.committed(Set.of(source), Limits.HANG).get(source))
                    .offset();
            check(offset == TRANSACTIONS - 1, "the last committed offset counts, not " + offset);
        }
    }

    /** A second producer takes the transactional id in the middle of a transaction. */
    private void replace() {
        KafkaProducer<String, String> first = producer("replaced", LONG_TIMEOUT_MS);
        first.beginTransaction();
        write(first, "of the first");
        first.flush();
        try (KafkaProducer<String, String> second = producer("replaced", LONG_TIMEOUT_MS)) {
            second.beginTransaction();
            write(second, "of the second");
            second.commitTransaction();
            committed.add("of the second");
        }
        try {
            first.commitTransaction();
            throw new AssertionError("a replaced producer committed");
        } catch (ProducerFencedException | InvalidProducerEpochException e) {
            System.out.println("fenced: " + e);
        }
        first.close(Duration.ZERO);
    }

    /** A producer dies in a transaction: what others write later must become visible in time. */
    private void abandon() {
        KafkaProducer<String, String> dead = producer("dead", SHORT_TIMEOUT_MS);
        dead.beginTransaction();
        write(dead, "of the dead");
        dead.flush();
        try (KafkaProducer<String, String> next = producer("next", LONG_TIMEOUT_MS)) {
            next.beginTransaction();
            write(next, "after the dead");
            next.commitTransaction();
            committed.add("after the dead");
        }
    }

    private void awaitCommitted() {
        Properties properties = properties();
        properties.put("isolation.level", "read_committed");
        for (int partition = 0; partition < PARTITIONS; partition++) {
            TopicPartition one = new TopicPartition(topic, partition);
            List<String> read = new ArrayList<>();
            try (KafkaConsumer<String, String> consumer =
                    new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
                consumer.assign(List.of(one));
                consumer.seekToBeginning(List.of(one));
                long deadline = System.nanoTime() + Limits.HANG.toNanos();
                while (read.size() < committed.size()) {
                    check(System.nanoTime() < deadline, "everything committed is read in time; read " + read);
                    consumer.poll(Duration.ofMillis(200)).forEach(record -> read.add(record.value()));
                }
            }
            check(read.equals(committed), "what is committed is read, and nothing else; read " + read);
        }
    }

    private static void check(boolean holds, String expectation) {
        if (!holds) {
            throw new AssertionError("expected that " + expectation);
        }
    }
}
