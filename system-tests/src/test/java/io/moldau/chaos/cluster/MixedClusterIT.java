package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.traffic.Traffic;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.ZooKeeperView;
import io.moldau.protocol.runtime.TestSeed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two Moldau brokers and one Apache Kafka 3.9.2 broker form one cluster, with leaders and controllers of both kinds.
 */
@Tag("chaos")
class MixedClusterIT {

    private static final long SEED = TestSeed.get();
    private static final int KAFKA = 3;
    private static final Set<Integer> ALL = Set.of(1, 2, KAFKA);
    private static final int RECORDS_PER_SECOND = 300;

    private final Cluster cluster = Cluster.start("Mixed", MixedClusterIT::settings, 1, 2);
    private final ZooKeeperView stored = new ZooKeeperView(cluster.zooKeeper());
    private final ClusterView view;
    private final Map<TopicPartition, List<Integer>> replicas = new HashMap<>();
    private final List<Traffic> traffic = new ArrayList<>();

    MixedClusterIT() {
        // On a busy machine Kafka sends no ping for seconds during its start, and exits when its session expires.
        cluster.add(BrokerKind.KAFKA, KAFKA, broker -> {
            settings(broker);
            broker.with("zookeeper.session.timeout.ms", "18000");
        });
        view = new ClusterView("MixedClusterIT", cluster);
    }

    private static void settings(BrokerProcess broker) {
        broker.with("zookeeper.session.timeout.ms", "6000");
    }

    @AfterEach
    void stop() {
        view.close();
        cluster.close();
    }

    /** Creates one topic with a leader of each kind, and starts clients that write and read it. */
    private void begin() throws Exception {
        for (int leader : List.of(1, KAFKA)) {
            List<Integer> order = List.of(leader, leader % 3 + 1, (leader + 1) % 3 + 1);
            TopicPartition partition = view.create("led-by-" + leader, order, Map.of("min.insync.replicas", "2"));
            replicas.put(partition, order);
            traffic.add(Traffic.on(partition.topic(), 1, cluster.bootstrap(), RECORDS_PER_SECOND, SEED + leader));
        }
        traffic.forEach(Traffic::awaitProgress);
    }

    @Test
    void eachKindFailsLeadsAndControlsAndKafkaIsReplaced() throws Exception {
        begin();
        for (Set<Integer> kind : List.of(Set.of(1, 2), Set.of(KAFKA))) {
            electController(kind);
            createReassignDelete(
                    "under-" + cluster.broker(kind.iterator().next()).kind());
            for (int broker : List.of(1, KAFKA)) {
                killAndRestart(broker);
                traffic.forEach(Traffic::awaitProgress);
            }
        }
        replaceKafka();
        end();
    }

    private void end() throws Exception {
        traffic.forEach(Traffic::awaitProgress);
        for (Traffic each : traffic) {
            System.out.println("MixedClusterIT: " + each.finish(cluster.bootstrap()));
        }
        for (TopicPartition partition : replicas.keySet()) {
            System.out.printf(
                    "MixedClusterIT: %s: %d equal bytes on all replicas%n",
                    partition, ReplicaLogs.awaitEqual(cluster, partition, List.of(1, 2, KAFKA)));
        }
        assertThat(ReplicaLogs.countBatches(cluster, 1, replicas.keySet()))
                .as("batches for kafka-dump-log")
                .isPositive();
    }

    /** Repeats the controller election until one of these brokers wins. */
    private void electController(Set<Integer> wanted) throws Exception {
        while (!wanted.contains(stored.controller())) {
            int epoch = stored.controllerEpoch();
            stored.deleteControllerNode();
            ClusterView.await("a controller", () -> stored.controllerEpoch() > epoch && stored.controller() > 0);
        }
        System.out.println("MixedClusterIT: the controller is "
                + cluster.broker(stored.controller()).kind());
    }

    private void createReassignDelete(String topic) throws Exception {
        TopicPartition partition = view.create(topic, List.of(1, 2), Map.of());
        view.admin()
                .alterPartitionReassignments(
                        Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(KAFKA, 2)))))
                .all()
                .get();
        view.awaitState(partition, ALL, Set.of(KAFKA, 2));
        view.electPreferred(Set.of(partition));
        view.awaitState(partition, KAFKA, Set.of(KAFKA, 2));
        view.admin().deleteTopics(List.of(topic)).all().get();
        ClusterView.await("deletion of " + topic, () -> !stored.topics().contains(topic));
    }

    private void killAndRestart(int broker) throws Exception {
        Set<Integer> rest = new HashSet<>(ALL);
        rest.remove(broker);
        cluster.broker(broker).kill9();
        for (TopicPartition partition : replicas.keySet()) {
            view.awaitState(partition, rest, rest);
        }
        ClusterView.await(
                "the end of the killed broker's session", () -> stored.brokers().equals(rest));
        cluster.broker(broker).start();
        awaitAllInSync();
        electPreferredLeaders();
    }

    private void awaitAllInSync() {
        replicas.keySet().forEach(partition -> view.awaitState(partition, ALL, ALL));
    }

    private void electPreferredLeaders() throws Exception {
        view.electPreferred(replicas.keySet());
        replicas.forEach((partition, order) -> view.awaitState(partition, order.get(0), ALL));
    }

    /** Replaces the Kafka broker by a Moldau broker with the same id and disk. */
    private void replaceKafka() throws Exception {
        cluster.broker(KAFKA).stop();
        cluster.add(BrokerKind.underTest(), KAFKA, MixedClusterIT::settings);
        awaitAllInSync();
        electPreferredLeaders();
        assertThat(cluster.broker(KAFKA).kind()).isEqualTo(BrokerKind.underTest());
        System.out.println("MixedClusterIT: a Moldau broker has replaced the Kafka broker on its disk");
    }
}
