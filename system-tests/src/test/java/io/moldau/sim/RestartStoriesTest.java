package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.checkpoint.MetaProperties;
import io.moldau.broker.log.checkpoint.ShutdownMarker;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.ConfigChangeNode;
import io.moldau.controller.store.ConfigNode;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.client.SimWriter.Acks;
import io.moldau.sim.disk.SimDisk;
import io.moldau.sim.store.Reachability;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Brokers and whole clusters that restart keep their records. */
@ExtendWith(QuietLog.class)
class RestartStoriesTest {

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    /** One broker that deletes records older than a second and checks all the time. */
    private static final Map<String, String> SHORT_RETENTION = Map.of(
            "log.retention.ms", "1000",
            "log.retention.check.interval.ms", "1",
            "default.replication.factor", "1",
            "min.insync.replicas", "1");

    private static void configure(World world, String topic, Map<String, String> settings) {
        MemoryTree tree = world.zooKeeper().tree();
        ConfigEntity entity = ConfigEntity.topic(topic);
        tree.commit(
                List.of(
                        StoreOp.create(StorePaths.config(entity), ConfigNode.encode(settings)),
                        ConfigChangeNode.notification(entity)),
                tree.newSession());
    }

    /**
     * As when an operator replaces zookeeper.connect by quorum.voters: a migration must still find the quorum empty.
     */
    @Test
    void aBrokerWithDataFoundsNoOtherClusterInAnEmptyQuorum() throws IOException {
        World world = new World(1);
        world.addBrokers(1, SimQuorum.settings(1));
        new MetaProperties(1, "former", null).write(world.broker(1).disk());

        world.runUntil(() -> !world.broker(1).isRunning(), 10_000, "the broker refuses to start");

        assertThat(world.zooKeeper().tree().paths()).doesNotContain(StorePaths.CLUSTER_ID);
        assertThat(world.broker(1).refusals().get(0)).contains("the quorum is empty", "moldau recover");
    }

    @Test
    void aDiskOfTheLastRunIsNoticedAlthoughTheClusterHasNotChangedSince() {
        World world = new World(1);
        world.addBrokers(1);
        world.runFor(5_000);
        SimNode node = world.broker(1);
        SimDisk.Copy old = node.disk().copy("");
        node.kill();
        node.start();
        world.runFor(5_000);

        node.kill();
        node.disk().restore(old);
        node.start();

        world.runUntil(() -> !node.disk().exists(ShutdownMarker.BOOT_NAME), 10_000, "the mark of lost writes");
    }

    @Test
    void aBrokerWithoutTheStoreCreatesNoLogUntilItHasTheTopicsSettings() {
        World world = new World(1);
        world.addBrokers(2, Map.of("zookeeper.session.timeout.ms", "18000"));
        world.runFor(5_000);
        SimNode cutOff = world.broker(
                3 - Objects.requireNonNull(world.broker(1).broker()).image().controllerId());
        Fault cut = new Fault.StoreCut(cutOff.id(), Reachability.CUT_TO_CLIENT);

        cut.begin(world);
        world.operator().createTopic(ORDERS.topic(), 1, 2, Map.of("retention.ms", "-1"));
        world.runFor(14_000);

        assertThat(world.store().hasTopic(ORDERS.topic())).isTrue();
        assertThat(cutOff.disk().exists("orders-0")).isFalse();
        cut.end(world);
        world.runUntil(() -> cutOff.disk().exists("orders-0"), 30_000, "the log");
    }

    private static long startOffset(World world) {
        return world.timeline()
                .observe(() -> Objects.requireNonNull(
                                Objects.requireNonNull(world.broker(1).broker())
                                        .partitions()
                                        .shardOf(ORDERS)
                                        .find(ORDERS))
                        .log()
                        .logStartOffset());
    }

    /**
     * Retention started before the broker had read the topics' settings: it applied the broker's defaults, and deleted
     * records that their topic retains for ever.
     */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4})
    void aRestartKeepsRecordsThatTheTopicsSettingsRetain(long seed) {
        World world = new World(seed);
        world.addBrokers(1, SHORT_RETENTION);
        SimWriter writer = world.writer(ORDERS.topic(), 1, Acks.ALL);
        world.runUntil(() -> writer.acknowledged() > 0, 30_000, "a record");
        configure(world, ORDERS.topic(), Map.of("retention.ms", "-1"));
        world.runUntil(() -> writer.acknowledged() > 20, 30_000, "more records");
        writer.finish();
        world.runFor(3_000);
        long start = startOffset(world);
        assertThat(start).isLessThan(world.endOffset(ORDERS.topic(), 0));

        SimNode node = world.broker(1);
        node.stop();
        world.runUntil(() -> !node.isRunning(), 60_000, "a clean stop");
        node.start();
        world.runUntil(() -> node.broker() != null, 30_000, "the broker serves");
        assertThat(startOffset(world)).isEqualTo(start);
    }

    /**
     * All machines lose power, and one of them has every record on its disk. They come back in any order, some before
     * the controller knows that the others are gone. No operator elects a leader, and no committed record is lost.
     */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void aClusterWritesAgainAfterAPowerCut(long seed) {
        World world = new World(seed);
        world.addBrokers(3);
        SimWriter writer = world.writer(ORDERS.topic(), 2, Acks.ALL);
        world.runUntil(() -> writer.acknowledged() > 50, 30_000, "some records");

        RandomGenerator chance = world.timeline().chance();
        world.broker(chance.nextInt(3) + 1).disk().flush();
        world.brokers().forEach(SimNode::crash);
        List<SimNode> order = new ArrayList<>(world.brokers());
        while (!order.isEmpty()) {
            world.runFor(chance.nextInt(4) * 3_000L);
            order.remove(chance.nextInt(order.size())).ensureRunning();
        }
        for (int partition = 0; partition < 2; partition++) {
            int writing = partition;
            long before = writer.acknowledged(writing);
            world.runUntil(() -> writer.acknowledged(writing) > before + 5, 60_000, "records after the power cut");
        }
    }

    /**
     * All machines with a replica lose power, and the controller sees their sessions end one after the other. The one
     * with every record on its disk comes back last.
     */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {4, 6, 14, 18, 22, 28})
    void theLastReplicaToComeBackStillHasItsRecords(long seed) {
        World world = new World(seed);
        world.addBrokers(4, Map.of("min.insync.replicas", "1"));
        SimWriter writer = world.writer(ORDERS.topic(), 1, Acks.ALL);
        world.runUntil(() -> writer.acknowledged() > 50, 30_000, "some records");

        RandomGenerator chance = world.timeline().chance();
        List<Integer> replicas = new ArrayList<>(world.store().inSync(ORDERS));
        assertThat(replicas).hasSize(3);
        SimNode last = world.broker(replicas.remove(chance.nextInt(3)));
        last.disk().flush();
        last.crash();
        replicas.forEach(id -> world.broker(id).crash());
        world.runFor(chance.nextInt(8) * 5_000L);
        replicas.forEach(id -> world.broker(id).ensureRunning());
        world.runFor(30_000);
        last.ensureRunning();
        long before = writer.acknowledged();
        world.runUntil(() -> writer.acknowledged() > before + 5, 60_000, "records after the power cut");
    }
}
