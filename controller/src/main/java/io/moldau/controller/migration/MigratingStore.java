package io.moldau.controller.migration;

import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.MigrationNode;
import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.SessionEvent;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Lifetime;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link MetadataStore} of a broker that has both ZooKeeper and a quorum: it passes each request to the one that is
 * authoritative. Lives on the loop of both.
 *
 * <p>Every transaction checks the version of that store's {@link MigrationNode}, so that none takes effect in a frozen
 * or retired store, however late this broker learns of the change. To its users a frozen store looks like a lost
 * connection, and the switch to the other store like a new session.
 */
public final class MigratingStore implements MetadataStore {
    private static final Logger LOG = LoggerFactory.getLogger(MigratingStore.class);

    private final Loop loop;
    private final List<WatchedStore> stores;
    private final Migrator migrator;
    private Consumer<SessionEvent> listener = event -> {};

    /** The authoritative store as far as this broker knows; null until it has found one. */
    private @Nullable WatchedStore current;

    /** The state in which {@link #current} was found. */
    private @Nullable MigrationState found;

    private Lifetime session = new Lifetime();
    private long sessionId;
    private boolean suspended;

    /**
     * Takes over two stores that have not been started.
     *
     * @param sessionTimeoutMs after a switch the election of a controller waits this long for a broker to register
     */
    public MigratingStore(MetadataStore zooKeeper, MetadataStore quorum, Loop loop, Clock clock, int sessionTimeoutMs) {
        this.loop = loop;
        this.stores = List.of(
                new WatchedStore(StoreKind.ZOOKEEPER, zooKeeper, loop, this::onChange),
                new WatchedStore(StoreKind.QUORUM, quorum, loop, this::onChange));
        this.migrator = new Migrator(stores.get(0), stores.get(1), loop, clock, sessionTimeoutMs);
        session.end();
    }

    /** Moves the state of the cluster between the two stores. */
    public Migrator migrator() {
        return migrator;
    }

    @Override
    public void start(Consumer<SessionEvent> sessionListener) {
        listener = sessionListener;
        stores.forEach(each -> each.store().start(event -> onSession(each, event)));
    }

    private void onSession(WatchedStore source, SessionEvent event) {
        if (event.isNotice()) {
            listener.accept(event);
            return;
        }
        if (source == current && event instanceof SessionEvent.Lost) {
            endSession();
        }
        source.onSession(event);
    }

    private void onChange() {
        stores.forEach(this::maybeSwitchTo);
        MigrationState state = current == null ? null : current.state();
        if (state != null && !state.phase().isAuthoritative()) {
            // The others elect a controller in the other store, whether or not this broker reaches it.
            endSession();
        }
        boolean usable = usableState() != null;
        if (usable && session.hasEnded()) {
            session = new Lifetime();
            sessionId = delegate().sessionId();
            suspended = false;
            listener.accept(new SessionEvent.Established(sessionId));
        } else if (!session.hasEnded()) {
            setSuspended(!usable);
        }
        migrator.onChange(current);
    }

    /** A broker that has missed a migration and the one back finds a later epoch in the same store. */
    private void maybeSwitchTo(WatchedStore candidate) {
        MigrationState state = candidate.state();
        if (state != null
                && state.phase().isAuthoritative()
                && (found == null || (state.hasClusterOf(found) && state.epoch() > found.epoch()))) {
            LOG.info("the state of the cluster is in {}", candidate.kind());
            endSession();
            current = candidate;
            found = state;
        }
    }

    private void endSession() {
        if (!session.hasEnded()) {
            session.end();
            listener.accept(new SessionEvent.Lost());
        }
    }

    private void setSuspended(boolean now) {
        if (suspended != now) {
            suspended = now;
            listener.accept(now ? new SessionEvent.Suspended() : new SessionEvent.Resumed(sessionId));
        }
    }

    /** The state of the authoritative store; null while that store takes no requests. */
    private @Nullable MigrationState usableState() {
        MigrationState state = current != null && current.isReachable() ? current.state() : null;
        return state != null && state.phase().isUsable() ? state : null;
    }

    private MetadataStore delegate() {
        return Objects.requireNonNull(current).store();
    }

    @Override
    public long sessionId() {
        return sessionId;
    }

    @Override
    public void read(String path, Runnable watch, Consumer<Outcome<Optional<StoredNode>>> done) {
        send(done, (state, answer) -> delegate().read(path, inSession(watch), answer));
    }

    @Override
    public void readAll(List<String> paths, Consumer<Outcome<Map<String, StoredNode>>> done) {
        send(done, (state, answer) -> delegate().readAll(paths, answer));
    }

    @Override
    public void children(String path, Runnable watch, Consumer<Outcome<List<String>>> done) {
        send(done, (state, answer) -> delegate().children(path, inSession(watch), answer));
    }

    @Override
    public boolean readsLocally() {
        return current != null && current.store().readsLocally();
    }

    @Override
    public void commit(List<StoreOp> ops, Consumer<Outcome<List<OpResult>>> done) {
        send(done, (state, answer) -> new FencedCommit(state, answer, () -> refuse(answer)).send(delegate(), ops));
    }

    private Runnable inSession(Runnable watch) {
        return watch == NO_WATCH ? NO_WATCH : session.bind(watch);
    }

    private <T> void send(Consumer<Outcome<T>> done, BiConsumer<MigrationState, Consumer<Outcome<T>>> request) {
        MigrationState state = usableState();
        Lifetime sentIn = session;
        if (state == null || sentIn.hasEnded()) {
            loop.execute(() -> refuse(done));
        } else {
            // A late answer of the former store must not replace what the caller has read from the present one.
            request.accept(
                    state, outcome -> done.accept(sentIn.hasEnded() && outcome.isDone() ? unavailable() : outcome));
        }
    }

    /** Callers repeat a failed request when the session resumes, so that event must follow each failure. */
    private <T> void refuse(Consumer<Outcome<T>> done) {
        done.accept(unavailable());
        if (!session.hasEnded() && !suspended) {
            setSuspended(true);
            setSuspended(false);
        }
    }

    private static <T> Outcome<T> unavailable() {
        return Outcome.refused(StoreError.CONNECTION_LOSS, "the metadata store is not connected, or is being migrated");
    }

    @Override
    public void close() {
        loop.run(migrator::close);
        stores.forEach(each -> each.store().close());
    }
}
