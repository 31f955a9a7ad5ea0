package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.admin.SimAdmin;
import io.moldau.broker.log.RestingLog;
import io.moldau.broker.maintenance.recover.Inventories;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.Role;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.plant.SpoilsRest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What replicas at rest cost, and that nothing is lost through their rest. */
@ExtendWith(QuietLog.class)
class RestStoriesTest {
    private static final String TOPIC = "orders";
    private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);
    private static final long LIMIT_MS = 60_000;

    private World world = new World(1);
    private int count;

    private void start(int brokers, int partitions, Map<String, String> more) {
        Map<String, String> settings = new TreeMap<>(Map.of(
                "moldau.partition.version",
                "2",
                "moldau.partition.rest.ms",
                "2000",
                "moldau.controller.fact.min.partitions",
                "1",
                "auto.leader.rebalance.enable",
                "false",
                "min.insync.replicas",
                "1",
                "log.retention.check.interval.ms",
                "1000"));
        settings.putAll(more);
        count = partitions;
        world = new World(Long.getLong("sim.seed", 1));
        world.addBrokers(brokers, settings);
        world.operator().createTopic(TOPIC, partitions, brokers, Map.of());
        awaitOperator();
        awaitRest();
    }

    private void awaitOperator() {
        world.runUntil(world.operator()::isDone, LIMIT_MS, world.operator());
    }

    private List<Partition> replicas() {
        return world.timeline()
                .observe(() -> world.brokers().stream()
                        .map(SimNode::broker)
                        .filter(Objects::nonNull)
                        .flatMap(broker -> broker.partitions().shards().stream())
                        .flatMap(shard -> shard.partitions().stream())
                        .toList());
    }

    private void awaitRest() {
        world.runFor(10_000);
        assertThat(replicas())
                .isNotEmpty()
                .hasSize(count
                        * (int) world.brokers().stream()
                                .filter(SimNode::isRunning)
                                .count())
                .allMatch(Partition::isResting);
    }

    /** Writes to each of the first partitions. */
    private void write(int partitions, long limitMs) {
        SimWriter writer = world.writer(TOPIC, partitions, SimWriter.Acks.ALL);
        world.runUntil(
                () -> IntStream.range(0, partitions).allMatch(each -> writer.acknowledged(each) > 0),
                limitMs,
                "records");
        writer.finish();
        world.runUntil(writer::isDone, LIMIT_MS, "the last record");
    }

    private void startUsed(int brokers, int partitions) {
        start(brokers, partitions, Map.of());
        write(partitions, LIMIT_MS);
        awaitRest();
    }

    private void stop(SimNode node) {
        node.stop();
        world.runUntil(() -> !node.isRunning(), LIMIT_MS, "the stop");
        node.hold();
    }

    private SimNode follower() {
        return world.broker(world.store().leader(FIRST) % 3 + 1);
    }

    private static List<String> logsOf(SimNode node) {
        return node.disk().paths().stream()
                .filter(path -> path.startsWith(TOPIC))
                .map(path -> path.split("/", -1)[0])
                .distinct()
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {6, 60})
    void onlyAPartitionWithARecordHasFiles(int partitions) {
        start(3, partitions, Map.of());
        world.reader(TOPIC, partitions);
        write(1, LIMIT_MS);
        follower().restart();
        world.runFor(20_000);

        assertThat(world.store().unsettled()).isEmpty();
        assertThat(world.brokers()).allSatisfy(node -> assertThat(logsOf(node)).containsExactly("orders-0"));
    }

    @Test
    void tenTimesTheReplicasAtRestTakeNoMoreEventsAndNoFile() {
        List<Long> events = new ArrayList<>();
        for (int partitions : List.of(6, 60)) {
            startUsed(3, partitions);
            world.runFor(10_000);
            List<RestingLog> rests =
                    replicas().stream().map(each -> each.log().resting()).toList();
            world.broker(1).disk().recordCalls();
            long before = world.timeline().steps();

            world.runFor(120_000);

            events.add(world.timeline().steps() - before);
            assertThat(replicas()).map(each -> each.log().resting()).isEqualTo(rests);
            assertThat(world.broker(1).disk().calls()).noneMatch(call -> call.contains(TOPIC));
            assertThat(world.broker(1).disk().openFiles(TOPIC)).isZero();
        }
        assertThat(events.get(1)).as("the network's delays vary").isLessThan(events.get(0) * 105 / 100);
    }

    @Test
    void aReplicaAtRestTakesLessThanAKilobyteOfHeap() {
        List<Long> bytes = new ArrayList<>();
        for (int partitions : List.of(30, 300)) {
            start(3, partitions, Map.of("moldau.rules.interval.ms", "0"));
            world.dropInvariants();
            write(partitions, 10 * LIMIT_MS);
            awaitRest();
            bytes.add(HeapSize.ofReplicas(Objects.requireNonNull(world.broker(2).broker())));
        }

        assertThat((bytes.get(1) - bytes.get(0)) / 270).isBetween(300L, 1_024L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aFailoverWakesNoReplica(int victim) {
        startUsed(3, 6);
        world.broker(victim).hold();
        List<RestingLog> rests =
                replicas().stream().map(each -> each.log().resting()).toList();

        world.runFor(1_000);

        assertThat(replicas())
                .filteredOn(each -> each.role() instanceof Role.Leader)
                .hasSize(6);
        assertThat(replicas()).map(each -> each.log().resting()).isEqualTo(rests);
        write(6, LIMIT_MS);
        world.broker(victim).start();
        awaitRest();
        assertThat(world.store().unsettled()).isEmpty();
    }

    @Test
    void aFirstRecordWaitsForNoTimer() {
        start(3, 1, Map.of("replica.fetch.wait.max.ms", "1500"));

        write(1, 300);

        assertThat(replicas()).allMatch(each -> each.log().endOffset() > 0);
    }

    @Test
    void aLeaderWhoseOwnFileHasNoLevelCallsToo() {
        start(3, 1, Map.of());
        SimNode preferred = world.broker(world.store().leader(FIRST));
        preferred.configure("moldau.partition.version", "0");
        preferred.restart();
        world.runFor(20_000);
        world.broker(world.store().leader(FIRST)).hold();
        for (int round = 0; round < 2; round++) {
            world.runFor(20_000);
            assertThat(replicas())
                    .filteredOn(Partition::isResting)
                    .singleElement()
                    .matches(each -> each.role() instanceof Role.Follower);

            write(1, 1_000);
        }
    }

    @Test
    void aLeaderRepeatsLostCalls() {
        start(3, 1, Map.of());
        SpoilsRest.losingCalls(2).sow(world);
        world.runFor(2_000);
        world.afterEachEvent(() -> assertThat(world.store().inSync(FIRST)).hasSize(3));

        write(1, LIMIT_MS);
    }

    @Test
    void aFollowerThatHearsNoCallLeavesTheIsrAndReturns() {
        start(3, 1, Map.of());
        SpoilsRest.losingCalls(Integer.MAX_VALUE).sow(world);
        world.runFor(2_000);
        SimWriter writer = world.writer(TOPIC, 1, SimWriter.Acks.ALL);
        world.runUntil(() -> world.store().inSync(FIRST).size() == 1, LIMIT_MS, "a smaller ISR");
        writer.finish();

        awaitRest();

        assertThat(world.store().inSync(FIRST)).hasSize(3);
    }

    @Test
    void recordsAreDeletedOnReplicasAtRest() {
        startUsed(3, 1);

        world.operator().deleteRecords(FIRST, 1);
        awaitOperator();

        assertThat(replicas()).allMatch(each -> each.log().logStartOffset() == 1);
        awaitRest();
    }

    @Test
    void retentionWakesALogWhenItIsDue() {
        startUsed(3, 1);
        world.operator().configure(TOPIC, "retention.ms", "40000");
        awaitRest();
        assertThat(replicas()).allMatch(each -> each.log().sizeInBytes() > 0);

        world.runFor(25_000);

        assertThat(replicas()).allMatch(each -> each.log().sizeInBytes() == 0);
        awaitRest();
    }

    @Test
    void aLowerLevelRestoresAllDirectoriesAndFetches() {
        start(3, 6, Map.of());
        write(1, LIMIT_MS);
        awaitRest();

        SimAdmin.of(world, method -> {})
                .features()
                .lower("partition.version", 1, false)
                .join();
        world.runFor(5_000);

        assertThat(replicas()).noneMatch(Partition::isResting);
        for (SimNode node : world.brokers()) {
            assertThat(logsOf(node)).hasSize(6);
            stop(node);
            assertThat(node.disk().paths()).doesNotContain(".moldau_unused", ".moldau_resting");
        }
    }

    @Test
    void aDeletedTopicLeavesNoUnusedLog() {
        start(1, 6, Map.of());
        world.operator().deleteTopic(TOPIC);
        awaitOperator();
        world.runUntil(() -> !world.store().hasTopic(TOPIC), LIMIT_MS, "the deletion");

        world.broker(1).restart();
        world.runFor(10_000);

        assertThat(replicas()).isEmpty();
    }

    @Test
    void unusedLogsSurviveAPowerCutWithoutAnAlarm() {
        start(1, 6, Map.of());

        world.broker(1).crash();
        world.runFor(1_000);
        world.broker(1).ensureRunning();
        world.runFor(20_000);

        assertThat(world.broker(1).alarms().raised()).isEmpty();
        write(6, LIMIT_MS);
    }

    @Test
    void aStartNeedsNoRoomForASecondListOfUnusedLogs() {
        start(1, 200, Map.of());
        SimNode node = world.broker(1);
        stop(node);
        node.disk().limitSpace(6_000);

        node.start();

        awaitRest();
        node.disk().limitSpace(1L << 40);
        write(1, LIMIT_MS);
        stop(node);
        node.disk().limitSpace(6_000);
        node.start();
        awaitRest();
        assertThat(replicas()).hasSize(200);
        assertThat(logsOf(node)).containsExactly("orders-0");
    }

    @Test
    void theLongestIdleTimeKeepsUsedReplicasAwake() {
        start(3, 1, Map.of("moldau.partition.rest.ms", Long.toString(Long.MAX_VALUE)));

        write(1, LIMIT_MS);
        world.runFor(10_000);

        assertThat(replicas()).noneMatch(Partition::isResting);
    }

    /** No checkpoint lists the log yet. */
    private void loseALogAfterItsFirstRecord() {
        write(1, LIMIT_MS);
        SimNode node = world.broker(1);
        node.hold();
        world.invariants().suspend();
        world.diskMistakes().remove(1, 0, "orders-0");
        node.start();
        world.runFor(20_000);
        assertThat(node.alarms().raised())
                .as("the alarm of the loss")
                .singleElement()
                .asString()
                .contains("orders-0: begun anew");
    }

    @Test
    void aLostLogDoesNotPassForAnUnusedOne() {
        start(1, 2, Map.of("replica.high.watermark.checkpoint.interval.ms", "600000"));

        loseALogAfterItsFirstRecord();
    }

    @Test
    void aBrokerThatTakesALostLogForAnUnusedOneIsFound() {
        start(1, 2, Map.of("replica.high.watermark.checkpoint.interval.ms", "600000"));
        SpoilsRest.keepingUsedLogsListed().sow(world);

        assertThatThrownBy(this::loseALogAfterItsFirstRecord).hasMessageContaining("the alarm of the loss");
    }

    @Test
    void aRecoveryFromTheDisksFindsUnusedPartitions() throws IOException {
        start(1, 6, Map.of());
        stop(world.broker(1));

        assertThat(Inventories.take(List.of(world.broker(1).disk()), 1, false, 0)
                        .logs())
                .hasSize(6)
                .allMatch(log -> log.topicId().equals(world.store().topicId(TOPIC)));
    }
}
