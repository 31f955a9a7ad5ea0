package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.traffic.Traffic;
import io.moldau.controller.migration.StoreKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.HostNetwork;
import io.moldau.process.Limits;
import io.moldau.process.MoldauCommand;
import io.moldau.protocol.runtime.TestSeed;
import java.nio.file.Files;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Kills, pauses and network partitions under traffic violate no invariant, and a real violation afterwards is named.
 * {@code -Dmoldau.minutes=10} makes the faults last longer.
 */
@Tag("chaos")
class InvariantsIT {
    private static final long SEED = TestSeed.get();
    private static final Duration LENGTH = Duration.ofMinutes(Integer.getInteger("moldau.minutes", 1));
    private static final List<Integer> BROKERS = List.of(11, 12, 13);
    private static final String TOPIC = "orders";
    private static final int RECORDS_PER_SECOND = 50;

    /** Some faults end before the session with ZooKeeper, and some after it. */
    private static final int MAX_FAULT_MS = 12_000;

    private enum Fault {
        KILL,
        PAUSE,
        ISOLATION,
        CUT_BETWEEN_BROKERS,
        CUT_FROM_ZOOKEEPER
    }

    private final Random random = new Random(SEED);
    private final HostNetwork network = new HostNetwork(BROKERS);
    private final Cluster cluster = Cluster.start(
            StoreKind.ZOOKEEPER,
            network,
            "InvariantsIT",
            broker -> broker.with("zookeeper.session.timeout.ms", "6000")
                    .with("replica.lag.time.max.ms", "4000")
                    .with("offsets.topic.num.partitions", "3")
                    .with("offsets.topic.replication.factor", "3"),
            11,
            12,
            13);
    private volatile boolean consuming = true;

    @BeforeAll
    static void needsNetworkNamespaces() {
        Assumptions.assumeTrue(HostNetwork.isAvailable(), "they need Linux, root and iproute2");
    }

    @AfterEach
    void stop() {
        consuming = false;
        cluster.close();
        network.close();
    }

    @Test
    void faultsRaiseNoAlarmAndAViolationDoes() throws Exception {
        moldau(0, "topic", "create", TOPIC, "--partitions", "3", "--replication-factor", "3");
        Traffic traffic = Traffic.on(TOPIC, 3, cluster.bootstrap(), RECORDS_PER_SECOND, SEED);
        List<CompletableFuture<Void>> members = List.of(startMember(), startMember());
        Map<Fault, Integer> faults = new EnumMap<>(Fault.class);
        for (long endNs = System.nanoTime() + LENGTH.toNanos(); System.nanoTime() < endNs; ) {
            Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
            faults.merge(fault, 1, Integer::sum);
            inflict(fault, random.nextInt(BROKERS.size()));
            traffic.awaitAcknowledgements();
            Awaitility.await()
                    .atMost(Limits.HANG)
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> moldau(0, "invariants"));
        }
        consuming = false;
        members.forEach(CompletableFuture::join);
        System.out.printf("InvariantsIT: %s; %s%n", faults, traffic.finish(cluster.bootstrap()));
        assertThat(cluster.grep("is violated")).as("seed %d", SEED).isEmpty();
        assertThat(cluster.grep("the evaluation of the rules failed")).isEmpty();

        Files.createDirectory(cluster.broker(12).data().resolve("gone-0"));
        long brokenNs = System.nanoTime();
        Awaitility.await()
                .atMost(Limits.HANG)
                .untilAsserted(() -> assertThat(moldau(1, "invariants")).contains("name=gone-0"));
        System.out.printf(
                "InvariantsIT: a stray directory is named after %d ms%n", (System.nanoTime() - brokenNs) / 1_000_000);
        Awaitility.await()
                .atMost(Limits.HANG)
                .until(() -> !cluster.grep("is violated").isEmpty());
    }

    private void inflict(Fault fault, int victim) throws InterruptedException {
        int id = BROKERS.get(victim);
        BrokerProcess broker = cluster.broker(id);
        switch (fault) {
            case KILL -> {
                awaitAllInSync();
                broker.kill9();
            }
            case PAUSE -> broker.pause();
            case ISOLATION -> network.isolate(id);
            case CUT_BETWEEN_BROKERS -> network.cut(id, BROKERS.get((victim + 1) % BROKERS.size()));
            case CUT_FROM_ZOOKEEPER -> network.cut(id, HostNetwork.HERE);
        }
        TimeUnit.MILLISECONDS.sleep(random.nextInt(MAX_FAULT_MS)); // the length of the fault
        switch (fault) {
            case KILL -> broker.start();
            case PAUSE -> broker.resume();
            default -> network.healAll();
        }
    }

    /** A kill of the only in-sync replica may leave a stray, which is a real violation. */
    private void awaitAllInSync() {
        try (ClusterView view = new ClusterView("InvariantsIT", cluster)) {
            view.awaitInSync(TOPIC, BROKERS.size());
            view.awaitInSync("__consumer_offsets", BROKERS.size());
        }
    }

    /** A member of a group that commits right behind the end of the log. */
    private CompletableFuture<Void> startMember() {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "group.id",
                "shop",
                "auto.commit.interval.ms",
                200,
                "request.timeout.ms",
                5_000);
        return CompletableFuture.runAsync(
                () -> {
                    try (var consumer =
                            new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                        consumer.subscribe(List.of(TOPIC));
                        while (consuming) {
                            consumer.poll(Duration.ofMillis(200));
                        }
                    }
                },
                task -> new Thread(task, "member").start());
    }

    private String moldau(int status, String... command) {
        return MoldauCommand.run(cluster.bootstrap(), status, command);
    }
}
