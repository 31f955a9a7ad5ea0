package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.maintenance.stray.StrayAlarm;
import io.moldau.controller.store.ControllerNode;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.disk.SimDisk;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica gives up acknowledged records only when the leader has them. Broker 1 leads at first, and 2 follows. */
@ExtendWith(QuietLog.class)
class RemovalStoriesTest {
    private static final String TOPIC = "orders";
    private static final TopicPartition ORDERS = new TopicPartition(TOPIC, 0);
    private static final String LOG = "orders-0/";
    private static final Map<String, String> BROKERS = Map.of(
            "log.segment.bytes", "1024",
            "log.retention.check.interval.ms", "200",
            "log.cleaner.backoff.ms", "200",
            "log.segment.delete.delay.ms", "100",
            "replica.high.watermark.checkpoint.interval.ms", "600000",
            "min.insync.replicas", "1");

    private final World world = new World(1);

    private void start(String kind) {
        if (kind.equals("tiered")) {
            world.addTieredBrokers(3, BROKERS);
            world.createTieredTopic(TOPIC, 1, Map.of("local.retention.bytes", "2000"));
        } else {
            world.addBrokers(3, BROKERS);
            world.operator()
                    .createTopic(
                            TOPIC,
                            1,
                            switch (kind) {
                                case "compacted" ->
                                    Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0.01");
                                case "trimmed" -> Map.of("retention.bytes", "3000");
                                case "available" -> Map.of("unclean.leader.election.enable", "true");
                                default -> Map.of("retention.ms", "-1");
                            });
        }
        until(world.operator()::isDone, "the topic");
        world.invariants().suspend(ORDERS);
        reassign(1);
        reassign(1, 2);
    }

    private void until(BooleanSupplier condition, String what) {
        world.runUntil(condition, 60_000, what);
    }

    private SimWriter writing(int records) {
        SimWriter writer = world.writer(TOPIC, 1, SimWriter.Acks.ALL).keyed(5).unchecked();
        until(() -> writer.acknowledged() > records, "records");
        return writer;
    }

    private void write(int records) {
        SimWriter writer = writing(records);
        writer.finish();
        until(writer::isDone, "the last record");
    }

    private void reassign(Integer... replicas) {
        world.operator().reassign(ORDERS, List.of(replicas));
        until(() -> world.operator().isDone() && world.store().replicas(ORDERS).equals(List.of(replicas)), "the move");
    }

    private List<String> segments(int broker, String directory) {
        return world.broker(broker).disk().paths().stream()
                .filter(path -> path.contains(directory) && path.endsWith(".log"))
                .sorted()
                .toList();
    }

    private long bytes(int broker, String directory) {
        return segments(broker, directory).stream()
                .mapToLong(path -> world.broker(broker).disk().bytes(path).length)
                .sum();
    }

    private void assertKeptAtReturn(int broker, String directory) {
        long before = bytes(broker, LOG);
        world.broker(broker).ensureRunning();
        world.runFor(25_000);
        assertThat(bytes(broker, directory)).isPositive().isEqualTo(before);
        assertThat(world.broker(broker).alarms().isRaised(StrayAlarm.NAME)).isTrue();
    }

    private void assertGoneFrom(int broker) {
        until(() -> segments(broker, LOG).isEmpty(), "the removal");
        world.brokers()
                .forEach(node -> assertThat(segments(node.id(), "-stray/")).isEmpty());
    }

    /** Broker 1 loses power after a sync: only its checkpoint has a high watermark. */
    private void electTheShorterLog(String kind) {
        start(kind);
        world.operator().configure(TOPIC, "flush.messages", "1");
        write(20);
        world.broker(2).kill();
        write(40);
        world.broker(1).crash();
        until(() -> world.store().leader(ORDERS) < 0, "no leader");
        world.broker(2).ensureRunning();
        world.runFor(8_000);
        if (!kind.equals("available")) {
            world.operator().electUncleanly(ORDERS);
        }
        until(() -> world.store().leader(ORDERS) == 2, "the election");
    }

    @ParameterizedTest
    @CsvSource({"plain, false", "plain, true", "compacted, true"})
    void aLogThatMovedAwayAfterAnUncleanElectionIsSetAside(String kind, boolean overtaken) {
        electTheShorterLog(kind);
        if (overtaken) {
            write(200);
        }
        reassign(2, 3);
        assertKeptAtReturn(1, "-stray/");
    }

    @ParameterizedTest
    @CsvSource({"plain, false", "plain, true", "available, false"})
    void anOldHighWatermarkExcusesNoTruncationAfterAnUncleanElection(String kind, boolean longAgo) {
        electTheShorterLog(kind);
        if (longAgo) {
            world.operator().reassign(ORDERS, List.of(1, 2, 3));
            until(() -> world.store().inSync(ORDERS).contains(3), "a larger ISR");
            world.broker(2).kill();
            world.broker(3).restart();
            write(5);
        }
        assertKeptAtReturn(1, "-stray/");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void aLogStaysWhileTheLeaderLacksASegment(int lost) {
        start("plain");
        write(150);
        world.broker(2).kill();
        reassign(1);
        world.broker(1).kill();
        world.broker(1).disk().remove(segments(1, LOG).get(lost));
        world.broker(1).ensureRunning();
        assertKeptAtReturn(2, "orders-0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "compacted", "trimmed", "tiered"})
    void movesAndFailoversUnderLoadLeaveNoStray(String kind) {
        start(kind);
        SimWriter writer = writing(100);
        reassign(2, 3);
        assertGoneFrom(1);

        world.broker(2).kill();
        long before = writer.acknowledged();
        until(() -> writer.acknowledged() > before + 200, "records of the next leader");
        reassign(1);
        assertGoneFrom(3);
        world.broker(2).ensureRunning();
        assertGoneFrom(2);
    }

    @Test
    void aKilledFollowerKeepsWhatTheLeadersOldDiskLacks() {
        start("plain");
        write(20);
        SimDisk.Copy old = world.broker(1).disk().copy("");
        write(40);
        world.brokers().forEach(SimNode::kill);
        world.broker(1).disk().restore(old);
        world.broker(1).ensureRunning();
        world.runFor(15_000);
        assertKeptAtReturn(2, "-stray/");
    }

    @Test
    void anIndexShowsAKilledLeaderThatItsLastSegmentIsGone() {
        start("plain");
        write(40);
        while (!world.broker(1).disk().exists(lastSegment(1).replace(".log", ".index"))) {
            write(1);
        }
        world.brokers().forEach(SimNode::kill);
        world.broker(1).disk().remove(lastSegment(1));
        world.broker(1).ensureRunning();
        world.runFor(15_000);
        assertThat(world.store().leader(ORDERS)).isNegative();
        world.broker(2).ensureRunning();
        until(() -> world.store().inSync(ORDERS).size() == 2, "both replicas");
        assertGoneFrom(3);
    }

    private String lastSegment(int broker) {
        List<String> all = segments(broker, LOG);
        return all.get(all.size() - 1);
    }

    /** Too few records for their sequences to show an acknowledgement. */
    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "2, false"})
    void theLastRecordsOutliveAKillOfAllAndAnOldDisk(int restored, boolean together) {
        start("plain");
        SimDisk.Copy old = copyBeforeTheLastRecords(restored);
        world.brokers().forEach(SimNode::kill);
        world.broker(restored).disk().restore(old);
        world.broker(restored).ensureRunning();
        if (!together) {
            world.runFor(15_000);
        }
        int other = 3 - restored;
        long stored = bytes(other, LOG);
        world.brokers().forEach(SimNode::ensureRunning);
        world.runFor(25_000);
        assertThat(bytes(other, world.store().leader(ORDERS) == other && together ? LOG : "-stray/"))
                .isEqualTo(stored);
    }

    private SimDisk.Copy copyBeforeTheLastRecords(int restored) {
        SimWriter writer = world.writer(TOPIC, 1, SimWriter.Acks.ALL).slowly().unchecked();
        until(() -> writer.acknowledged() > 10, "records");
        SimDisk.Copy old = world.broker(restored).disk().copy("");
        long before = writer.acknowledged();
        until(() -> writer.acknowledged() > before + 1, "two more");
        writer.finish();
        until(writer::isDone, "the last record");
        return old;
    }

    @Test
    void aBrokerReportsItsKillUntilTheControllerKnowsItsTopics() {
        start("plain");
        reassign(1, 2, 3);
        world.invariants().suspend();
        SimDisk.Copy old = copyBeforeTheLastRecords(1);
        // The next controller waits for the answer of this machine.
        world.broker(3).crash();
        world.broker(2).kill();
        world.broker(1).kill();
        world.broker(1).disk().restore(old);
        world.storeMistakes().dropTopicId(TOPIC);
        world.zooKeeper().expire(world.broker(controller()).host());
        SimNode first = world.broker(1);
        world.zooKeeper().expire(first.host());
        first.ensureRunning();
        until(() -> first.broker() != null, "a controller that waits for the id");
        world.runFor(400);
        assertThat(world.store().topicId(TOPIC)).isNull();
        world.zooKeeper().expire(first.host());
        world.runFor(25_000);
        assertKeptAtReturn(2, "-stray/");
    }

    private int controller() {
        return ControllerNode.decode(world.zooKeeper()
                        .tree()
                        .read(StorePaths.CONTROLLER, null)
                        .orElseThrow()
                        .data())
                .brokerId();
    }

    @Test
    void aRemovedReplicaKeepsTheEndThatAKilledControllerHasLost() {
        start("plain");
        write(20);
        world.broker(2).kill();
        reassign(1);
        world.brokers().forEach(SimNode::kill);
        SimDisk disk = world.broker(1).disk();
        byte[] content = disk.bytes(lastSegment(1));
        disk.put(lastSegment(1), Arrays.copyOf(content, content.length - 10));
        world.broker(1).ensureRunning();
        world.runFor(25_000);
        assertKeptAtReturn(2, "-stray/");
    }

    @Test
    void aKillOfAllAtRestAndLaterFailoversLeaveNoStray() {
        start("plain");
        write(20);
        world.brokers().forEach(SimNode::kill);
        world.brokers().forEach(SimNode::ensureRunning);
        for (int round = 0; round < 3; round++) {
            SimWriter writer = writing(20);
            until(() -> world.store().inSync(ORDERS).size() == 2, "both replicas");
            int leader = world.store().leader(ORDERS);
            until(() -> bytes(leader, LOG) > bytes(3 - leader, LOG), "an end that only the leader has");
            world.broker(leader).kill();
            writer.finish();
            until(writer::isDone, "the next leader");
            world.broker(leader).ensureRunning();
        }
        until(() -> world.store().inSync(ORDERS).size() == 2, "both replicas");
        assertGoneFrom(3);
    }

    private void writeOneLargeSegment() {
        start("plain");
        world.operator().configure(TOPIC, "segment.bytes", "10000000");
        until(world.operator()::isDone, "the setting");
        world.runFor(500);
        SimWriter writer =
                world.writer(TOPIC, 1, SimWriter.Acks.ALL).upTo(40_000).unchecked();
        until(() -> writer.acknowledged() > 1_500, "records");
        writer.finish();
        until(writer::isDone, "the last record");
        assertThat(bytes(2, LOG)).isGreaterThan(1 << 20);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLastOtherCopyOfALargeLogIsComparedWhole(boolean damaged) {
        writeOneLargeSegment();
        if (damaged) {
            String path = segments(1, LOG).get(0);
            byte[] content = world.broker(1).disk().bytes(path).clone();
            content[content.length / 4] ^= 1;
            SimNode leader = world.broker(1);
            leader.stop();
            until(() -> !leader.isRunning(), "a clean stop");
            leader.disk().put(path, content);
            leader.ensureRunning();
        }
        long before = bytes(2, LOG);
        reassign(1);
        world.runFor(5_000);
        assertThat(bytes(2, "orders-0")).isEqualTo(damaged ? before : 0);
    }
}
