package io.moldau.controller.store;

import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a running broker away from a store that is not its own: an empty one, another cluster's, or an older state of
 * this cluster's. After each connection it checks the store before its users learn of the connection. To them a wrong
 * store is one that cannot be reached, so the broker goes on serving with the metadata that it has. Lives on the
 * store's loop.
 */
public final class VerifiedStore implements MetadataStore {

    /** The name of the alarm that is raised while the store is wrong. */
    public static final String ALARM = "wrong-store";

    private static final long RECHECK_MS = 1_000;

    private static final String RECOVER =
            "Give the store its data back, or correct its address; the broker then joins by itself. If the data is lost,"
                    + " stop the brokers and run moldau recover.";

    /** @param witness the path of this broker's witness */
    private record Expected(String clusterId, String witness, LongSupplier count) {}

    private record Mismatch(String problem, String remedy) {}

    private final MetadataStore store;
    private final Loop loop;
    private final Alarms alarms;
    private Consumer<SessionEvent> listener = event -> {};
    private @Nullable Expected expected;

    /** The event of a connection that is not verified yet. */
    private @Nullable SessionEvent withheld;

    /** The requests and answers that wait for the first verdict on that connection; null while none is outstanding. */
    private @Nullable List<Runnable> waiting;

    /** Why requests are refused; null while they pass. */
    private @Nullable String refusal;

    /** Counts the events: the check of an earlier connection is not continued. */
    private int connection;

    /** Grows with each session that users learn of. */
    private long watchEpoch = 1;

    /** The {@link #watchEpoch} that has a watch on the cluster's id, or 0. */
    private long watchedIn;

    public VerifiedStore(MetadataStore store, Loop loop, Alarms alarms) {
        this.store = store;
        this.loop = loop;
        this.alarms = alarms;
    }

    /** Checks the cluster's id on each later connection; to be called on the connection that has shown it. */
    public void expect(String clusterId) {
        expect(clusterId, -1, () -> 0);
    }

    /**
     * Checks the cluster's id and the broker's witness on each later connection.
     *
     * @param count returns the highest count that this broker has seen in its {@link WitnessNode}
     */
    public void expect(String clusterId, int brokerId, LongSupplier count) {
        expected = new Expected(clusterId, WitnessNode.path(brokerId), count);
        watchClusterId();
    }

    /** A tool that deletes the cluster's nodes leaves the sessions alive. */
    private void watchClusterId() {
        if (watchedIn != watchEpoch) {
            watchedIn = watchEpoch;
            store.read(
                    StorePaths.CLUSTER_ID, this::onClusterIdChanged, read -> watchedIn = read.isDone() ? watchedIn : 0);
        }
    }

    private void onClusterIdChanged() {
        watchedIn = 0;
        // A watch may also run without a change, and users need not hear of that.
        store.read(StorePaths.CLUSTER_ID, read -> {
            Outcome<Optional<String>> id = read.map(node -> node.map(found -> ClusterIdNode.decode(found.data())));
            if (id.isDone() && expected != null && id.value().equals(Optional.of(expected.clusterId()))) {
                watchClusterId();
            } else if (read.isDone()) {
                recheck();
            }
        });
    }

    /** Checks the present connection again: a user has found the store changed in a way that no broker changes it. */
    public void recheck() {
        if (withheld == null) {
            onSession(new SessionEvent.Suspended());
            onSession(new SessionEvent.Resumed(store.sessionId()));
        }
    }

    @Override
    public void start(Consumer<SessionEvent> toNotify) {
        listener = toNotify;
        store.start(this::onSession);
    }

    private void onSession(SessionEvent event) {
        Expected own = expected;
        if (own == null || event.isNotice()) {
            listener.accept(event);
            return;
        }
        connection++;
        if (event instanceof SessionEvent.Established || event instanceof SessionEvent.Resumed) {
            // Users that have not heard of a session must hear of its beginning, not of a reconnection.
            withheld = event instanceof SessionEvent.Resumed && withheld != null ? withheld : event;
            if (refusal == null && waiting == null) {
                waiting = new ArrayList<>();
            }
            check(own, connection);
        } else if (withheld == null) {
            listener.accept(event);
        } else {
            refuse("the connection was lost");
            if (event instanceof SessionEvent.Lost && withheld instanceof SessionEvent.Resumed) {
                listener.accept(event);
            }
            withheld = event instanceof SessionEvent.Lost ? new SessionEvent.Established(0) : withheld;
        }
    }

    private void check(Expected own, int current) {
        long count = own.count().getAsLong();
        // A server of an ensemble may lag behind. A transaction makes it catch up, also one that fails.
        store.commit(List.of(new StoreOp.Check(StorePaths.CLUSTER_ID, StoreOp.ANY_VERSION)), synced -> {
            if (synced.error().filter(StoreError::isConnection).isPresent()) {
                onChecked(own, current, synced.refusal());
                return;
            }
            BulkRead.nodes(
                    store,
                    List.of(StorePaths.CLUSTER_ID, own.witness()),
                    read -> onChecked(own, current, read.map(nodes -> mismatch(own, count, nodes))));
        });
    }

    private static Optional<Mismatch> mismatch(Expected own, long count, Map<String, StoredNode> nodes) {
        StoredNode id = nodes.get(StorePaths.CLUSTER_ID);
        if (id == null) {
            return Optional.of(new Mismatch("the metadata store has lost the cluster " + own.clusterId(), RECOVER));
        }
        String found = ClusterIdNode.decode(id.data());
        if (!found.equals(own.clusterId())) {
            return Optional.of(new Mismatch(
                    "the metadata store has the cluster " + found + " in place of " + own.clusterId(), RECOVER));
        }
        StoredNode witness = nodes.get(own.witness());
        return (witness == null ? 0 : WitnessNode.decode(witness.data())) >= count
                ? Optional.empty()
                : Optional.of(new Mismatch(
                        "the metadata store has gone back in time, as after the restore of a backup",
                        "Give the store its latest data back; the broker then joins by itself. To go on with the older"
                                + " data, stop the brokers and run moldau recover."));
    }

    private void onChecked(Expected own, int current, Outcome<Optional<Mismatch>> outcome) {
        SessionEvent event = withheld;
        if (current != connection || event == null) {
            return;
        }
        if (outcome.isDone() && outcome.value().isEmpty()) {
            withheld = null;
            refusal = null;
            alarms.clear(ALARM);
            watchEpoch += event instanceof SessionEvent.Established ? 1 : 0;
            release();
            watchClusterId();
            listener.accept(
                    event instanceof SessionEvent.Established ? new SessionEvent.Established(sessionId()) : event);
            return;
        }
        if (outcome.isDone()) {
            Mismatch mismatch = outcome.value().orElseThrow();
            alarms.raise(ALARM, Alarm.Level.UNREADY, mismatch.problem(), mismatch.remedy());
            refuse(mismatch.problem());
        } else {
            refuse("the store is not verified yet: " + outcome);
        }
        loop.schedule(RECHECK_MS, () -> {
            if (current == connection) {
                check(own, current);
            }
        });
    }

    private void refuse(String reason) {
        refusal = reason;
        release();
    }

    private void release() {
        List<Runnable> requests = waiting;
        waiting = null;
        if (requests != null) {
            requests.forEach(Runnable::run);
        }
    }

    private <T> void send(Consumer<Consumer<Outcome<T>>> request, Consumer<Outcome<T>> done) {
        String reason = refusal;
        if (waiting != null) {
            waiting.add(() -> send(request, done));
        } else if (reason != null) {
            loop.execute(() -> done.accept(Outcome.refused(StoreError.CONNECTION_LOSS, reason)));
        } else {
            request.accept(outcome -> answer(outcome, done));
        }
    }

    /** A request that was sent without a connection is answered by whatever store the next one leads to. */
    private <T> void answer(Outcome<T> outcome, Consumer<Outcome<T>> done) {
        String reason = refusal;
        if (waiting != null) {
            waiting.add(() -> answer(outcome, done));
        } else {
            done.accept(reason == null ? outcome : Outcome.refused(StoreError.CONNECTION_LOSS, reason));
        }
    }

    @Override
    public void read(String path, Runnable watch, Consumer<Outcome<Optional<StoredNode>>> done) {
        send(answer -> store.read(path, watch, answer), done);
    }

    @Override
    public void readAll(List<String> paths, Consumer<Outcome<Map<String, StoredNode>>> done) {
        send(answer -> store.readAll(paths, answer), done);
    }

    @Override
    public void children(String path, Runnable watch, Consumer<Outcome<List<String>>> done) {
        send(answer -> store.children(path, watch, answer), done);
    }

    @Override
    public void commit(List<StoreOp> ops, Consumer<Outcome<List<OpResult>>> done) {
        send(answer -> store.commit(ops, answer), done);
    }

    @Override
    public boolean readsLocally() {
        return store.readsLocally();
    }

    @Override
    public long sessionId() {
        return store.sessionId();
    }

    @Override
    public long watchEpoch() {
        return watchEpoch;
    }

    @Override
    public void close() {
        connection++;
        store.close();
    }
}
