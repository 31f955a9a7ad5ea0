package io.moldau.sim.store;

import io.moldau.controller.store.MemoryTree;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A session in the ensemble: its client, its connection, and its undelivered watch events. */
final class Session {

    private final long id;
    private final SimStore client;
    private final List<Runnable> undelivered = new ArrayList<>();
    private @Nullable Link link;
    private boolean reachable = true;
    private int silences;

    Session(long id, SimStore client) {
        this.id = id;
        this.client = client;
    }

    long id() {
        return id;
    }

    SimStore client() {
        return client;
    }

    @Nullable
    Link link() {
        return link;
    }

    /** Moves the session to another connection, over which the ensemble sends the undelivered watch events again. */
    void moveTo(Link next) {
        if (link != null) {
            link.breakUp();
        }
        link = next;
        undelivered.forEach(watch -> deliver(next, watch));
    }

    /** A watch of this session: the client receives its event once, over this connection or a later one. */
    MemoryTree.Watch watch(Runnable action) {
        return new MemoryTree.Watch(id, () -> {
            Runnable event = new Event(action);
            undelivered.add(event);
            if (link != null) {
                deliver(link, event);
            }
        });
    }

    private void deliver(Link over, Runnable event) {
        over.toClient.send(
                "zk watch of " + client,
                () -> client.onLoop(over, () -> {
                    if (undelivered.remove(event)) {
                        event.run();
                        client.onWatchFired();
                    }
                }));
    }

    /**
     * Sets whether the client's pings reach the ensemble.
     *
     * @return the number of the silence that has just begun, or 0
     */
    int setReachable(boolean now) {
        if (reachable == now) {
            return 0;
        }
        reachable = now;
        silences++;
        return reachable ? 0 : silences;
    }

    /** Starts a new silence: the session has its whole timeout again. */
    int restartSilence() {
        reachable = false;
        silences++;
        return silences;
    }

    boolean isSilentSince(int silence) {
        return silences == silence;
    }

    /** A separate object for each watch, as two watches may have the same action. */
    private static final class Event implements Runnable {
        private final Runnable action;

        Event(Runnable action) {
            this.action = action;
        }

        @Override
        public void run() {
            action.run();
        }
    }
}
