package io.moldau.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.SimAdmin;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.PreferredElectionNode;
import io.moldau.controller.store.ReassignmentNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.client.SimWriter.Acks;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Orders that reach a cluster while brokers are away: as requests, and as nodes that tools write to ZooKeeper. */
@ExtendWith(QuietLog.class)
class AdministrationStoriesTest {

    private static final String TOPIC = "orders";
    private static final TopicPartition ORDERS = new TopicPartition(TOPIC, 0);
    private static final long LIMIT_MS = 60_000;

    private final World world = new World(1);
    private final MemoryTree tree = world.zooKeeper().tree();

    private void start(Map<String, String> settings) {
        world.addBrokers(3, settings);
        world.runUntil(() -> world.brokers().stream().allMatch(node -> node.broker() != null), LIMIT_MS, "brokers");
        world.runFor(2_000);
        world.records().keep(TOPIC);
        createTopic();
    }

    private void createTopic() {
        world.operator().createTopic(TOPIC, 1, 3, Map.of());
        world.runUntil(world.operator()::isDone, LIMIT_MS, "the answer to the creation");
    }

    private int controller() {
        return Integer.parseInt(
                Objects.requireNonNull(tree.text(StorePaths.CONTROLLER)).replaceAll(".*\"brokerid\":(\\d+).*", "$1"));
    }

    private List<Integer> holders() {
        return world.brokers().stream()
                .filter(node -> node.disks().stream().anyMatch(disk -> disk.exists(ORDERS.toString())))
                .map(SimNode::id)
                .toList();
    }

    private void write(String path, byte[] data) {
        tree.commit(List.of(StoreOp.create(path, data)), tree.newSession()).value();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeletionSucceedsWhileABrokerIsDownAndEndsWhenItIsBack(boolean onQuorum) {
        start(onQuorum ? SimQuorum.settings(3) : Map.of());
        world.runUntil(() -> holders().size() == 3, LIMIT_MS, "the replicas");
        SimNode down = world.broker(controller() % 3 + 1);
        down.kill();
        world.runUntil(() -> world.store().inSync(ORDERS).size() == 2, LIMIT_MS, "the failover");
        long creation = world.store().creationOf(TOPIC);
        Admin admin = SimAdmin.of(world, method -> {});

        world.records().onTopicDeletion(TOPIC);
        admin.deleteTopic(TOPIC).join();
        assertThat(holders()).containsExactly(down.id());
        assertThatThrownBy(() -> admin.deleteTopic(TOPIC).join()).hasMessageContaining("already being deleted");
        assertThatThrownBy(() -> admin.addPartitions(TOPIC, 2, List.of()).join())
                .hasMessageContaining("being deleted");
        createTopic();
        assertThat(world.store().creationOf(TOPIC)).as("the name is taken").isEqualTo(creation);
        assertThat(waitingDeletions())
                .singleElement()
                .asString()
                .contains("topic orders waits for broker " + down.id(), "moldau.lost.brokers=" + down.id());

        down.ensureRunning();
        world.runUntil(() -> !world.store().hasTopic(TOPIC), LIMIT_MS, "the end of the deletion");
        assertThat(holders()).isEmpty();
        createTopic();
        assertThat(world.store().creationOf(TOPIC)).isGreaterThan(creation);
        assertThat(waitingDeletions()).isEmpty();
    }

    private List<Alarm> waitingDeletions() {
        return world.brokers().stream()
                .filter(SimNode::isRunning)
                .flatMap(node -> node.alarms().raised().stream())
                .filter(alarm -> alarm.name().equals("deletion-waiting"))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOperatorEndsADeletionThatWaitsForALostBroker(boolean onQuorum) {
        start(onQuorum ? SimQuorum.settings(3) : Map.of());
        world.runUntil(() -> holders().size() == 3, LIMIT_MS, "the replicas");
        SimNode down = world.broker(controller() % 3 + 1);
        down.kill();
        world.runUntil(() -> world.store().inSync(ORDERS).size() == 2, LIMIT_MS, "the failover");
        Admin admin = SimAdmin.of(world, method -> {});
        world.records().onTopicDeletion(TOPIC);
        admin.deleteTopic(TOPIC).join();

        admin.configs()
                .alter(ConfigResource.BROKER_DEFAULTS, Map.of("moldau.lost.brokers", "7, " + down.id()), Set.of())
                .join();

        world.runUntil(() -> !world.store().hasTopic(TOPIC), LIMIT_MS, "the end of the deletion");
        world.runFor(1_000);
        assertThat(waitingDeletions()).isEmpty();
        assertThat(holders()).containsExactly(down.id());
    }

    @Test
    void whereDeletionIsDisabledTheMarkOfAToolDeletesNothing() {
        start(Map.of("delete.topic.enable", "false"));
        world.runUntil(() -> holders().size() == 3, LIMIT_MS, "the replicas");
        order(StorePaths.deletion(TOPIC), StoreOp.NO_DATA, -1);
        order(StorePaths.deletion(TOPIC), StoreOp.NO_DATA, 0);
        assertThat(holders()).hasSize(3);
        assertThat(world.store().inSync(ORDERS)).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 5, 20, 100})
    void theOrdersOfAToolOutliveTheController(int killAfterMs) {
        start(Map.of("auto.leader.rebalance.enable", "false"));
        SimWriter writer = world.writer(TOPIC, 1, Acks.ALL);
        world.runUntil(() -> writer.acknowledged() > 20, LIMIT_MS, "records");

        int leader = world.store().leader(ORDERS);
        List<Integer> target = List.of(leader % 3 + 1, leader);
        order(StorePaths.REASSIGNMENT, ReassignmentNode.encode(Map.of(ORDERS, target)), killAfterMs);
        assertThat(world.store().replicas(ORDERS)).isEqualTo(target);

        // Whoever leads now becomes the second choice, and its successor is no controller that dies.
        int second = world.store().leader(ORDERS);
        int first = controller() == second % 3 + 1 ? (second + 1) % 3 + 1 : second % 3 + 1;
        order(StorePaths.REASSIGNMENT, ReassignmentNode.encode(Map.of(ORDERS, List.of(first, second))), -1);
        assertThat(world.store().leader(ORDERS)).isEqualTo(second);
        String election = "{\"version\":1,\"partitions\":[{\"topic\":\"orders\",\"partition\":0}]}";
        order(PreferredElectionNode.PATH, election.getBytes(UTF_8), killAfterMs);
        assertThat(world.store().leader(ORDERS)).isEqualTo(first);

        writer.finish();
        world.runUntil(writer::isDone, LIMIT_MS, "the last record");
        world.records().requireOnDisk();
    }

    /** Writes a node, restarts the controller unless the delay is negative, and waits until the order is done. */
    private void order(String path, byte[] data, int killAfterMs) {
        SimNode controller = world.broker(controller());
        write(path, data);
        if (killAfterMs >= 0) {
            world.runFor(killAfterMs);
            controller.kill();
            world.runFor(10_000);
            controller.ensureRunning();
        }
        world.runUntil(
                () -> tree.czxid(path) < 0
                        && world.store().unsettled().isEmpty()
                        && world.store().isRegistered(controller.id()),
                LIMIT_MS,
                path);
        world.runFor(1_000);
    }
}
