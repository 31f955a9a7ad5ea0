package io.moldau.server;

import io.moldau.broker.Broker;
import io.moldau.broker.BrokerPorts;
import io.moldau.broker.inspect.query.h2.H2Engine;
import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.MetaProperties;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.file.BootId;
import io.moldau.broker.log.file.FileDisk;
import io.moldau.broker.parts.StandardParts;
import io.moldau.broker.plugin.Plugins;
import io.moldau.broker.startup.StartupException;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.config.HostPort;
import io.moldau.config.QueryConfig;
import io.moldau.config.RemoteConfig;
import io.moldau.config.SecurityProtocol;
import io.moldau.config.SslConfig;
import io.moldau.config.StoreConfig;
import io.moldau.config.ZooKeeperConfig;
import io.moldau.controller.store.raft.microraft.MicroRaftConsensus;
import io.moldau.controller.store.zookeeper.EmbeddedDirectory;
import io.moldau.controller.store.zookeeper.EmbeddedZooKeeper;
import io.moldau.controller.store.zookeeper.ZkAddress;
import io.moldau.controller.store.zookeeper.ZkEnsemble;
import io.moldau.controller.store.zookeeper.ZkMetadataStore;
import io.moldau.http.BrokerHttp;
import io.moldau.protocol.record.Codecs;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.FaultHandler;
import io.moldau.protocol.runtime.system.NettyLoops;
import io.moldau.protocol.runtime.system.SystemClock;
import io.moldau.protocol.security.TlsContext;
import io.moldau.protocol.security.system.SystemSecurity;
import io.moldau.protocol.transport.netty.NettyTransport;
import io.moldau.server.BrokerLauncher.RunningBroker;
import io.moldau.server.logging.LogSetup;
import io.moldau.server.logging.LogbackLevels;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker on this machine: provides it with the real clock, disks, sockets and a ZooKeeper, embedded if none is
 * configured, and closes them after the broker.
 */
final class LocalBroker implements RunningBroker {

    private static final Logger LOG = LoggerFactory.getLogger(LocalBroker.class);
    static final int STOP_TIMEOUT_SECONDS = 60;

    /**
     * After a defect the state in memory cannot be trusted: the process ends at once, and the next start recovers the
     * logs.
     */
    static final FaultHandler END_PROCESS = (where, cause) -> {
        LOG.error("defect on {}: ending the process", where, cause);
        LogSetup.closeAfter("defect on " + where + ": " + cause);
        Runtime.getRuntime().halt(1);
    };

    /** When the process ends its port closes, and other brokers notice that at once and take over. */
    private static void exit(String reason) {
        LOG.error("{}: ending the process", reason);
        LogSetup.closeAfter(reason);
        Runtime.getRuntime().halt(1);
    }

    private final Broker broker;
    private final NettyLoops loops;
    private final @Nullable ZkAddress address;
    private final @Nullable EmbeddedZooKeeper zooKeeper;
    private final @Nullable BrokerHttp http;
    private final @Nullable ObjectStore bucket;
    private final JmxMetrics metrics;
    private final Plugins plugins;
    private final Reporting reporting;

    private LocalBroker(
            Broker broker,
            BrokerConfig config,
            NettyLoops loops,
            @Nullable ZkAddress address,
            @Nullable EmbeddedZooKeeper zooKeeper,
            @Nullable BrokerHttp http,
            @Nullable ObjectStore bucket,
            Plugins plugins) {
        this.broker = broker;
        this.plugins = plugins;
        DiskTraffic.register(broker.monitoring().metrics());
        this.reporting = Reporting.start(broker, config, plugins);
        this.metrics = JmxMetrics.start(broker.id(), broker.monitoring().metrics());
        this.loops = loops;
        this.address = address;
        this.zooKeeper = zooKeeper;
        this.http = http;
        this.bucket = bucket;
    }

    /** Starts a broker and, when none is configured, a ZooKeeper in its first log directory. */
    static LocalBroker start(BrokerConfig config) throws IOException {
        Plugins plugins = LazyPlugins.ofProcess();
        BrokerHttp http = null;
        ObjectStore bucket = null;
        try {
            bucket = openBucket(config);
            plugins.prepare(config);
            if (hasTls(config)) {
                CipherWarmUp.start();
            }
            http = BrokerHttp.open(config);
            return start(config, http, bucket, plugins);
        } catch (IOException | RuntimeException e) {
            plugins.close();
            close(http);
            close(bucket);
            throw e;
        }
    }

    private static @Nullable ObjectStore openBucket(BrokerConfig config) {
        Path logs = Path.of(config.storage().directories().get(0));
        return config.settings().getBoolean(RemoteConfig.ENABLE)
                ? ObjectStores.open(StoreConfig.of(config.settings()), logs)
                : null;
    }

    private static LocalBroker start(
            BrokerConfig config, @Nullable BrokerHttp http, @Nullable ObjectStore bucket, Plugins plugins)
            throws IOException {
        EmbeddedZooKeeper zooKeeper =
                config.usesZooKeeper() && config.zooKeeper().embedded() ? startZooKeeper(config) : null;
        Alarms alarms = new Alarms();
        if (zooKeeper != null) {
            zooKeeper.watch(() -> alarms.raise(
                    "embedded-zookeeper-stopped",
                    Alarm.Level.RESTART,
                    "the embedded ZooKeeper has stopped, as it does when it cannot write to its disk",
                    "Make room on the volume of the log directory or repair it, as the server.log says, and restart the"
                            + " broker."));
        }
        Codecs.whenUnavailable(problem -> alarms.raise(
                "codec-unavailable",
                Alarm.Level.WARNING,
                problem,
                "Restart the broker with a java.io.tmpdir that is writable and not mounted noexec; until then it refuses the"
                        + " batches of that codec that it has to open, and does not compact their logs."));
        NettyLoops loops = new NettyLoops(networkLoops(config), 1, NettyLoops.Placement.SHARED, END_PROCESS);
        try {
            ZkAddress address = zooKeeper == null ? configuredAddress(config.zooKeeper()) : zooKeeper.address();
            Broker broker = Broker.start(config, ports(config, loops, address, alarms, plugins, bucket), created -> {
                        if (http != null) {
                            http.watch(created);
                        }
                    })
                    .join();
            if (http != null) {
                http.onStarted(broker);
            }
            return new LocalBroker(broker, config, loops, address, zooKeeper, http, bucket, plugins);
        } catch (IOException | RuntimeException e) {
            loops.close();
            close(zooKeeper);
            throw e;
        }
    }

    private static @Nullable ZkAddress configuredAddress(ZooKeeperConfig config) {
        return config.servers() == null ? null : ZkAddress.parse(config.servers() + config.chroot());
    }

    static BrokerPorts ports(
            BrokerConfig config,
            NettyLoops loops,
            @Nullable ZkAddress address,
            Alarms alarms,
            Plugins plugins,
            @Nullable ObjectStore bucket)
            throws IOException {
        List<Disk> disks = new ArrayList<>();
        for (String directory : config.storage().directories()) {
            disks.add(FileDisk.at(Path.of(directory)));
        }
        String bootId = BootId.read(UUID.randomUUID().toString());
        return new BrokerPorts(
                SystemClock.INSTANCE,
                new SecureRandom(),
                new BrokerPorts.Threads(
                        loops.controller(),
                        loops.network(),
                        loops.partitions(),
                        loops.background(),
                        loops.jobThreads(),
                        loops.conversionThreads(),
                        loops.readThreads(),
                        loops.quorumThread()),
                new BrokerPorts.Machine(
                        disks,
                        LocalBroker::hostName,
                        bootId,
                        JmxMetrics.port(),
                        Runtime.getRuntime().maxMemory(),
                        LocalBroker::exit,
                        Holds.of(config, bootId)),
                setup -> new MicroRaftConsensus(setup), // a method reference would load the engine in every broker
                new NettyTransport(loops.networkGroup(), loops.resolver()),
                SystemSecurity.INSTANCE,
                address == null
                        ? null
                        : new ZkMetadataStore(
                                loops.controller(),
                                config.zooKeeper().embedded()
                                        ? ZkEnsemble.embedded(address)
                                        : ZkEnsemble.ofBroker(address, config.settings()),
                                config.zooKeeper().sessionTimeoutMs(),
                                config.zooKeeper().connectionTimeoutMs()),
                new LogbackLevels(),
                alarms,
                plugins,
                new StandardParts(H2Engine.of(QueryConfig.of(config.settings())), bucket));
    }

    private static EmbeddedZooKeeper startZooKeeper(BrokerConfig config) throws IOException {
        List<String> logs = config.storage().directories();
        try {
            Path directory = EmbeddedDirectory.existing(logs).orElse(null);
            if (directory == null) {
                requireNewCluster(logs);
                directory = EmbeddedDirectory.inside(Path.of(logs.get(0)));
            }
            return EmbeddedZooKeeper.start(directory, 0, isSecured(config));
        } catch (FileSystemException e) {
            throw UnusablePath.of("log.dirs=" + logs.get(0) + ": the embedded ZooKeeper keeps its data there", e);
        }
    }

    /** An empty ZooKeeper would not admit these directories, and would hide the real one when that is back. */
    private static void requireNewCluster(List<String> logDirectories) {
        for (String logs : logDirectories) {
            String clusterId = clusterId(Path.of(logs));
            if (clusterId != null) {
                throw new StartupException(
                        logs + " belongs to cluster " + clusterId + ", but the data of an embedded ZooKeeper"
                                + " is neither in " + EmbeddedDirectory.inside(Path.of(logs)) + " nor in " + logs
                                + "-zookeeper. If the cluster has a ZooKeeper or a quorum of its own, set zookeeper.connect or"
                                + " quorum.voters. Otherwise bring that directory back; if it is lost, moldau recover rebuilds"
                                + " the metadata from the logs. It takes the broker's properties; for moldau dev, a file with the line log.dirs="
                                + String.join(",", logDirectories));
            }
        }
    }

    private static @Nullable String clusterId(Path logDirectory) {
        try {
            MetaProperties found = MetaProperties.read(FileDisk.at(logDirectory));
            return found == null ? null : found.clusterId();
        } catch (MalformedFileException e) {
            // As that of a KRaft node is. Before ZooKeeper writes into the directory.
            throw new StartupException(logDirectory + ": " + e.getMessage(), e);
        } catch (IOException e) {
            return null; // the broker reports a directory that it cannot read
        }
    }

    /** A client of ZooKeeper could read the credentials of such a broker, and change its ACLs and trust stores. */
    private static boolean isSecured(BrokerConfig config) {
        return config.settings().getBoolean("zookeeper.set.acl")
                || config.settings().isSet("authorizer.class.name")
                || config.network().listeners().stream()
                        .anyMatch(listener -> listener.security() != SecurityProtocol.PLAINTEXT);
    }

    /**
     * Kafka's default is more than a small machine can use. Unless the JDK encrypts, the last core does more for the kernel,
     * the collector and the compiler than for another loop, which adds a change of threads to many requests.
     */
    private static int networkLoops(BrokerConfig config) {
        int configured = config.network().loops();
        int cores = Runtime.getRuntime().availableProcessors();
        int useful = encryptsInJava(config) ? cores : Math.max(1, cores - 1);
        return config.settings().isSet("num.network.threads") ? configured : Math.min(configured, useful);
    }

    /** As far as the settings tell before the listeners are loaded. */
    private static boolean encryptsInJava(BrokerConfig config) {
        return config.network().listeners().stream()
                .filter(listener -> listener.security().hasTls())
                .anyMatch(listener -> SslConfig.hasPlugIns(config.settings().ofListener(listener.listener()))
                        || !TlsContext.Engine.of(config.settings(), listener)
                                .allowsNative(SslConfig.ofListener(config.settings(), listener)));
    }

    private static boolean hasTls(BrokerConfig config) {
        return config.network().listeners().stream()
                .anyMatch(listener -> listener.security().hasTls());
    }

    /** A lookup in the name service may take seconds. */
    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getCanonicalHostName();
        } catch (UnknownHostException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public int id() {
        return broker.id();
    }

    @Override
    public List<Endpoint> advertised() {
        return broker.advertised();
    }

    @Override
    public String zooKeeper() {
        return Objects.toString(address, "");
    }

    @Override
    public @Nullable HostPort http() {
        return http == null ? null : http.address();
    }

    @Override
    public void stop() {
        reporting.close();
        if (http != null) {
            http.onStopping();
        }
        try {
            CompletableFuture<Void> stopped = broker.stop();
            stopped.get(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            LOG.warn("broker {} has not stopped after {} s: ending the process", id(), STOP_TIMEOUT_SECONDS);
        } catch (java.util.concurrent.ExecutionException e) {
            LOG.warn("broker {} did not stop cleanly", id(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        plugins.close();
        metrics.close();
        close(bucket);
        loops.close();
        close(zooKeeper);
        close(http);
    }

    private static void close(@Nullable EmbeddedZooKeeper zooKeeper) {
        if (zooKeeper != null) {
            zooKeeper.close();
        }
    }

    private static void close(@Nullable ObjectStore bucket) {
        if (bucket != null) {
            bucket.close();
        }
    }

    private static void close(@Nullable BrokerHttp http) {
        if (http != null) {
            http.close();
        }
    }
}
