package io.moldau.sim.store;

import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.Outcome;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.sim.runtime.Timeline;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A ZooKeeper ensemble: one linearizable tree, and sessions that expire when the ensemble receives no ping for the
 * session timeout. Faults are injected by the name of the client's machine; a machine has one client at a time. While
 * the ensemble is down no session expires, and when it is back each session has its whole timeout again.
 */
public final class SimZooKeeper {

    private static final long RESTORED_SESSION_MICROS = 6_000_000;
    private static final int PATIENT_SESSION_MS = 20 * 86_400_000;

    private final Timeline timeline;
    private final MemoryTree tree;
    private final Map<Long, Session> sessions = new TreeMap<>();
    private final Map<String, SimStore> clients = new TreeMap<>();
    private final Map<String, Reachability> ways = new TreeMap<>();
    private final Set<String> losingNextAnswer = new HashSet<>();
    private final Set<String> breakingAtNextWatch = new HashSet<>();
    private boolean up = true;
    private int restores;

    /** An ensemble with the clock of the timeline's own process. */
    public SimZooKeeper(Timeline timeline) {
        this(timeline, timeline.clock());
    }

    /** @param clock the ensemble's clock, for the times in the tree; the timeline decides when sessions expire */
    public SimZooKeeper(Timeline timeline, Clock clock) {
        this.timeline = timeline;
        this.tree = new MemoryTree(clock);
    }

    /** The client of a new process on a machine; the machine's earlier client is killed or closed. */
    public SimStore connect(String machine, Loop loop, int sessionTimeoutMs) {
        SimStore client = new SimStore(this, timeline, machine, loop, sessionTimeoutMs);
        clients.put(machine, client);
        return client;
    }

    /** The client of a new machine whose session outlasts weeks without a connection. */
    public SimStore connect(Loop loop) {
        return connect("machine-" + clients.size(), loop, PATIENT_SESSION_MS);
    }

    /** The tree, for checks. */
    public MemoryTree tree() {
        return tree;
    }

    /** Cuts or restores the link between a machine and the ensemble; both ends notice later. */
    public void cut(String machine, Reachability way) {
        ways.put(machine, way);
        SimStore client = clients.get(machine);
        if (client != null) {
            client.onWayChanged(way);
        }
        updateReachability();
    }

    /**
     * Breaks the connection of a machine; some of the requests in flight take effect, and the client receives no
     * response to any.
     */
    public void breakConnection(String machine) {
        SimStore client = clients.get(machine);
        if (client != null) {
            client.breakConnection();
        }
        updateReachability();
    }

    /**
     * Breaks the connection after the ensemble has carried out or refused the next transaction of a machine, before the
     * response arrives.
     */
    public void loseNextAnswer(String machine) {
        losingNextAnswer.add(machine);
    }

    /**
     * Breaks the connection after the next watch event of a machine, before the response to the read that follows it.
     */
    public void breakAtNextWatch(String machine) {
        breakingAtNextWatch.add(machine);
    }

    /** Called after a client has received a watch event. */
    void onWatchFired(SimStore client) {
        if (breakingAtNextWatch.remove(client.machine())) {
            client.breakConnection();
        }
    }

    /** Ends the session of a machine, as an operator can. */
    public void expire(String machine) {
        List.copyOf(sessions.values()).stream()
                .filter(session -> session.client() == clients.get(machine))
                .forEach(this::end);
    }

    /** The ensemble loses its quorum. */
    public void stop() {
        up = false;
        sessions.values().forEach(Session::restartSilence);
        clients.values().forEach(SimStore::breakConnection);
    }

    /** The ensemble has a quorum again. */
    public void start() {
        up = true;
        sessions.values().forEach(session -> limit(session, session.restartSilence()));
    }

    /**
     * The ensemble restarts with other data. No client can resume its session; the ephemeral nodes of the backup stay
     * until their sessions expire.
     */
    public void restore(MemoryTree.Backup backup) {
        List.copyOf(sessions.values()).forEach(this::end);
        int restore = ++restores;
        for (long owner : tree.restore(backup)) {
            timeline.afterMicros(RESTORED_SESSION_MICROS, "zk session " + owner + " of the backup runs out", () -> {
                if (restore == restores) {
                    tree.endSession(owner);
                }
            });
        }
    }

    boolean isUp() {
        return up;
    }

    Reachability way(String machine) {
        return ways.getOrDefault(machine, Reachability.OPEN);
    }

    /** A client has connected, with the id of its session or 0 for a new one. */
    void onConnect(SimStore client, Link link, long sessionId) {
        if (!up) {
            return;
        }
        Session session = sessionId == 0 ? begin(client) : sessions.get(sessionId);
        if (session == null) {
            link.toClient.send("zk expired " + client, () -> client.onLoop(link, client::onExpired));
            return;
        }
        link.toClient.send("zk welcome " + client, () -> client.onLoop(link, () -> client.onWelcome(session.id())));
        session.moveTo(link);
        updateReachability();
    }

    private Session begin(SimStore client) {
        Session session = new Session(tree.newSession(), client);
        sessions.put(session.id(), session);
        return session;
    }

    /** Carries out a request, unless its session has ended or moved to another connection. */
    <T> void serve(Link link, long sessionId, Function<Session, Outcome<T>> request, Consumer<Outcome<T>> answer) {
        Session session = sessions.get(sessionId);
        if (!up || session == null || session.link() != link) {
            return;
        }
        Outcome<T> outcome = request.apply(session);
        SimStore client = session.client();
        link.toClient.send("zk answer to " + client, () -> client.onLoop(link, () -> answer.accept(outcome)));
    }

    /** Called after each transaction has been carried out, before it is answered. */
    void onCommitted(Session session) {
        if (losingNextAnswer.remove(session.client().machine())) {
            session.client().breakConnection();
        }
    }

    /** Ends a session: the client closed it, or it has expired. */
    void end(@Nullable Session session) {
        if (session != null && sessions.remove(session.id()) != null) {
            tree.endSession(session.id());
            Link link = session.link();
            if (link != null) {
                link.toServer.drop();
                link.toClient.send(
                        "zk closes " + session.client(),
                        () -> session.client().onLoop(link, session.client()::onBroken));
            }
        }
    }

    @Nullable
    Session session(long sessionId) {
        return sessions.get(sessionId);
    }

    /** Updates which clients' pings reach the ensemble; called after each change of a link or a process. */
    void updateReachability() {
        for (Session session : sessions.values()) {
            Link link = session.link();
            boolean reachable =
                    link != null && link.isOpen() && session.client().isSending();
            limit(session, session.setReachable(reachable));
        }
    }

    /**
     * Expires a silent session after about its timeout: clients send three pings per timeout, and the ensemble looks
     * for silent sessions at intervals.
     */
    private void limit(Session session, int silence) {
        if (silence == 0) {
            return;
        }
        int timeoutMs = session.client().sessionTimeoutMs();
        int limitMs = timeoutMs
                - timeline.chance().nextInt(timeoutMs / 3)
                + timeline.chance().nextInt(timeoutMs / 6);
        timeline.afterMicros(limitMs * 1_000L, "zk session of " + session.client() + " runs out", () -> {
            if (up && session.isSilentSince(silence)) {
                end(session);
            }
        });
    }
}
