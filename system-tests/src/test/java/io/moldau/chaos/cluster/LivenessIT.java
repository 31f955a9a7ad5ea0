package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.traffic.Traffic;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.JavaProcess;
import io.moldau.process.Limits;
import io.moldau.protocol.runtime.TestSeed;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The controller notices every broker that stops or starts, by its ephemeral node. */
@Tag("chaos")
class LivenessIT {

    private static final int RESTARTS = Integer.getInteger("moldau.restarts", 6);
    private static final long SEED = TestSeed.get();
    private static final Set<Integer> ALL = Set.of(1, 2, 3);

    @Test
    void theControllerNoticesEveryStopAndStart() throws Exception {
        try (Cluster cluster = Cluster.start("Liveness", LivenessIT::settings, 1, 2, 3);
                ClusterView view = new ClusterView("LivenessIT", cluster)) {
            TopicPartition partition = view.create("alive", List.of(1, 2, 3), Map.of());
            Traffic traffic = Traffic.on(partition.topic(), 1, cluster.bootstrap(), 1_000, SEED);
            traffic.awaitProgress();
            BrokerProcess third = cluster.broker(3);
            for (int restart = 0; restart < RESTARTS; restart++) {
                if (restart % 2 == 0) {
                    third.kill9();
                } else {
                    third.stop();
                }
                view.awaitState(partition, 1, Set.of(1, 2));
                third.start();
                view.awaitState(partition, 1, ALL);
                traffic.awaitProgress();
            }
            System.out.printf("LivenessIT: the controller noticed all of %d restarts%n", RESTARTS);
            System.out.println("LivenessIT: " + traffic.finish(cluster.bootstrap()));
            aBrokerWithAnIdInUseDoesNotStart(cluster, view, partition);
        }
    }

    private static void settings(BrokerProcess broker) {
        broker.with("zookeeper.session.timeout.ms", "6000");
    }

    private static void aBrokerWithAnIdInUseDoesNotStart(Cluster cluster, ClusterView view, TopicPartition partition) {
        try (BrokerProcess duplicate =
                new BrokerProcess(BrokerKind.underTest(), BrokerFixture.freshDirectory("Duplicate"))) {
            duplicate
                    .with("broker.id", "2")
                    .with("zookeeper.session.timeout.ms", "6000")
                    .with("zookeeper.connect", cluster.zooKeeper().connect());
            JavaProcess process = duplicate.launch();
            assertThat(process.awaitExit(Limits.HANG)).as("exit code").isNotZero();
            assertThat(process.output())
                    .contains(
                            BrokerKind.underTest() == BrokerKind.MOLDAU
                                    ? "broker id 2 is taken by a live broker"
                                    : "NodeExists");
            System.out.println("LivenessIT: " + process.tail());
        }
        view.awaitState(partition, 1, ALL);
    }
}
