package io.moldau.broker.coordinator.group.classic;

import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of one group's members, and the deadlines of its pending members. A heartbeat only updates a deadline.
 * The group has one timer, which reschedules itself for the earliest deadline each time it fires.
 */
final class Sessions {

    /** Notified of expired members. */
    interface Listener {
        void onExpired(Member member);

        void onPendingExpired();
    }

    /** How many deadlines the loop checks per millisecond on average, at most. */
    private static final int CHECKS_PER_MS = 1_000;

    private final ShardContext context;
    private final Members members;
    private final PendingMembers pending;
    private final Listener listener;

    private Loop.@Nullable Timer timer;
    private long timerDueMs = Long.MAX_VALUE;

    /**
     * The timer does not fire before this time, so that a large group whose deadlines all differ does not occupy the
     * loop.
     */
    private long nextCheckMs = Long.MIN_VALUE;

    Sessions(ShardContext context, Members members, PendingMembers pending, Listener listener) {
        this.context = context;
        this.members = members;
        this.pending = pending;
        this.listener = listener;
    }

    /** Starts the member's session timeout again. */
    void renew(Member member) {
        member.renew(context.nowMs());
        watch(member.deadlineMs());
    }

    /** Makes sure that the timer fires by the deadline. */
    void watch(long deadlineMs) {
        long dueMs = Math.max(deadlineMs, nextCheckMs);
        if (dueMs >= timerDueMs) {
            return;
        }
        if (timer != null) {
            timer.cancel();
        }
        timerDueMs = dueMs;
        timer = context.loop().schedule(Math.max(0, dueMs - context.nowMs()), this::expire);
    }

    private void expire() {
        timer = null;
        timerDueMs = Long.MAX_VALUE;
        long nowMs = context.nowMs();
        nextCheckMs = nowMs + (members.size() + pending.size()) / CHECKS_PER_MS;
        for (Member member : expired(nowMs)) {
            // The removal of one member may complete a rebalance, which renews the sessions of the others.
            if (isExpired(member, nowMs)) {
                listener.onExpired(member);
            }
        }
        if (pending.expire(nowMs)) {
            listener.onPendingExpired();
        }
        watchNext();
    }

    private List<Member> expired(long nowMs) {
        List<Member> expired = new ArrayList<>(0);
        for (Member member : members.all()) {
            if (isExpired(member, nowMs)) {
                expired.add(member);
            }
        }
        return expired;
    }

    private static boolean isExpired(Member member, long nowMs) {
        return member.canExpire() && member.deadlineMs() <= nowMs;
    }

    /** A member with a parked request is watched again when the request is answered. */
    private void watchNext() {
        OptionalLong nextMember = members.all().stream()
                .filter(Member::canExpire)
                .mapToLong(Member::deadlineMs)
                .min();
        nextMember.ifPresent(this::watch);
        pending.nextDeadlineMs().ifPresent(this::watch);
    }

    /** Cancels the timer permanently. */
    void stop() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        timerDueMs = Long.MIN_VALUE;
    }
}
