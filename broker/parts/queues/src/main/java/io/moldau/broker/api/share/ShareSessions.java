package io.moldau.broker.api.share;

import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Finds the share sessions of a broker, and keeps them within its limits. Safe from any thread; loops that open sessions
 * at the same moment may each exceed a limit by one.
 */
public final class ShareSessions {
    /** The memory of one partition of a session, at most. */
    private static final int PARTITION_BYTES = 512;

    /** All sessions together may use the heap size divided by this number. */
    private static final int HEAP_PARTS = 8;

    private final Map<ShareMember, ShareSession> sessions = new ConcurrentHashMap<>();
    private final AtomicLong partitions = new AtomicLong();
    private final AtomicLong evictions = new AtomicLong();
    private final long maxPartitions;

    /** Has no sessions at first; {@code heapBytes} is the memory that the broker may use. */
    public ShareSessions(long heapBytes) {
        this.maxPartitions = heapBytes / HEAP_PARTS / PARTITION_BYTES;
    }

    /**
     * Opens a session in place of the member's last one, whose locks it takes over; on the request's loop.
     *
     * @return null if the broker has {@code maxSessions} others
     */
    @Nullable
    ShareSession open(ShareMember member, Request request, int maxSessions) {
        if (sessions.size() >= maxSessions && !sessions.containsKey(member)) {
            return null;
        }
        var session = new ShareSession(member, request.connectionLoop(), this);
        session.bindTo(request);
        ShareSession last = sessions.put(member, session);
        if (last != null) {
            session.becomeBusy(() -> {});
            last.loop.run(() -> last.abandon(() -> session.loop.execute(session::becomeIdle)));
        }
        return session;
    }

    /**
     * The session of a member.
     *
     * @throws ApiException if it has none
     */
    ShareSession require(ShareMember member) {
        ShareSession session = sessions.get(member);
        if (session == null) {
            throw new ApiException(ErrorCode.SHARE_SESSION_NOT_FOUND);
        }
        return session;
    }

    void remove(ShareSession session) {
        sessions.remove(session.member, session);
    }

    /** Ends all sessions, because share groups are turned off. */
    public void endAll() {
        sessions.values().forEach(session -> session.loop.execute(() -> session.abandon(() -> {})));
    }

    void requireRoomFor(int morePartitions) {
        if (morePartitions > 0 && partitions.get() + morePartitions > maxPartitions) {
            throw new ApiException(
                    ErrorCode.SHARE_SESSION_LIMIT_REACHED,
                    "the broker's heap allows " + maxPartitions + " partitions in all share sessions");
        }
    }

    void countPartitions(int change) {
        partitions.addAndGet(change);
    }

    void countEviction() {
        evictions.incrementAndGet();
    }

    /** The number of sessions. */
    public int count() {
        return sessions.size();
    }

    /** The number of partitions in all sessions. */
    public long partitions() {
        return partitions.get();
    }

    /** How many sessions have ended with their connections since the broker's start. */
    public long evictions() {
        return evictions.get();
    }
}
