package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.partition.Role;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.client.SimWriter.Acks;
import io.moldau.sim.disk.SimDisk;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Regression tests of faults that random schedules found, each with as few steps as possible, and on a few seeds, as
 * the moment matters. The invariants are checked after every event, so most tests need no assertion of their own.
 */
@ExtendWith(QuietLog.class)
class StoriesTest {

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    /** Three brokers with a few records, of which the crash of a machine loses some. */
    private static World worldWithRecords(long seed) {
        World world = new World(seed);
        world.addBrokers(3);
        SimWriter writer = world.writer(ORDERS.topic(), 2, Acks.ALL);
        world.runUntil(() -> writer.acknowledged(0) > 5, 30_000, "a few records");
        return world;
    }

    private static SimNode leaderOf(World world, TopicPartition partition) {
        return world.timeline()
                .observe(() -> world.brokers().stream()
                        .filter(node -> isLeader(node, partition))
                        .findFirst()
                        .orElseThrow());
    }

    private static boolean isLeader(SimNode node, TopicPartition id) {
        var partition =
                Objects.requireNonNull(node.broker()).partitions().shardOf(id).find(id);
        return partition != null && partition.role() instanceof Role.Leader;
    }

    /** A broker with a broken disk stayed leader, and rejected all writes until an operator restarted it. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4})
    void anotherBrokerLeadsWhenTheDiskOfTheLeaderFails(long seed) {
        World world = new World(seed);
        world.addBrokers(3);
        SimWriter writer = world.writer(ORDERS.topic(), 1, Acks.ALL);
        world.runUntil(() -> writer.acknowledged(0) > 5, 30_000, "a few records");
        SimNode leader = leaderOf(world, ORDERS);
        leader.disk().fail(SimDisk.Operation.WRITE, "");
        long before = writer.acknowledged(0);
        world.runUntil(() -> writer.acknowledged(0) > before + 50, 10_000, "records after the failure");
    }

    /** The second is virtual, so the load of the machine does not count. One of the brokers is the controller. */
    @ParameterizedTest(name = "broker {0}")
    @ValueSource(ints = {1, 2, 3})
    void otherBrokersLeadWithinASecondOfAKill(int killed) {
        World world = new World(2); // the producer has just backed off several times for the new topic

        world.addBrokers(3, Map.of("num.partitions", "3"));
        SimWriter writer = world.writer(ORDERS.topic(), 3, Acks.ALL);
        world.runUntil(() -> writer.acknowledged() > 50, 30_000, "some records");

        int led = IntStream.range(0, 3)
                .filter(partition -> leaderOf(world, new TopicPartition(ORDERS.topic(), partition))
                                .id()
                        == killed)
                .findFirst()
                .orElseThrow();
        long end = world.endOffset(ORDERS.topic(), led);

        world.broker(killed).kill();

        world.runUntil(() -> writer.acknowledgedEnd(led) > end, 1_000, "the next leader acknowledges a record");
    }

    /** The leader had records that its successor lacked, and truncated them after its restart. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void aRollingRestartLosesNoRecordAcknowledgedByTheLeaderAlone(long seed) {
        World world = new World(seed);
        world.addBrokers(3, Map.of("auto.leader.rebalance.enable", "false"));
        SimWriter writer = world.writer(ORDERS.topic(), 1, Acks.LEADER);
        world.runUntil(() -> writer.acknowledged(0) > 5, 30_000, "a few records");
        world.runFor(2_000);
        world.afterEachEvent(() -> assertThat(world.endOffset(ORDERS.topic(), 0))
                .as("end of the latest leader's log")
                .isGreaterThanOrEqualTo(writer.acknowledgedEnd(0)));
        for (int restarts = 0; restarts < 3; restarts++) {
            SimNode leader = leaderOf(world, ORDERS);
            leader.stop();
            world.runUntil(() -> !leader.isRunning(), 10_000, "the end of the broker");
            leader.ensureRunning();
            world.runFor(5_000);
        }
    }

    /** Crashes a machine and boots it again before its ZooKeeper session expires. */
    private static void powerCycle(SimNode node) {
        node.crash();
        node.ensureRunning();
    }

    /**
     * The controller does not know of the crash yet. After the death of another broker it sends the restarted one a
     * LeaderAndIsr request that was meant for the process before the crash. A broker that did not know its own broker
     * epoch yet accepted the request, and led without some of the committed records.
     */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void aBrokerRejectsControllerRequestsBeforeItKnowsItsBrokerEpoch(long seed) {
        World world = worldWithRecords(seed);
        SimNode leader = leaderOf(world, ORDERS);
        SimNode other = world.broker(leader.id() % 3 + 1);
        powerCycle(leader);
        world.runFor(world.timeline().chance().nextInt(200));
        other.kill();
        world.runFor(3_000);
        other.ensureRunning();
        world.runFor(3_000);
    }

    /**
     * A machine crashed, and the restarted broker was killed before it had reported the lost writes. The next process
     * found the present boot id on the disk, took its logs for complete, and became leader as the only live broker.
     */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void aBrokerReportsLostWritesUntilTheControllerHasAcceptedTheReport(long seed) {
        World world = worldWithRecords(seed);
        SimNode leader = leaderOf(world, ORDERS);
        List<SimNode> others =
                world.brokers().stream().filter(node -> node != leader).toList();
        others.forEach(SimNode::kill);
        powerCycle(leader);
        world.runFor(world.timeline().chance().nextInt(100));
        leader.kill();
        leader.ensureRunning();
        world.runFor(10_000);
        others.forEach(SimNode::ensureRunning);
        world.runFor(5_000);
    }
}
