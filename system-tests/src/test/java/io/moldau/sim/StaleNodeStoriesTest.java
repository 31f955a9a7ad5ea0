package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.store.ControllerNode;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.client.SimTransactions;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.client.SimWriter.Acks;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The store says less than the logs know, and the partitions stay in service with all their records. */
@ExtendWith(QuietLog.class)
class StaleNodeStoriesTest {

    private static final Map<String, String> ALONE = Map.of(
            "default.replication.factor",
            "1",
            "min.insync.replicas",
            "1",
            "offsets.topic.replication.factor",
            "1",
            "transaction.state.log.replication.factor",
            "1",
            "transaction.state.log.min.isr",
            "1");

    private final World world = new World(1);

    private SimWriter begin(int brokers) {
        world.addBrokers(brokers, brokers > 1 ? Map.of() : ALONE);
        world.records().keep("orders");
        SimWriter writer = world.writer("orders", 1, Acks.ALL);
        writeMore(writer);
        return writer;
    }

    private void writeMore(SimWriter writer) {
        long before = writer.acknowledged();
        world.runUntil(() -> writer.acknowledged() > before + 20, 120_000, "more records");
    }

    private void restartInTurn(SimWriter writer) {
        for (SimNode node : world.brokers()) {
            node.kill();
            world.runFor(1_000);
            node.ensureRunning();
            world.runFor(3_000);
            writeMore(writer);
        }
    }

    private void assertNothingIsSetAside() {
        world.records().requireOnDisk();
        for (SimNode node : world.brokers()) {
            assertThat(node.disk().paths()).noneMatch(path -> path.contains("-stray"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTopicKeepsTheIdThatItsNodeLoses(boolean whileStopped) {
        SimWriter writer = begin(3);
        if (whileStopped) {
            world.brokers().forEach(SimNode::kill);
        }
        world.storeMistakes().dropTopicId("orders");
        world.brokers().forEach(SimNode::ensureRunning);
        writeMore(writer);

        restartInTurn(writer);

        assertNothingIsSetAside();
    }

    @Test
    void aBrokerReportsLostWritesUntilTheControllerKnowsItsTopics() {
        SimWriter writer = begin(3);
        TopicPartition partition = new TopicPartition("orders", 0);
        world.invariants().suspend();
        SimNode leader = world.broker(world.store().leader(partition));
        SimNode other = world.broker(leader.id() % 3 + 1);
        other.disk().flush();
        world.brokers().forEach(SimNode::crash);
        world.storeMistakes().dropTopicId("orders");
        int controller = ControllerNode.decode(world.zooKeeper()
                        .tree()
                        .read(StorePaths.CONTROLLER, null)
                        .orElseThrow()
                        .data())
                .brokerId();
        world.zooKeeper().expire(world.broker(controller).host());
        world.zooKeeper().expire(leader.host());
        leader.ensureRunning();
        world.runUntil(() -> leader.broker() != null, 60_000, "a controller that waits for the id");
        world.runFor(400);
        assertThat(world.store().topicId("orders")).isNull();

        leader.restart();
        world.runFor(15_000);

        assertThat(world.store().leader(partition)).isNegative();
        world.brokers().forEach(SimNode::ensureRunning);
        writeMore(writer);
        world.records().requireOnDisk();
    }

    /** Markers carry the leader epoch of the coordinator's partition, and a log refuses those of a lower one. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void writesAndTransactionsGoOnAfterAnOlderBackupIsRestored(int brokers) {
        SimWriter writer = begin(brokers);
        SimTransactions transactions = world.transactions("payments", 1);
        world.runUntil(() -> transactions.count() > 3, 60_000, "transactions");
        var backup = world.storeMistakes().backUp();
        for (int round = 0; round < 3; round++) {
            restartInTurn(writer);
        }
        world.brokers().forEach(SimNode::kill);
        int before = transactions.count();

        world.storeMistakes().restore(backup);
        world.brokers().forEach(SimNode::ensureRunning);

        writeMore(writer);
        world.runUntil(() -> transactions.count() > before + 5, 120_000, "more transactions");
        assertNothingIsSetAside();
    }
}
