package io.moldau.chaos.traffic;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/**
 * Transactional producers and a read_committed consumer in a group that forgive nothing: the first exception, and the
 * first record that is missing, doubled or aborted, ends the program with a failure. A program, so that it runs with
 * any release of kafka-clients.
 *
 * <p>Arguments: bootstrap addresses, a name, and a file whose appearance ends the program. The topic of that name has
 * {@link #PARTITIONS} partitions, and so has the one with {@link #QUIET} appended. Transaction n writes n to each
 * partition, and every fourth is aborted. A second producer is idle, and a third has a transaction open, from the start
 * to the end.
 */
public final class StrictClients {

    public static final int PARTITIONS = 3;
    public static final String QUIET = "-quiet";

    /** Begins a line for each committed transaction that the consumer has read. */
    public static final String READ = "READ ";

    private static final Duration PAUSE = Duration.ofMillis(100);

    private final String bootstrap;
    private final String name;
    private final int[] next = new int[PARTITIONS];
    private volatile int transactions = Integer.MAX_VALUE;

    private StrictClients(String bootstrap, String name) {
        this.bootstrap = bootstrap;
        this.name = name;
    }

    public static void main(String[] args) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        new StrictClients(args[0], args[1]).run(Path.of(args[2]));
    }

    private void run(Path end) throws Exception {
        Thread reader = new Thread(this::read);
        reader.start();
        try (var busy = producer("busy");
                var idle = producer("idle");
                var open = producer("open")) {
            idle.beginTransaction();
            send(idle, name + QUIET, 0);
            idle.commitTransaction();
            open.beginTransaction();
            send(open, name + QUIET, 1);

            int number = 0;
            while (!Files.exists(end)) {
                transact(busy, number++);
                Thread.sleep(PAUSE.toMillis());
            }
            if (isAborted(number)) {
                transact(busy, number++);
            }
            transact(busy, number);
            transactions = number + 1;

            send(open, name + QUIET, 2);
            open.commitTransaction();
            for (int value = 3; value < 5; value++) {
                idle.beginTransaction();
                send(idle, name + QUIET, value);
                idle.commitTransaction();
            }
        }
        reader.join();
        readQuiet();
    }

    private static boolean isAborted(int number) {
        return number % 4 == 3;
    }

    private void transact(KafkaProducer<Integer, Integer> producer, int number) throws Exception {
        producer.beginTransaction();
        send(producer, name, number);
        if (isAborted(number)) {
            producer.abortTransaction();
        } else {
            producer.commitTransaction();
        }
    }

    private static void send(KafkaProducer<Integer, Integer> producer, String topic, int value) throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            sent.add(producer.send(new ProducerRecord<>(topic, partition, value, value)));
        }
        for (Future<RecordMetadata> each : sent) {
            each.get();
        }
    }

    private void read() {
        try (var consumer = consumer()) {
            consumer.subscribe(Set.of(name));
            while (next[0] < transactions || next[1] < transactions || next[2] < transactions) {
                var records = consumer.poll(PAUSE);
                records.forEach(this::check);
                if (!records.isEmpty()) {
                    consumer.commitSync();
                }
            }
        }
    }

    private void check(ConsumerRecord<Integer, Integer> record) {
        int expected = next[record.partition()];
        if (record.value() != expected) {
            throw new AssertionError("expected " + expected + ", but read " + record);
        }
        next[record.partition()] = expected + (isAborted(expected + 1) ? 2 : 1);
        if (record.partition() == 0) {
            System.out.println(READ + expected);
        }
    }

    private void readQuiet() {
        try (var consumer = consumer()) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                Set<TopicPartition> one = Set.of(new TopicPartition(name + QUIET, partition));
                consumer.assign(one);
                List<Integer> values = new ArrayList<>();
                while (!values.contains(4)) {
                    consumer.poll(PAUSE).forEach(record -> values.add(record.value()));
                }
                if (!values.equals(List.of(0, 1, 2, 3, 4))) {
                    throw new AssertionError(one + " has " + values);
                }
            }
        }
    }

    private KafkaProducer<Integer, Integer> producer(String role) {
        Map<String, Object> settings = settings();
        settings.put("transactional.id", name + "-" + role);
        settings.put("transaction.timeout.ms", 900_000);
        var producer = new KafkaProducer<>(settings, new IntegerSerializer(), new IntegerSerializer());
        producer.initTransactions();
        return producer;
    }

    private KafkaConsumer<Integer, Integer> consumer() {
        Map<String, Object> settings = settings();
        settings.put("group.id", name);
        settings.put("isolation.level", "read_committed");
        settings.put("enable.auto.commit", false);
        settings.put("auto.offset.reset", "earliest");
        return new KafkaConsumer<>(settings, new IntegerDeserializer(), new IntegerDeserializer());
    }

    private Map<String, Object> settings() {
        return new HashMap<>(Map.of("bootstrap.servers", bootstrap));
    }
}
