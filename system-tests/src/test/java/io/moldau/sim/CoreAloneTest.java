package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.parts.RelationGraph;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.check.CommittedTransactions;
import io.moldau.sim.client.SimCommitter;
import io.moldau.sim.client.SimReader;
import io.moldau.sim.client.SimWriter;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Brokers without optional parts are a cluster. The simulation's rules check its records after each event. */
@ExtendWith(QuietLog.class)
class CoreAloneTest {
    private static final int LIMIT_MS = 60_000;
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Test
    void recordsCommitsAndTransactionsOutliveEachBroker() {
        World world = new World(1);
        world.useCoreOnly();
        world.addBrokers(3);
        SimWriter writer = world.writer(ORDERS.topic(), 1, SimWriter.Acks.ALL);
        SimReader reader = world.reader(ORDERS.topic(), 1);
        SimCommitter committer = world.committer("billing", ORDERS);
        world.transactions("ledger", 1);
        CommittedTransactions committed = world.committedReader("ledger", 1);
        world.runUntil(() -> committed.hasAllBefore(3) && committer.acknowledged() > 0, LIMIT_MS, "the first work");

        for (SimNode node : world.brokers()) {
            assertThatThrownBy(() -> Objects.requireNonNull(node.broker()).part(RelationGraph.class))
                    .isInstanceOf(NoSuchElementException.class);
            node.kill();
            long records = writer.acknowledged();
            long commits = committer.acknowledged();
            world.runUntil(
                    () -> reader.nextOffset(0) > records + 10 && committer.acknowledged() > commits + 1,
                    LIMIT_MS,
                    "work without " + node);
            node.start();
            world.runUntil(
                    () -> world.store().inSync().values().stream().allMatch(isr -> isr.size() == 3),
                    LIMIT_MS,
                    "whole ISRs");
        }
        world.runUntil(() -> committed.hasAllBefore(50), LIMIT_MS, "the later transactions");
    }
}
