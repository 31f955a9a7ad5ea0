package io.moldau.controller.store;

import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.metrics.Distribution;

/** The metrics of the connection to the store. The store's loop writes; any thread reads. */
public final class StoreMetrics {

    /** What has happened to the session. */
    public enum SessionCount {
        CONNECTED,
        DISCONNECTED,
        EXPIRED,
        AUTHENTICATED,
        AUTHENTICATION_FAILED
    }

    private final Distribution latencies = new Distribution();
    private final Counters<SessionCount> sessions = new Counters<>(SessionCount.class);
    private volatile boolean connected;

    /** The request latencies, in microseconds. */
    public Distribution latencies() {
        return latencies;
    }

    public Counters<SessionCount> sessions() {
        return sessions;
    }

    public boolean isConnected() {
        return connected;
    }

    void onSession(SessionEvent event) {
        if (event instanceof SessionEvent.Authentication result) {
            sessions.increment(result.succeeded() ? SessionCount.AUTHENTICATED : SessionCount.AUTHENTICATION_FAILED);
        }
        if (event.isNotice()) {
            return;
        }
        connected = event instanceof SessionEvent.Established || event instanceof SessionEvent.Resumed;
        if (connected) {
            sessions.increment(SessionCount.CONNECTED);
        } else {
            sessions.increment(event instanceof SessionEvent.Lost ? SessionCount.EXPIRED : SessionCount.DISCONNECTED);
        }
    }
}
