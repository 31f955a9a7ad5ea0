package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.Broker;
import io.moldau.broker.inspect.rules.RuleReport;
import io.moldau.broker.inspect.rules.datalog.Declaration;
import io.moldau.broker.parts.RelationGraph;
import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.api.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Three simulated brokers that evaluate rules at the default interval. The simulation's own checks are off, so that a
 * test may break things.
 */
final class RuledCluster {
    static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    static final int LIMIT_MS = 60_000;

    final World world = new World(1);

    RuledCluster() {
        world.timeline().afterEachEvent(() -> {});
        world.addBrokers(
                3,
                Map.of(
                        "moldau.rules.interval.ms",
                        "2000",
                        "moldau.group.version",
                        "1",
                        "moldau.rules.max.rows",
                        "1000",
                        "replica.lag.time.max.ms",
                        "10000",
                        // A paused broker stays live, so that the rules meet one that does not answer.
                        "moldau.broker.hang.timeout.ms",
                        "0"));
        world.operator().createTopic(ORDERS.topic(), 2, Map.of());
        awaitCompleteCheck();
        assertThat(violations(world)).isEmpty();
    }

    /** The latest reports of all running brokers. */
    static Stream<RuleReport> reports(World world) {
        return world.brokers().stream()
                .map(SimNode::broker)
                .filter(Objects::nonNull)
                .map(broker -> broker.part(RelationGraph.class).rules().report());
    }

    /** The violations that any broker reports, each with the name of its invariant. */
    static List<String> violations(World world) {
        return reports(world)
                .flatMap(report -> report.declaredAs(Declaration.Purpose.INVARIANT).stream())
                .flatMap(invariant -> RuleReport.describe(invariant, Integer.MAX_VALUE).stream()
                        .map(row -> invariant.declaration().name() + " " + row))
                .distinct()
                .toList();
    }

    void awaitCompleteCheck() {
        world.runUntil(() -> reports(world).anyMatch(RuleReport::isComplete), LIMIT_MS, "a complete check");
    }

    Broker broker(int id) {
        return Objects.requireNonNull(world.broker(id).broker());
    }

    int controller() {
        return world.brokers().stream()
                .map(SimNode::broker)
                .filter(Objects::nonNull)
                .mapToInt(broker -> broker.image().controllerId())
                .findFirst()
                .orElseThrow();
    }

    /** A broker that is not the controller. */
    int other() {
        return controller() % 3 + 1;
    }

    RuleReport report() {
        return broker(controller()).part(RelationGraph.class).rules().report();
    }

    /** Writes to the metadata store behind the back of the brokers. */
    void commit(StoreOp... ops) {
        assertThat(world.zooKeeper().tree().commit(List.of(ops), 0).isDone()).isTrue();
    }
}
