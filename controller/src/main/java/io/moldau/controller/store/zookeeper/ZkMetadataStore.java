package io.moldau.controller.store.zookeeper;

import io.moldau.controller.store.BulkRead;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.SessionEvent;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.runtime.Loop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.BackgroundCallback;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.curator.framework.api.CuratorWatcher;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.framework.api.transaction.CuratorTransactionResult;
import org.apache.curator.framework.api.transaction.TransactionOp;
import org.apache.curator.framework.imps.CuratorFrameworkState;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * The {@link MetadataStore} on ZooKeeper. Lives on one loop, which runs Curator's callbacks as well, so that no code of
 * Moldau runs on, or waits for, a thread of Curator's.
 *
 * <p>No request is retried here. A retried write could find the effect of its own first attempt and take it for that of
 * another client. After a broken connection the caller reads to find out whether a write took effect.
 */
public final class ZkMetadataStore implements MetadataStore {

    private static final long AUTHENTICATION_RETRY_MS = 1_000;
    private static final long RELEASE_CHECK_MS = 1_000;

    /** ZooKeeper closes the connection of a client that sends more, which fails all its other requests too. */
    private static final int MAX_REQUEST_BYTES = Integer.getInteger("jute.maxbuffer", 0xfffff);

    private final Loop loop;
    private final ZkEnsemble ensemble;
    private final ZkAddress address;
    private final CuratorFramework client;
    /** How many clients of ZooKeeper Curator has made. */
    private final AtomicInteger connections = new AtomicInteger();

    private volatile @Nullable ZkClient current;

    private volatile ZkSession session;

    /** Whether the ensemble has carried out a transaction of this store. */
    private volatile boolean hasTransactions;

    /** Whether to read many nodes with one request. On the loop. */
    private boolean readsMany;

    /**
     * @param sessionTimeoutMs ZooKeeper ends the session when it receives nothing from this broker for this long
     * @param connectionTimeoutMs a request fails when there is no connection for this long
     */
    public ZkMetadataStore(Loop loop, ZkEnsemble ensemble, int sessionTimeoutMs, int connectionTimeoutMs) {
        this.loop = loop;
        this.ensemble = ensemble;
        this.address = ensemble.address();
        this.session = new ZkSession(loop, event -> {});
        this.client = CuratorFrameworkFactory.builder()
                .connectString(address.servers())
                .sessionTimeoutMs(sessionTimeoutMs)
                .connectionTimeoutMs(connectionTimeoutMs)
                .retryPolicy((retryCount, elapsedTimeMs, sleeper) -> false)
                .zookeeperFactory((servers, timeoutMs, watcher, readOnly) -> connect(timeoutMs, watcher))
                .ensembleTracker(false)
                .dontUseContainerParents()
                .build();
    }

    private ZooKeeper connect(int sessionTimeoutMs, Watcher curator) throws IOException {
        int connection = connections.incrementAndGet();
        Watcher watcher = event -> {
            curator.process(event);
            if (event.getState() == KeeperState.SaslAuthenticated) {
                session.onAuthentication(true);
            } else if (event.getState() == KeeperState.AuthFailed) {
                session.onAuthentication(false);
                replaceLater(connection, curator);
            }
        };
        ZkClient next = ZkClient.connect(ensemble, sessionTimeoutMs, watcher, current);
        current = next;
        return next.handle();
    }

    /**
     * ZooKeeper's client never authenticates again after a failure, and Curator replaces it only when it has expired.
     */
    private void replaceLater(int connection, Watcher curator) {
        CompletableFuture.delayedExecutor(AUTHENTICATION_RETRY_MS, TimeUnit.MILLISECONDS)
                .execute(() -> {
                    if (connections.get() == connection && client.getState() == CuratorFrameworkState.STARTED) {
                        curator.process(new WatchedEvent(EventType.None, KeeperState.Expired, null));
                    }
                });
    }

    @Override
    public void start(Consumer<SessionEvent> listener) {
        session = new ZkSession(loop, event -> {
            if (event instanceof SessionEvent.Established) {
                createRoot();
                checkReleaseLater(listener);
            }
            listener.accept(event);
        });
        client.getConnectionStateListenable().addListener(session);
        client.start();
    }

    /** Asks later, so that the start takes no longer. A port with TLS, which came with 3.5, does not tell. */
    private void checkReleaseLater(Consumer<SessionEvent> listener) {
        CompletableFuture.delayedExecutor(RELEASE_CHECK_MS, TimeUnit.MILLISECONDS)
                .execute(() -> {
                    if (client.getState() != CuratorFrameworkState.STARTED) {
                        return;
                    }
                    ZkRelease release = ensemble.usesTls() ? ZkRelease.UNKNOWN : ZkRelease.of(address);
                    loop.execute(() -> {
                        readsMany = release.mayReadMany();
                        if (!hasTransactions) {
                            release.problem().ifPresent(problem -> listener.accept(new SessionEvent.TooOld(problem)));
                        }
                    });
                });
    }

    @Override
    public long sessionId() {
        return session.sessionId();
    }

    @Override
    public void read(String path, Runnable watch, Consumer<Outcome<Optional<StoredNode>>> done) {
        Consumer<CuratorEvent> onRead = event -> {
            if (event.getResultCode() == Code.OK.intValue()) {
                done.accept(Outcome.done(Optional.of(node(event))));
            } else if (event.getResultCode() == Code.NONODE.intValue() && watch != NO_WATCH) {
                watchMissing(path, watch, done);
            } else if (event.getResultCode() == Code.NONODE.intValue()) {
                done.accept(Outcome.done(Optional.empty()));
            } else {
                done.accept(refused("read", path, event));
            }
        };
        attempt("read", path, done, () -> {
            if (watch == NO_WATCH) {
                client.getData().inBackground(onLoop(onRead)).forPath(rooted(path));
            } else {
                client.getData()
                        .usingWatcher(watcher(watch))
                        .inBackground(onLoop(onRead))
                        .forPath(rooted(path));
            }
        });
    }

    /** ZooKeeper sets a watch on a node that does not exist only with the request {@code exists}. */
    private void watchMissing(String path, Runnable watch, Consumer<Outcome<Optional<StoredNode>>> done) {
        Consumer<CuratorEvent> onExists = event -> {
            if (event.getResultCode() == Code.NONODE.intValue()) {
                done.accept(Outcome.done(Optional.empty()));
            } else if (event.getResultCode() == Code.OK.intValue()) {
                read(path, watch, done); // created in between
            } else {
                done.accept(refused("watch", path, event));
            }
        };
        attempt(
                "watch",
                path,
                done,
                () -> client.checkExists()
                        .usingWatcher(watcher(watch))
                        .inBackground(onLoop(onExists))
                        .forPath(rooted(path)));
    }

    @Override
    public void readAll(List<String> paths, Consumer<Outcome<Map<String, StoredNode>>> done) {
        ZkClient connection = current;
        if (!readsMany || connection == null || paths.isEmpty()) {
            BulkRead.nodes(this, paths, done);
            return;
        }
        ZkMultiRead.read(connection.handle(), address.chroot(), paths, loop, outcome -> {
            // The server may be too old after all, or its answer too large.
            readsMany &= outcome.isDone();
            done.accept(outcome);
        });
    }

    @Override
    public void children(String path, Runnable watch, Consumer<Outcome<List<String>>> done) {
        Consumer<CuratorEvent> onChildren = event -> done.accept(
                event.getResultCode() == Code.OK.intValue()
                        ? Outcome.done(List.copyOf(event.getChildren()))
                        : refused("list", path, event));
        attempt("list", path, done, () -> {
            if (watch == NO_WATCH) {
                client.getChildren().inBackground(onLoop(onChildren)).forPath(rooted(path));
            } else {
                client.getChildren()
                        .usingWatcher(watcher(watch))
                        .inBackground(onLoop(onChildren))
                        .forPath(rooted(path));
            }
        });
    }

    @Override
    public void commit(List<StoreOp> ops, Consumer<Outcome<List<OpResult>>> done) {
        String first = ops.get(0).path();
        long bytes = ops.stream().mapToLong(StoreOp::sizeBytes).sum();
        if (bytes > MAX_REQUEST_BYTES) {
            String problem =
                    "commit at " + first + ": " + bytes + " bytes are more than jute.maxbuffer=" + MAX_REQUEST_BYTES;
            loop.execute(() -> done.accept(Outcome.refused(StoreError.FAILED, problem)));
            return;
        }
        Consumer<CuratorEvent> onCommit = event -> {
            int code = event.getResultCode();
            if (code == Code.OK.intValue() || code == Code.NODEEXISTS.intValue()) {
                hasTransactions = true;
            }
            if (code == Code.NODEEXISTS.intValue() && first.equals(StorePaths.PRODUCER_ID_BLOCK)) {
                nullIfEmpty(first);
            }
            done.accept(
                    code == Code.OK.intValue()
                            ? Outcome.done(results(ops, event.getOpResults()))
                            : refused("commit of " + ops.size() + " at", first, event));
        };
        attempt(
                "commit",
                first,
                done,
                () -> client.transaction().inBackground(onLoop(onCommit)).forOperations(curatorOps(ops)));
    }

    /**
     * Releases up to 0.7.0 have left the block of producer ids as an empty array, with which Kafka gives out no id.
     * Each start tries to create that node, and so repeats what fails here.
     */
    private void nullIfEmpty(String path) {
        Consumer<CuratorEvent> onRead = event -> {
            if (event.getData() != null && event.getData().length == 0) {
                commit(
                        List.of(StoreOp.set(
                                path, StoreOp.NO_DATA, event.getStat().getVersion())),
                        outcome -> {});
            }
        };
        attempt(
                "read",
                path,
                outcome -> {},
                () -> client.getData().inBackground(onLoop(onRead)).forPath(rooted(path)));
    }

    /** Blocks until the session has ended: for the thread that shuts the process down, never for the loop. */
    @Override
    public void close() {
        client.close();
    }

    /** For tests that end the session from outside. */
    CuratorFramework client() {
        return client;
    }

    /** In transactions: outside of one, Curator creates a node with a request that ZooKeeper 3.4 does not know. */
    private void createRoot() {
        String path = "";
        for (String segment : address.chroot().split("/", -1)) {
            if (!segment.isEmpty()) {
                path += "/" + segment;
                String created = path;
                BackgroundCallback ignored = (c, event) -> {};
                attempt(
                        "create",
                        created,
                        outcome -> {},
                        () -> client.transaction()
                                .inBackground(ignored)
                                .forOperations(client.transactionOp()
                                        .create()
                                        .withACL(ensemble.aclsOf("/"))
                                        .forPath(created, StoreOp.NO_DATA)));
            }
        }
    }

    /** Curator has an argument for the executor of a callback, but ignores it for transactions. */
    private BackgroundCallback onLoop(Consumer<CuratorEvent> callback) {
        return (c, event) -> loop.execute(() -> callback.accept(event));
    }

    private CuratorWatcher watcher(Runnable watch) {
        return event -> {
            // Events of type None concern the connection, which has its own listener.
            if (event.getType() != EventType.None) {
                loop.execute(watch);
            }
        };
    }

    private <T> void attempt(String operation, String path, Consumer<Outcome<T>> done, Request request) {
        loop.assertOnLoop();
        try {
            request.send();
        } catch (Exception e) {
            StoreError error = ZkErrors.of(e);
            loop.execute(() -> done.accept(Outcome.refused(error, operation + " " + path + ": " + e)));
        }
    }

    private static <T> Outcome<T> refused(String operation, String path, CuratorEvent event) {
        int code = event.getResultCode();
        return Outcome.refused(ZkErrors.of(code), ZkErrors.describe(operation, path, code));
    }

    private static StoredNode node(CuratorEvent event) {
        return node(event.getData(), event.getStat());
    }

    static StoredNode node(byte @Nullable [] data, Stat stat) {
        return new StoredNode(
                data == null ? StoreOp.NO_DATA : data,
                stat.getVersion(),
                stat.getCzxid(),
                stat.getCtime(),
                stat.getEphemeralOwner());
    }

    private List<CuratorOp> curatorOps(List<StoreOp> ops) throws Exception {
        TransactionOp factory = client.transactionOp();
        List<CuratorOp> curatorOps = new ArrayList<>(ops.size());
        for (StoreOp op : ops) {
            String path = rooted(op.path());
            if (op instanceof StoreOp.Create create) {
                curatorOps.add(factory.create()
                        .withMode(mode(create.lifetime()))
                        .withACL(ensemble.aclsOf(op.path()))
                        .forPath(path, stored(create.data())));
            } else if (op instanceof StoreOp.SetData set) {
                curatorOps.add(
                        factory.setData().withVersion(set.expectedVersion()).forPath(path, stored(set.data())));
            } else if (op instanceof StoreOp.Delete delete) {
                curatorOps.add(
                        factory.delete().withVersion(delete.expectedVersion()).forPath(path));
            } else if (op instanceof StoreOp.Check check) {
                curatorOps.add(
                        factory.check().withVersion(check.expectedVersion()).forPath(path));
            } else if (op instanceof StoreOp.RaiseCzxid) {
                curatorOps.add(factory.check().forPath(path));
            }
        }
        return curatorOps;
    }

    /** Kafka takes only null for no data, and fails to parse an empty array. No node needs the difference. */
    private static byte @Nullable [] stored(byte[] data) {
        return data.length == 0 ? null : data;
    }

    private static CreateMode mode(StoreOp.Lifetime lifetime) {
        return switch (lifetime) {
            case PERSISTENT -> CreateMode.PERSISTENT;
            case EPHEMERAL -> CreateMode.EPHEMERAL;
            case PERSISTENT_SEQUENTIAL -> CreateMode.PERSISTENT_SEQUENTIAL;
        };
    }

    private List<OpResult> results(List<StoreOp> ops, List<CuratorTransactionResult> curatorResults) {
        List<OpResult> results = new ArrayList<>(ops.size());
        for (int i = 0; i < ops.size(); i++) {
            StoreOp op = ops.get(i);
            CuratorTransactionResult result = curatorResults.get(i);
            if (op instanceof StoreOp.Create) {
                results.add(new OpResult(
                        result.getResultPath().substring(address.chroot().length()), 0));
            } else if (op instanceof StoreOp.SetData) {
                results.add(new OpResult(op.path(), result.getResultStat().getVersion()));
            } else {
                results.add(new OpResult(op.path(), -1));
            }
        }
        return results;
    }

    private String rooted(String path) {
        return address.chroot() + path;
    }

    @FunctionalInterface
    private interface Request {
        void send() throws Exception;
    }
}
