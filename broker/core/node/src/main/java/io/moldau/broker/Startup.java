package io.moldau.broker;

import io.moldau.broker.control.quorum.QuorumLog;
import io.moldau.broker.metadata.StoredConfigs;
import io.moldau.broker.startup.BrokerIdentity;
import io.moldau.broker.startup.KafkaVersionCheck;
import io.moldau.broker.startup.StartupException;
import io.moldau.broker.startup.StartupSteps;
import io.moldau.config.BrokerConfig;
import io.moldau.config.InterBrokerProtocol;
import io.moldau.config.RemoteConfig;
import io.moldau.config.TopicTiering;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.membership.BrokerIds;
import io.moldau.controller.membership.BrokerLifecycle;
import io.moldau.controller.membership.ConfigFeed;
import io.moldau.controller.store.MeasuredStore;
import io.moldau.controller.store.StoreMetrics;
import io.moldau.controller.store.VerifiedStore;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The start of a broker until its id is known: connects to the metadata store, reads the cluster id, and reads the
 * {@code meta.properties} of the log directories. Then the {@link Broker} is built. Runs on the controller loop; used
 * once.
 */
final class Startup {

    private final BrokerConfig config;
    private final BrokerPorts ports;
    private final Optional<QuorumGraph> quorum;
    private final Consumer<Broker> created;
    private final StoreMetrics storeMetrics = new StoreMetrics();
    private final VerifiedStore store;
    private final BrokerLifecycle membership;

    private Startup(BrokerConfig config, BrokerPorts ports, Optional<QuorumGraph> quorum, Consumer<Broker> created) {
        this.quorum = quorum;
        this.config = config;
        this.store = new VerifiedStore(
                new MeasuredStore(quorum.map(QuorumGraph::store).orElseGet(ports::store), ports.clock(), storeMetrics),
                ports.controllerLoop(),
                ports.alarms());
        this.ports = ports.with(store);
        this.created = created;
        this.membership = new BrokerLifecycle(this.ports.store(), ports.controllerLoop(), ports.random());
    }

    static CompletableFuture<Broker> run(BrokerConfig config, BrokerPorts ports, Consumer<Broker> created) {
        if (!InterBrokerProtocol.of(config.settings()).isSupported()) {
            return CompletableFuture.failedFuture(new StartupException("%s=%s is too old. %s"
                    .formatted(
                            InterBrokerProtocol.KEY,
                            config.settings().getString(InterBrokerProtocol.KEY),
                            InterBrokerProtocol.REMEDY)));
        }
        return CompletableFuture.completedFuture(Optional.<QuorumGraph>empty())
                .thenComposeAsync(
                        none -> config.quorum().enabled()
                                ? QuorumGraph.open(config, ports)
                                        .thenCompose(quorum ->
                                                new Startup(config, ports, Optional.of(quorum), created).start())
                                : new Startup(config, ports, none, created).start(),
                        ports.controllerLoop());
    }

    private boolean hasBothStores() {
        return quorum.isPresent() && config.usesZooKeeper();
    }

    private CompletableFuture<Broker> start() {
        return StartupSteps.inBackground(
                        ports.threads().background(),
                        ports.controllerLoop(),
                        () -> BrokerIdentity.read(ports.machine().disks(), config.brokerId(), null))
                .thenCompose(identity -> start(identity.clusterId()));
    }

    /** @param ownCluster the cluster that the log directories name, if any */
    private CompletableFuture<Broker> start(@Nullable String ownCluster) {
        if (!hasBothStores()) {
            membership.listenToMigrations(ports.machine().exit());
        }
        CompletableFuture<Broker> started =
                clusterId().thenCompose(this::identify).thenCompose(broker -> broker.open(ownCluster != null));
        // A broker that has started keeps trying instead.
        membership.listenToDenials(reason -> started.completeExceptionally(new StartupException(reason)));
        // Another cluster in that store would stand in the way of its real data, of a recovery, and of a migration.
        if (ownCluster != null) {
            membership.listenToEmptyStore(() -> started.completeExceptionally(emptyStore(ownCluster)));
        }
        return started;
    }

    private StartupException emptyStore(String clusterId) {
        String start = "the log directories belong to cluster " + clusterId + ", but ";
        String recover = " If the metadata is lost, moldau recover rebuilds it from the log directories";
        if (!config.usesZooKeeper()) {
            return new StartupException(start + "the quorum is empty."
                    + " If that cluster uses ZooKeeper, set zookeeper.connect beside quorum.voters and run moldau migrate."
                    + " If quorum.voters was wrong at an earlier start, move this broker's " + QuorumLog.NAME
                    + " out of its log directory."
                    + recover);
        }
        return new StartupException(start + "ZooKeeper has no cluster."
                + " Check zookeeper.connect with its chroot, and that ZooKeeper has its data directory." + recover);
    }

    private CompletableFuture<String> clusterId() {
        CompletableFuture<String> known = StartupSteps.storeRequest(membership::start);
        int timeoutMs = config.quorum().enabled()
                ? config.quorum().connectionTimeoutMs()
                : config.zooKeeper().connectionTimeoutMs();
        Loop.Timer timer = ports.controllerLoop()
                .schedule(
                        timeoutMs, () -> known.completeExceptionally(new StartupException(timeoutMessage(timeoutMs))));
        return known.whenComplete((id, error) -> timer.cancel());
    }

    private String timeoutMessage(int timeoutMs) {
        String after = " does not answer within " + timeoutMs + " ms: ";
        if (hasBothStores()) {
            return "the store with the state of the cluster" + after
                    + "start ZooKeeper and a majority of quorum.voters; a new cluster needs either zookeeper.connect or quorum.voters, not both";
        } else if (!config.usesZooKeeper()) {
            return "the quorum" + after + quorum.orElseThrow().whyNoLeader();
        }
        return config.zooKeeper().embedded()
                ? "the embedded ZooKeeper" + after + "is the machine overloaded?"
                : "ZooKeeper at " + config.zooKeeper().servers() + after
                        + "start it, or check zookeeper.connect and zookeeper.ssl.*;"
                        + " a new cluster of one broker needs neither";
    }

    private CompletableFuture<Broker> identify(String clusterId) {
        store.expect(clusterId);
        return StartupSteps.inBackground(
                        ports.threads().background(),
                        ports.controllerLoop(),
                        () -> BrokerIdentity.read(ports.machine().disks(), config.brokerId(), clusterId))
                .thenCompose(identity -> brokerId(identity)
                        .thenCompose(id ->
                                StartupSteps.inBackground(ports.threads().background(), ports.controllerLoop(), () -> {
                                    identity.claim(id, clusterId);
                                    return id;
                                })))
                .thenCompose(id -> StartupSteps.ifPresent(quorum, graph -> graph.onIdentified(clusterId, membership))
                        .thenCompose(done -> create(id, clusterId)));
    }

    /** A log that Kafka has tiered would start at its first segment here, and followers would adopt that start. */
    private static void refuseKafkasTiering(StoredConfigs stored) {
        if (stored.has(ConfigEntity.topic(RemoteConfig.KAFKA_METADATA_TOPIC))) {
            List<String> tiered = stored.topics(settings -> TopicTiering.isOn(TopicTiering.ENABLE, settings));
            if (!tiered.isEmpty()) {
                throw new CompletionException(new StartupException("Kafka has tiered the topic " + tiered.get(0)
                        + (tiered.size() > 1 ? " and " + (tiered.size() - 1) + " more" : "") + ": "
                        + RemoteConfig.KAFKA_TIERED + "; " + RemoteConfig.KAFKA_TIERED_REMEDY));
            }
        }
    }

    /**
     * Reads all settings first: some apply only from the start of a broker, and as soon as the logs are open, retention
     * and compaction delete records by the settings of their topics.
     */
    private CompletableFuture<Broker> create(int brokerId, String clusterId) {
        StoredConfigs stored = new StoredConfigs(ports.controllerLoop());
        ConfigFeed feed = new ConfigFeed(ports.store(), stored);
        stored.listen((entity, settings) -> settings.ifPresent(applied -> feed.track(entity)));
        return StartupSteps.<Boolean>call(done -> membership.watch(feed, () -> done.accept(true, null)))
                .thenRun(() -> refuseKafkasTiering(stored))
                .thenCompose(known -> KafkaVersionCheck.completed(config, ports.store(), ports.controllerLoop()))
                .thenCompose(file -> Configs.of(brokerId, file, stored, ports.store())
                        .followNamed(membership)
                        .reencodePasswords(brokerId, ports))
                .thenCompose(configs -> configurePlugins(brokerId, clusterId, configs))
                .thenCompose(configs -> SecurityGraph.open(configs, ports, membership)
                        .thenCompose(security -> {
                            BrokerContext context = BrokerContext.of(
                                    brokerId,
                                    clusterId,
                                    configs,
                                    ports,
                                    security.listeners().interBroker());
                            return KafkaVersionCheck.check(brokerId, context.config(), store, context.dialer())
                                    .thenApply(supported -> {
                                        Broker broker = new Broker(
                                                context, security, feed, store, storeMetrics, membership, quorum);
                                        created.accept(broker);
                                        return broker;
                                    });
                        }));
    }

    private CompletableFuture<Configs> configurePlugins(int brokerId, String clusterId, Configs configs) {
        return StartupSteps.inBackground(ports.threads().background(), ports.controllerLoop(), () -> {
            ports.plugins().configure(brokerId, clusterId, configs.broker().get());
            return configs;
        });
    }

    private CompletableFuture<Integer> brokerId(BrokerIdentity identity) {
        if (identity.brokerId() >= 0) {
            return CompletableFuture.completedFuture(identity.brokerId());
        }
        int lastReserved = config.settings().getInt("reserved.broker.max.id");
        return StartupSteps.storeRequest(done -> BrokerIds.generate(ports.store(), lastReserved, done));
    }
}
