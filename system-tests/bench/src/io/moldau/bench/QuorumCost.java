package io.moldau.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.bench.ThreeBrokers.Mode;
import io.moldau.process.CpuTime;
import io.moldau.process.DirectConnection;
import io.moldau.process.Limits;
import io.moldau.process.ResidentMemory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;

/**
 * Measures three brokers as their partitions grow: the start, the creation of topics, the failover after a kill of the
 * controller, of another broker and after a hang, the return of the killed broker, and memory, descriptors and idle
 * processor time once each partition has a record. One line per figure.
 */
final class QuorumCost {
    private static final String PARTITIONS = System.getProperty("moldau.partitions", "1,1000,10000");
    private static final int KILLS = Integer.getInteger("moldau.kills", 3);
    private static final List<String> STEPS =
            List.of(System.getProperty("moldau.steps", "write,hang,idle").split(",", -1));
    private static final Map<String, String> LEVEL =
            Map.of("moldau.partition.version", System.getProperty("moldau.partition.version", "2"));

    /** One in so many partitions gets records. */
    private static final int USED_EVERY = Integer.getInteger("moldau.used.every", 1);

    private static final int PARTITIONS_PER_TOPIC = 250;
    private static final int TOPICS_PER_POLL = 20;
    private static final short REPLICAS = 3;
    /** The rules sample 50,000 partitions once in this time. */
    private static final long IDLE_MS = 20_000;

    /** Replicas rest after 30 s. */
    private static final long REST_MS = 45_000;

    private static final Duration POLL = Duration.ofMillis(10);
    private static final Duration SLOW_POLL = Duration.ofMillis(500);

    /** A broker that has just started still compiles its code. */
    private static final long SETTLE_MS = 2_000;

    private enum Failure {
        CONTROLLER_KILLED,
        BROKER_KILLED,
        BROKER_HANGS
    }

    private final Mode mode;
    private final ThreeBrokers brokers;
    private final List<String> topics = new ArrayList<>();
    private int partitions;

    private QuorumCost(Mode mode, ThreeBrokers brokers) {
        this.mode = mode;
        this.brokers = brokers;
    }

    /** Arguments: which modes (default: Moldau on both stores, and KRaft). */
    public static void main(String[] args) throws Exception {
        for (Mode mode : args.length == 0
                ? List.of(Mode.MOLDAU_QUORUM, Mode.MOLDAU_ZOOKEEPER, Mode.KAFKA_KRAFT)
                : Stream.of(args)
                        .map(name -> Mode.valueOf(name.toUpperCase(Locale.ROOT)))
                        .toList()) {
            try (ThreeBrokers brokers = new ThreeBrokers(mode, ThreeBrokers.IDS.size(), LEVEL, null)) {
                new QuorumCost(mode, brokers).run();
            }
        }
    }

    private void run() throws Exception {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                brokers.bootstrap(),
                "reconnect.backoff.max.ms",
                50,
                "retry.backoff.max.ms",
                100,
                "default.api.timeout.ms",
                Limits.HANG_MS);
        try (Admin admin = Admin.create(settings)) {
            try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
                start(admin, producer);
            }
            for (String wanted : PARTITIONS.split(",", -1)) {
                grow(admin, Integer.parseInt(wanted));
                if (STEPS.contains("write")) {
                    writeOnce();
                }
                if (STEPS.contains("idle")) {
                    idle();
                }
                for (int kill = 0; kill < KILLS; kill++) {
                    failOver(admin, Failure.CONTROLLER_KILLED);
                    failOver(admin, Failure.BROKER_KILLED);
                }
                if (STEPS.contains("hang")) {
                    failOver(admin, Failure.BROKER_HANGS);
                }
            }
        }
    }

    private void start(Admin admin, KafkaProducer<byte[], byte[]> producer) throws Exception {
        long startNs = System.nanoTime();
        brokers.launchAll();
        await(() -> admin.describeCluster().nodes().get().size() == ThreeBrokers.IDS.size());
        create(admin, 1, (short) ThreeBrokers.IDS.size());
        producer.send(new ProducerRecord<>(topics.get(0), new byte[1])).get();
        long tookMs = sinceMs(startNs);
        long bytes = 0;
        for (long pid : brokers.pids()) {
            bytes += ResidentMemory.bytes(pid);
        }
        System.out.printf(
                Locale.ROOT,
                "%s\tfirst record after %.1f s\t%.1f s of CPU\t%d MB resident%n",
                mode,
                tookMs / 1e3,
                CpuTime.secondsOf(brokers.pids()),
                bytes >> 20);
    }

    private void grow(Admin admin, int wanted) throws Exception {
        long startNs = System.nanoTime();
        int before = partitions;
        while (partitions < wanted) {
            create(admin, Math.min(PARTITIONS_PER_TOPIC, wanted - partitions), REPLICAS);
        }
        print("%d more are created in %d ms", partitions - before, sinceMs(startNs));
    }

    private void writeOnce() throws IOException {
        long startNs = System.nanoTime();
        try (DirectConnection broker = connect(0)) {
            writeWithout(-1, broker);
        }
        print("each has a record after %d ms", sinceMs(startNs));
    }

    private static boolean isUsed(String topic, int partition) {
        return (Integer.parseInt(topic.substring(topic.indexOf('-') + 1)) * PARTITIONS_PER_TOPIC + partition)
                        % USED_EVERY
                == 0;
    }

    /** The live objects of a JVM, in MB. */
    private static long liveHeap(long pid) throws IOException {
        Process histogram = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                        Long.toString(pid),
                        "GC.class_histogram")
                .start();
        String text = new String(histogram.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        Files.writeString(Path.of("target", "heap-" + pid + ".txt"), text);
        return Long.parseLong(text.substring(text.lastIndexOf(' ') + 1)) >> 20;
    }

    private void idle() throws Exception {
        TimeUnit.MILLISECONDS.sleep(REST_MS);
        Map<Integer, Double> before = new HashMap<>();
        for (int id : ThreeBrokers.IDS) {
            before.put(id, CpuTime.secondsOf(List.of(brokers.pid(id))));
        }
        TimeUnit.MILLISECONDS.sleep(IDLE_MS);
        for (int id : ThreeBrokers.IDS) {
            long pid = brokers.pid(id);
            double share = (CpuTime.secondsOf(List.of(pid)) - before.getOrDefault(id, 0.0)) * 1e3 / IDLE_MS;
            try (Stream<Path> descriptors = Files.list(Path.of("/proc/" + pid + "/fd"))) {
                print(
                        "broker %d\t%d MB resident\t%d descriptors\tidle %.1f %% of a core\t%d MB of live heap",
                        id, ResidentMemory.bytes(pid) >> 20, descriptors.count(), 100 * share, liveHeap(pid));
            }
        }
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is in no library of this module
    private void print(String format, Object... values) {
        System.out.println(mode + "\t" + partitions + " partitions\t" + String.format(Locale.ROOT, format, values));
    }

    /** Returns when the leaders have their logs. */
    private void create(Admin admin, int count, short replicas) throws Exception {
        String topic = "topic-" + topics.size();
        admin.createTopics(List.of(new NewTopic(topic, count, replicas))).all().get();
        topics.add(topic);
        partitions += count;
        await(() -> !admin.listOffsets(IntStream.range(0, count)
                        .boxed()
                        .collect(Collectors.toMap(
                                number -> new TopicPartition(topic, number), number -> OffsetSpec.latest())))
                .all()
                .get()
                .isEmpty());
    }

    private void awaitInSync() throws Exception {
        for (int id : ThreeBrokers.IDS) {
            await(() -> {
                try (DirectConnection connection = connect(id)) {
                    awaitAll(
                            connection,
                            each -> each.isrNodes().size()
                                    == each.replicaNodes().size());
                    return true;
                }
            });
        }
    }

    /** Polls one topic, which costs the broker little, and asks for the rest whenever that one is done. */
    private void awaitAll(DirectConnection broker, Predicate<MetadataResponsePartition> condition) throws IOException {
        List<String> waiting = new ArrayList<>(topics);
        long startNs = System.nanoTime();
        while (!waiting.isEmpty()) {
            assertThat(sinceMs(startNs)).as("waiting for %s", waiting).isLessThan(Limits.HANG_MS);
            if (allPartitions(broker, waiting.subList(0, 1), condition)) {
                waiting.removeAll(
                        matching(broker, waiting.subList(0, Math.min(waiting.size(), TOPICS_PER_POLL)), condition));
            } else {
                LockSupport.parkNanos(POLL.toNanos());
            }
        }
    }

    /** Waits until each broker leads its third of the partitions, with all replicas in sync. */
    private void settle(Admin admin) throws Exception {
        awaitInSync();
        try (DirectConnection connection = connect(0)) {
            await(
                    () -> {
                        admin.electLeaders(ElectionType.PREFERRED, null)
                                .partitions()
                                .get();
                        return allPartitions(
                                connection,
                                topics,
                                each -> each.leaderId() == each.replicaNodes().get(0));
                    },
                    SLOW_POLL);
        }
        TimeUnit.MILLISECONDS.sleep(SETTLE_MS);
    }

    private void failOver(Admin admin, Failure failure) throws Exception {
        settle(admin);
        int quorumLeader = mode.hasZooKeeper()
                ? -1
                : admin.describeMetadataQuorum().quorumInfo().get().leaderId();
        int controller = mode == Mode.KAFKA_KRAFT
                ? quorumLeader
                : admin.describeCluster().controller().get().id();
        int victim = failure == Failure.CONTROLLER_KILLED ? controller : (controller + 1) % ThreeBrokers.IDS.size();
        try (DirectConnection survivor = connect((victim + 1) % ThreeBrokers.IDS.size())) {
            allPartitions(survivor, topics, each -> true);
            long startNs = System.nanoTime();
            if (failure == Failure.BROKER_HANGS) {
                brokers.pause(victim);
            } else {
                brokers.kill9(victim);
            }
            if (STEPS.contains("write")) {
                // The writes check all the other topics.
                await(() -> allPartitions(
                        survivor,
                        topics.subList(topics.size() - 1, topics.size()),
                        each -> !each.isrNodes().contains(victim)));
                print("%s\tout of one topic's ISRs after %d ms", failure, sinceMs(startNs));
                writeWithout(victim, survivor);
                print("%s\tacks=all on every partition after %d ms", failure, sinceMs(startNs));
                startNs = System.nanoTime();
                writeWithout(victim, survivor);
                print("%s\tthe same writes again take %d ms", failure, sinceMs(startNs));
            } else {
                awaitAll(survivor, each -> each.leaderId() >= 0 && each.leaderId() != victim);
                long leadersMs = sinceMs(startNs);
                awaitAll(survivor, each -> !each.isrNodes().contains(victim));
                print(
                        "%s\tall leaders after %d ms\tout of all ISRs after %d ms\t%s",
                        failure, leadersMs, sinceMs(startNs), victim == quorumLeader ? "it led the quorum" : "");
            }
        }
        if (failure == Failure.BROKER_HANGS) {
            brokers.kill9(victim);
        }
        long startNs = System.nanoTime();
        brokers.launch(victim);
        awaitInSync();
        print("back in sync after %d ms", sinceMs(startNs));
    }

    /** Sends raw requests, because a producer's back-offs and batches would cost more than the failover. */
    private void writeWithout(int victim, DirectConnection survivor) {
        for (int from = 0; from < topics.size(); from += TOPICS_PER_POLL) {
            writeWithout(victim, survivor, topics.subList(from, Math.min(topics.size(), from + TOPICS_PER_POLL)));
        }
    }

    private void writeWithout(int victim, DirectConnection survivor, List<String> names) {
        await(() -> {
            MetadataResponse metadata = (MetadataResponse) survivor.send(new MetadataRequest.Builder(names, false));
            List<CompletableFuture<Boolean>> writers = ThreeBrokers.IDS.stream()
                    .filter(id -> id != victim)
                    .map(id -> CompletableFuture.supplyAsync(
                            () -> writeTo(id, metadata), task -> new Thread(task).start()))
                    .toList();
            return !writers.stream().map(CompletableFuture::join).toList().contains(false)
                    && metadata.data().topics().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .allMatch(each -> each.leaderId() >= 0 && each.leaderId() != victim);
        });
    }

    /** Returns whether each partition that a broker leads has taken a record. */
    private boolean writeTo(int leader, MetadataResponse metadata) {
        MemoryRecords record =
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(System.currentTimeMillis(), new byte[1]));
        var data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(Limits.HANG_MS);
        metadata.data()
                .topics()
                .forEach(topic -> data.topicData()
                        .add(new ProduceRequestData.TopicProduceData()
                                .setName(topic.name())
                                .setPartitionData(topic.partitions().stream()
                                        .filter(each -> each.leaderId() == leader
                                                && isUsed(topic.name(), each.partitionIndex()))
                                        .map(each -> new ProduceRequestData.PartitionProduceData()
                                                .setIndex(each.partitionIndex())
                                                .setRecords(record))
                                        .toList())));
        try (DirectConnection connection = connect(leader)) {
            return connection.send(ProduceRequest.forCurrentMagic(data)).errorCounts().keySet().stream()
                    .allMatch(Errors.NONE::equals);
        } catch (IOException e) {
            return false;
        }
    }

    private DirectConnection connect(int id) throws IOException {
        return new DirectConnection(Map.of("bootstrap.servers", brokers.address(id)));
    }

    private static boolean allPartitions(
            DirectConnection broker, List<String> names, Predicate<MetadataResponsePartition> condition)
            throws IOException {
        return matching(broker, names, condition).size() == names.size();
    }

    /** The topics whose partitions all meet the condition. */
    private static List<String> matching(
            DirectConnection broker, List<String> names, Predicate<MetadataResponsePartition> condition)
            throws IOException {
        MetadataResponse response = (MetadataResponse) broker.send(new MetadataRequest.Builder(names, false));
        return response.data().topics().stream()
                .filter(topic -> !topic.partitions().isEmpty()
                        && topic.partitions().stream().allMatch(condition))
                .map(topic -> topic.name())
                .toList();
    }

    private static void await(Callable<Boolean> condition) {
        await(condition, POLL);
    }

    private static void await(Callable<Boolean> condition, Duration interval) {
        Awaitility.await()
                .atMost(Limits.HANG)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(interval)
                .ignoreExceptions()
                .until(condition);
    }

    private static long sinceMs(long startNs) {
        return (System.nanoTime() - startNs) / 1_000_000;
    }
}
