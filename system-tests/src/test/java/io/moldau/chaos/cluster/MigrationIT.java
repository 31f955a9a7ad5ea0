package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.traffic.Traffic;
import io.moldau.controller.migration.StoreKind;
import io.moldau.controller.store.zookeeper.EmbeddedZooKeeper;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.Limits;
import io.moldau.process.MoldauCommand;
import io.moldau.process.ZooKeeperView;
import io.moldau.protocol.runtime.TestSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code moldau migrate} with real processes. */
class MigrationIT {
    private static final long SEED = TestSeed.get();
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final int PARTITIONS = 6;
    private static final String TOPIC = "orders";
    private static final String ZOOKEEPER = "zookeeper.connect";
    private static final String VOTERS = "quorum.voters";

    @Test
    void aBrokerMovesFromItsQuorumToAnEmptyZooKeeperAndBack() throws Exception {
        try (EmbeddedZooKeeper zooKeeper =
                        EmbeddedZooKeeper.start(BrokerFixture.freshDirectory("Migration"), 0, false);
                Cluster cluster = Cluster.start(StoreKind.QUORUM, "Migration", broker -> {}, 1);
                ClusterView view = new ClusterView("MigrationIT", cluster)) {
            cluster.broker(1).kill9();
            cluster.broker(1).with(ZOOKEEPER, zooKeeper.address().toString()).start();

            migrate(cluster, "zookeeper");
            view.create(TOPIC, List.of(1), Map.of());
            assertThat(MoldauCommand.run(cluster.bootstrap(), 1, "quorum", "status"))
                    .contains("in ZooKeeper");

            migrate(cluster, "quorum");
            view.admin().deleteTopics(List.of(TOPIC)).all().get();
            assertThat(view.admin().describeMetadataQuorum().quorumInfo().get().leaderId())
                    .isOne();
        }
    }

    @Test
    @Tag("chaos")
    void aClusterMovesToAQuorumAndBackToKafkaUnderTraffic() throws Exception {
        try (Cluster cluster = Cluster.start("Migration", MigrationIT::settings, 1, 2, 3);
                ClusterView view = new ClusterView("MigrationIT", cluster)) {
            view.admin()
                    .createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 3)))
                    .all()
                    .get();
            view.awaitInSync(TOPIC, 3);
            Traffic traffic = Traffic.on(TOPIC, PARTITIONS, cluster.bootstrap(), 100, SEED);
            String connect = cluster.zooKeeper().connect();
            assertThat(MoldauCommand.run(cluster.bootstrap(), 1, "migrate", "--to", "quorum"))
                    .contains("first restart");

            restartEach(cluster, view, broker -> broker.with(VOTERS, cluster.voters()));
            migrateUnnoticed(cluster, view, traffic, "quorum");
            brokersWithTheOldSettingsRefuseToStart(cluster);
            cluster.zooKeeper().kill9();
            restartEach(cluster, view, broker -> broker.without(ZOOKEEPER));
            TopicPartition later = view.create("later", IDS, Map.of());

            cluster.zooKeeper().restart();
            restartEach(cluster, view, broker -> broker.with(ZOOKEEPER, connect));
            migrateUnnoticed(cluster, view, traffic, "zookeeper");
            restartEach(cluster, view, broker -> broker.without(VOTERS));
            assertThat(new ZooKeeperView(cluster.zooKeeper()).topics()).contains(later.topic());
            kafkaTakesOver(cluster, view);

            traffic.awaitProgress();
            System.out.println("MigrationIT: " + traffic.finish(cluster.bootstrap()));
            assertThat(traffic.failures()).isEmpty();
        }
    }

    private static void settings(BrokerProcess broker) {
        broker.with("min.insync.replicas", "2");
    }

    private static void restartEach(Cluster cluster, ClusterView view, Consumer<BrokerProcess> change) {
        for (int id : IDS) {
            BrokerProcess broker = cluster.broker(id);
            broker.stop();
            change.accept(broker);
            broker.start();
            view.awaitInSync(TOPIC, 3);
        }
    }

    /** The command refuses until the last broker that has started reaches the target. */
    private static void migrate(Cluster cluster, String target) {
        Awaitility.await()
                .atMost(Limits.HANG)
                .untilAsserted(() -> MoldauCommand.run(cluster.bootstrap(), 0, "migrate", "--to", target));
    }

    private static void migrateUnnoticed(Cluster cluster, ClusterView view, Traffic traffic, String target)
            throws Exception {
        view.electPreferred(Set.copyOf(partitions()));
        view.create("before-" + target, IDS, Map.of());
        traffic.awaitProgress();
        List<Integer> epochs = leaderEpochs(view);
        long startNs = System.nanoTime();

        migrate(cluster, target);
        long tookMs = (System.nanoTime() - startNs) / 1_000_000;
        view.create("after-" + target, IDS, Map.of());
        traffic.awaitProgress();

        assertThat(leaderEpochs(view)).as("leader epochs").isEqualTo(epochs);
        System.out.printf(
                "MigrationIT: to %s in %d ms, no leader moved, longest gap between acknowledgements %d ms%n",
                target, tookMs, traffic.longestGapSince(startNs).toMillis());
    }

    private static List<TopicPartition> partitions() {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(number -> new TopicPartition(TOPIC, number))
                .toList();
    }

    private static List<Integer> leaderEpochs(ClusterView view) throws Exception {
        List<Integer> epochs = new ArrayList<>();
        for (TopicPartition partition : partitions()) {
            epochs.add(view.leaderEpoch(partition));
        }
        return epochs;
    }

    private static void brokersWithTheOldSettingsRefuseToStart(Cluster cluster) throws IOException {
        String connect = cluster.zooKeeper().connect();
        for (BrokerKind kind : BrokerKind.values()) {
            try (BrokerProcess late = new BrokerProcess(kind, BrokerFixture.freshDirectory("Migration-" + kind))
                    .with(ZOOKEEPER, connect)) {
                Files.copy(
                        cluster.broker(1).data().resolve("meta.properties"),
                        Files.createDirectories(late.data()).resolve("meta.properties"));
                assertThat(late.launch().awaitExit(Limits.HANG)).isOne();
                assertThat(late.output()).containsPattern("moldau.migrate");
            }
        }
        assertThat(MoldauCommand.run(1, List.of("user", "list", "--zookeeper", connect)))
                .contains("RETIRED");
    }

    /** Kafka gets the disk of broker 1, becomes the controller, and changes the ISRs with the epochs that it finds. */
    private static void kafkaTakesOver(Cluster cluster, ClusterView view) throws Exception {
        cluster.broker(1).stop();
        cluster.add(BrokerKind.KAFKA, 1, MigrationIT::settings);
        view.awaitInSync(TOPIC, 3);
        ZooKeeperView stored = new ZooKeeperView(cluster.zooKeeper());
        // Kafka misses a deletion of the node that comes right after an election, so no broker stops before it.
        cluster.broker(2).pause();
        cluster.broker(3).pause();
        stored.deleteControllerNode();
        ClusterView.await("Kafka as the controller", () -> stored.controller() == 1);
        cluster.broker(2).resume();
        cluster.broker(3).resume();
        view.awaitInSync(TOPIC, 3);
        cluster.broker(2).stop();
        cluster.broker(2).start();
        view.awaitInSync(TOPIC, 3);
        view.electPreferred(Set.copyOf(partitions()));
    }
}
