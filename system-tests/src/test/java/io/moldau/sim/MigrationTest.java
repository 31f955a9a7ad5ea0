package io.moldau.sim;

import static io.moldau.controller.migration.StoreKind.QUORUM;
import static io.moldau.controller.migration.StoreKind.ZOOKEEPER;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.migration.StoreKind;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.MigrationNode;
import io.moldau.controller.store.MigrationNode.Phase;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.sim.store.Reachability;
import io.moldau.sim.store.SimZooKeeper;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Migrations between two simulated stores; {@link MigratingCluster} checks what must hold in all of them. */
@ExtendWith(QuietLog.class)
class MigrationTest {
    private final MigratingCluster cluster = new MigratingCluster(1, ZOOKEEPER);

    @Test
    void nodesKeepTheirDataAndVersionsThereAndBack() {
        write(
                ZOOKEEPER,
                create("/hbase", "foreign"),
                create("/moldau/gone", ""),
                create("/moldau/again", "old"),
                create("/moldau/again/child", ""));
        Map<String, String> topics = nodes(ZOOKEEPER, StorePaths.TOPICS);
        assertThat(topics).containsKey(StorePaths.partitionState("orders", 2));

        cluster.migrate(1, QUORUM);
        assertThat(nodes(QUORUM, StorePaths.TOPICS))
                .as("leaders and partition epochs")
                .isEqualTo(topics);
        assertThat(cluster.tree(QUORUM).paths()).doesNotContain("/hbase");
        write(
                QUORUM,
                new StoreOp.Delete("/moldau/gone", 0),
                new StoreOp.Delete("/moldau/again/child", 0),
                new StoreOp.Delete("/moldau/again", 0),
                create("/moldau/again", "new"),
                create("/moldau/again/child", ""));
        for (int version = 0; version < 2_500; version++) {
            write(QUORUM, StoreOp.set("/moldau/again/child", new byte[] {'x'}, version));
        }

        cluster.migrate(2, ZOOKEEPER);
        assertThat(nodes(ZOOKEEPER, StorePaths.TOPICS)).isEqualTo(topics);
        assertThat(nodes(ZOOKEEPER, "/moldau/"))
                .isEqualTo(Map.of("/moldau/again", "0 new", "/moldau/again/child", "2500 x"));
        assertThat(cluster.tree(ZOOKEEPER).text("/hbase")).isEqualTo("foreign");
    }

    /** Each version would cost a write, and an old consumer commits every few seconds for years. */
    @Test
    void theOffsetsOfOldConsumersAreCopiedWithoutTheirVersions() {
        write(ZOOKEEPER, create("/consumers/g", "1"), StoreOp.set("/consumers/g", new byte[] {'2'}, 0));
        cluster.migrate(1, QUORUM);
        assertThat(nodes(QUORUM, "/consumers/")).isEqualTo(Map.of("/consumers/g", "0 2"));
        write(QUORUM, StoreOp.set("/consumers/g", new byte[] {'3'}, 0));
        cluster.migrate(2, ZOOKEEPER);
        assertThat(nodes(ZOOKEEPER, "/consumers/")).isEqualTo(Map.of("/consumers/g", "0 3"));
    }

    @Test
    void aSlowBrokerKeepsItsPartitions() {
        Map<String, String> topics = nodes(ZOOKEEPER, StorePaths.TOPICS);
        List<MigratingBroker> slow = List.of(cluster.broker(2), cluster.broker(3));
        slow.forEach(each -> each.setPaused(true));
        cluster.broker(1).advance(QUORUM);
        cluster.runUntil("the switch", () -> cluster.phase(QUORUM).isUsable());
        cluster.runFor(1_000);
        slow.forEach(each -> each.setPaused(false));

        cluster.awaitWorking(QUORUM);
        assertThat(nodes(QUORUM, StorePaths.TOPICS)).isEqualTo(topics);
    }

    @ParameterizedTest
    @CsvSource({"COPYING,ZOOKEEPER", "FROZEN,ZOOKEEPER", "RETIRED,QUORUM"})
    void theOthersUndoOrCompleteTheMigrationOfADeadBroker(Phase diesIn, StoreKind remaining) {
        cluster.broker(1).advance(QUORUM);
        cluster.runUntil("the phase", () -> cluster.phase(ZOOKEEPER) == diesIn);
        cluster.broker(1).kill();

        cluster.awaitWorking(remaining);
        cluster.migrate(2, QUORUM);
    }

    @Test
    void aControllerThatMissesTheSwitchResignsWithoutReachingTheTarget() {
        int former = controllers().get(0);
        cluster.store(QUORUM).cut("b" + former, Reachability.CUT);
        cluster.store(ZOOKEEPER).cut("b" + former, Reachability.CUT);
        cluster.store(ZOOKEEPER).breakConnection("b" + former);
        cluster.broker(former % 3 + 1).advance(QUORUM);
        cluster.runUntil("the switch", () -> cluster.phase(QUORUM).isUsable());

        cluster.store(ZOOKEEPER).cut("b" + former, Reachability.OPEN);
        cluster.awaitWorking(QUORUM);
        cluster.runFor(1_000);

        assertThat(controllers()).hasSize(1).doesNotContain(former);
    }

    @Test
    void refusesWhileABrokerHasOneStore() {
        cluster.restart(3, ZOOKEEPER);
        assertRefused("brokers [3] have no session with the quorum");
    }

    @Test
    void refusesWhileAKafkaBrokerRuns() {
        write(ZOOKEEPER, create(StorePaths.broker(7), "{\"version\":1,\"host\":\"kafka\",\"port\":9092}"));
        assertRefused("brokers [7] run Apache Kafka");
    }

    @Test
    void refusesATargetThatIsDown() {
        cluster.store(QUORUM).stop();
        assertRefused("the quorum does not answer");
    }

    @Test
    void refusesTheStoreOfAnotherCluster() {
        write(
                QUORUM,
                StoreOp.set(StorePaths.MIGRATION, new MigrationNode(Phase.RETIRED, 1, "other", List.of()).encode(), 0));
        assertRefused("the quorum is not reserved for this cluster");
    }

    @Test
    void aBrokerWithOnlyTheUnusedStoreDoesNotJoin() {
        cluster.restart(4, QUORUM);
        cluster.runUntil("the early broker", () -> !cluster.broker(4).errors.isEmpty());
        assertThat(cluster.broker(4).errors.get(0)).contains("marked as RECEIVING");
        cluster.broker(4).kill();

        cluster.migrate(1, QUORUM);
        cluster.restart(4, ZOOKEEPER);
        cluster.runFor(1_000);
        assertThat(cluster.broker(4).errors.get(0)).contains("marked as RETIRED");
        assertThat(cluster.tree(ZOOKEEPER).paths()).doesNotContain(StorePaths.broker(4));
    }

    @Test
    void survivesRandomFaults() {
        LongStream.range(0, 4).forEach(MigrationTest::runWithFaults);
    }

    @Test
    @Tag("chaos")
    void survivesRandomFaultsOnManySeeds() {
        LongStream.range(0, Long.getLong("migration.seeds", 100)).forEach(MigrationTest::runWithFaults);
    }

    /** Operators ask for both directions at once, and faults come within a few events of a change of phase. */
    private static void runWithFaults(long seed) {
        RandomGenerator chance = new SplittableRandom(seed);
        MigratingCluster cluster = new MigratingCluster(seed, anyStore(chance));
        try {
            for (int round = 0; round < 12; round++) {
                MigratingCluster.IDS.forEach(id -> cluster.broker(id).advance(anyStore(chance)));
                Phase awaited =
                        List.of(Phase.COPYING, Phase.FROZEN, Phase.STARTING).get(chance.nextInt(3));
                cluster.run(1_000, () -> cluster.phase(ZOOKEEPER) == awaited || cluster.phase(QUORUM) == awaited);
                cluster.runFor(chance.nextInt(1 << chance.nextInt(8)));
                fault(cluster, chance);
                cluster.runFor(chance.nextInt(2_000));
            }
            cluster.runFor(2 * MigratingBroker.SESSION_MS);
            for (StoreKind target : StoreKind.values()) {
                cluster.migrate(1, target);
                cluster.runUntil(
                        "all brokers",
                        () -> MigratingCluster.IDS.stream()
                                .allMatch(id -> cluster.tree(target).czxid(StorePaths.broker(id)) > 0));
            }
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed, e);
        }
    }

    private static void fault(MigratingCluster cluster, RandomGenerator chance) {
        int id = 1 + chance.nextInt(3);
        SimZooKeeper store = cluster.store(anyStore(chance));
        switch (chance.nextInt(7)) {
            case 0 -> cluster.restart(id, StoreKind.values());
            case 1 -> MigratingCluster.IDS.forEach(each -> cluster.restart(each, StoreKind.values()));
            case 2 -> store.expire("b" + id);
            case 3 -> store.breakConnection("b" + id);
            case 4 -> store.loseNextAnswer("b" + id);
            case 5 -> {
                store.stop();
                cluster.runFor(chance.nextInt(10_000));
                store.start();
            }
            default -> {
                cluster.broker(id).setPaused(true);
                for (int seconds = chance.nextInt(12); seconds > 0; seconds--) {
                    cluster.broker(id % 3 + 1).advance(anyStore(chance));
                    cluster.runFor(1_000);
                }
                cluster.broker(id).setPaused(false);
            }
        }
    }

    private static StoreKind anyStore(RandomGenerator chance) {
        return chance.nextBoolean() ? ZOOKEEPER : QUORUM;
    }

    /** The brokers that take themselves for the controller. */
    private List<Integer> controllers() {
        Map<Integer, Boolean> active = new TreeMap<>();
        for (int id : MigratingCluster.IDS) {
            MigratingBroker broker = cluster.broker(id);
            broker.loop.execute(() -> active.put(id, broker.controller.image().isPresent()));
        }
        cluster.runUntil("all answers", () -> active.size() == MigratingCluster.IDS.size());
        return MigratingCluster.IDS.stream()
                .filter(id -> active.getOrDefault(id, false))
                .toList();
    }

    private void assertRefused(String reason) {
        for (int request = 0; request < 3; request++) {
            cluster.runFor(500);
            cluster.broker(1).advance(QUORUM);
        }
        cluster.awaitWorking(ZOOKEEPER);
        assertThat(cluster.broker(1).errors).first().asString().contains(reason);
    }

    private static StoreOp create(String path, String text) {
        return StoreOp.create(path, text.getBytes(StandardCharsets.UTF_8));
    }

    private void write(StoreKind kind, StoreOp... ops) {
        assertThat(cluster.tree(kind).commit(List.of(ops), 0).error()).isEmpty();
    }

    /** The version and the data of each node whose path has this prefix. */
    private Map<String, String> nodes(StoreKind kind, String prefix) {
        MemoryTree tree = cluster.tree(kind);
        return tree.paths().stream()
                .filter(path -> path.startsWith(prefix))
                .collect(Collectors.toMap(
                        path -> path,
                        path -> tree.read(path, null).orElseThrow().version() + " " + tree.text(path)));
    }
}
