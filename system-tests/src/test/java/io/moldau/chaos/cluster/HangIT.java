package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.traffic.Traffic;
import io.moldau.controller.migration.StoreKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.DirectConnection;
import io.moldau.process.HostNetwork;
import io.moldau.process.Limits;
import io.moldau.protocol.runtime.TestSeed;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A broker that hangs, or whose network is gone, is replaced while its session lives, and returns in that session. */
@Tag("chaos")
class HangIT {
    private static final List<Integer> REPLICAS = List.of(11, 12, 13);
    private static final int RECORDS_PER_SECOND = 200;

    /** Sessions, and the patience with followers, last for a minute or more. */
    private static void settings(BrokerProcess broker) {
        String longMs = Integer.toString(Limits.HANG_MS);
        broker.without(BrokerProcess.HANG_TIMEOUT)
                .with("zookeeper.session.timeout.ms", longMs)
                .with("replica.lag.time.max.ms", longMs);
    }

    @ParameterizedTest
    @MethodSource(Cluster.STORES)
    void aStoppedProcessIsReplaced(StoreKind store) throws Exception {
        try (Cluster cluster = Cluster.start(store, "Hang", HangIT::settings, 11, 12, 13)) {
            failEachBroker(
                    cluster,
                    id -> cluster.broker(id).pause(),
                    id -> cluster.broker(id).resume());
        }
    }

    @ParameterizedTest
    @MethodSource(Cluster.STORES)
    void aBrokerWithoutNetworkIsReplaced(StoreKind store) throws Exception {
        Assumptions.assumeTrue(HostNetwork.isAvailable(), "network namespaces need Linux, root and iproute2");
        try (HostNetwork network = new HostNetwork(REPLICAS);
                Cluster cluster = Cluster.start(store, network, "HangNetwork", HangIT::settings, 11, 12, 13)) {
            failEachBroker(cluster, network::isolate, id -> network.healAll());
        }
    }

    /** The controller and the quorum's leader keep their roles until it is their turn. */
    private static void failEachBroker(Cluster cluster, IntConsumer begin, IntConsumer end) throws Exception {
        TopicPartition partition;
        try (ClusterView view = new ClusterView("HangIT", cluster)) {
            partition = view.create("hung", REPLICAS, Map.of("min.insync.replicas", "2"));
        }
        Traffic traffic = Traffic.on(partition.topic(), 1, cluster.bootstrap(), RECORDS_PER_SECOND, TestSeed.get());
        traffic.awaitProgress();
        for (int victim : REPLICAS) {
            Set<Integer> others = new HashSet<>(REPLICAS);
            others.remove(victim);
            BrokerProcess witness = cluster.broker(others.iterator().next());

            begin.accept(victim);
            awaitInSync(witness, partition, others);
            assertThat(cluster.grep("broker " + victim + " hangs or is cut off"))
                    .isNotEmpty();
            end.accept(victim);
            awaitInSync(witness, partition, Set.copyOf(REPLICAS));
            traffic.awaitProgress();
        }
        System.out.println("HangIT: " + traffic.finish(cluster.bootstrap()));
        assertThat(cluster.grep(" hangs: broker ")).as("replaced controllers").isNotEmpty();
        assertThat(cluster.grep("registered broker ")).as("registrations").hasSameSizeAs(REPLICAS);
        assertThat(ReplicaLogs.awaitEqual(cluster, partition, REPLICAS)).isPositive();
    }

    /** An admin client might ask the victim, and wait for it. */
    private static void awaitInSync(BrokerProcess witness, TopicPartition partition, Set<Integer> inSync) {
        ClusterView.await("the ISR " + inSync, () -> {
            try (DirectConnection connection = new DirectConnection(Map.of("bootstrap.servers", witness.bootstrap()))) {
                var metadata = (MetadataResponse)
                        connection.send(new MetadataRequest.Builder(List.of(partition.topic()), false));
                var state = metadata.data()
                        .topics()
                        .find(partition.topic())
                        .partitions()
                        .get(0);
                return Set.copyOf(state.isrNodes()).equals(inSync) && inSync.contains(state.leaderId());
            }
        });
    }
}
