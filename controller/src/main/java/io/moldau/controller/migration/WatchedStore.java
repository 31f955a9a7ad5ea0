package io.moldau.controller.migration;

import io.moldau.controller.store.BulkRead;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.MigrationNode;
import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.SessionEvent;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreException;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.runtime.Lifetime;
import io.moldau.protocol.runtime.Loop;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One of a broker's two stores, with its {@link MigrationState} as last read. Lives on the store's loop. Futures
 * complete there, and fail with a {@link StoreException}.
 */
final class WatchedStore {
    private static final Logger LOG = LoggerFactory.getLogger(WatchedStore.class);
    private static final long RETRY_MS = 1_000;

    private final StoreKind kind;
    private final MetadataStore store;
    private final Loop loop;
    private final Runnable onChange;
    private Lifetime connection = new Lifetime();
    private @Nullable MigrationState state;
    private boolean reachable;
    private boolean watched;

    /** @param onChange runs when {@link #state} or {@link #isReachable} may have changed */
    WatchedStore(StoreKind kind, MetadataStore store, Loop loop, Runnable onChange) {
        this.kind = kind;
        this.store = store;
        this.loop = loop;
        this.onChange = onChange;
    }

    StoreKind kind() {
        return kind;
    }

    MetadataStore store() {
        return store;
    }

    /** Null if the store has none, or has never answered. */
    @Nullable
    MigrationState state() {
        return state;
    }

    /** Whether there is a connection, and the state was read on it. */
    boolean isReachable() {
        return reachable;
    }

    void onSession(SessionEvent event) {
        connection.end();
        reachable = false;
        watched &= !(event instanceof SessionEvent.Established);
        if (event instanceof SessionEvent.Established || event instanceof SessionEvent.Resumed) {
            connection = new Lifetime();
            readState();
        }
        onChange.run();
    }

    private void readState() {
        Consumer<Outcome<Optional<StoredNode>>> onRead = connection.bind(this::onState);
        boolean watches = !watched;
        watched = true;
        store.read(StorePaths.MIGRATION, watches ? this::onWatch : MetadataStore.NO_WATCH, read -> {
            watched &= read.isDone() || !watches;
            onRead.accept(read);
        });
    }

    private void onWatch() {
        watched = false;
        readState();
    }

    private void onState(Outcome<Optional<StoredNode>> read) {
        Outcome<Optional<MigrationState>> decoded = read.map(
                found -> found.map(node -> new MigrationState(MigrationNode.decode(node.data()), node.version())));
        if (!decoded.isDone()) {
            LOG.warn("cannot read {} in {}, tries again: {}", StorePaths.MIGRATION, kind, decoded);
            loop.schedule(RETRY_MS, connection.bind(this::readState));
        } else if (!watched) {
            readState(); // the read that should have set the watch failed
        } else {
            state = decoded.value().orElse(null);
            reachable = true;
            onChange.run();
        }
    }

    /** Replaces the state and commits {@code ops} with it, unless another broker has replaced it before. */
    CompletableFuture<MigrationState> change(MigrationState from, MigrationNode to, List<StoreOp> ops) {
        return commit(StoreOp.set(StorePaths.MIGRATION, to.encode(), from.version()), ops)
                .thenApply(committed -> {
                    LOG.info("migration: {} is {} in epoch {}", kind, to.phase(), to.epoch());
                    return new MigrationState(to, from.version() + 1);
                });
    }

    CompletableFuture<List<OpResult>> commit(StoreOp first, List<StoreOp> rest) {
        return request(done ->
                store.commit(Stream.concat(Stream.of(first), rest.stream()).toList(), done));
    }

    /** Creates a node, in place of one that may exist. */
    CompletableFuture<List<OpResult>> replace(StoreOp.Create create) {
        return read(create.path())
                .thenCompose(last -> last.isPresent()
                        ? commit(MigrationOps.delete(create.path()), List.of(create))
                        : commit(create, List.of()));
    }

    CompletableFuture<Optional<StoredNode>> read(String path) {
        return request(done -> store.read(path, done));
    }

    /** The nodes that exist, by path. */
    CompletableFuture<Map<String, StoredNode>> read(Collection<String> paths) {
        return request(done -> BulkRead.nodes(store, paths, done));
    }

    /** The czxid of a node that must exist. */
    CompletableFuture<Long> czxid(String path) {
        return read(path)
                .thenApply(
                        node -> node.orElseThrow(() -> new StoreException(StoreError.NO_NODE, kind + " has no " + path))
                                .czxid());
    }

    /** The ids of the registered brokers, in ascending order. */
    CompletableFuture<List<Integer>> brokers() {
        return this.<List<String>>request(done -> store.children(StorePaths.BROKER_IDS, done))
                .thenApply(names -> StorePaths.numbers(names).stream().sorted().toList());
    }

    <T> CompletableFuture<T> request(Consumer<Consumer<Outcome<T>>> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        request.accept(outcome -> {
            if (outcome instanceof Outcome.Refused<T> refused) {
                result.completeExceptionally(new StoreException(
                        refused.reason(), kind + " answers " + refused.reason() + ": " + refused.detail()));
            } else {
                result.complete(outcome.value());
            }
        });
        return result;
    }
}
