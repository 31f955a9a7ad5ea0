package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.Broker;
import io.moldau.broker.log.checkpoint.DirectoriesFile;
import io.moldau.broker.partition.Partition;
import io.moldau.config.TopicConfig;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.VerifiedStore;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.client.SimWriter.Acks;
import io.moldau.sim.disk.SimDisk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No statement of a wrong, old or damaged store, and no log that an operator has removed, costs a record. */
@ExtendWith(QuietLog.class)
class ProofStoriesTest {

    private static final String TOPIC = "orders";
    private static final TopicPartition ORDERS = new TopicPartition(TOPIC, 0);
    private static final Map<String, String> FOR_EVER = Map.of("retention.ms", "-1");

    /** Without the topic's own settings, retention deletes every record within a second. */
    private static final Map<String, String> EAGER = Map.of(
            "log.retention.ms", "500",
            "log.retention.check.interval.ms", "100",
            "log.segment.delete.delay.ms", "100",
            "min.insync.replicas", "1");

    private final World world = new World(1);

    private void startWith(int brokers, int replicas, Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(EAGER);
        all.putAll(settings);
        world.addBrokers(brokers, all);
        world.runUntil(() -> world.brokers().stream().allMatch(node -> node.broker() != null), 30_000, "brokers");
        world.records().keep(TOPIC);
        create(replicas);
    }

    private void create(int replicas) {
        world.operator().createTopic(TOPIC, 1, replicas, FOR_EVER);
        awaitOperator();
    }

    private void awaitOperator() {
        world.runUntil(world.operator()::isDone, 30_000, "the operator");
    }

    /** Returns the end offset. */
    private long write() {
        SimWriter writer = world.writer(TOPIC, 1, Acks.ALL).unchecked();
        world.runUntil(() -> writer.acknowledged() > 20, 60_000, "records");
        writer.finish();
        world.runUntil(writer::isDone, 60_000, "the last record");
        world.runFor(1_000);
        return world.endOffset(TOPIC, 0);
    }

    private void reassign(Integer... replicas) {
        world.operator().reassign(ORDERS, List.of(replicas));
        world.runUntil(() -> world.store().replicas(ORDERS).equals(List.of(replicas)), 60_000, "the reassignment");
        world.runFor(1_000);
    }

    private void stop(SimNode node) {
        node.stop();
        world.runUntil(() -> !node.isRunning(), 60_000, "a clean stop");
    }

    private void killAll() {
        world.brokers().forEach(SimNode::kill);
    }

    private void startAll() {
        world.brokers().forEach(SimNode::ensureRunning);
        world.runUntil(() -> world.brokers().stream().allMatch(node -> node.broker() != null), 60_000, "all brokers");
        world.runFor(10_000);
    }

    private @Nullable Partition replica(int id) {
        Broker broker = world.broker(id).broker();
        return broker == null
                ? null
                : world.timeline()
                        .observe(() -> Optional.ofNullable(
                                broker.partitions().shardOf(ORDERS).find(ORDERS)))
                        .orElse(null);
    }

    private void assertServesUpTo(long end) {
        Partition leader = Objects.requireNonNull(replica(world.store().leader(ORDERS)), "the leader");
        assertThat(List.of(leader.log().logStartOffset(), leader.highWatermark()))
                .containsExactly(0L, end);
        world.records().requireOnDisk();
    }

    private List<String> strays(int broker) {
        return world.broker(broker).disks().stream()
                .flatMap(disk -> disk.paths().stream())
                .filter(path -> path.endsWith("-stray/.moldau_stray"))
                .toList();
    }

    private static boolean alarms(SimNode node, String name) {
        return Objects.requireNonNull(node.broker()).monitoring().alarms().isRaised(name);
    }

    private boolean allAlarm() {
        return world.brokers().stream().allMatch(node -> alarms(node, VerifiedStore.ALARM));
    }

    @ParameterizedTest(name = "of another cluster: {0}")
    @ValueSource(booleans = {false, true})
    void runningBrokersLeaveAWrongStoreAloneAndReturnToTheirOwn(boolean ofAnother) {
        startWith(3, 3, Map.of());
        long end = write();

        if (ofAnother) {
            world.storeMistakes().swap(TOPIC);
        } else {
            world.storeMistakes().empty();
        }
        world.runUntil(this::allAlarm, 60_000, "an alarm on each broker");
        world.runFor(20_000);

        assertThat(world.zooKeeper().tree().paths()).noneMatch(path -> path.startsWith(StorePaths.BROKER_IDS + "/"));
        world.records().requireOnDisk();

        world.storeMistakes().putBack();
        world.runFor(20_000);
        assertThat(world.brokers()).noneMatch(node -> alarms(node, VerifiedStore.ALARM));
        assertServesUpTo(end);
        assertThat(write()).isGreaterThan(end);
    }

    @Test
    void brokersNoticeThatTheirNodesAreDeletedUnderLivingSessions() {
        startWith(3, 3, Map.of());
        write();
        world.invariants().suspend();

        world.zooKeeper().tree().paths().stream()
                .filter(path -> path.lastIndexOf('/') == 0 && path.length() > 1)
                .toList()
                .forEach(world.storeMistakes()::deleteAll);

        world.runUntil(this::allAlarm, 60_000, "an alarm on each broker");
        world.runFor(20_000);
        world.records().requireOnDisk();
    }

    /** The brokers hold the logs with the settings that they had, which no node has any more. */
    @Test
    void aTopicWhoseNodesWereDeletedCanBeCreatedAgain() {
        startWith(3, 3, Map.of());
        write();
        world.invariants().suspend();
        world.storeMistakes().deleteAll(StorePaths.topic(TOPIC));
        world.storeMistakes().deleteAll("/config/topics/" + TOPIC);
        world.broker(Objects.requireNonNull(world.broker(1).broker()).image().controllerId())
                .kill();
        world.runFor(10_000);
        create(1);
        assertThat(world.zooKeeper().tree().text("/config/topics/" + TOPIC)).contains("retention.ms");
    }

    @Test
    void aStartingBrokerFoundsNoClusterInAnEmptyZooKeeper() {
        startWith(1, 1, Map.of());
        killAll();
        world.storeMistakes().empty();

        world.broker(1).start();
        world.runUntil(() -> !world.broker(1).refusals().isEmpty(), 30_000, "a refusal");

        assertThat(world.broker(1).refusals().get(0)).contains("ZooKeeper has no cluster", "moldau recover");
        assertThat(world.zooKeeper().tree().paths()).doesNotContain(StorePaths.CLUSTER_ID);
    }

    @Test
    void runningBrokersStayOutOfARestoredStore() {
        startWith(3, 3, Map.of());
        var backup = world.storeMistakes().backUp();
        write();
        reassign(2, 3, 1);

        world.storeMistakes().restore(backup);

        world.runUntil(this::allAlarm, 60_000, "an alarm on each broker");
        world.runFor(20_000);
        world.records().requireOnDisk();
    }

    @Test
    void theOnlyCopyIsSetAsideAfterABackupFromBeforeItsMove() {
        startWith(3, 1, Map.of());
        reassign(1);
        write();
        var backup = world.storeMistakes().backUp();
        reassign(2);
        write();
        killAll();

        world.storeMistakes().restore(backup);
        // The epochs of the restored store overtake those in the log before its broker returns.
        for (int restart = 0; restart < 4; restart++) {
            world.broker(1).start();
            world.runFor(10_000);
            stop(world.broker(1));
        }
        startAll();

        assertThat(strays(2)).hasSize(1);
        world.records().requireOnDisk();
    }

    @Test
    void theBrokerThatStoppedFirstDoesNotLeadByTheIsrOfABackup() {
        startWith(3, 3, Map.of());
        write();
        var backup = world.storeMistakes().backUp();
        stop(world.broker(3));
        long end = write();
        killAll();

        world.storeMistakes().restore(backup);
        world.broker(3).start();
        world.runFor(20_000);
        startAll();

        assertServesUpTo(end);
    }

    @Test
    void theRetentionOfABackupWaitsForItsConfirmation() {
        startWith(3, 3, Map.of());
        world.runUntil(
                () -> world.brokers().stream()
                        .allMatch(node ->
                                Objects.requireNonNull(node.broker()).image().topic(TOPIC) != null),
                30_000,
                "the topic on every broker");
        world.operator().configure(TOPIC, "retention.ms", "1");
        awaitOperator();
        assertThat(world.store().settings(TOPIC)).containsEntry("retention.ms", "1");
        var backup = world.storeMistakes().backUp();
        world.operator().configure(TOPIC, "retention.ms", "-1");
        awaitOperator();
        world.records().keep(TOPIC);
        reassign(3, 2, 1);
        long end = write();
        killAll();

        world.storeMistakes().restore(backup);
        startAll();

        assertThat(world.store().settings(TOPIC)).containsEntry(TopicConfig.UNCONFIRMED, "true");
        assertServesUpTo(end);

        world.operator().configure(TOPIC, TopicConfig.UNCONFIRMED, null);
        world.runUntil(() -> Objects.requireNonNull(replica(1)).log().logStartOffset() == end, 30_000, "retention");
    }

    @ParameterizedTest
    @ValueSource(strings = {"notification", "watch", "restart", "change"})
    void settingsThatVanishAreNotTheDefaults(String noticedBy) {
        startWith(3, 3, Map.of());
        long end = write();

        if (noticedBy.equals("restart")) {
            killAll();
        }
        world.storeMistakes().deleteSettings(TOPIC, noticedBy.equals("notification"));
        if (noticedBy.equals("change")) {
            world.operator().configure(TOPIC, "flush.ms", "1000");
        }
        startAll();

        assertThat(world.store().settings(TOPIC)).containsEntry(TopicConfig.UNCONFIRMED, "true");
        assertServesUpTo(end);
    }

    @Test
    void aTopicWithoutSettingsIsNotHeldAfterOneWithSettings() {
        startWith(3, 3, Map.of());
        write();
        world.operator().deleteTopic(TOPIC);
        world.operator().createTopic(TOPIC, 1, 3, Map.of());
        awaitOperator();
        world.records().onRetention(TOPIC);
        long end = write();
        killAll();
        startAll();

        assertThat(world.store().settings(TOPIC)).isEmpty();
        assertThat(Objects.requireNonNull(replica(1)).log().logStartOffset()).isEqualTo(end);
        assertThat(List.of(1, 2, 3)).allMatch(broker -> strays(broker).isEmpty());
    }

    @Test
    void theLeftoverLogOfADeletedTopicDoesNotHoldItsSuccessor() {
        startWith(3, 2, Map.of());
        reassign(1, 3);
        stop(world.broker(3));
        reassign(1, 2);
        world.operator().deleteTopic(TOPIC);
        world.operator().createTopic(TOPIC, 1, 2, Map.of());
        awaitOperator();

        startAll();

        assertThat(world.store().settings(TOPIC)).isEmpty();
    }

    @Test
    void theLogOfALostTopicOutlivesANewOneOfItsName() {
        startWith(1, 1, Map.of());
        write();
        killAll();
        world.invariants().suspend();
        world.storeMistakes().deleteAll(StorePaths.topic(TOPIC));
        world.storeMistakes().deleteAll(StorePaths.config(ConfigEntity.topic(TOPIC)));
        startAll();
        world.records().requireOnDisk();

        world.operator().createTopic(TOPIC, 1, 1, Map.of());
        awaitOperator();
        world.runFor(5_000);

        assertThat(strays(1)).hasSize(1);
        world.records().requireOnDisk();
    }

    @Test
    void lateRequestsAboutADeletedTopicLeaveItsSuccessorAlone() {
        LateRequests late = world.recordRequests(ApiKey.STOP_REPLICA, ApiKey.LEADER_AND_ISR);
        startWith(3, 3, Map.of());
        write();
        world.operator().deleteTopic(TOPIC);
        awaitOperator();
        late.stopRecording();
        create(3);
        long end = write();

        late.deliver();
        world.runFor(10_000);

        assertServesUpTo(end);
        assertThat(write()).isGreaterThan(end);
        assertThat(world.store().inSync(ORDERS)).hasSize(3);
        assertThat(List.of(1, 2, 3)).allMatch(broker -> strays(broker).isEmpty());
    }

    @ParameterizedTest(name = "after a kill: {0}")
    @ValueSource(booleans = {false, true})
    void aReplicaWhoseDirectoryIsRemovedDoesNotLead(boolean killed) {
        startWith(3, 3, Map.of());
        long end = write();
        int last = world.store().leader(ORDERS);
        if (killed) {
            killAll();
        } else {
            world.brokers().stream().filter(node -> node.id() != last).forEach(this::stop);
            stop(world.broker(last));
        }

        world.diskMistakes().remove(last, 0, ORDERS.toString());
        world.broker(last).start();
        world.runFor(10_000);
        startAll();

        assertServesUpTo(end);
        assertThat(world.store().inSync(ORDERS)).hasSize(3);
    }

    @Test
    void aRestoredDiskDoesNotLead() {
        startWith(3, 3, Map.of());
        write();
        SimNode restored = world.broker(1);
        stop(restored);
        SimDisk.Copy snapshot = restored.disk().copy("");
        startAll();
        long end = write();
        stop(world.broker(2));
        stop(world.broker(3));
        stop(restored);

        world.diskMistakes().restore(1, 0, snapshot);
        restored.start();
        world.runFor(10_000);
        startAll();

        assertServesUpTo(end);
    }

    @Test
    void noEmptyLogReplacesTheOnlyOneInAForgottenDirectory() {
        startWith(1, 1, Map.of("log.dirs", "/a,/b"));
        long end = write();
        SimNode node = world.broker(1);
        int holder = world.diskMistakes().diskOf(1, ORDERS.toString());
        stop(node);

        world.diskMistakes().forget(1, holder);
        startAll();
        assertThat(replica(1)).isNull();
        assertThat(alarms(node, "log-missing")).isTrue();
        stop(node);
        world.diskMistakes().remember(1);
        startAll();

        assertServesUpTo(end);
    }

    @Test
    void theLogWithRecordsWinsOverAnEmptyOneThatWasCreatedLater() {
        startWith(1, 1, Map.of("log.dirs", "/a,/b"));
        long end = write();
        SimNode node = world.broker(1);
        int holder = world.diskMistakes().diskOf(1, ORDERS.toString());
        stop(node);
        world.diskMistakes().forget(1, holder);
        node.disk(1 - holder).remove(DirectoriesFile.NAME);
        startAll();
        assertThat(replica(1)).as("an empty log").isNotNull();
        stop(node);

        world.diskMistakes().remember(1);
        startAll();

        assertServesUpTo(end);
        assertThat(node.disk(1 - holder).exists(ORDERS.toString())).isFalse();
    }
}
