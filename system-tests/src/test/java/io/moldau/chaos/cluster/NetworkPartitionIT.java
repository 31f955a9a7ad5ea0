package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.moldau.chaos.traffic.Traffic;
import io.moldau.controller.migration.StoreKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.DirectConnection;
import io.moldau.process.HostNetwork;
import io.moldau.protocol.runtime.TestSeed;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The network between brokers loses packets, in one direction or both: acknowledged records stay in the log, once and
 * in order.
 */
@Tag("chaos")
@ParameterizedClass
@MethodSource(Cluster.STORES)
class NetworkPartitionIT {

    private static final long SEED = TestSeed.get();
    private static final List<Integer> REPLICAS = List.of(11, 12, 13);
    private static final Set<Integer> ALL = Set.copyOf(REPLICAS);
    private static final int RECORDS_PER_SECOND = 500;

    private final HostNetwork network = new HostNetwork(REPLICAS);
    private final Cluster cluster;
    private final ClusterView view;
    private final StoreKind store;

    NetworkPartitionIT(StoreKind store) {
        this.store = store;
        cluster = Cluster.start(store, network, "NetworkPartition", NetworkPartitionIT::settings, 11, 12, 13);
        view = new ClusterView("NetworkPartitionIT", cluster);
    }

    @BeforeAll
    static void needsRoot() {
        Assumptions.assumeTrue(HostNetwork.isAvailable(), "network namespaces need Linux, root and iproute2");
    }

    private static void settings(BrokerProcess broker) {
        broker.with("zookeeper.session.timeout.ms", "6000").with("replica.lag.time.max.ms", "4000");
    }

    @AfterEach
    void stop() {
        view.close();
        cluster.close();
        network.close();
    }

    @Test
    void acknowledgedRecordsSurviveNetworkPartitions() throws Exception {
        TopicPartition partition = view.create("torn", REPLICAS, Map.of("min.insync.replicas", "2"));
        Traffic traffic = Traffic.on(partition.topic(), 1, cluster.bootstrap(), RECORDS_PER_SECOND, SEED);
        traffic.awaitProgress();
        isolateAndKillTheLeader(partition, traffic);
        cutTheLinkToAFollower(partition, traffic);
        cutTheLinksToTheLeader(partition, traffic);
        cutTheLinksBetweenTwoBrokers(partition, traffic);
        System.out.println("NetworkPartitionIT: " + traffic.finish(cluster.bootstrap()));
        assertThat(ReplicaLogs.awaitEqual(cluster, partition, REPLICAS)).isPositive();
    }

    private void isolateAndKillTheLeader(TopicPartition partition, Traffic traffic) {
        network.isolate(11);
        view.awaitState(partition, Set.of(12, 13), Set.of(12, 13));
        traffic.awaitAcknowledgements();
        cluster.broker(11).kill9();
        network.healAll();
        cluster.broker(11).start();
        awaitRecovery(partition, traffic, "leader isolated, killed and restarted");
    }

    /**
     * Packets from the leader to one follower are lost: the leader receives fetch requests, the follower no responses.
     */
    private void cutTheLinkToAFollower(TopicPartition partition, Traffic traffic) throws Exception {
        int leader = view.describe(partition).leader().id();
        int follower = followerOf(leader);
        network.cut(leader, follower);
        awaitIsrWithout(partition, follower, leader);
        traffic.awaitProgress();
        network.healAll();
        awaitRecovery(partition, traffic, "link from leader " + leader + " to follower " + follower + " cut");
    }

    /** Packets from both followers to the leader are lost, while clients and ZooKeeper reach it. */
    private void cutTheLinksToTheLeader(TopicPartition partition, Traffic traffic) throws Exception {
        int leader = view.describe(partition).leader().id();
        REPLICAS.stream().filter(id -> id != leader).forEach(id -> network.cut(id, leader));
        long acknowledged = traffic.acknowledged();
        long startNs = System.nanoTime();
        ClusterView.await("the leader's replica.lag.time.max.ms", () -> System.nanoTime() - startNs > 6_000_000_000L);
        System.out.printf(
                "NetworkPartitionIT: %d acknowledged while no follower reached leader %d%n",
                traffic.acknowledged() - acknowledged, leader);
        network.healAll();
        awaitRecovery(partition, traffic, "links from the followers to leader " + leader + " cut");
    }

    /** The links between two brokers are cut; each still reaches the third broker, clients and ZooKeeper. */
    private void cutTheLinksBetweenTwoBrokers(TopicPartition partition, Traffic traffic) throws Exception {
        int leader = view.describe(partition).leader().id();
        // The hardest case on a quorum: the partition's leader loses its session, and its clients still reach it.
        int quorumLeader = store == StoreKind.QUORUM
                ? view.admin().describeMetadataQuorum().quorumInfo().get().leaderId()
                : leader;
        int other = quorumLeader == leader ? followerOf(leader) : quorumLeader;
        network.cut(leader, other);
        network.cut(other, leader);
        awaitIsrWithout(partition, other, leader);
        if (other == quorumLeader) {
            ClusterView.await(
                    "broker " + leader + " refuses to give stale metadata",
                    () -> catchThrowable(() -> isrKnownTo(leader, partition)) instanceof IOException);
        }
        traffic.awaitProgress();
        network.healAll();
        awaitRecovery(partition, traffic, "links between " + leader + " and " + other + " cut");
    }

    /** Not the controller, which the leader must reach to change the ISR. */
    private int followerOf(int leader) throws Exception {
        int controller = view.controller();
        return REPLICAS.stream()
                .filter(id -> id != leader && id != controller)
                .findFirst()
                .orElseThrow();
    }

    /** If the follower leads the quorum, the partition's leader loses its session, and leaves the ISR in its place. */
    private void awaitIsrWithout(TopicPartition partition, int follower, int leader) {
        // A broker that is cut off from the controller keeps its old metadata; the third one reaches both others.
        int third = REPLICAS.stream()
                .filter(id -> id != leader && id != follower)
                .findFirst()
                .orElseThrow();
        ClusterView.await("an ISR without " + follower, () -> {
            List<Integer> isr = isrKnownTo(third, partition);
            return !isr.contains(follower) || (store == StoreKind.QUORUM && !isr.contains(leader));
        });
    }

    private List<Integer> isrKnownTo(int broker, TopicPartition partition) throws IOException {
        try (DirectConnection connection = new DirectConnection(
                Map.of("bootstrap.servers", cluster.broker(broker).bootstrap()))) {
            var metadata =
                    (MetadataResponse) connection.send(new MetadataRequest.Builder(List.of(partition.topic()), false));
            return metadata.data()
                    .topics()
                    .find(partition.topic())
                    .partitions()
                    .get(partition.partition())
                    .isrNodes();
        }
    }

    private void awaitRecovery(TopicPartition partition, Traffic traffic, String what) {
        traffic.awaitAcknowledgements(); // until then a change of the ISR may be pending
        view.awaitState(partition, ALL, ALL);
        traffic.awaitProgress();
        System.out.println("NetworkPartitionIT: recovered after: " + what);
    }
}
