package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.Endpoint;
import io.moldau.config.SecurityProtocol;
import io.moldau.controller.active.Controller;
import io.moldau.controller.active.ControllerContext;
import io.moldau.controller.active.StandbyTopics;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.membership.BrokerLifecycle;
import io.moldau.controller.membership.BrokerRegistrar;
import io.moldau.controller.membership.ConfigFeed;
import io.moldau.controller.migration.MigratingStore;
import io.moldau.controller.migration.StoreKind;
import io.moldau.controller.policy.LeaderPolicy;
import io.moldau.controller.publish.BrokerChannel;
import io.moldau.controller.publish.BrokerChannel.ProbeResult;
import io.moldau.controller.publish.Publisher;
import io.moldau.controller.store.BrokerNode;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import io.moldau.sim.store.SimStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The part of a broker that uses the metadata store: it registers, may become the controller, and adds to a counter in
 * the store, which shows lost writes.
 */
final class MigratingBroker {
    static final int SESSION_MS = 6_000;
    static final String COUNTER = "/moldau";
    private static final int COUNT_EVERY_MS = 40;

    /** The controller's requests go nowhere. */
    private static final BrokerChannel NO_BROKERS = new BrokerChannel() {
        @Override
        public void connect(Collection<BrokerRegistration> brokers, Consumer<BrokerRegistration> refused) {}

        @Override
        public void probe(BrokerRegistration broker, Consumer<ProbeResult> onResult) {}

        @Override
        public void send(int brokerId, ApiMessage request, Consumer<ApiMessage> onResponse) {}
    };

    final List<String> errors = new ArrayList<>();
    final SimLoop loop;
    final Controller controller;
    private final MigratingCluster cluster;
    private final SimProcess process;
    private final List<SimStore> connections;
    private final MetadataStore store;

    MigratingBroker(MigratingCluster cluster, int id, StoreKind... kinds) {
        this.cluster = cluster;
        this.process = new SimProcess("b" + id, cluster.timeline, new SimClock(cluster.timeline));
        this.loop = process.loop("controller");
        this.connections = Stream.of(kinds)
                .map(kind -> cluster.store(kind).connect(process.name(), loop, SESSION_MS))
                .toList();
        this.store = kinds.length == 1
                ? connections.get(0)
                : new MigratingStore(connections.get(0), connections.get(1), loop, process.clock(), SESSION_MS);
        this.controller = new Controller(new ControllerContext(
                store,
                loop,
                process.clock(),
                process.newChance(),
                new Publisher(NO_BROKERS, "PLAINTEXT"),
                id,
                "cluster",
                LeaderPolicy.NO_AUTO_REBALANCE,
                Map.of(),
                new Alarms(),
                topic -> false,
                false,
                StandbyTopics.NONE,
                () -> 0));
        BrokerLifecycle membership = new BrokerLifecycle(store, loop, process.newChance());
        if (kinds.length == 1) {
            membership.listenToMigrations(errors::add);
        }
        BrokerNode node = new BrokerNode(
                List.of(new Endpoint("PLAINTEXT", SecurityProtocol.PLAINTEXT, process.name(), SimNode.PORT)),
                null,
                -1,
                0);
        membership.start(clusterId -> {
            membership.watch(new ConfigFeed(store, controller::onConfig), () -> {});
            membership.join(
                    new BrokerRegistrar(store, loop, id, node, SESSION_MS, new Alarms()),
                    controller,
                    registered -> cluster.onRegistered(id, registered.value().epoch()));
            store.commit(List.of(StoreOp.create(COUNTER, StoreOp.NO_DATA)), created -> count());
        });
    }

    private void count() {
        store.commit(List.of(StoreOp.set(COUNTER, StoreOp.NO_DATA, StoreOp.ANY_VERSION)), written -> {
            assertThat(written.error())
                    .as("a write that checks no version")
                    .isNotEqualTo(Optional.of(StoreError.BAD_VERSION));
            if (written.isDone()) {
                cluster.onCounted(written.value().get(0).version());
            }
            loop.schedule(COUNT_EVERY_MS, this::count);
        });
    }

    /** What one request of {@code moldau migrate} does. */
    void advance(StoreKind target) {
        loop.execute(() -> {
            try {
                ((MigratingStore) store).migrator().advance(target);
            } catch (ApiException e) {
                errors.add(String.valueOf(e.getMessage()));
            }
        });
    }

    void setPaused(boolean paused) {
        if (paused) {
            process.pause();
        } else {
            process.resume();
        }
        connections.forEach(each -> each.setPaused(paused));
    }

    void kill() {
        process.kill();
        connections.forEach(SimStore::kill);
    }
}
