package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.records.AlterReplicaLogDirsHandler;
import io.moldau.broker.api.records.DescribeLogDirsHandler;
import io.moldau.broker.control.LeaderLogReads;
import io.moldau.broker.control.TopicFactReads;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.directory.LogDirFailure;
import io.moldau.broker.log.directory.LogServices;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.log.store.StoreReport;
import io.moldau.broker.metadata.TopicConfigs;
import io.moldau.broker.metrics.LogMetrics;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.Replicas;
import io.moldau.broker.snapshot.DiskGrowth;
import io.moldau.broker.snapshot.ReplicaRelations;
import io.moldau.broker.snapshot.Source;
import io.moldau.broker.startup.StartupException;
import io.moldau.broker.startup.StartupSteps;
import io.moldau.broker.startup.TopicConfigReads;
import io.moldau.broker.startup.UnconfirmedTopics;
import io.moldau.broker.startup.Witness;
import io.moldau.config.LogMoveConfig;
import io.moldau.config.RemoteConfig;
import io.moldau.controller.membership.ConfigFeed;
import io.moldau.controller.membership.LogDirNotifier;
import io.moldau.controller.store.VerifiedStore;
import io.moldau.protocol.metrics.Distribution;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The part of a broker's graph that owns the log directories and their replicas. On the controller loop. */
public final class LogGraph implements Part {

    private static final Logger LOG = LoggerFactory.getLogger(LogGraph.class);

    /** How many idempotent producers one partition remembers; it forgets the least recently active one first. */
    private static final int MAX_PRODUCERS_PER_PARTITION = 100_000;

    private final BrokerContext broker;
    private final BrokerPorts ports;
    private final Partitions partitions;
    private final DiskGrowth growth;
    private final TopicConfigs topics;
    private final Distribution flushes = new Distribution();
    private final LogStore store;
    private final LogDirNotifier notifier;
    private final Witness witness;
    private final LeaderLogReads leaders;
    private final Replicas replicas;
    private boolean wasKilled;

    LogGraph(BrokerContext broker, ConfigFeed feed, VerifiedStore verified, Partitions partitions) {
        Configs configs = broker.configs();
        this.broker = broker;
        this.ports = broker.ports();
        this.partitions = partitions;
        this.growth = new DiskGrowth(ports.machine().disks(), ports.clock());
        this.topics = configs.topics();
        Loop loop = ports.controllerLoop();
        LogServices services = new LogServices(
                ports.threads().background(),
                broker.jobs(),
                ports.random(),
                MAX_PRODUCERS_PER_PARTITION,
                () -> configs.broker().get().storage().producerIdExpirationMs(),
                micros -> loop.execute(() -> flushes.record(micros)),
                ports.machine().heapBytes(),
                ports.threads().partitionLoops().size(),
                RemoteConfig.of(configs.broker().get().settings()).enabled());
        this.store = new LogStore(
                ports.machine().disks(),
                configs.broker().get().storage(),
                services,
                ports.clock(),
                loop,
                partition -> partitions.shardOf(partition).loop(),
                this::onLogDirFailure);
        store.configure(LogMoveConfig.of(configs.broker().get().settings()));
        configs.broker().listen(config -> store.configure(LogMoveConfig.of(config.settings())));
        this.notifier = new LogDirNotifier(ports.store(), loop, broker.id());
        TopicFactReads facts = new TopicFactReads(verified, loop);
        var unconfirmed = new UnconfirmedTopics(verified, loop, facts, configs.stored(), store);
        this.witness = new Witness(
                broker.id(),
                broker.clusterId(),
                new Witness.Ports(
                        loop,
                        ports.threads().background(),
                        ports.clock(),
                        ports.parts().hasBucket()),
                verified,
                configs.stored(),
                unconfirmed,
                store);
        this.leaders = new LeaderLogReads(broker.id(), verified, broker.peers());
        this.replicas = new Replicas(
                store,
                partitions,
                new TopicConfigReads(feed, topics, unconfirmed, loop),
                topics::of,
                facts,
                leaders,
                witness::onLogAhead,
                ports.alarms(),
                loop);
    }

    public LogStore store() {
        return store;
    }

    public DiskGrowth growth() {
        return growth;
    }

    Witness witness() {
        return witness;
    }

    public Replicas replicas() {
        return replicas;
    }

    @Override
    public List<ApiHandler<?>> handlers() {
        return List.of(
                new DescribeLogDirsHandler(store, broker.loop(), partitions),
                new AlterReplicaLogDirsHandler(store, broker.loop(), broker::image));
    }

    @Override
    public void addMetrics(MetricTable table) {
        new LogMetrics(store, table)
                .register(
                        flushes,
                        ports.machine().disks().stream().map(Disk::name).toList());
        table.onTick(growth::sample);
    }

    @Override
    public List<Source<?>> relations() {
        return new ReplicaRelations(
                        broker.id(),
                        partitions,
                        store,
                        broker.history(),
                        growth,
                        broker.loop(),
                        ports.machine().heapBytes())
                .sources();
    }

    /**
     * Opens and recovers the logs. Fails with a {@link StartupException} if no directory can be used.
     *
     * @param wasMember whether the log directories named this cluster before this start
     * @return whether the replicas may lack records that the controller assumes they have, or the reverse
     */
    CompletableFuture<Boolean> open(boolean wasMember) {
        return StartupSteps.<StoreReport>call(
                        done -> store.open(ports.machine().bootId(), partition -> topics.of(partition.topic()), done))
                .thenCompose(report -> {
                    report.directories().forEach(directory -> LOG.info("opened {}", directory));
                    if (!hasOnlineDirectory()) {
                        throw new CompletionException(new StartupException("no log directory can be used"));
                    }
                    wasKilled = report.hasUnclosedLogs();
                    replicas.adopt();
                    // Settings that changed while the logs were being opened were not applied to them.
                    partitions.configure(topics::of);
                    return witness.compare(wasMember).thenApply(differs -> differs || report.mayHaveLostWrites());
                })
                .thenCompose(lostWrites -> {
                    var read = new CompletableFuture<Boolean>();
                    replicas.lostLogs()
                            .start(lostWrites, ports.threads().background(), () -> read.complete(lostWrites));
                    return read;
                });
    }

    /** Whether the last run has left logs without closing them; known after {@link #open}. */
    boolean wasKilled() {
        return wasKilled;
    }

    /** Stops the replicas, then flushes every log and marks it clean. */
    void close(Runnable closed) {
        witness.stop();
        leaders.close();
        replicas.shutDown(() -> store.close(closed));
    }

    /** While the directories are being opened this broker leads nothing yet, and {@link #open} checks the result. */
    private void onLogDirFailure(LogDirFailure failure) {
        if (store.directories().isEmpty()) {
            LOG.error("{}: the broker starts without it", failure.message());
        } else if (hasOnlineDirectory()) {
            LOG.error("{}: other brokers take over its partitions, as far as they have replicas", failure.message());
            partitions.leaveFailedDirs();
            notifier.onFailure();
        } else {
            ports.machine().exit().accept(failure.message() + ": no log directory is left");
        }
    }

    private boolean hasOnlineDirectory() {
        return store.directories().stream().anyMatch(LogDir::isOnline);
    }
}
