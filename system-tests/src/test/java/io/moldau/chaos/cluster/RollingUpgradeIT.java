package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.traffic.StrictClients;
import io.moldau.controller.migration.StoreKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.ClassPaths;
import io.moldau.process.Cluster;
import io.moldau.process.JavaProcess;
import io.moldau.process.Limits;
import io.moldau.process.Log4j;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three brokers of an earlier release become brokers of this build, one after the other as the manual says, and
 * {@link StrictClients} of kafka-clients 3.9.2 and 4.3.1 notice nothing. The later client starts with transaction
 * version 2 where the earlier release offers it unasked, and has to leave it.
 */
@Tag("chaos")
@EnabledIfSystemProperty(
        named = RollingUpgradeIT.RELEASE,
        matches = ".+",
        disabledReason = "-D" + RollingUpgradeIT.RELEASE + " names no built checkout of an earlier release")
class RollingUpgradeIT {

    static final String RELEASE = "moldau.upgrade.from";

    private static final int BROKERS = 3;
    private static final int SOME = 8;
    private static final List<String> VERSIONS = List.of("3.9.2", "4.3.1");

    private static void earlierRelease(BrokerProcess broker) {
        Path jar = Path.of(System.getProperty(RELEASE), "bin/target/moldau.jar");
        assertThat(jar).exists();
        broker.withRelease(jar)
                .with("min.insync.replicas", "2")
                .with("group.initial.rebalance.delay.ms", "0")
                .with("offsets.topic.replication.factor", "3")
                .with("transaction.state.log.replication.factor", "3")
                .with("transaction.state.log.min.isr", "2");
    }

    @ParameterizedTest
    @MethodSource(Cluster.STORES)
    void noClientNotices(StoreKind store) throws Exception {
        try (Cluster cluster = Cluster.start(store, "RollingUpgrade", RollingUpgradeIT::earlierRelease, 1, 2, 3);
                ClusterView view = new ClusterView("RollingUpgradeIT", cluster)) {
            Set<String> topics = createTopics(view);
            Path end = cluster.broker(1).directory().resolveSibling("end");
            try (JavaProcess older = start(cluster, VERSIONS.get(0), end);
                    JavaProcess newer = start(cluster, VERSIONS.get(1), end)) {
                List<JavaProcess> clients = List.of(older, newer);
                awaitProgress(clients);
                topics.addAll(Set.of("__consumer_offsets", "__transaction_state"));
                for (int id : cluster.ids()) {
                    cluster.broker(id).stop();
                    awaitProgress(clients);
                    // The level comes into force with the last broker; each of the others presumes it during its start.
                    cluster.broker(id)
                            .withRelease(null)
                            .with("moldau.partition.version", "2")
                            .with("moldau.partition.rest.ms", "200")
                            .start();
                    topics.forEach(topic -> view.awaitInSync(topic, BROKERS));
                    view.electPreferred(partitions(view, topics));
                    awaitProgress(clients);
                }
                Files.createFile(end);
                for (JavaProcess client : clients) {
                    assertThat(client.awaitExit(Limits.HANG)).as(client::tail).isZero();
                    System.out.printf("%s on %s: read %d transactions%n", client.name(), store, read(client));
                }
            }
        }
    }

    private static Set<String> createTopics(ClusterView view) throws Exception {
        Set<String> topics = new HashSet<>();
        VERSIONS.forEach(version -> topics.addAll(Set.of(version, version + StrictClients.QUIET)));
        ClusterView.await(
                "all brokers",
                () -> view.admin().describeCluster().nodes().get().size() == BROKERS);
        view.admin()
                .createTopics(topics.stream()
                        .map(topic -> new NewTopic(topic, StrictClients.PARTITIONS, (short) BROKERS))
                        .toList())
                .all()
                .get();
        return topics;
    }

    private static Set<TopicPartition> partitions(ClusterView view, Set<String> topics) throws Exception {
        Set<TopicPartition> partitions = new HashSet<>();
        for (String topic : topics) {
            view.describe(topic)
                    .partitions()
                    .forEach(each -> partitions.add(new TopicPartition(topic, each.partition())));
        }
        return partitions;
    }

    private static JavaProcess start(Cluster cluster, String version, Path end) {
        return JavaProcess.start(
                "clients " + version,
                end.resolveSibling("clients-" + version + ".out"),
                List.of("-Xmx256m", Log4j.option(end.resolveSibling(version))),
                ClassPaths.kafkaClients(version),
                List.of(StrictClients.class.getName(), cluster.bootstrap(), version, end.toString()));
    }

    private static void awaitProgress(List<JavaProcess> clients) {
        for (JavaProcess client : clients) {
            long before = read(client);
            await(client.name())
                    .atMost(Limits.HANG)
                    .pollInterval(Duration.ofMillis(200))
                    .until(() -> !client.isAlive() || read(client) >= before + SOME);
            assertThat(client.isAlive()).as(client::tail).isTrue();
        }
    }

    private static long read(JavaProcess client) {
        return client.output()
                .lines()
                .filter(line -> line.startsWith(StrictClients.READ))
                .count();
    }
}
