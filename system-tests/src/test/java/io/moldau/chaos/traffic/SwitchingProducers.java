package io.moldau.chaos.traffic;

import io.moldau.process.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Raises and lowers the transaction version under producers that are busy, idle, unused, or in the middle of a
 * transaction; for a process with kafka-clients 4. No producer survives an error, and each must end in the older protocol.
 *
 * <p>Arguments: bootstrap addresses, topic, partitions, seed, rounds. It prints {@link #COMMITTED} with the value of each
 * committed record, and {@link #OFFSET} with each group and the offset that it has committed last.
 */
public final class SwitchingProducers {

    public static final String COMMITTED = "COMMITTED ";
    public static final String OFFSET = "OFFSET ";

    /** After so many transactions a producer has heard of the lower level, and applied it. */
    private static final int TO_SWITCH = 3;

    private final String bootstrap;
    private final String topic;
    private final int partitions;
    private final SplittableRandom seeds;
    private final Admin admin;

    private SwitchingProducers(String[] args, Admin admin) {
        this.bootstrap = args[0];
        this.topic = args[1];
        this.partitions = Integer.parseInt(args[2]);
        this.seeds = new SplittableRandom(Long.parseLong(args[3]));
        this.admin = admin;
    }

    public static void main(String[] args) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", args[0]))) {
            SwitchingProducers program = new SwitchingProducers(args, admin);
            for (int round = 0; round < Integer.parseInt(args[4]); round++) {
                program.round("r" + round);
            }
        }
    }

    private void round(String name) throws Exception {
        set(2, UpgradeType.UPGRADE);
        List<Writer> writers = new ArrayList<>();
        for (String kind : List.of("busy", "idle", "unused", "open")) {
            writers.add(new Writer(name + "-" + kind));
        }
        Writer busy = writers.get(0);
        Writer open = writers.get(3);
        for (Writer used : List.of(busy, writers.get(1), open)) {
            require(used.bumpsItsEpoch(), used.id + " uses version 2");
        }
        open.begin();
        open.producer.flush();
        AtomicBoolean lowered = new AtomicBoolean();
        FutureTask<Void> load = new FutureTask<>(() -> busy.runUntil(lowered), null);
        Thread thread = new Thread(load, busy.id);
        thread.setDaemon(true);
        thread.start();

        for (int others = seeds.nextInt(4); others > 0; others--) {
            writers.get(1).transaction();
        }
        set(0, UpgradeType.SAFE_DOWNGRADE);
        lowered.set(true);
        load.get();

        open.end(true);
        for (Writer writer : writers) {
            for (int i = 0; i < TO_SWITCH; i++) {
                writer.transaction();
            }
            require(!writer.bumpsItsEpoch(), writer.id + " has left version 2");
            writer.close();
        }
    }

    /** Returns when every broker has the level. */
    private void set(int level, UpgradeType type) throws Exception {
        admin.updateFeatures(
                        Map.of("transaction.version", new FeatureUpdate((short) level, type)),
                        new UpdateFeaturesOptions())
                .all()
                .get();
        for (var broker : admin.describeCluster().nodes().get()) {
            var resource = new ConfigResource(ConfigResource.Type.BROKER, broker.idString());
            await("level " + level + " on " + broker, () -> {
                var settings = Objects.requireNonNull(
                        admin.describeConfigs(Set.of(resource)).all().get().get(resource));
                return settings.get("moldau.transaction.version").value().equals(Integer.toString(level));
            });
        }
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + Limits.HANG.toNanos();
        while (!condition.call()) {
            require(System.nanoTime() < deadline, what);
        }
    }

    private static void require(boolean holds, String what) {
        if (!holds) {
            throw new AssertionError("expected: " + what);
        }
    }

    /** Like most programs it commits while its last records are still in the producer. */
    private final class Writer {

        private final String id;
        private final SplittableRandom chance = seeds.split();
        private final KafkaProducer<String, String> producer;
        private final List<String> values = new ArrayList<>();
        private int records;
        private int offset = -1;

        Writer(String id) {
            this.id = id;
            this.producer = new KafkaProducer<>(
                    Map.of(
                            "bootstrap.servers",
                            bootstrap,
                            "transactional.id",
                            id,
                            "transaction.timeout.ms",
                            (int) Limits.HANG.toMillis(),
                            "linger.ms",
                            1_000),
                    new StringSerializer(),
                    new StringSerializer());
            producer.initTransactions();
        }

        void runUntil(AtomicBoolean done) {
            while (!done.get()) {
                transaction();
            }
        }

        void transaction() {
            begin();
            end(chance.nextInt(4) > 0);
        }

        void begin() {
            producer.beginTransaction();
            send(chance.nextInt(partitions));
        }

        private void send(int partition) {
            String value = id + "/" + records++;
            values.add(value);
            var unused = producer.send(new ProducerRecord<>(topic, partition, null, value));
        }

        void end(boolean commit) {
            int next = chance.nextBoolean() ? records : offset;
            if (next != offset) {
                producer.sendOffsetsToTransaction(
                        Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(next)),
                        new ConsumerGroupMetadata(id));
            }
            for (int partition = 0; partition < partitions; partition++) {
                send(partition);
            }
            if (commit) {
                producer.commitTransaction();
                offset = next;
                values.forEach(value -> System.out.println(COMMITTED + value));
            } else {
                producer.abortTransaction();
            }
            values.clear();
        }

        boolean bumpsItsEpoch() throws Exception {
            int before = epoch();
            begin();
            end(true);
            return epoch() > before;
        }

        private int epoch() throws Exception {
            return admin.describeTransactions(Set.of(id)).description(id).get().producerEpoch();
        }

        void close() {
            producer.close(Duration.ZERO);
            System.out.println(OFFSET + id + " " + offset);
        }
    }
}
