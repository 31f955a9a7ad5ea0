package io.moldau.broker.coordinator.group.classic;

import io.moldau.broker.coordinator.group.common.MemberTimer;
import io.moldau.broker.coordinator.group.common.ShardContext;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** The sessions of one group's members, and the deadlines of its pending members. */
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
    private final MemberTimer timer;

    Sessions(ShardContext context, Members members, PendingMembers pending, Listener listener) {
        this.context = context;
        this.members = members;
        this.pending = pending;
        this.listener = listener;
        this.timer = new MemberTimer(context, this::expire);
    }

    /** Starts the member's session timeout again. */
    void renew(Member member) {
        member.renew(context.nowMs());
        watch(member.deadlineMs());
    }

    /** Makes sure that the timer fires by the deadline. */
    void watch(long deadlineMs) {
        timer.watch(deadlineMs);
    }

    private void expire() {
        long nowMs = context.nowMs();
        timer.pauseUntil(nowMs + (members.size() + pending.size()) / CHECKS_PER_MS);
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
        timer.stop();
    }
}
