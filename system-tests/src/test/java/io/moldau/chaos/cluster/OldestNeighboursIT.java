package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.ZooKeeperView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker runs on the oldest ZooKeeper that it supports, and refuses to start beside anything older. */
@Tag("chaos")
class OldestNeighboursIT {
    private static final String NAME = "OldestNeighbours";
    private static final String PROTOCOL = "inter.broker.protocol.version";

    @Test
    void zooKeeper34ServesAClusterBelowANewChroot() throws Exception {
        try (Cluster cluster = Cluster.onZooKeeper("3.4.14", NAME)) {
            String connect = cluster.zooKeeper().connect() + "/clusters/one";
            for (int id : List.of(1, 2)) {
                cluster.add(BrokerKind.MOLDAU, id, broker -> broker.with("zookeeper.connect", connect));
            }
            try (ClusterView view = new ClusterView(NAME, cluster)) {
                TopicPartition partition = view.create("orders", List.of(1, 2), Map.of());
                cluster.zooKeeper().kill9();
                cluster.zooKeeper().restart();
                cluster.broker(1).kill9();
                view.awaitState(partition, 2, Set.of(2));
                cluster.broker(1).start();
                view.awaitState(partition, Set.of(1, 2), Set.of(1, 2));
                view.admin().deleteTopics(List.of("orders")).all().get();
            }
        }
    }

    @Test
    void zooKeeper33IsRefusedByName() {
        try (Cluster cluster = Cluster.onZooKeeper("3.3.6", NAME)) {
            assertRefused(cluster, broker -> {}, "is ZooKeeper 3.3.6", "Upgrade every ZooKeeper server to 3.4");
        }
    }

    @Test
    void kafka27IsRefusedBeforeTheBrokerRegisters() throws Exception {
        try (Cluster cluster = Cluster.start(NAME, broker -> {})) {
            BrokerProcess old = cluster.add(BrokerKind.KAFKA, 1, broker -> broker.withKafka("2.7.2"));
            assertRefused(
                    cluster, broker -> {}, "older than Kafka 2.8: broker 1 at " + old.bootstrap(), "Upgrade every");
            assertThat(cluster.broker(2).output()).doesNotContain("registered broker");
        }
    }

    @Test
    void aProtocolBelow10IsRefusedInTheFileAndAtTheController() throws Exception {
        try (Cluster cluster = Cluster.start(NAME, broker -> {})) {
            assertRefused(cluster, broker -> broker.with(PROTOCOL, "0.11.0"), PROTOCOL + "=0.11.0 is too old", "Raise");
            cluster.add(
                    BrokerKind.KAFKA,
                    1,
                    broker -> broker.withKafka("2.8.2")
                            .with(PROTOCOL, "0.11.0")
                            .with("log.message.format.version", "0.11.0"));
            assertRefused(cluster, broker -> {}, "broker 1, runs with an " + PROTOCOL + " below 1.0", "Raise");
            assertThat(new ZooKeeperView(cluster.zooKeeper()).brokers()).containsExactly(1);
        }
    }

    private static void assertRefused(Cluster cluster, Consumer<BrokerProcess> setup, String... texts) {
        // A broker that learns of the obstacle only from the controller may answer a client before it ends.
        Throwable unused = catchThrowable(() -> cluster.add(BrokerKind.MOLDAU, 2, setup));
        ClusterView.await("the end of the broker", () -> !cluster.broker(2).isAlive());
        assertThat(cluster.broker(2).output()).contains(texts);
    }
}
