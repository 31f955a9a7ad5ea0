package io.moldau.bench;

import io.moldau.bench.ThreeBrokers.Mode;
import io.moldau.process.CpuTime;
import io.moldau.process.DirectConnection;
import io.moldau.process.Limits;
import io.moldau.process.ResidentMemory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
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
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;

/**
 * Measures the start of three brokers up to the first record on all three, and the failover after a kill of the
 * controller: the time until a controller answers, and until a broker names a live leader for every partition. One line
 * per figure.
 */
final class QuorumCost {
    private static final String PARTITIONS = System.getProperty("moldau.partitions", "1,1000,10000");
    private static final int KILLS = Integer.getInteger("moldau.kills", 3);
    private static final int PARTITIONS_PER_TOPIC = 250;
    private static final short REPLICAS = 2;
    private static final Duration POLL = Duration.ofMillis(10);
    private static final Duration SLOW_POLL = Duration.ofMillis(500);

    /** A broker that has just started still compiles its code. */
    private static final long SETTLE_MS = 2_000;

    private final Mode mode;
    private final ThreeBrokers brokers;
    private final List<String> topics = new ArrayList<>();
    private int partitions;

    private QuorumCost(Mode mode, ThreeBrokers brokers) {
        this.mode = mode;
        this.brokers = brokers;
    }

    /** Arguments: which modes (default: all). */
    public static void main(String[] args) throws Exception {
        for (Mode mode : args.length == 0
                ? List.of(Mode.values())
                : Stream.of(args)
                        .map(name -> Mode.valueOf(name.toUpperCase(Locale.ROOT)))
                        .toList()) {
            try (ThreeBrokers brokers = new ThreeBrokers(mode)) {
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
                while (partitions < Integer.parseInt(wanted)) {
                    create(admin, Math.min(PARTITIONS_PER_TOPIC, Integer.parseInt(wanted) - partitions), REPLICAS);
                }
                for (int kill = 0; kill < KILLS; kill++) {
                    settle(admin);
                    failOver(admin);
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

    /** Waits until each broker leads its third of the partitions, with all replicas in sync. */
    private void settle(Admin admin) throws Exception {
        for (int id : ThreeBrokers.IDS) {
            await(
                    () -> {
                        try (DirectConnection connection = connect(id)) {
                            return allPartitions(
                                    connection,
                                    topics,
                                    each -> each.isrNodes().size()
                                            == each.replicaNodes().size());
                        }
                    },
                    SLOW_POLL);
        }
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

    private void failOver(Admin admin) throws Exception {
        int quorumLeader = mode == Mode.MOLDAU_ZOOKEEPER
                ? -1
                : admin.describeMetadataQuorum().quorumInfo().get().leaderId();
        int victim = mode == Mode.KAFKA_KRAFT
                ? quorumLeader
                : admin.describeCluster().controller().get().id();
        // Only a controller answers this; a broker forwards it.
        var request = new ListPartitionReassignmentsRequest.Builder(
                new ListPartitionReassignmentsRequestData().setTopics(List.of()));
        try (DirectConnection survivor = connect((victim + 1) % ThreeBrokers.IDS.size())) {
            survivor.send(request);
            long startNs = System.nanoTime();
            brokers.kill9(victim);
            long deadMs = sinceMs(startNs);
            await(() -> survivor.send(request).errorCounts().keySet().equals(Set.of(Errors.NONE)));
            long controllerMs = sinceMs(startNs);
            Queue<String> waiting = new ArrayDeque<>(topics);
            await(() -> {
                while (!waiting.isEmpty()
                        && allPartitions(
                                survivor,
                                List.of(waiting.element()),
                                each -> each.leaderId() >= 0 && each.leaderId() != victim)) {
                    waiting.remove();
                }
                return waiting.isEmpty();
            });
            System.out.printf(
                    "%s\t%d partitions\tprocess gone after %d ms\tcontroller after %d ms\tall leaders after %d ms\t%s%n",
                    mode,
                    partitions,
                    deadMs,
                    controllerMs,
                    sinceMs(startNs),
                    victim == quorumLeader ? "it led the quorum" : "");
        }
        brokers.launch(victim);
    }

    private DirectConnection connect(int id) throws IOException {
        return new DirectConnection(Map.of("bootstrap.servers", brokers.address(id)));
    }

    private static boolean allPartitions(
            DirectConnection broker, List<String> names, Predicate<MetadataResponsePartition> condition)
            throws IOException {
        MetadataResponse response = (MetadataResponse) broker.send(new MetadataRequest.Builder(names, false));
        return response.data().topics().stream()
                .allMatch(topic -> !topic.partitions().isEmpty()
                        && topic.partitions().stream().allMatch(condition));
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
