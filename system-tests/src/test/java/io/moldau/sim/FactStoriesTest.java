package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.admin.SimAdmin;
import io.moldau.broker.control.LeadershipCheck;
import io.moldau.broker.partition.Partitions;
import io.moldau.controller.cluster.BrokerFact;
import io.moldau.controller.store.ControllerEpochNode;
import io.moldau.controller.store.ControllerNode;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.check.BrokenRuleError;
import io.moldau.sim.check.StoredStates;
import io.moldau.sim.plant.DerivesDifferently;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.store.SimStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A broker's death, and its return to the ISRs, is stored and sent as one fact. */
@ExtendWith(QuietLog.class)
class FactStoriesTest {

    private static final String TOPIC = "orders";
    private static final long LIMIT_MS = 60_000;

    private World world = new World(1);
    private List<TopicPartition> partitions = List.of();

    /** Of the controllers' requests over the network. */
    private long sentBytes;

    private boolean isTopicSent;

    private void start(int count, boolean onQuorum, int level) {
        Map<String, String> settings = new TreeMap<>(onQuorum ? SimQuorum.settings(3) : Map.of());
        settings.put("moldau.partition.version", Integer.toString(level));
        settings.put("moldau.controller.fact.min.partitions", "1");
        settings.put("auto.leader.rebalance.enable", "false");
        settings.put("controlled.shutdown.enable", "false");
        world = new World(Long.getLong("sim.seed", 1));
        world.addBrokers(3, settings);
        world.operator().createTopic(TOPIC, count, 3, Map.of());
        world.runUntil(world.operator()::isDone, LIMIT_MS, "the topic");
        world.runFor(3_000);
        partitions = IntStream.range(0, count)
                .mapToObj(number -> new TopicPartition(TOPIC, number))
                .toList();
        sentBytes = 0;
        world.network().onEachRequest((from, to, frame) -> {
            ApiKey api = ApiKey.byId(frame.getShort(frame.readerIndex()));
            if (api == ApiKey.UPDATE_METADATA || api == ApiKey.LEADER_AND_ISR) {
                sentBytes += frame.readableBytes();
                isTopicSent |= frame.toString(StandardCharsets.ISO_8859_1).contains(TOPIC);
            }
        });
    }

    private MemoryTree tree() {
        return world.zooKeeper().tree();
    }

    private StoredNode node(String path) {
        return tree().read(path, null).orElseThrow();
    }

    private int controller() {
        return ControllerNode.decode(node(StorePaths.CONTROLLER).data()).brokerId();
    }

    private int standby() {
        return controller() % 3 + 1;
    }

    private int writtenStates() {
        return partitions.stream()
                .mapToInt(id ->
                        node(StorePaths.partitionState(TOPIC, id.partition())).version())
                .sum();
    }

    private void kill(int broker) {
        world.broker(broker).hold();
        world.runUntil(() -> !world.store().inSync(partitions.get(0)).contains(broker), LIMIT_MS, "the failover");
        world.runFor(500);
        world.awaitStoredMetadata(1_000);
        assertThat(partitions)
                .allMatch(id -> world.replicas().isLatestLeader(world.store().leader(id), id));
    }

    private void awaitStates() {
        world.runUntil(() -> StoredStates.facts(tree()).isEmpty(), LIMIT_MS, "the states");
        world.awaitStoredMetadata(5_000);
    }

    /** Fails where Kafka's election does. */
    private int epochForKafka() {
        return Integer.parseInt(tree().text(StorePaths.CONTROLLER_EPOCH));
    }

    @ParameterizedTest(name = "controller {0}, quorum {1}")
    @CsvSource({"false,false", "true,false", "false,true", "true,true"})
    void tenTimesThePartitionsTakeNoMoreWritesOrBytesUntilAllHaveLeaders(boolean isController, boolean onQuorum) {
        List<Long> bytes = new ArrayList<>();
        for (int count : List.of(12, 120)) {
            start(count, onQuorum, 1);

            kill(isController ? controller() : standby());

            assertThat(StoredStates.facts(tree())).hasSize(1);
            assertThat(writtenStates()).isZero();
            assertThat(isTopicSent).isFalse();
            bytes.add(sentBytes);
            awaitStates();
            assertThat(writtenStates()).isEqualTo(count);
        }
        assertThat(bytes.get(1)).isPositive().isEqualTo(bytes.get(0));
    }

    @Test
    void withoutTheLevelEachStateIsWrittenAndSentAtOnce() {
        start(6, false, 0);

        kill(standby());

        assertThat(writtenStates()).isEqualTo(6);
        assertThat(isTopicSent).isTrue();
        assertThat(epochForKafka()).isOne();
    }

    @Test
    void kafkaCannotBecomeTheControllerUntilTheStatesAreWritten() {
        start(6, false, 1);

        kill(standby());

        assertThatThrownBy(this::epochForKafka).isInstanceOf(NumberFormatException.class);
        awaitStates();
        assertThat(epochForKafka()).isOne();
    }

    @Test
    void aCleanStopOfTheLastBrokerLeavesNoFact() {
        start(6, false, 1);
        SimNode last = world.broker(controller());
        kill(standby());
        kill(standby() % 3 + 1);

        last.stop();
        world.runUntil(() -> !last.isRunning(), LIMIT_MS, "the stop");

        assertThat(epochForKafka()).isOne();
    }

    @Test
    void aCleanStopOfASuccessorWaitsForItsReplay() {
        start(6, false, 1);
        SimNode last = world.broker(controller());
        kill(standby());
        SimNode successor = world.broker(standby() % 3 + 1);
        last.hold();
        world.runUntil(() -> node(StorePaths.CONTROLLER_EPOCH).data()[0] == '2', LIMIT_MS, "the election");
        world.runFor(3); // the answer of the store

        successor.stop();
        world.runUntil(() -> !successor.isRunning(), LIMIT_MS, "the stop");

        assertThat(epochForKafka()).isEqualTo(2);
    }

    @Test
    void aLowerLevelHasTheStatesWrittenAtOnce() {
        start(6, false, 1);
        kill(standby());

        SimAdmin.of(world, method -> {})
                .features()
                .lower("partition.version", 0, false)
                .join();
        world.runFor(500);

        assertThat(epochForKafka()).isOne();
    }

    @Test
    void aBrokerIsAdmittedAfterTheStatesOfItsDeathAndReturnsByFacts() {
        start(6, false, 1);
        int victim = standby();
        kill(victim);

        world.broker(victim).start();
        world.runUntil(() -> world.store().unsettled().isEmpty(), LIMIT_MS, "the return");

        assertThat(writtenStates()).isEqualTo(6);
        assertThat(StoredStates.facts(tree())).isNotEmpty().allMatch(BrokerFact.Return.class::isInstance);
        awaitStates();
        assertThat(writtenStates()).isEqualTo(12);
    }

    @Test
    void aSuccessorWritesTheStatesSoThatNoOutdatedReplicaLeads() {
        start(6, false, 1);
        int outdated = standby();
        kill(outdated);
        world.brokers().forEach(SimNode::hold);
        assertThat(writtenStates()).isZero();

        world.broker(outdated).start();
        world.runFor(30_000);

        assertThat(StoredStates.facts(tree())).isEmpty();
        assertThat(partitions)
                .allMatch(id -> world.store().leader(id) < 0
                        && !world.store().inSync(id).contains(outdated));
    }

    @Test
    void aStateThatAToolHasRewrittenMeanwhileBeginsANewControllerEpoch() {
        start(6, false, 1);
        int victim = standby();
        kill(victim);
        String path = StorePaths.partitionState(TOPIC, 0);

        tree().commit(List.of(StoreOp.set(path, node(path).data(), 0)), 0);
        awaitStates();

        assertThat(epochForKafka()).isEqualTo(2);
        assertThat(partitions).noneMatch(id -> world.store().inSync(id).contains(victim));
    }

    /** A partition without a replica on the controller, and the write that corrects its topic's node. */
    private record LeftOut(TopicPartition id, StoreOp correction) {}

    private LeftOut leaveOutATopic() {
        world.operator().createTopic("old", 3, 2, Map.of());
        world.runUntil(world.operator()::isDone, LIMIT_MS, "the topic");
        world.runFor(3_000);
        String path = StorePaths.topic("old");
        StoreOp correction = StoreOp.set(path, node(path).data(), StoreOp.ANY_VERSION);
        world.dropInvariants(); // they cannot read a malformed node
        electAfter(StoreOp.set(path, StoreOp.NO_DATA, StoreOp.ANY_VERSION));
        return IntStream.range(0, 3)
                .mapToObj(number -> new TopicPartition("old", number))
                .filter(each -> !world.store().inSync(each).contains(controller()))
                .map(each -> new LeftOut(each, correction))
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest(name = "level {0}")
    @CsvSource({"0", "1"})
    void aLeftOutTopicWaitsForItsOnlyIntactReplica(int level) {
        start(6, false, level);
        LeftOut old = leaveOutATopic();
        int intact = standby();
        SimNode emptied = world.broker(intact % 3 + 1);
        emptied.hold();
        emptied.loseDisk(0);
        emptied.ensureRunning();
        world.runFor(30_000);
        world.broker(intact).hold();
        world.runFor(30_000);

        electAfter(old.correction());

        assertThat(world.store().leader(old.id())).isNegative();
        assertThat(world.store().inSync(old.id())).containsExactly(intact);
    }

    @ParameterizedTest(name = "level {0}")
    @CsvSource({"0", "1"})
    void aLeftOutTopicKeepsItsLastLiveReplicaInSync(int level) {
        start(6, false, level);
        LeftOut old = leaveOutATopic();
        int last = standby();
        world.broker(last % 3 + 1).retire();
        world.runFor(30_000);
        world.broker(last).hold();
        world.runUntil(
                () -> !StoredStates.of(tree(), partitions.get(0))
                        .orElseThrow()
                        .isr()
                        .contains(last),
                LIMIT_MS,
                "the failover");

        electAfter(old.correction());
        world.broker(last).ensureRunning();
        world.runFor(30_000);

        assertThat(world.store().inSync(old.id())).containsExactly(last);
        assertThat(world.store().leader(old.id())).isEqualTo(last);
    }

    private void electAfter(StoreOp edit) {
        tree().commit(List.of(new StoreOp.Delete(StorePaths.CONTROLLER, StoreOp.ANY_VERSION), edit), 0);
        world.runFor(10_000);
    }

    @Test
    void aLeaderFindsItsOwnDeathAmongTheFacts() {
        start(6, false, 1);
        SimNode hung = world.broker(standby());
        Partitions led = Objects.requireNonNull(hung.broker()).partitions();
        BrokerFact death = new BrokerFact.Death(1, List.of(hung.id()), List.of());
        SimLoop loop = world.timeline().loop("check");
        SimStore store = world.zooKeeper().connect(loop);
        loop.call(() -> store.start(event -> {}));
        List<Boolean> answers = new ArrayList<>();

        for (List<BrokerFact> facts : List.of(List.<BrokerFact>of(), List.of(death))) {
            world.runFor(500);
            tree().commit(
                            List.of(StoreOp.set(
                                    StorePaths.CONTROLLER_EPOCH,
                                    ControllerEpochNode.encode(1, facts),
                                    StoreOp.ANY_VERSION)),
                            0);
            loop.call(() -> new LeadershipCheck(led, store, loop).check(current -> answers.add(current.value())));
            world.runUntil(() -> answers.size() > facts.size(), LIMIT_MS, "the answer");
        }

        assertThat(answers).containsExactly(true, false);
    }

    @Test
    void aBrokerThatDerivesOtherLeadersGetsTheControllersStates() {
        start(12, false, 1);
        new DerivesDifferently(false).sow(world);

        kill(standby());

        assertThat(isTopicSent).isTrue();
    }

    @Test
    void aBrokerThatHidesItsDifferenceIsFound() {
        start(12, false, 1);
        new DerivesDifferently(true).sow(world);

        assertThatThrownBy(() -> kill(standby()))
                .isInstanceOf(BrokenRuleError.class)
                .hasMessageContaining("instead of");
    }
}
