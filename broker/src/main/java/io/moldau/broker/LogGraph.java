package io.moldau.broker;

import io.moldau.broker.control.TopicFactReads;
import io.moldau.broker.jobs.Jobs;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.directory.LogDirFailure;
import io.moldau.broker.log.directory.LogServices;
import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.log.store.StoreReport;
import io.moldau.broker.metadata.TopicConfigs;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.Replicas;
import io.moldau.controller.membership.ConfigFeed;
import io.moldau.controller.membership.LogDirNotifier;
import io.moldau.controller.store.VerifiedStore;
import io.moldau.protocol.metrics.Distribution;
import io.moldau.protocol.runtime.Loop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The part of a broker's graph that owns the log directories and their replicas. On the controller loop. */
final class LogGraph {

    private static final Logger LOG = LoggerFactory.getLogger(LogGraph.class);

    /** How many idempotent producers one partition remembers; it forgets the least recently active one first. */
    private static final int MAX_PRODUCERS_PER_PARTITION = 100_000;

    private final BrokerPorts ports;
    private final TopicConfigs topics;
    private final Distribution flushes = new Distribution();
    private final LogStore store;
    private final LogDirNotifier notifier;
    private final Witness witness;
    private final Replicas replicas;

    LogGraph(
            int brokerId,
            String clusterId,
            Configs configs,
            ConfigFeed feed,
            BrokerPorts ports,
            VerifiedStore verified,
            Jobs jobs,
            Partitions partitions) {
        this.ports = ports;
        this.topics = configs.topics();
        Loop loop = ports.controllerLoop();
        LogServices services = new LogServices(
                ports.background(),
                jobs,
                ports.random(),
                MAX_PRODUCERS_PER_PARTITION,
                () -> configs.broker().get().storage().producerIdExpirationMs(),
                micros -> loop.execute(() -> flushes.record(micros)),
                ports.heapBytes());
        this.store = new LogStore(
                ports.disks(),
                configs.broker().get().storage(),
                services,
                ports.clock(),
                loop,
                partition -> partitions.shardOf(partition).loop(),
                this::onLogDirFailure);
        this.notifier = new LogDirNotifier(ports.store(), loop, brokerId);
        TopicFactReads facts = new TopicFactReads(verified, loop);
        var unconfirmed = new UnconfirmedTopics(verified, loop, facts, configs.stored(), store);
        this.witness = new Witness(brokerId, clusterId, ports, verified, configs.stored(), unconfirmed, store);
        this.replicas = new Replicas(
                store,
                partitions,
                new TopicConfigReads(feed, topics, unconfirmed),
                topics::of,
                facts,
                witness::onLogAhead,
                ports.alarms(),
                loop);
    }

    LogStore store() {
        return store;
    }

    Witness witness() {
        return witness;
    }

    Replicas replicas() {
        return replicas;
    }

    /** The durations of flushes, in microseconds. */
    Distribution flushes() {
        return flushes;
    }

    /**
     * Opens and recovers the logs. Fails with a {@link StartupException} if no directory can be used.
     *
     * @param wasMember whether the log directories named this cluster before this start
     * @return whether the replicas may lack records that the controller assumes they have, or the reverse
     */
    CompletableFuture<Boolean> open(boolean wasMember) {
        return StartupSteps.<StoreReport>call(
                        done -> store.open(ports.bootId(), partition -> topics.of(partition.topic()), done))
                .thenCompose(report -> {
                    report.directories().forEach(directory -> LOG.info("opened {}", directory));
                    if (!hasOnlineDirectory()) {
                        throw new CompletionException(new StartupException("no log directory can be used"));
                    }
                    replicas.adopt();
                    // Settings that changed while the logs were being opened were not applied to them.
                    replicas.configure(topics::of);
                    return witness.compare(wasMember).thenApply(differs -> differs || report.mayHaveLostWrites());
                });
    }

    /** Stops the replicas, then flushes every log and marks it clean. */
    void close(Runnable closed) {
        witness.stop();
        replicas.shutDown(() -> store.close(closed));
    }

    /** While the directories are being opened this broker leads nothing yet, and {@link #open} checks the result. */
    private void onLogDirFailure(LogDirFailure failure) {
        if (store.directories().isEmpty()) {
            LOG.error("{}: the broker starts without it", failure.message());
        } else if (hasOnlineDirectory()) {
            LOG.error("{}: other brokers take over its partitions, as far as they have replicas", failure.message());
            replicas.leaveFailedDirs();
            notifier.onFailure();
        } else {
            ports.exit().accept(failure.message() + ": no log directory is left");
        }
    }

    private boolean hasOnlineDirectory() {
        return store.directories().stream().anyMatch(LogDir::isOnline);
    }
}
