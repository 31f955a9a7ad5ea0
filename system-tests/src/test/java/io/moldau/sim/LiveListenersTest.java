package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.Broker;
import io.moldau.broker.listeners.LiveListeners;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.ConfigChangeNode;
import io.moldau.controller.store.ConfigNode;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.client.SimWriter.Acks;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A tool stores other listeners for a running broker. */
@ExtendWith(QuietLog.class)
class LiveListenersTest {

    private static final String FIRST = "PLAINTEXT://b2:" + SimNode.PORT;

    private static World cluster(long seed) {
        World world = new World(seed);
        world.addBrokers(3, Map.of("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,OUTSIDE:PLAINTEXT"));
        awaitAdvertised(world, FIRST);
        return world;
    }

    private static void store(World world, String listeners) {
        MemoryTree tree = world.zooKeeper().tree();
        ConfigEntity entity = ConfigEntity.broker(2);
        String path = StorePaths.config(entity);
        byte[] data = ConfigNode.encode(Map.of("listeners", listeners));
        StoreOp write =
                tree.czxid(path) < 0 ? StoreOp.create(path, data) : StoreOp.set(path, data, StoreOp.ANY_VERSION);
        assertThat(tree.commit(List.of(write, ConfigChangeNode.notification(entity)), tree.newSession())
                        .isDone())
                .isTrue();
    }

    /** Waits until every broker tells its clients of these listeners of broker 2. */
    private static void awaitAdvertised(World world, String listeners) {
        world.runUntil(
                () -> world.brokers().stream().map(SimNode::broker).allMatch(broker -> {
                    BrokerRegistration second =
                            broker == null ? null : broker.image().brokers().get(2);
                    return second != null
                            && second.endpoints().toString().replace(" ", "").equals("[" + listeners + "]");
                }),
                60_000,
                listeners);
    }

    @Test
    void aListenerComesAndGoesWithinOneRegistration() {
        World world = cluster(1);
        long registration = world.zooKeeper().tree().czxid(StorePaths.broker(2));

        store(world, FIRST + ",OUTSIDE://b2:1");
        awaitAdvertised(world, FIRST + ",OUTSIDE://b2:1");
        assertThat(world.network().isListening("b2", 1)).isTrue();

        store(world, FIRST);
        awaitAdvertised(world, FIRST);
        assertThat(world.network().isListening("b2", 1)).isFalse();
        assertThat(world.zooKeeper().tree().czxid(StorePaths.broker(2))).isEqualTo(registration);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nonsense", "PLAINTEXT://b2:2", FIRST + ",OUTSIDE://:" + SimNode.PORT})
    void whatCannotBeAppliedLeavesTheListenersAndRaisesAnAlarm(String listeners) {
        World world = cluster(1);
        String present = FIRST + ",OUTSIDE://b2:1";
        store(world, present);
        awaitAdvertised(world, present);

        store(world, listeners);
        world.runUntil(() -> world.broker(2).alarms().isRaised(LiveListeners.NOT_APPLIED), 10_000, "the alarm");

        Broker second = Objects.requireNonNull(world.broker(2).broker());
        assertThat(second.advertised()).hasSize(2);
        assertThat(world.network().isListening("b2", 1)).isTrue();
        assertThat(world.network().isListening("b2", SimNode.PORT)).isTrue();
        store(world, present);
        world.runUntil(() -> !world.broker(2).alarms().isRaised(LiveListeners.NOT_APPLIED), 10_000, "its end");
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void theLastChangeHoldsWhateverFails(long seed) {
        World world = cluster(seed);
        SplittableRandom chance = new SplittableRandom(seed);
        SimWriter writer = world.writer("orders", 2, Acks.ALL).slowly();
        int port = 0;
        while (port < 6) {
            store(world, FIRST + ",OUTSIDE://b2:" + ++port);
            world.runFor(chance.nextInt(20));
            SimNode victim = world.broker(1 + chance.nextInt(3));
            switch (chance.nextInt(3)) {
                case 0 -> world.zooKeeper().expire(victim.host());
                case 1 -> world.zooKeeper().breakConnection(victim.host());
                default -> world.zooKeeper().loseNextAnswer(victim.host());
            }
            world.runFor(chance.nextInt(500));
        }

        awaitAdvertised(world, FIRST + ",OUTSIDE://b2:" + port);
        for (int each = 1; each <= port; each++) {
            assertThat(world.network().isListening("b2", each)).isEqualTo(each == port);
        }
        long before = writer.acknowledged();
        world.runUntil(() -> writer.acknowledged() > before, 30_000, "more records");
    }
}
