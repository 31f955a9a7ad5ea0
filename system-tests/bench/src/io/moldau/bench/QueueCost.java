package io.moldau.bench;

import io.moldau.bench.QueueMembers.Work;
import io.moldau.bench.ThreeBrokers.Mode;
import io.moldau.chaos.input.LiveHeap;
import io.moldau.process.CpuTime;
import io.moldau.process.Limits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures share groups on one broker of each kind, in turns. Members drain a backlog of 100-byte records, for the
 * acknowledged records per second of the broker's processor time, without its compilers. They then get records at a fixed
 * rate and commit each poll, for the latencies. One line per figure, and at last Moldau's figure divided by Kafka's.
 */
final class QueueCost implements AutoCloseable {
    private static final int PARTITIONS = 4;
    private static final int RECORD_BYTES = 100;
    private static final int SMALL_BACKLOG = 20_000;
    private static final int BACKLOG = Integer.getInteger("moldau.records", 4_000_000);
    private static final int SECONDS = Integer.getInteger("moldau.seconds", 5);
    private static final int WARM_SECONDS = Integer.getInteger("moldau.warm.seconds", 10);
    private static final int RATE = Integer.getInteger("moldau.records.per.second", 1_000);
    private static final int ROUNDS = Integer.getInteger("moldau.rounds", 1);
    private static final String CONSUMERS = System.getProperty("moldau.consumers", "1,8,32");

    private final Mode mode;
    private final ThreeBrokers broker;
    private final Admin admin;
    private final Map<String, List<Double>> figures = new LinkedHashMap<>();
    private int groups;
    private volatile boolean isSending;

    private QueueCost(Mode mode) throws IOException {
        Map<String, String> settings = new HashMap<>(Map.of(
                "offsets.topic.replication.factor", "1",
                "offsets.topic.num.partitions", "4",
                "group.share.min.heartbeat.interval.ms", "1000",
                "group.share.heartbeat.interval.ms", "1000"));
        settings.putAll(
                mode == Mode.KAFKA_KRAFT
                        ? Map.of(
                                "share.coordinator.state.topic.replication.factor", "1",
                                "share.coordinator.state.topic.min.isr", "1",
                                "share.coordinator.state.topic.num.partitions", "4")
                        : Map.of("moldau.share.version", "1"));
        this.mode = mode;
        this.broker = new ThreeBrokers(mode, 1, settings, null);
        broker.launchAll();
        this.admin =
                Admin.create(Map.of("bootstrap.servers", broker.bootstrap(), "default.api.timeout.ms", Limits.HANG_MS));
    }

    /** Arguments: which modes (default: Moldau on a quorum, and KRaft). */
    public static void main(String[] args) throws Exception {
        List<QueueCost> runs = new ArrayList<>();
        try {
            for (String name : args.length == 0 ? List.of("moldau_quorum", "kafka_kraft") : List.of(args)) {
                runs.add(new QueueCost(Mode.valueOf(name.toUpperCase(Locale.ROOT))));
            }
            for (QueueCost run : runs) {
                run.warmUp();
            }
            for (int round = 0; round < ROUNDS; round++) {
                for (String count : CONSUMERS.split(",", -1)) {
                    for (QueueCost run : runs) {
                        run.drain(Integer.parseInt(count), SECONDS);
                        run.follow(Integer.parseInt(count), SECONDS);
                    }
                }
            }
            for (QueueCost run : runs) {
                run.hold("small");
                run.hold("large");
            }
            print(runs);
        } finally {
            for (QueueCost run : runs) {
                run.close();
            }
        }
    }

    private static void print(List<QueueCost> runs) {
        for (QueueCost run : runs) {
            run.figures.forEach(
                    (figure, values) -> System.out.printf("%s\t%s\t%s%n", run.mode, figure, Spread.of(values, x -> x)));
        }
        if (runs.size() == 2) {
            runs.get(0).figures.forEach((figure, ours) -> {
                double theirs =
                        Spread.median(Objects.requireNonNull(runs.get(1).figures.get(figure)));
                System.out.printf(Locale.ROOT, "RATIO\t%s\t%.2f%n", figure, Spread.median(ours) / theirs);
            });
        }
    }

    private void warmUp() throws Exception {
        fill("small", SMALL_BACKLOG);
        fill("large", BACKLOG);
        follow(8, WARM_SECONDS);
        drain(8, WARM_SECONDS);
        figures.clear();
    }

    private void fill(String topic, int records) throws Exception {
        create(topic);
        try (var producer = producer(100)) {
            byte[] value = new byte[RECORD_BYTES];
            for (int i = 0; i < records; i++) {
                Future<?> unused = producer.send(new ProducerRecord<>(topic, i % PARTITIONS, null, value));
            }
        }
    }

    private void create(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1)))
                .all()
                .get();
    }

    private KafkaProducer<byte[], byte[]> producer(int lingerMs) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", broker.bootstrap(), "linger.ms", lingerMs, "enable.idempotence", false);
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private QueueMembers join(String topic, int count, Work work) throws Exception {
        String group = "group-" + groups++;
        var earliest =
                new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
        // The benchmarks compile against Kafka 3.9, which lacks this type.
        var resource = new ConfigResource(ConfigResource.Type.valueOf("GROUP"), group);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(earliest))).all().get();
        return new QueueMembers(broker.bootstrap(), group, topic, count, work);
    }

    /** Ends before the first partition runs dry. */
    private void drain(int count, int seconds) throws Exception {
        try (QueueMembers members = join("large", count, Work.SLOW)) {
            members.awaitServed(count);
            members.work = Work.DRAIN;
            Thread.sleep(300);
            measure(count + "_drain", members, seconds, () -> members.acknowledged.get() > 0.85 * BACKLOG);
        }
    }

    private void follow(int count, int seconds) throws Exception {
        String topic = "live-" + groups;
        create(topic);
        try (QueueMembers members = join(topic, count, Work.TIMED);
                var producer = producer(0)) {
            Thread sender = new Thread(() -> sendAtRate(producer, topic), "sender");
            isSending = true;
            sender.start();
            try {
                members.awaitServed(count);
                Thread.sleep(1_000);
                members.deliveryNs.clear();
                members.commitNs.clear();
                measure(count + "_fixed_rate", members, seconds, () -> false);
                notePercentiles(count + "_delivery", members.deliveryNs);
                notePercentiles(count + "_commit", members.commitNs);
            } finally {
                isSending = false;
                sender.join();
            }
        }
    }

    /** A record has the time at which it was due, so that a late sender hides no delay. */
    private void sendAtRate(KafkaProducer<byte[], byte[]> producer, String topic) {
        long startNs = System.nanoTime();
        for (long number = 0; isSending; number++) {
            long dueNs = startNs + TimeUnit.SECONDS.toNanos(number) / RATE;
            while (System.nanoTime() < dueNs) {
                LockSupport.parkNanos(dueNs - System.nanoTime());
            }
            byte[] value = ByteBuffer.allocate(RECORD_BYTES).putLong(dueNs).array();
            Future<?> unused = producer.send(new ProducerRecord<>(topic, (int) (number % PARTITIONS), null, value));
        }
    }

    private void measure(String name, QueueMembers members, int seconds, BooleanSupplier endsEarly) throws Exception {
        double cpuBefore = CpuTime.secondsWithoutCompilers(broker.pid(0));
        long before = members.acknowledged.get();
        long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(seconds) && !endsEarly.getAsBoolean()) {
            Thread.sleep(50);
        }
        long records = members.acknowledged.get() - before;
        note(name + "_records_per_s", records * 1e9 / (System.nanoTime() - startNs));
        note(name + "_records_per_cpu_s", records / (CpuTime.secondsWithoutCompilers(broker.pid(0)) - cpuBefore));
        if (members.refused.get() > 0) {
            throw new IllegalStateException(mode + " has refused " + members.refused + " acknowledgements");
        }
    }

    private void notePercentiles(String name, Collection<Long> nanos) {
        long[] sorted = nanos.stream().mapToLong(Long::longValue).toArray();
        Arrays.sort(sorted);
        note(name + "_p50_ms", sorted[sorted.length / 2] / 1e6);
        note(name + "_p99_ms", sorted[(int) (0.99 * sorted.length)] / 1e6);
    }

    private void hold(String topic) throws Exception {
        try (QueueMembers members = join(topic, 8, Work.HOLD)) {
            members.awaitServed(PARTITIONS);
            note("heap_mb_with_" + topic + "_backlog", LiveHeap.bytes(broker.pid(0)) / 1e6);
        }
    }

    private void note(String figure, double value) {
        figures.computeIfAbsent(figure, any -> new ArrayList<>()).add(value);
    }

    @Override
    public void close() throws IOException {
        admin.close();
        broker.close();
    }
}
