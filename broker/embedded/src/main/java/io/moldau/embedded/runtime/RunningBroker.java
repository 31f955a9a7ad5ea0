package io.moldau.embedded.runtime;

import io.moldau.broker.Broker;
import io.moldau.broker.BrokerPorts;
import io.moldau.broker.api.configs.LogLevels;
import io.moldau.broker.inspect.query.SqlEngine;
import io.moldau.broker.log.file.FileDisk;
import io.moldau.broker.parts.StandardParts;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.store.DirectoryStore;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.RemoteConfig;
import io.moldau.config.StoreConfig;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.raft.SharedTree;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.system.NettyLoops;
import io.moldau.protocol.runtime.system.SystemClock;
import io.moldau.protocol.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One life of a broker, with what a process would give it: threads, sockets, open files and a session. */
final class RunningBroker {

    /** Bounds the broker's buffers and sessions: the heap belongs to the test. */
    private static final long MAX_HEAP_BYTES = 256L << 20;

    /** The test's logging library has the levels. */
    private static final class NoLevels implements LogLevels {
        @Override
        public Map<String, String> levels() {
            return Map.of();
        }

        @Override
        public void set(String logger, @Nullable String level) {}
    }

    private final NettyLoops loops;
    private final MetadataStore store;
    private final FileDisk disk;
    private final @Nullable ObjectStore bucket;
    private final ClosingSecurity security = new ClosingSecurity();
    private final Consumer<Throwable> onFailure;
    private final CompletableFuture<Broker> started;
    private volatile boolean ended;

    /**
     * Begins the start.
     *
     * @param onFailure learns, on a loop, why a process would have ended; it has to {@link #end} the broker
     */
    RunningBroker(BrokerConfig config, SharedTree tree, Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
        this.bucket = openBucket(config);
        this.loops = new NettyLoops(1, 1, NettyLoops.Placement.SHARED, (where, cause) -> fail(cause));
        this.store = tree.connect(loops.controller());
        this.disk = FileDisk.scratch(Path.of(config.storage().directories().get(0)));
        BrokerPorts ports = new BrokerPorts(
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
                        List.of(disk),
                        () -> RunningCluster.HOST,
                        "embedded",
                        -1,
                        Math.min(MAX_HEAP_BYTES, Runtime.getRuntime().maxMemory()),
                        reason -> fail(new IllegalStateException(reason)),
                        List.of("broker " + config.brokerId())),
                setup -> {
                    throw new IllegalStateException("an embedded cluster has no quorum");
                },
                new NettyTransport(loops.networkGroup(), loops.resolver()),
                security,
                store,
                new NoLevels(),
                new Alarms(),
                new NoPlugins(loops.background()),
                new StandardParts(SqlEngine.DISABLED, bucket));
        this.started = Broker.startWithoutMetrics(config, ports);
    }

    private static @Nullable ObjectStore openBucket(BrokerConfig config) {
        if (!config.settings().getBoolean(RemoteConfig.ENABLE)) {
            return null;
        }
        StoreConfig bucket = StoreConfig.of(config.settings());
        if (bucket.s3() != null) {
            throw new ConfigException(
                    RemoteConfig.URL + "=" + bucket.url() + ": an embedded broker takes only file:///directory");
        }
        return new DirectoryStore(bucket, null);
    }

    /** While its loops end, a broker's work fails in ways that a process never sees. */
    private void fail(Throwable cause) {
        if (!ended) {
            onFailure.accept(cause);
        }
    }

    /** Completes when the broker serves clients. */
    CompletableFuture<Broker> started() {
        return started;
    }

    /** Ends the broker at once, whether it has stopped or not. Blocks; may be called again. */
    synchronized void end() throws IOException {
        if (!ended) {
            ended = true;
            // The sockets first: a broker without its session must not answer.
            loops.networkGroup().close();
            store.close();
            if (bucket != null) {
                bucket.close();
            }
            loops.close();
            security.close();
            disk.abandon();
        }
    }
}
