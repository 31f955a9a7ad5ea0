package io.moldau.controller.store.zookeeper;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client of ZooKeeper, which continues the session of its predecessor if the ensemble still has it.
 *
 * <p>Curator and ZooKeeper's client both give up a session after about its timeout without a connection. An ensemble
 * that was down keeps it, though. With a new session each broker would register again, which the controller must take
 * for a restart: leaders would move and ISRs shrink, for nothing.
 *
 * <p>The watcher's events come on the client's event thread; Curator asks for a successor on any of its threads.
 */
final class ZkClient implements Watcher {

    private static final Logger LOG = LoggerFactory.getLogger(ZkClient.class);

    /** @param lastZxid the latest transaction that a client of the session has seen */
    record Session(
            long id,
            @SuppressWarnings("ArrayRecordComponent") byte[] password,
            long lastZxid) {}

    private final Watcher next;
    private final int timeoutMs;
    private final @Nullable Session inherited;
    private final long createdNs = System.nanoTime();

    /** Events may come before the constructor of the handle returns. */
    private final CompletableFuture<ZkEnsemble.Handle> handle = new CompletableFuture<>();

    /** Whether {@link #next} was told of a connection. */
    private volatile boolean established;

    /** Whether the session is of no use to a successor. */
    private volatile boolean abandoned;

    private ZkClient(Watcher next, int timeoutMs, @Nullable Session inherited) {
        this.next = next;
        this.timeoutMs = timeoutMs;
        this.inherited = inherited;
    }

    /** Connects in the background; {@code watcher} receives the events of the connection. */
    static ZkClient connect(ZkEnsemble ensemble, int timeoutMs, Watcher watcher, @Nullable ZkClient predecessor)
            throws IOException {
        Session session = predecessor == null ? null : predecessor.survivingSession();
        ZkClient client = new ZkClient(watcher, timeoutMs, session);
        client.handle.complete(ensemble.connect(timeoutMs, client, session));
        return client;
    }

    ZooKeeper handle() {
        return handle.join();
    }

    /** The session, unless the ensemble is known to have ended it. */
    private @Nullable Session survivingSession() {
        ZkEnsemble.Handle own = handle.join();
        if (abandoned) {
            return null;
        } else if (!established) {
            return inherited;
        }
        // The ensemble refuses a session by granting a timeout of 0.
        return own.getSessionTimeout() > 0
                ? new Session(own.getSessionId(), own.getSessionPasswd(), own.lastZxid())
                : null;
    }

    @Override
    public void process(WatchedEvent event) {
        KeeperState state = event.getState();
        if (state == KeeperState.SyncConnected && !established && inherited != null) {
            catchUp(inherited, event);
            return;
        }
        if (state == KeeperState.SyncConnected) {
            established = true;
        } else if (state == KeeperState.AuthFailed || (state == KeeperState.Expired && !established && isYoung())) {
            abandoned = true;
        }
        next.process(event);
    }

    /** A client that gives up by itself has waited longer, so an earlier end is the ensemble's answer. */
    private boolean isYoung() {
        return System.nanoTime() - createdNs < TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    }

    /**
     * A server refuses a client that has seen more than it has, but this client is new to it. So it makes the server
     * catch up with its leader, and ends the session if the ensemble has gone back in time, as after a restored backup.
     */
    private void catchUp(Session session, WatchedEvent connected) {
        ZkEnsemble.Handle own = handle.join();
        own.sync(
                "/",
                (code, path, context) -> {
                    if (code != Code.OK.intValue()) {
                        return; // the next connection tries again
                    } else if (own.lastZxid() >= session.lastZxid()) {
                        established = true;
                        next.process(connected);
                        return;
                    }
                    LOG.warn(
                            "ZooKeeper is at transaction 0x{}, but was at 0x{} before: begins a new session",
                            Long.toHexString(own.lastZxid()),
                            Long.toHexString(session.lastZxid()));
                    abandoned = true;
                    next.process(new WatchedEvent(EventType.None, KeeperState.Expired, null));
                },
                null);
    }
}
