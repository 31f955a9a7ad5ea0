package io.moldau.sim.store;

import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.SessionEvent;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.runtime.Loop;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The {@link MetadataStore} of one process. It connects, notices missing pings, reconnects, and then resumes its
 * session or learns that it has expired. After a whole session timeout without a connection it reports the session as
 * lost, as Curator does, and its watches end; it continues that session if the ensemble still has it.
 *
 * <p>Lives on its process's loop; {@link #setPaused}, {@link #kill} and the faults of {@link SimZooKeeper} come from
 * outside. On a steady timeline a test orders the steps itself, with {@link #suspend}, {@link #expire} and {@link
 * #reconnect}.
 */
public final class SimStore implements MetadataStore {

    private static final int RECONNECT_MS = 1_000;
    private static final int HOLD_STEP_MS = 1_000;
    private static final int HOLD_LIMIT_MS = 6_000;

    private final SimZooKeeper ensemble;
    private final Timeline timeline;
    private final String machine;
    private final Loop loop;
    private final int sessionTimeoutMs;
    private final Set<Call<?>> unanswered = new LinkedHashSet<>();
    private Consumer<SessionEvent> listener = event -> {};
    private @Nullable Link link;
    private boolean connected;
    private long sessionId;
    private boolean sessionLives;

    /** Whether the ensemble may still have the session, even if it was reported as lost. */
    private boolean mayContinue;

    private int losses;
    private boolean paused;
    private boolean gone;
    private int commitsToLoseAnswersOf;
    private @Nullable String denied;

    /** How often {@link #receiving} has changed. */
    private int receivingChanges;

    private boolean receiving; // whether the ensemble answers pings

    SimStore(SimZooKeeper ensemble, Timeline timeline, String machine, Loop loop, int sessionTimeoutMs) {
        this.ensemble = ensemble;
        this.timeline = timeline;
        this.machine = machine;
        this.loop = loop;
        this.sessionTimeoutMs = sessionTimeoutMs;
    }

    @Override
    public void start(Consumer<SessionEvent> sessionListener) {
        listener = sessionListener;
        if (timeline.isSteady()) {
            connect();
        } else {
            loop.execute(this::connect);
        }
    }

    @Override
    public long sessionId() {
        return sessionId;
    }

    @Override
    public void read(String path, Runnable watch, Consumer<Outcome<Optional<StoredNode>>> done) {
        request("read " + path, done, session -> Outcome.done(ensemble.tree().read(path, watch(session, watch))));
    }

    @Override
    public void children(String path, Runnable watch, Consumer<Outcome<List<String>>> done) {
        request("list " + path, done, session -> ensemble.tree().children(path, watch(session, watch)));
    }

    @Override
    public void commit(List<StoreOp> ops, Consumer<Outcome<List<OpResult>>> done) {
        List<StoreOp> sent = List.copyOf(ops);
        request("commit of " + sent.size() + " at " + sent.get(0).path(), done, session -> {
            String path = denied;
            if (path != null && sent.stream().anyMatch(op -> op.path().startsWith(path))) {
                return Outcome.refused(StoreError.DENIED, path);
            }
            Outcome<List<OpResult>> outcome = ensemble.tree().commit(sent, session.id());
            ensemble.onCommitted(session);
            if (commitsToLoseAnswersOf > 0) {
                commitsToLoseAnswersOf--;
                return Outcome.refused(StoreError.CONNECTION_LOSS, "commit");
            }
            return outcome;
        });
    }

    private MemoryTree.@Nullable Watch watch(Session session, Runnable watch) {
        int before = losses;
        return watch == NO_WATCH
                ? null
                : session.watch(() -> {
                    if (losses == before) {
                        watch.run();
                    }
                });
    }

    @Override
    public void close() {
        Link last = link;
        if (!gone && connected && last != null) {
            last.toServer.send("zk bye of " + this, () -> ensemble.end(ensemble.session(sessionId)));
        }
        gone = true;
    }

    /** The process is killed; its session lives until the session timeout. */
    public void kill() {
        gone = true;
        if (link != null) {
            link.breakUp();
        }
        ensemble.updateReachability();
    }

    /** Pauses the process, or resumes it. */
    public void setPaused(boolean stopped) {
        paused = stopped;
        updateReachability();
        ensemble.updateReachability();
    }

    /** The connection breaks, until {@link #reconnect}; the session stays alive. */
    public void suspend() {
        hangUp();
        loseUnanswered();
        loop.execute(() -> listener.accept(new SessionEvent.Suspended()));
    }

    /** The session ends, and with it its watches and ephemeral nodes. The next one begins with {@link #reconnect}. */
    public void expire() {
        hangUp();
        loseUnanswered();
        mayContinue = false;
        ensemble.end(ensemble.session(sessionId));
        loop.execute(this::lose);
    }

    /** Connects again, unless the client has a connection: it resumes its session, or begins a new one. */
    public void reconnect() {
        connect();
    }

    /** The next {@code count} commits take effect, or fail, and their answers are lost. */
    public void loseAnswersOfCommits(int count) {
        commitsToLoseAnswersOf = count;
    }

    /** From now on the ensemble refuses every transaction of this client that writes a node below {@code path}. */
    public void deny(String path) {
        denied = path;
    }

    String machine() {
        return machine;
    }

    int sessionTimeoutMs() {
        return sessionTimeoutMs;
    }

    /** Whether the client's pings reach the ensemble. */
    boolean isSending() {
        return !gone && !paused && !ensemble.way(machine).isCutToServer();
    }

    void onWayChanged(Reachability way) {
        if (link != null) {
            link.cut(way);
        }
        updateReachability();
    }

    void onWatchFired() {
        ensemble.onWatchFired(this);
    }

    void breakConnection() {
        Link broken = link;
        if (broken != null && !gone) {
            broken.breakUp();
            onLoop(broken, this::onBroken);
        }
    }

    /** Runs an action on the loop if {@code over} is still the current connection. */
    void onLoop(Link over, Runnable action) {
        loop.execute(() -> {
            if (!gone && link == over) {
                action.run();
            }
        });
    }

    private void connect() {
        if (gone || link != null) {
            return;
        }
        Link dialled = new Link(timeline, ensemble.way(machine));
        link = dialled;
        long wanted = mayContinue ? sessionId : 0;
        dialled.toServer.send("zk hello of " + this, () -> ensemble.onConnect(this, dialled, wanted));
        loop.schedule(sessionTimeoutMs / 3, () -> {
            if (link == dialled && !connected) {
                onBroken();
            }
        });
    }

    void onWelcome(long id) {
        connected = true;
        updateReachability();
        if (sessionLives && id == sessionId) {
            listener.accept(new SessionEvent.Resumed(id));
        } else {
            sessionId = id;
            sessionLives = true;
            mayContinue = true;
            listener.accept(new SessionEvent.Established(id));
        }
    }

    void onExpired() {
        mayContinue = false;
        hangUp();
        lose();
        loop.execute(this::connect);
    }

    void onBroken() {
        boolean wasConnected = connected;
        hangUp();
        boolean suspendedFirst = timeline.chance().nextBoolean();
        if (wasConnected && suspendedFirst) {
            listener.accept(new SessionEvent.Suspended());
        }
        loseUnanswered();
        if (wasConnected && !suspendedFirst) {
            loop.execute(() -> listener.accept(new SessionEvent.Suspended()));
        }
        if (wasConnected) {
            int silence = receivingChanges;
            loop.schedule(sessionTimeoutMs, () -> giveUp(silence));
        }
        loop.schedule(timeline.chance().nextInt(RECONNECT_MS), this::connect);
    }

    private void loseUnanswered() {
        List<Call<?>> lost = new ArrayList<>(unanswered);
        unanswered.clear();
        lost.forEach(call -> loop.execute(call::lose));
    }

    private void giveUp(int silence) {
        if (!connected && receivingChanges == silence && sessionLives) {
            if (link != null) {
                hangUp();
                loop.execute(this::connect);
            }
            lose();
        }
    }

    private void hangUp() {
        if (link != null) {
            link.breakUp();
        }
        link = null;
        connected = false;
        updateReachability();
        ensemble.updateReachability();
    }

    private void lose() {
        if (sessionLives) {
            sessionLives = false;
            losses++;
            listener.accept(new SessionEvent.Lost());
        }
    }

    /**
     * Updates whether the client receives responses to its pings; after two thirds of a session timeout without one,
     * the connection counts as broken.
     */
    private void updateReachability() {
        boolean now = connected && !paused && ensemble.isUp() && ensemble.way(machine) == Reachability.OPEN;
        if (now == receiving) {
            return;
        }
        receiving = now;
        receivingChanges++;
        Link silent = link;
        if (!receiving && silent != null) {
            int silence = receivingChanges;
            long limitMs = sessionTimeoutMs * 2L / 3 - timeline.chance().nextInt(sessionTimeoutMs / 3);
            timeline.afterMicros(limitMs * 1_000, "zk silent to " + this, () -> {
                if (receivingChanges == silence) {
                    onLoop(silent, this::onBroken);
                }
            });
        }
    }

    private <T> void request(String what, Consumer<Outcome<T>> done, Function<Session, Outcome<T>> request) {
        loop.assertOnLoop();
        Call<T> call = new Call<>(what, done, request);
        if (connected) {
            call.send();
        } else if (timeline.isSteady()) {
            loop.execute(link == null ? call::lose : () -> call.sendOrHold(0));
        } else if (timeline.chance().nextBoolean()) {
            loop.schedule(timeline.chance().nextInt(HOLD_STEP_MS), call::lose);
        } else {
            loop.schedule(HOLD_STEP_MS, () -> call.sendOrHold(HOLD_LIMIT_MS - HOLD_STEP_MS));
        }
    }

    @Override
    public String toString() {
        return machine;
    }

    /** A request without a response so far. */
    private final class Call<T> {
        private final String what;
        private final Consumer<Outcome<T>> done;
        private final Function<Session, Outcome<T>> request;

        Call(String what, Consumer<Outcome<T>> done, Function<Session, Outcome<T>> request) {
            this.what = what;
            this.done = done;
            this.request = request;
        }

        void send() {
            Link over = link;
            if (over != null) {
                unanswered.add(this);
                long session = sessionId;
                over.toServer.send(
                        "zk " + machine + ": " + what, () -> ensemble.serve(over, session, request, this::answer));
            }
        }

        /**
         * Curator keeps requests that are made without a connection, and tries to send them once a second, even in a
         * new session.
         */
        void sendOrHold(int leftMs) {
            if (connected) {
                send();
            } else if (leftMs > 0) {
                loop.schedule(HOLD_STEP_MS, () -> sendOrHold(leftMs - HOLD_STEP_MS));
            } else {
                lose();
            }
        }

        void answer(Outcome<T> outcome) {
            if (unanswered.remove(this)) {
                done.accept(outcome);
            }
        }

        void lose() {
            if (!gone) {
                done.accept(Outcome.refused(StoreError.CONNECTION_LOSS, what));
            }
        }
    }
}
