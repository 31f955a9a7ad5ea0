package io.moldau.broker.coordinator.group.common;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * When each member of a group was heard, when it is due again, and by when it must have taken a step. A heartbeat only
 * updates numbers: the group has one timer, which looks at all members each time it fires.
 */
public final class Liveness {
    private static final long NEVER = Long.MAX_VALUE;

    /** How late a heartbeat may be before its member is thought to be in trouble. */
    private static final int LATE_MS = 1_000;

    /** How often a silent member's connection, and a removal that the log has refused, are looked at again. */
    private static final int RECHECK_MS = 1_000;

    /** How many members the loop checks per millisecond on average, at most. */
    private static final int CHECKS_PER_MS = 100;

    /** A classic member whose heartbeats are further apart is slow. */
    private static final int SLOW_MS = 1_000;

    private static final class Session {
        long renewedMs;
        boolean isSlow;
        long endMs;
        long dueMs;
        long stepDeadlineMs = NEVER;
        long standsBackUntilMs = NEVER;
        long disconnectedEndMs = NEVER;

        @Nullable
        BooleanSupplier isConnected;

        /** Where the last response has gone, and whether it had partitions that the member did not know. */
        @Nullable
        InetSocketAddress peer;

        boolean hadNews;
    }

    private final ShardContext context;
    private final Consumer<Map<String, String>> onExpired;
    private final Map<String, Session> sessions = new HashMap<>();
    private final MemberTimer timer;
    private long forgottenMs = Long.MIN_VALUE;

    /**
     * Starts without members.
     *
     * @param onExpired receives the reason by member id, again and again until they are {@linkplain #forget forgotten}
     */
    public Liveness(ShardContext context, Consumer<Map<String, String>> onExpired) {
        this.context = context;
        this.onExpired = onExpired;
        this.timer = new MemberTimer(context, this::check);
    }

    /** Starts a member's session again. The member is here now, so it is due before all others. */
    public void renew(String memberId, int sessionTimeoutMs) {
        Session session = sessions.computeIfAbsent(memberId, any -> new Session());
        session.renewedMs = context.nowMs();
        session.dueMs = session.renewedMs;
        session.endMs = session.dueMs + sessionTimeoutMs;
        session.disconnectedEndMs = NEVER;
        timer.watch(session.endMs);
    }

    /** Notes a classic member's heartbeat, before its session is renewed. */
    public void onClassicHeartbeat(String memberId) {
        Session session = session(memberId);
        session.isSlow |= context.nowMs() - session.renewedMs > SLOW_MS;
    }

    /** Whether a classic member takes so long to hear of a change that a rebalance would be felt. */
    public boolean hasSlowMembers() {
        return sessions.values().stream().anyMatch(session -> session.isSlow);
    }

    /** Whether a slow member puts off its next step, for {@code ms} after another has gone. Later ones add no time. */
    public boolean standsBack(String memberId, int ms) {
        Session session = session(memberId);
        session.standsBackUntilMs = Math.min(session.standsBackUntilMs, forgottenMs + ms);
        return session.isSlow && context.nowMs() < session.standsBackUntilMs;
    }

    /** Notes when a member that was just renewed will send its next heartbeat. */
    public void expect(String memberId, int intervalMs) {
        session(memberId).dueMs = context.nowMs() + intervalMs;
    }

    /** Notes the response to a member that was just renewed; {@code hasNews} if it changes the member's partitions. */
    public void onResponse(String memberId, InetSocketAddress peer, boolean hasNews) {
        Session session = session(memberId);
        session.peer = peer;
        session.hadNews = hasNews;
    }

    /** Whether a member's last response may be lost, because it went over another connection than that of {@code peer}. */
    public boolean hasReconnected(String memberId, InetSocketAddress peer) {
        return !peer.equals(session(memberId).peer);
    }

    /** Whether this coordinator has {@linkplain #onResponse responded} to a member. */
    public boolean wasAnswered(String memberId) {
        return session(memberId).peer != null;
    }

    /** Whether this coordinator's last response to a member has changed its partitions. */
    public boolean hadNews(String memberId) {
        return session(memberId).hadNews;
    }

    /** Ends the session of a member that was just renewed after this time already, if its connection is closed then. */
    public void endIfDisconnected(String memberId, BooleanSupplier isConnected, long timeoutMs) {
        Session session = session(memberId);
        session.isConnected = isConnected;
        session.disconnectedEndMs = context.nowMs() + timeoutMs;
        timer.watch(session.disconnectedEndMs);
    }

    /** Expires a member unless it takes a step in time. An earlier deadline stands. */
    public void awaitStep(String memberId, int timeoutMs) {
        Session session = session(memberId);
        session.stepDeadlineMs = Math.min(session.stepDeadlineMs, context.nowMs() + Math.max(0, timeoutMs));
        timer.watch(session.stepDeadlineMs);
    }

    public void onStep(String memberId) {
        Session session = session(memberId);
        session.stepDeadlineMs = NEVER;
        session.standsBackUntilMs = NEVER;
    }

    /** The time that is left to each member from which a step is awaited. */
    public Map<String, Long> awaitedSteps() {
        Map<String, Long> leftMs = new TreeMap<>();
        sessions.forEach((memberId, session) -> {
            if (session.stepDeadlineMs != NEVER) {
                leftMs.put(memberId, session.stepDeadlineMs - context.nowMs());
            }
        });
        return leftMs;
    }

    /** How soon a member will be back; very late for one that should have been here already. */
    public long dueInMs(String memberId) {
        long dueInMs = session(memberId).dueMs - context.nowMs();
        return dueInMs < -LATE_MS ? NEVER : Math.max(0, dueInMs);
    }

    private Session session(String memberId) {
        return Objects.requireNonNull(sessions.get(memberId), memberId);
    }

    public void forget(String memberId) {
        sessions.remove(memberId);
        forgottenMs = context.nowMs();
    }

    private void check() {
        long nowMs = context.nowMs();
        timer.pauseUntil(nowMs + sessions.size() / CHECKS_PER_MS);
        Map<String, String> expired = new TreeMap<>();
        long nextMs = NEVER;
        for (Map.Entry<String, Session> each : sessions.entrySet()) {
            Session session = each.getValue();
            String reason = expiry(session, nowMs);
            if (reason != null) {
                expired.put(each.getKey(), reason);
            }
            long deadlineMs = Math.min(session.endMs, session.stepDeadlineMs);
            long probeMs = session.disconnectedEndMs > nowMs ? session.disconnectedEndMs : nowMs + RECHECK_MS;
            nextMs = Math.min(nextMs, reason != null ? nowMs + RECHECK_MS : Math.min(deadlineMs, probeMs));
        }
        timer.watch(nextMs);
        if (!expired.isEmpty()) {
            onExpired.accept(expired);
        }
    }

    private static @Nullable String expiry(Session session, long nowMs) {
        if (session.endMs <= nowMs) {
            return "its session expired";
        } else if (session.stepDeadlineMs <= nowMs) {
            return "it did not follow its assignment within its rebalance timeout";
        }
        BooleanSupplier isConnected = session.isConnected;
        return session.disconnectedEndMs <= nowMs && isConnected != null && !isConnected.getAsBoolean()
                ? "its connection is closed, and it has not returned"
                : null;
    }

    /** Cancels the timer permanently. */
    public void stop() {
        timer.stop();
    }
}
