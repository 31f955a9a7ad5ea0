package io.moldau.chaos.cluster;

import io.moldau.chaos.traffic.Traffic;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.ZooKeeperView;
import io.moldau.protocol.runtime.TestSeed;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Machines crash, and lose all writes that were not forced. (Kafka with ZooKeeper cannot distinguish a crashed machine
 * from a killed process, so these tests are for Moldau only.)
 */
@Tag("chaos")
class MachineCrashIT {

    private static final long SEED = TestSeed.get();
    private static final int CRASHED = 1;
    private static final int KILLED = 2;
    private static final int OTHER = 3;
    private static final int NO_LEADER = -1;

    /**
     * Both replicas die at the same time, one of them with its machine. It restarts first, and must not become leader,
     * though it was in the ISR.
     */
    @Test
    @EnabledIfSystemProperty(named = "moldau.broker.under.test", matches = "moldau")
    void aBrokerThatLostWritesDoesNotBecomeLeader() throws Exception {
        try (Cluster cluster = Cluster.start("MachineCrash", MachineCrashIT::settings, CRASHED, KILLED, OTHER);
                ClusterView view = new ClusterView("MachineCrashIT", cluster)) {
            ZooKeeperView stored = new ZooKeeperView(cluster.zooKeeper());
            TopicPartition partition =
                    view.create("crash", List.of(CRASHED, KILLED), Map.of("min.insync.replicas", "2"));
            Traffic traffic = Traffic.on(partition.topic(), 1, cluster.bootstrap(), 500, SEED);
            traffic.awaitProgress();

            // No broker sees one replica die before the other, and acts on that as controller: both stay in the ISR.
            cluster.broker(OTHER).pause();
            cluster.broker(KILLED).pause();
            cluster.broker(CRASHED).kill9();
            cluster.broker(KILLED).kill9();
            long lost = crash(cluster.broker(CRASHED), partition);
            ClusterView.await("the end of all sessions", () -> stored.brokers().isEmpty());
            cluster.broker(OTHER).resume();
            awaitStored(stored, partition, NO_LEADER, Set.of(CRASHED, KILLED));

            cluster.broker(CRASHED).start();
            awaitStored(stored, partition, NO_LEADER, Set.of(KILLED));
            System.out.printf(
                    "MachineCrashIT: broker %d restarted without %d bytes of %s: not in the ISR, no leader%n",
                    CRASHED, lost, partition);

            cluster.broker(KILLED).start();
            view.awaitState(partition, KILLED, Set.of(CRASHED, KILLED));
            traffic.awaitProgress();
            System.out.println("MachineCrashIT: " + traffic.finish(cluster.bootstrap()));
            ReplicaLogs.awaitEqual(cluster, partition, List.of(CRASHED, KILLED));
        }
    }

    /** All machines crash, and one of them loses nothing: it leads without an operator. */
    @Test
    @EnabledIfSystemProperty(named = "moldau.broker.under.test", matches = "moldau")
    void theLongestLogLeadsAfterAPowerCut() throws Exception {
        List<Integer> all = List.of(CRASHED, KILLED, OTHER);
        try (Cluster cluster = Cluster.start("PowerCut", MachineCrashIT::settings, CRASHED, KILLED, OTHER);
                ClusterView view = new ClusterView("MachineCrashIT", cluster)) {
            TopicPartition partition = view.create("cut", all, Map.of("min.insync.replicas", "2"));
            Traffic traffic = Traffic.on(partition.topic(), 1, cluster.bootstrap(), 500, SEED);
            traffic.awaitProgress();
            for (int broker : all) {
                cluster.broker(broker).kill9();
            }
            long lost = crash(cluster.broker(CRASHED), partition) + crash(cluster.broker(KILLED), partition);
            reboot(cluster.broker(OTHER));
            for (int broker : all) {
                cluster.broker(broker).start();
            }
            traffic.awaitProgress();
            System.out.printf("MachineCrashIT: two of three machines lost %d bytes of %s%n", lost, partition);
            System.out.println("MachineCrashIT: " + traffic.finish(cluster.bootstrap()));
            ReplicaLogs.awaitEqual(cluster, partition, all);
        }
    }

    private static void settings(BrokerProcess broker) {
        broker.with("zookeeper.session.timeout.ms", "6000");
    }

    /**
     * Changes the disk as the crash of a machine does: half of the log was not forced, and the boot id is a new one.
     */
    private static long crash(BrokerProcess broker, TopicPartition partition) throws IOException {
        Path log = broker.data().resolve(partition.toString()).resolve("00000000000000000000.log");
        try (FileChannel file = FileChannel.open(log, StandardOpenOption.WRITE)) {
            long size = file.size();
            file.truncate(size / 2);
            reboot(broker);
            return size - size / 2;
        }
    }

    private static void reboot(BrokerProcess broker) throws IOException {
        Files.writeString(broker.data().resolve(".moldau_boot"), UUID.randomUUID() + "\n");
    }

    private static void awaitStored(ZooKeeperView stored, TopicPartition partition, int leader, Set<Integer> inSync) {
        ClusterView.await(
                partition + " led by " + leader + ", in sync " + inSync,
                () -> stored.state(partition).get("leader").asInt() == leader
                        && stored.inSync(partition).equals(inSync));
    }
}
