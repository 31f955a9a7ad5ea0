package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.Feature;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.ConfigChangeNode;
import io.moldau.controller.store.ConfigNode;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.api.ApiKey;
import io.moldau.sim.client.SimTransactions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Brokers and the settings in the metadata store. */
@ExtendWith(QuietLog.class)
class StoredSettingsTest {

    @Test
    void aBrokerStartsWithStoredSettingsEvenIfTheyContradictEachOther() {
        World world = new World(1);
        MemoryTree tree = world.zooKeeper().tree();
        List<StoreOp> ops = List.of(
                StoreOp.create("/config", StoreOp.NO_DATA),
                StoreOp.create("/config/brokers", StoreOp.NO_DATA),
                stored(
                        ConfigEntity.defaultBroker(),
                        Map.of("log.cleaner.min.compaction.lag.ms", "200", "log.cleaner.max.compaction.lag.ms", "100")),
                stored(
                        ConfigEntity.broker(1),
                        Map.of("advertised.listeners", "PLAINTEXT://b1:7", "my.plugin.key", "x")));
        assertThat(tree.commit(ops, tree.newSession()).isDone()).isTrue();

        world.addBrokers(1);
        world.runUntil(() -> world.broker(1).broker() != null, 30_000, "a broker");
        world.runFor(5_000);

        assertThat(Objects.requireNonNull(world.broker(1).broker()).advertised())
                .hasToString("[PLAINTEXT://b1:7]");
    }

    @Test
    void runningLeadersStopAndResumeTheVerificationOfTransactions() {
        World world = new World(1);
        world.addBrokers(3);
        for (SimNode broker : world.brokers()) {
            broker.kill();
            broker.unconfigure(Feature.TRANSACTIONS.key()); // with a level, it verifies whatever the setting says
            broker.ensureRunning();
        }
        List<String> hosts = world.brokers().stream().map(SimNode::host).toList();
        AtomicInteger verifications = new AtomicInteger();
        world.network().onEachRequest((from, to, frame) -> {
            if (hosts.contains(from) && frame.getShort(frame.readerIndex()) == ApiKey.ADD_PARTITIONS_TO_TXN.id()) {
                verifications.incrementAndGet();
            }
        });
        SimTransactions transactions = world.transactions("sales", 1);
        world.runUntil(() -> verifications.get() > 0, 60_000, "a verification");

        for (boolean verifies : List.of(false, true)) {
            storeForAll(world, Map.of("transaction.partition.verification.enable", Boolean.toString(verifies)));
            world.runFor(1_000);
            verifications.set(0);
            int before = transactions.count();
            world.runUntil(() -> transactions.count() > before + 3, 60_000, "more transactions");

            assertThat(verifications.get() > 0).as("verifies").isEqualTo(verifies);
        }
    }

    private static void storeForAll(World world, Map<String, String> settings) {
        MemoryTree tree = world.zooKeeper().tree();
        ConfigEntity all = ConfigEntity.defaultBroker();
        String path = StorePaths.config(all);
        StoreOp write = tree.czxid(path) < 0
                ? stored(all, settings)
                : StoreOp.set(path, ConfigNode.encode(settings), StoreOp.ANY_VERSION);
        assertThat(tree.commit(List.of(write, ConfigChangeNode.notification(all)), tree.newSession())
                        .isDone())
                .isTrue();
    }

    private static StoreOp stored(ConfigEntity entity, Map<String, String> settings) {
        return StoreOp.create(StorePaths.config(entity), ConfigNode.encode(settings));
    }
}
