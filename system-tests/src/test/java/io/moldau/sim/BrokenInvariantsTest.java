package io.moldau.sim;

import static io.moldau.sim.RuledCluster.LIMIT_MS;
import static io.moldau.sim.RuledCluster.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.inspect.relations.Catalog;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.parts.RelationGraph;
import io.moldau.broker.relations.Row;
import io.moldau.broker.snapshot.Source;
import io.moldau.controller.store.ControllerEpochNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.message.ConsumerGroupHeartbeatRequest;
import io.moldau.protocol.relations.Relation;
import io.moldau.protocol.relations.View;
import io.moldau.sim.client.Consumption;
import io.moldau.sim.client.SimCommitter;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.plant.AssignsTwice;
import io.moldau.sim.plant.MisstatesPartitions;
import io.moldau.sim.store.Reachability;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Each shipped invariant is broken on purpose, and named within five seconds of virtual time. */
@ExtendWith(QuietLog.class)
class BrokenInvariantsTest {
    private static final int NAMED_WITHIN_MS = 5_000;
    private static final int REBALANCE_TIMEOUT_MS = 10_000;

    // A sample has just ended, which is the worst moment for a violation to begin.
    private final RuledCluster cluster = new RuledCluster();
    private final World world = cluster.world;

    private void assertNamed(String violation) {
        long startNs = world.timeline().nowNs();
        world.runUntil(
                () -> RuledCluster.violations(world).stream().anyMatch(each -> each.startsWith(violation)),
                NAMED_WITHIN_MS,
                violation);
        System.out.printf(
                "BrokenInvariantsTest: after %d ms: %s%n", (world.timeline().nowNs() - startNs) / 1_000_000, violation);
    }

    private void createMisstated(String field, IntFunction<Object> value) {
        new MisstatesPartitions(field, value).sow(world);
        world.operator().createTopic("wrong", 3, Map.of());
    }

    @Test
    void twoLeadersInOneEpoch() {
        createMisstated("leader", broker -> broker);
        assertNamed("one_leader_per_epoch topic=wrong partition=0 leader_epoch=0");
    }

    @Test
    void aLeaderOutsideOfItsIsr() {
        createMisstated("isr", broker -> List.of(broker % 3 + 1));
        assertNamed("leader_in_isr topic=wrong");
    }

    @Test
    void anIsrWithABrokerThatIsNoReplica() {
        createMisstated("isr", broker -> List.of(1, 2, 3, 7));
        assertNamed("isr_within_replicas topic=wrong");
    }

    @Test
    void anInSyncReplicaThatLacksCommittedRecords() {
        SimWriter writer = world.writer(ORDERS.topic(), 1, SimWriter.Acks.ALL);
        world.runUntil(() -> writer.acknowledged() > 10, LIMIT_MS, "some records");
        writer.finish();
        world.operator().reassign(ORDERS, List.of(cluster.other(), cluster.other() % 3 + 1));
        world.runFor(2_000);
        int leader = Objects.requireNonNull(cluster.broker(1).image().partition(ORDERS.topic(), 0))
                .leader();
        int follower = leader == cluster.other() ? leader % 3 + 1 : cluster.other();

        world.network().partition("b" + leader, "b" + follower);
        PartitionShard shard = cluster.broker(follower).partitions().shardOf(ORDERS);
        shard.loop()
                .execute(() -> Objects.requireNonNull(shard.find(ORDERS)).log().truncateFullyAndStartAt(0, 0));
        assertNamed("high_watermark_within_isr topic=orders partition=0 broker=" + follower);
    }

    @Test
    void twoControllersInOneEpoch() {
        world.zooKeeper().cut("b" + cluster.controller(), Reachability.CUT);
        cluster.commit(
                StoreOp.set(StorePaths.CONTROLLER_EPOCH, ControllerEpochNode.encode(0), StoreOp.ANY_VERSION),
                new StoreOp.Delete(StorePaths.CONTROLLER, StoreOp.ANY_VERSION));
        assertNamed("one_active_controller epoch=1");
    }

    @Test
    void commitsThatKeepRunningAheadOfTheLog() {
        world.committer("clerks", ORDERS);
        assertNamed("commit_within_log group_id=clerks topic=orders partition=0");
    }

    @Test
    void twoOwnersOfAPartition() {
        new AssignsTwice().sow(world);
        Consumption consumption = new Consumption("shop");
        world.member("shop", ORDERS.topic(), consumption);
        world.member("shop", ORDERS.topic(), consumption);
        assertNamed("one_owner_per_partition group_id=shop topic=orders");
    }

    @Test
    void aMemberThatKeepsItsPartitionsWhileTheLogRefusesItsRemoval() {
        SimCommitter opener = world.committer("shop", ORDERS);
        world.runUntil(() -> opener.acknowledged() > 0, LIMIT_MS, "a coordinator");
        opener.finish();
        heartbeat("slow", 0);
        heartbeat("next", 0);
        // Now it hears that it has to release a partition.
        heartbeat("slow", 2);
        world.operator().configure("__consumer_offsets", "max.message.bytes", "1");

        world.runFor(REBALANCE_TIMEOUT_MS - 4_000);
        assertThat(RuledCluster.violations(world)).noneMatch(each -> each.startsWith("reconciliation"));
        world.runFor(4_000);
        assertNamed("reconciliation_within_timeout group_id=shop member_id=slow");

        world.operator().configure("__consumer_offsets", "max.message.bytes", null);
        world.runUntil(
                () -> RuledCluster.violations(world).stream().noneMatch(each -> each.startsWith("reconciliation")),
                NAMED_WITHIN_MS,
                "the removal");
    }

    private void heartbeat(String member, int epoch) {
        int coordinator = IntStream.rangeClosed(1, 3)
                .filter(id -> world.isLatestCoordinator(id, "shop"))
                .findAny()
                .orElseThrow();
        world.operator()
                .heartbeat(
                        coordinator,
                        ConsumerGroupHeartbeatRequest.builder()
                                .groupId("shop")
                                .memberId(member)
                                .memberEpoch(epoch)
                                .rebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                                .subscribedTopicNames(List.of(ORDERS.topic()))
                                .topicPartitions(epoch == 0 ? List.of() : null)
                                .build());
        world.runUntil(world.operator()::isDone, LIMIT_MS, world.operator());
        // A coordinator may wait for more changes before it computes targets.
        world.runFor(1_000);
    }

    @Test
    void aShareGroupThatStartsBeyondTheLog() {
        report("share_offsets", Map.of("group_id", "workers", "topic", "orders", "partition", 0L, "start_offset", 7L));

        assertNamed("commit_within_log group_id=workers topic=orders partition=0 committed_offset=7");
    }

    @Test
    void aLockThatDoesNotEnd() {
        Map<String, Object> row = new HashMap<>(Map.of(
                "group_id",
                "workers",
                "topic",
                "orders",
                "partition",
                0L,
                "start_offset",
                7L,
                "oldest_member_id",
                "slow",
                "oldest_state",
                "acquired",
                "oldest_left_ms",
                -500L));
        report("share_partitions", row);
        world.runFor(NAMED_WITHIN_MS);
        assertThat(RuledCluster.violations(world)).isEmpty();

        row.put("oldest_left_ms", -1_500L);

        assertNamed("lock_within_timeout group_id=workers topic=orders partition=0 member_id=slow");
    }

    /** Lets a broker report one row in place of its own; the other columns are null. */
    private void report(String name, Map<String, Object> row) {
        Catalog catalog =
                cluster.broker(cluster.other()).part(RelationGraph.class).catalog();
        Relation relation = Objects.requireNonNull(catalog.sources().get(name)).relation();
        catalog.registerFixed(() -> List.of(new Source<>(
                View.ofRows(relation),
                Source.Scope.EACH_BROKER,
                () -> CompletableFuture.completedFuture(List.of(
                        Row.of(relation.columnNames().stream().map(row::get).toArray()))))));
    }

    @Test
    void aDirectoryWithoutAPartitionBeforeAndAfterTheBrokerOpensIt() throws IOException {
        SimNode node = world.broker(cluster.other());
        node.disk().createDirectory("lost+found");
        node.disk().createDirectory("gone-0");
        node.disk().createDirectory("orders-2");
        String prefix = "no_file_without_partition broker=%d log_dir=%s name="
                .formatted(node.id(), node.disk().name());
        assertNamed(prefix + "gone-0");

        node.kill();
        world.runUntil(() -> RuledCluster.violations(world).isEmpty(), LIMIT_MS, "the broker is missing");
        node.start();
        cluster.awaitCompleteCheck();
        assertThat(RuledCluster.violations(world)).containsExactly(prefix + "gone-0", prefix + "orders-2");
    }
}
