package io.moldau.cli.recover;

import io.moldau.broker.maintenance.recover.TreeWrites;
import io.moldau.cli.common.Failure;
import io.moldau.config.BrokerConfig;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoreTree;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.zookeeper.EmbeddedDirectory;
import io.moldau.controller.store.zookeeper.EmbeddedZooKeeper;
import io.moldau.controller.store.zookeeper.ZkEnsemble;
import io.moldau.controller.store.zookeeper.ZkMetadataStore;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.system.NettyLoopGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The nodes in the ZooKeeper of a broker. An embedded one runs in this process meanwhile. */
final class ZooKeeperTree implements StoppedStore {

    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperTree.class);
    private static final int SESSION_TIMEOUT_MS = 30_000;
    private static final int POLL_MS = 250;

    /** ZooKeeper ends sessions at its next tick. */
    private static final int TICK_MS = 3_000;

    private final BrokerConfig config;
    private final BrokerOptions options;
    private final NettyLoopGroup loops =
            new NettyLoopGroup("moldau-zookeeper", 1, (where, cause) -> LOG.error("defect on {}", where, cause));
    private final Loop loop = loops.loops().get(0);
    private @Nullable EmbeddedZooKeeper embedded;
    private @Nullable MetadataStore store;

    ZooKeeperTree(BrokerConfig config, BrokerOptions options) {
        this.config = config;
        this.options = options;
    }

    @Override
    public String source() {
        return config.zooKeeper().embedded()
                ? "the embedded ZooKeeper in " + directory()
                : "ZooKeeper at " + config.zooKeeper().servers()
                        + config.zooKeeper().chroot();
    }

    private Optional<Path> existingDirectory() {
        return EmbeddedDirectory.existing(config.storage().directories());
    }

    private Path directory() {
        return existingDirectory()
                .orElseGet(() -> EmbeddedDirectory.inside(
                        Path.of(config.storage().directories().get(0))));
    }

    /** The nodes, whether or not brokers run. */
    NavigableMap<String, StoredNode> readAnyway() {
        if (config.zooKeeper().embedded() && existingDirectory().isEmpty()) {
            return new TreeMap<>();
        }
        MetadataStore connected = store();
        return ask(done -> StoreTree.readCluster(connected, done));
    }

    /** Waits for the sessions of killed brokers to end, and for those that a restored ZooKeeper has revived. */
    @Override
    public NavigableMap<String, StoredNode> read() {
        NavigableMap<String, StoredNode> tree = readAnyway();
        if (tree.keySet().stream().noneMatch(path -> StoreTree.parentOf(path).equals(StorePaths.BROKER_IDS))) {
            return tree;
        }
        MetadataStore connected = store();
        List<String> registered =
                ask(done -> awaitNoBroker(connected, config.zooKeeper().sessionTimeoutMs() + TICK_MS, done));
        if (!registered.isEmpty()) {
            throw new Failure("the brokers " + new TreeSet<>(registered) + " are registered in " + source()
                    + ": stop all brokers first");
        }
        return readAnyway();
    }

    private void awaitNoBroker(MetadataStore connected, int leftMs, Consumer<Outcome<List<String>>> done) {
        connected.children(StorePaths.BROKER_IDS, listed -> {
            if (!listed.isDone() || listed.value().isEmpty() || leftMs <= 0) {
                done.accept(listed);
            } else {
                loop.schedule(POLL_MS, () -> awaitNoBroker(connected, leftMs - POLL_MS, done));
            }
        });
    }

    @Override
    public Optional<String> describeWrite(
            NavigableMap<String, StoredNode> present, NavigableMap<String, StoredNode> wanted) {
        long changed = TreeWrites.between(present, wanted).stream()
                .flatMap(List::stream)
                .map(StoreOp::path)
                .distinct()
                .count();
        return changed == 0 ? Optional.empty() : Optional.of("change " + changed + " nodes of " + source());
    }

    @Override
    public void write(NavigableMap<String, StoredNode> present, NavigableMap<String, StoredNode> wanted) {
        MetadataStore connected = store();
        try {
            for (List<StoreOp> transaction : TreeWrites.between(present, wanted)) {
                this.<List<OpResult>>ask(done -> connected.commit(transaction, done));
            }
        } catch (Failure e) {
            throw new Failure(e.getMessage() + "\nRun this command again before you start a broker", e);
        }
    }

    private MetadataStore store() {
        if (store != null) {
            return store;
        }
        int timeoutMs = Math.max(SESSION_TIMEOUT_MS, config.zooKeeper().connectionTimeoutMs());
        MetadataStore connecting = new ZkMetadataStore(loop, ensemble(), SESSION_TIMEOUT_MS, SESSION_TIMEOUT_MS);
        store = connecting;
        this.<Boolean>ask(done -> {
            loop.schedule(
                    timeoutMs,
                    () -> done.accept(Outcome.refused(
                            StoreError.CONNECTION_LOSS,
                            "no answer in " + timeoutMs + " ms; start it, or check zookeeper.connect and"
                                    + " zookeeper.ssl.*")));
            connecting.start(event -> done.accept(Outcome.done(true)));
        });
        return connecting;
    }

    private ZkEnsemble ensemble() {
        if (!config.zooKeeper().embedded()) {
            return options.ensemble(config);
        }
        try {
            embedded = EmbeddedZooKeeper.start(directory(), 0, true);
            return ZkEnsemble.embedded(embedded.address());
        } catch (IOException e) {
            throw new Failure(
                    e.getMessage() + "\nIf its files are damaged, rename that directory: moldau recover and"
                            + " moldau metadata restore make a new one",
                    e);
        }
    }

    private <T> T ask(Consumer<Consumer<Outcome<T>>> request) {
        CompletableFuture<Outcome<T>> answer = new CompletableFuture<>();
        loop.execute(() -> request.accept(answer::complete));
        Outcome<T> outcome = answer.join();
        if (outcome instanceof Outcome.Refused<T> refused) {
            throw new Failure(source() + ": " + refused.detail()
                    + (refused.reason() == StoreError.DENIED
                            ? "\nGive the brokers' identity with --zk-jaas-file or zookeeper.ssl.keystore.location"
                            : ""));
        }
        return outcome.value();
    }

    @Override
    public void close() {
        if (store != null) {
            store.close();
        }
        loops.close();
        if (embedded != null) {
            embedded.close();
        }
    }
}
