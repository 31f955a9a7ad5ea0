package io.moldau.broker.api;

import io.moldau.broker.api.configs.ConfigChanges;
import io.moldau.broker.api.configs.GroupAndClientConfigs;
import io.moldau.broker.api.configs.TieringRules;
import io.moldau.broker.control.Forwarder;
import io.moldau.broker.metadata.CurrentBrokerConfig;
import io.moldau.broker.metadata.FeatureLevels;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.StoredConfigs;
import io.moldau.broker.metadata.TopicConfigs;
import io.moldau.broker.network.FakeSasl;
import io.moldau.broker.network.authentication.FakeOpenListeners;
import io.moldau.broker.network.authentication.Listeners;
import io.moldau.broker.network.authentication.SecurityChanges;
import io.moldau.broker.plugin.PluginChanges;
import io.moldau.broker.plugin.Plugins;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.config.RemoteConfig;
import io.moldau.config.SecurityProtocol;
import io.moldau.controller.active.Controller;
import io.moldau.controller.active.ControllerContext;
import io.moldau.controller.active.StandbyTopics;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.membership.BrokerLifecycle;
import io.moldau.controller.membership.BrokerRegistrar;
import io.moldau.controller.membership.ConfigFeed;
import io.moldau.controller.policy.LeaderPolicy;
import io.moldau.controller.publish.BrokerChannel;
import io.moldau.controller.publish.Publisher;
import io.moldau.controller.store.BrokerAbilities;
import io.moldau.controller.store.BrokerNode;
import io.moldau.controller.store.ConfigWriter;
import io.moldau.controller.store.MemoryTree;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.LeaderAndIsrResponse;
import io.moldau.protocol.message.StopReplicaRequest;
import io.moldau.protocol.message.StopReplicaResponse;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.security.system.SystemSecurity;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcOptions;
import io.moldau.sim.network.SimTransport;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import io.moldau.sim.store.SimStore;
import io.moldau.sim.store.SimZooKeeper;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Broker 1 of a cluster in memory, with everything but its partitions: LeaderAndIsr and StopReplica succeed at once.
 */
public final class OneBroker implements BrokerChannel {

    public static final String LISTENER = "PLAINTEXT";

    public final Timeline scheduler = new Timeline();
    public final SimLoop loop = scheduler.loop("home");
    final SimZooKeeper zooKeeper = new SimZooKeeper(scheduler);
    public final MemoryTree tree = zooKeeper.tree();
    public final SimStore store = zooKeeper.connect(loop);
    public final MetadataCache metadata = new MetadataCache(loop);
    public final BrokerConfig config;
    public final StoredConfigs stored = new StoredConfigs(loop);
    public final CurrentBrokerConfig currentConfig;
    public final TopicConfigs topicConfigs;
    public final Controller controller;
    public final ConfigChanges changes;
    public final Forwarder forwarder;
    public boolean deletes = true;

    /** Whether the controller's metadata is kept back until {@link #release}. */
    public boolean holdBack;

    private final List<Runnable> heldBack = new ArrayList<>();

    public OneBroker(Map<String, String> properties) {
        Map<String, String> all = new HashMap<>(Map.of("broker.id", "1", "listeners", "PLAINTEXT://localhost:9092"));
        all.putAll(properties);
        config = BrokerConfig.of(all);
        currentConfig = new CurrentBrokerConfig(1, config, stored);
        topicConfigs = new TopicConfigs(currentConfig, stored);
        controller = new Controller(new ControllerContext(
                store,
                loop,
                scheduler.clock(),
                new Random(1),
                new Publisher(this, LISTENER),
                1,
                "cluster",
                LeaderPolicy.NO_AUTO_REBALANCE,
                Map.of(),
                new Alarms(),
                topic -> false,
                false,
                StandbyTopics.NONE,
                () -> 0));
        forwarder = new Forwarder(
                1,
                LISTENER,
                new Dialer(
                        new SimTransport(scheduler),
                        scheduler.clock(),
                        loop,
                        new RpcOptions("1", 1_000, 1_000, 1, ConnectionOptions.defaults())),
                metadata);
        changes = changesOf(GroupAndClientConfigs.NONE);
        BrokerLifecycle membership = new BrokerLifecycle(store, loop, new Random(2));
        membership.start(id -> {});
        scheduler.runReady();
        BrokerNode node = new BrokerNode(
                        List.of(new Endpoint(LISTENER, SecurityProtocol.PLAINTEXT, "h", 9092)), null, -1, 0)
                .withBucket(
                        hasBucket()
                                ? BrokerAbilities.tokenOf(
                                        RemoteConfig.of(config.settings()).url())
                                : "");
        stored.listen(controller::onConfig);
        membership.watch(new ConfigFeed(store, stored), () -> {});
        membership.join(
                new BrokerRegistrar(store, loop, 1, node, 1_000, new Alarms()),
                controller,
                registered -> metadata.onRegistered(
                        registered.map(BrokerRegistration::epoch).value()));
        scheduler.runReady();
    }

    public ConfigChanges changesOf(GroupAndClientConfigs named) {
        return changesOf(named, TieringRules.NONE);
    }

    public ConfigChanges changesOf(GroupAndClientConfigs named, TieringRules tiering) {
        return new ConfigChanges(
                new ConfigWriter(store),
                loop,
                stored,
                currentConfig,
                1,
                metadata,
                new SecurityChanges(
                        new Listeners(config, FakeSasl.NO_CREDENTIALS, SystemSecurity.INSTANCE, scheduler.clock()),
                        new FakeOpenListeners(),
                        new Random(3),
                        scheduler.background(),
                        loop),
                named,
                new PluginChanges(Plugins.NONE, loop),
                tiering);
    }

    public OneBroker() {
        this(Map.of());
    }

    @Override
    public void connect(Collection<BrokerRegistration> live, Consumer<BrokerRegistration> onRefused) {}

    @Override
    public void probe(BrokerRegistration broker, Consumer<ProbeResult> reached) {
        loop.execute(() -> reached.accept(ProbeResult.ACCEPTED));
    }

    @Override
    public void send(int brokerId, ApiMessage request, Consumer<ApiMessage> onResponse) {
        if (request instanceof UpdateMetadataRequest update) {
            if (holdBack) {
                heldBack.add(() -> onResponse.accept(metadata.apply(update)));
            } else {
                onResponse.accept(metadata.apply(update));
            }
        } else if (!(request instanceof StopReplicaRequest)) {
            onResponse.accept(LeaderAndIsrResponse.builder().build());
        } else if (deletes) {
            onResponse.accept(StopReplicaResponse.builder().build());
        }
    }

    public void release() {
        holdBack = false;
        loop.call(() -> heldBack.forEach(Runnable::run));
        heldBack.clear();
        scheduler.runReady();
    }

    /** The response of a handler, after all tasks that are due without time passing. */
    public <R> R answer(Consumer<Consumer<R>> handler) {
        List<R> answers = new ArrayList<>();
        handler.accept(answers::add);
        scheduler.runReady();
        if (answers.size() != 1) {
            throw new AssertionError(answers.size() + " answers");
        }
        return answers.get(0);
    }

    /** The levels of features, which follow this broker's settings and the registrations. */
    public FeatureLevels followFeatures() {
        List<FeatureLevels> levels = new ArrayList<>();
        loop.call(() -> levels.add(FeatureLevels.follow(store, metadata, currentConfig, hasBucket())));
        scheduler.runReady();
        return levels.get(0);
    }

    private boolean hasBucket() {
        return RemoteConfig.of(config.settings()).enabled();
    }
}
