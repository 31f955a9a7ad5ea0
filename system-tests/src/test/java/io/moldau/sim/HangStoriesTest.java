package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.Broker;
import io.moldau.broker.log.Batches;
import io.moldau.chaos.history.Value;
import io.moldau.controller.store.ControllerNode;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.check.BrokenRuleError;
import io.moldau.sim.check.ReadRules;
import io.moldau.sim.check.Rule;
import io.moldau.sim.client.SimReader;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.plant.MisstatesHangTimeout;
import io.moldau.sim.plant.Plant;
import io.moldau.sim.store.Reachability;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Brokers hang or lose their network. Each leads one partition; one is the controller, and one leads the quorum. */
@ExtendWith(QuietLog.class)
class HangStoriesTest {
    private static final String TIMEOUT = "moldau.broker.hang.timeout.ms";
    private static final String TOPIC = "orders";
    private static final int BROKERS = 3;
    private static final long REPLACED_MS = 2_500;
    private static final long LIMIT_MS = 30_000;
    private static final List<TopicPartition> PARTITIONS = IntStream.range(0, BROKERS)
            .mapToObj(partition -> new TopicPartition(TOPIC, partition))
            .toList();

    private record Written(int partition, Value value) {}

    private final World world = new World(Long.getLong("sim.seed", 1));
    private final Map<String, String> settings = new HashMap<>(Map.of("replica.lag.time.max.ms", "30000"));

    private void start(boolean onQuorum) {
        if (onQuorum) {
            settings.putAll(SimQuorum.settings(BROKERS));
        }
        world.addBrokers(BROKERS, settings);
        world.operator().createTopic(TOPIC, BROKERS, Map.of());
        world.runUntil(() -> world.operator().isDone(), LIMIT_MS, "the topic");
        awaitSettled();
    }

    private void awaitSettled() {
        world.runUntil(() -> world.store().unsettled().isEmpty(), LIMIT_MS, "all replicas in sync");
        world.runFor(1_000 + world.timeline().chance().nextInt(500));
    }

    private int controller() {
        return ControllerNode.decode(world.zooKeeper()
                        .tree()
                        .read(StorePaths.CONTROLLER, null)
                        .orElseThrow()
                        .data())
                .brokerId();
    }

    private int standby() {
        return controller() % BROKERS + 1;
    }

    private boolean isInSync(int broker) {
        return PARTITIONS.stream().anyMatch(id -> world.store().inSync(id).contains(broker));
    }

    private void requireReplaced(int broker, Fault fault) {
        fault.begin(world);
        world.runFor(REPLACED_MS);
        for (SimNode other : world.brokers()) {
            if (isInSync(broker)
                    || (other.id() != broker
                            && Objects.requireNonNull(other.broker()).image().isLive(broker))) {
                throw Rule.HUNG_IS_REPLACED.broken(fault, "after " + REPLACED_MS + " ms");
            }
        }
        // Its machine accepts connections all the while.
        world.runFor(1_000);
        assertThat(Objects.requireNonNull(world.broker(controller()).broker())
                        .image()
                        .isLive(broker))
                .isFalse();
        fault.end(world);
        awaitSettled();
    }

    private List<String> decisions() {
        return Stream.concat(
                        Stream.of(StorePaths.CONTROLLER_EPOCH),
                        PARTITIONS.stream().map(id -> StorePaths.partitionState(TOPIC, id.partition())))
                .map(path -> String.valueOf(world.zooKeeper().tree().text(path)))
                .toList();
    }

    private void requireNoFailover(Fault fault, long ms) {
        List<String> before = decisions();
        fault.begin(world);
        world.runFor(ms);
        fault.end(world);
        world.runFor(4_000 + world.timeline().chance().nextInt(500));
        if (!decisions().equals(before)) {
            throw Rule.NO_NEEDLESS_FAILOVER.broken(fault, before + " became " + decisions());
        }
    }

    /** The machine reaches neither other brokers nor ZooKeeper. */
    private record Unplugged(int broker) implements Fault {
        @Override
        public void begin(World world) {
            new Isolation(broker).begin(world);
            world.zooKeeper().cut(world.broker(broker).host(), Reachability.CUT);
        }

        @Override
        public void end(World world) {
            new Isolation(broker).end(world);
            world.zooKeeper().cut(world.broker(broker).host(), Reachability.OPEN);
        }
    }

    /** The controller, and then each broker in turn, which includes the quorum's leader. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachBrokerThatHangsIsReplacedInTime(boolean onQuorum) {
        start(onQuorum);
        requireReplaced(controller(), new Fault.Pause(controller()));
        IntStream.rangeClosed(1, BROKERS).forEach(id -> requireReplaced(id, new Fault.Pause(id)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachBrokerWithoutNetworkIsReplacedInTime(boolean onQuorum) {
        start(onQuorum);
        requireReplaced(controller(), new Unplugged(controller()));
        IntStream.rangeClosed(1, BROKERS).forEach(id -> requireReplaced(id, new Unplugged(id)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPauseOfOneSecondChangesNothing(boolean onQuorum) {
        start(onQuorum);
        IntStream.rangeClosed(1, BROKERS).forEach(id -> requireNoFailover(new Fault.Pause(id), 1_000));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOutageOfTheStoreChangesNothing(boolean onQuorum) {
        start(onQuorum);
        // A stopped SimZooKeeper leaves an attempt to connect unanswered for 2 s, and the next follows within 1 s.
        // A client gives its session up after 6 s, so only an outage below 3 s is sure to keep every session.
        requireNoFailover(onQuorum ? new Fault.QuorumOutage() : new Fault.StoreOutage(), onQuorum ? 3_500 : 2_900);
    }

    @Test
    void aBrokerThatReachesZooKeeperAloneIsNotReplacedAndReplacesNobody() {
        start(false);
        requireNoFailover(new Fault.Isolation(controller()), 5_000);
        requireNoFailover(new Fault.Isolation(standby()), 5_000);
    }

    @Test
    void aBrokerThatHangsWhileZooKeeperIsAwayHasMoreTimeWhenItReturns() {
        start(false);
        Fault pause = new Fault.Pause(standby());
        List<String> before = decisions();
        world.zooKeeper().stop();
        pause.begin(world);
        world.runFor(2_500);
        world.zooKeeper().start();
        world.runFor(1_000);
        pause.end(world);
        world.runFor(5_000);
        assertThat(decisions()).isEqualTo(before);
    }

    @Test
    void aBrokerWithoutATimeoutStaysUntilItsSessionEnds() {
        settings.put(TIMEOUT, "0");
        start(false);
        requireNoFailover(new Fault.Pause(standby()), 3_000);
    }

    @Test
    void thePatienceDoublesFromTheSecondReturnOn() {
        start(false);
        int slow = standby();
        requireReplaced(slow, new Fault.Pause(slow));
        requireReplaced(slow, new Fault.Pause(slow));
        requireNoFailover(new Fault.Pause(slow), 2_500);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWokenLeaderAcknowledgesNothingThatItLoses(boolean isController) {
        start(false);
        requireNoLossAfterWaking(isController ? controller() : standby());
    }

    private void requireNoLossAfterWaking(int victim) {
        SimWriter writer = world.writer(TOPIC, BROKERS, SimWriter.Acks.LEADER);
        world.runUntil(() -> writer.acknowledged() > 20, LIMIT_MS, "some records");
        Set<Written> missing = new HashSet<>();

        world.broker(victim).pause();
        world.runUntil(() -> !isInSync(victim), REPLACED_MS, "the failover");
        writer.listen((partition, value) -> missing.add(new Written(partition, value)));
        world.broker(victim).resume();
        awaitSettled();
        writer.finish();
        world.runUntil(writer::isDone, LIMIT_MS, "the last results");

        assertThat(missing).isNotEmpty();
        SimReader.Sink found = (pass, record) -> {
            byte[] value = record.value();
            byte[] content = value == null || value.length == 0 ? record.key() : value;
            missing.remove(new Written(record.partition().partition(), Value.parse(Objects.requireNonNull(content))));
        };
        SimReader reader = world.reader(TOPIC, BROKERS, Map.of(), ReadRules.Gaps.NONE, found);
        world.runUntil(
                () -> IntStream.range(0, BROKERS).allMatch(at -> reader.nextOffset(at) >= world.endOffset(TOPIC, at)),
                LIMIT_MS,
                "all records");
        if (!missing.isEmpty()) {
            throw Rule.WOKEN_LEADER_LOSES_NOTHING.broken("broker " + victim, missing.toString());
        }
    }

    @Test
    void aWokenLeaderDoubtsUntilItHasItsNewRoles() {
        start(false);
        int victim = standby();
        TopicPartition led = PARTITIONS.stream()
                .filter(id -> world.store().leader(id) == victim)
                .findFirst()
                .orElseThrow();
        SimNode node = world.broker(victim);
        node.pause();
        world.runUntil(() -> !isInSync(victim), REPLACED_MS, "the failover");
        world.network().partition(node.host(), world.broker(controller()).host());
        node.resume();
        world.runFor(10_000);

        var shard = Objects.requireNonNull(node.broker()).partitions().shardOf(led);
        List<ErrorCode> answers = new ArrayList<>();
        shard.loop()
                .execute(() -> shard.require(led)
                        .appends()
                        .append(
                                Batches.of(1, node.clock().wallMs()).buffer(),
                                (short) 1,
                                1_000,
                                reply -> answers.add(reply.error())));
        world.runFor(2_000);
        assertThat(answers).containsExactly(ErrorCode.REQUEST_TIMED_OUT);
    }

    /** It returns with the same registration to the same controller. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWokenBrokerForgetsATopicThatWasDeletedMeanwhile(boolean onQuorum) {
        start(onQuorum);
        int victim = standby();
        world.operator().createTopic("brief", 1, 1, Map.of());
        world.operator().reassign(new TopicPartition("brief", 0), List.of(controller()));
        world.runUntil(() -> world.operator().isDone(), LIMIT_MS, "a topic without a replica on the victim");
        awaitSettled();
        Broker woken = Objects.requireNonNull(world.broker(victim).broker());
        assertThat(woken.image().topic("brief")).isNotNull();

        world.broker(victim).pause();
        world.runUntil(() -> !isInSync(victim), REPLACED_MS, "the failover");
        world.operator().deleteTopic("brief");
        world.runUntil(() -> world.operator().isDone(), REPLACED_MS, "the deletion");
        world.broker(victim).resume();
        awaitSettled();

        assertThat(woken.image().topic("brief")).isNull();
    }

    /** The controller is a follower of every partition, and stays in their ISRs. */
    @Test
    void theDoubtEndsWhenNeitherControllerNorZooKeeperReturn() {
        start(false);
        int controller = controller();
        TopicPartition led = PARTITIONS.stream()
                .filter(id -> world.store().leader(id) != controller)
                .findFirst()
                .orElseThrow();
        SimWriter writer = world.writer(TOPIC, BROKERS, SimWriter.Acks.LEADER).slowly();
        world.runUntil(() -> writer.acknowledged() > 10, LIMIT_MS, "some records");

        world.zooKeeper().stop();
        world.broker(controller).pause();
        world.runFor(1_000);
        long before = writer.acknowledged(led.partition());
        world.runFor(4_000);
        assertThat(writer.acknowledged(led.partition())).isEqualTo(before);
        world.runUntil(() -> writer.acknowledged(led.partition()) > before, 8_000, "acks=1 without the ISR");
    }

    private void assertFound(Rule rule, Plant plant, ThrowingCallable story) {
        plant.sow(world);
        assertThatThrownBy(story)
                .isInstanceOfSatisfying(
                        BrokenRuleError.class,
                        broken -> assertThat(broken.rule()).isEqualTo(rule));
    }

    @Test
    void findsAWatcherThatWaitsTooLong() {
        assertFound(
                Rule.HUNG_IS_REPLACED,
                new MisstatesHangTimeout(3_000),
                () -> eachBrokerThatHangsIsReplacedInTime(false));
    }

    @Test
    void findsAHastyWatcher() {
        assertFound(
                Rule.NO_NEEDLESS_FAILOVER, new MisstatesHangTimeout(300), () -> aPauseOfOneSecondChangesNothing(false));
    }

    @Test
    void findsABrokerThatAnswersNoChallenge() {
        assertFound(Rule.NO_NEEDLESS_FAILOVER, new MisstatesHangTimeout(1_500), () -> {
            settings.put("leader.imbalance.check.interval.seconds", "1");
            start(false);
            requireNoFailover(new Fault.Isolation(restartStandbyWithoutTimeout()), 5_000);
        });
    }

    @Test
    void findsALeaderWithoutDoubt() {
        assertFound(Rule.WOKEN_LEADER_LOSES_NOTHING, new MisstatesHangTimeout(1_500), () -> {
            settings.put("leader.imbalance.check.interval.seconds", "1");
            start(false);
            requireNoLossAfterWaking(restartStandbyWithoutTimeout());
        });
    }

    private int restartStandbyWithoutTimeout() {
        SimNode node = world.broker(standby());
        node.configure(TIMEOUT, "0");
        node.restart();
        world.runUntil(
                () -> node.broker() != null
                        && PARTITIONS.stream().anyMatch(id -> world.store().leader(id) == node.id()),
                LIMIT_MS,
                node + " leads again");
        awaitSettled();
        return node.id();
    }
}
