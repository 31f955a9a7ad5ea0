package io.moldau.chaos.traffic;

import io.moldau.process.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/**
 * A producer that writes numbered transactions to one topic, aborts some of them, and knows the outcome of each. A
 * committed transaction also commits its number as an offset of the writer's group. Used by one thread at a time.
 */
public final class TransactionalWriter implements AutoCloseable {

    /** How a transaction ended, as far as the writer knows. */
    public enum Outcome {
        COMMITTED,
        ABORTED,
        /** The client received no response to the commit. */
        UNKNOWN
    }

    /** One record: which transaction of which writer it belongs to, and how many records that transaction has. */
    public record Entry(String writer, int transaction, int record, int records) {

        public static Entry parse(String value) {
            String[] parts = value.split("/", -1);
            return new Entry(
                    parts[0], Integer.parseInt(parts[1]), Integer.parseInt(parts[2]), Integer.parseInt(parts[3]));
        }

        private String text() {
            return writer + "/" + transaction + "/" + record + "/" + records;
        }
    }

    private static final int MAX_RECORDS = 10;

    private final String name;
    private final String bootstrap;
    private final String topic;
    private final int partitions;
    private final SplittableRandom random;
    private final List<Outcome> outcomes = new ArrayList<>();
    private volatile boolean finishing;
    private @Nullable KafkaProducer<String, String> producer;

    public TransactionalWriter(String name, String bootstrap, String topic, int partitions, long seed) {
        this.name = name;
        this.bootstrap = bootstrap;
        this.topic = topic;
        this.partitions = partitions;
        this.random = new SplittableRandom(seed);
    }

    public String name() {
        return name;
    }

    /** The outcome of each transaction, by its number. */
    public List<Outcome> outcomes() {
        return outcomes;
    }

    /** The group's committed offset after the transactions so far, where the last commit's outcome is known. */
    public int lastCommitted() {
        return outcomes.lastIndexOf(Outcome.COMMITTED);
    }

    /** Writes transactions on a new thread until {@link #finish}, with a pause after each. Returns its outcome. */
    public Future<?> start(Duration pause) {
        FutureTask<?> writing = new FutureTask<>(() -> run(pause), null);
        new Thread(writing, name).start();
        return writing;
    }

    private void run(Duration pause) {
        while (!finishing) {
            begin();
            end(random.nextInt(4) > 0);
            LockSupport.parkNanos(pause.toNanos());
        }
    }

    /** Ends the thread of {@link #start} after its present transaction. Any thread may call. */
    public void finish() {
        finishing = true;
    }

    /** Writes the records of the next transaction and leaves it open. */
    public void begin() {
        while (true) {
            try {
                KafkaProducer<String, String> current = connected();
                current.beginTransaction();
                int records = 1 + random.nextInt(MAX_RECORDS);
                List<Future<RecordMetadata>> sent = new ArrayList<>();
                for (int record = 0; record < records; record++) {
                    String value = new Entry(name, outcomes.size(), record, records).text();
                    sent.add(current.send(new ProducerRecord<>(topic, random.nextInt(partitions), null, value)));
                }
                for (Future<RecordMetadata> each : sent) {
                    each.get();
                }
                return;
            } catch (Exception e) {
                // The transaction is not committed, so the next producer with this transactional id aborts it.
                outcomes.add(Outcome.ABORTED);
                reconnect();
            }
        }
    }

    /** Ends the open transaction. */
    public void end(boolean commit) {
        KafkaProducer<String, String> current = connected();
        boolean isCommitting = false;
        try {
            if (!commit) {
                current.abortTransaction();
                outcomes.add(Outcome.ABORTED);
                return;
            }
            current.sendOffsetsToTransaction(
                    Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(outcomes.size())),
                    new ConsumerGroupMetadata(name));
            isCommitting = true;
            commit(current);
            outcomes.add(Outcome.COMMITTED);
        } catch (KafkaException e) {
            outcomes.add(isCommitting ? Outcome.UNKNOWN : Outcome.ABORTED);
            reconnect();
        }
    }

    /** Commits the open transaction, and calls again after a timeout for as long as {@link Limits#HANG}. */
    public static void commit(KafkaProducer<String, String> producer) {
        long deadline = System.nanoTime() + Limits.HANG.toNanos();
        while (true) {
            try {
                producer.commitTransaction();
                return;
            } catch (TimeoutException e) {
                // The same call continues the commit (KIP-447).
                if (System.nanoTime() > deadline) {
                    throw e;
                }
            }
        }
    }

    private KafkaProducer<String, String> connected() {
        KafkaProducer<String, String> current = producer;
        if (current == null) {
            current = new KafkaProducer<>(
                    Map.of(
                            "bootstrap.servers",
                            bootstrap,
                            "transactional.id",
                            name,
                            "transaction.timeout.ms",
                            (int) Limits.HANG.toMillis(),
                            "max.block.ms",
                            (int) Limits.HANG.toMillis(),
                            "linger.ms",
                            2),
                    new StringSerializer(),
                    new StringSerializer());
            current.initTransactions();
            producer = current;
        }
        return current;
    }

    private void reconnect() {
        close();
        producer = null;
    }

    @Override
    public void close() {
        if (producer != null) {
            producer.close(Duration.ZERO);
        }
    }
}
