package io.moldau.broker.coordinator.group.classic;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.HeartbeatRequest;
import io.moldau.protocol.runtime.Loop;
import org.jspecify.annotations.Nullable;

/**
 * The group waits until all members have joined the next generation and no further client is about to join, or until
 * the rebalance timeout has passed.
 *
 * <p>The first rebalance of an empty group instead waits for {@code group.initial.rebalance.delay.ms}, and again as
 * long as new members arrive, so that a service with many processes does not rebalance once for each of them (KIP-134).
 */
final class PreparingRebalance extends GroupState {

    /** Members may ask for a rebalance timeout of 0. */
    private static final int MIN_RETRY_MS = 1_000;

    /** Whether this is the initial rebalance, which ends only when its delay expires. */
    private boolean isFirst;

    private long delayMs;

    /** How much longer the first rebalance may take. */
    private long extensionLeftMs;

    private boolean hasNewMember;
    private Loop.@Nullable Timer timer;

    PreparingRebalance(ClassicGroup group) {
        super(group);
        delayMs = members.rebalanceTimeoutMs();
    }

    /** The first rebalance of a previously empty group. */
    static PreparingRebalance first(ClassicGroup group) {
        PreparingRebalance first = new PreparingRebalance(group);
        int timeoutMs = first.members.rebalanceTimeoutMs();
        first.isFirst = true;
        first.delayMs = first.context.config().initialRebalanceDelayMs();
        first.extensionLeftMs = Math.max(0, timeoutMs - first.delayMs);
        return first;
    }

    @Override
    String name() {
        return "PreparingRebalance";
    }

    @Override
    void begin() {
        group.pendingSyncs().clear();
        group.answerSyncs(ErrorCode.REBALANCE_IN_PROGRESS);
        timer = context.loop().schedule(delayMs, this::onTimeout);
        maybeAdvance();
    }

    @Override
    void end() {
        if (timer != null) {
            timer.cancel();
        }
    }

    /** A new member extends the first rebalance of a new group. */
    void onNewMember() {
        hasNewMember |= group.generation().number() == 0;
    }

    private void onTimeout() {
        if (hasNewMember && extensionLeftMs > 0) {
            hasNewMember = false;
            delayMs = Math.min(context.config().initialRebalanceDelayMs(), extensionLeftMs);
            extensionLeftMs -= delayMs;
            timer = context.loop().schedule(delayMs, this::onTimeout);
        } else {
            complete();
        }
    }

    @Override
    void maybeAdvance() {
        if (!isFirst && members.haveAllJoined() && group.pending().isEmpty()) {
            complete();
        }
    }

    private void complete() {
        for (Member late : members.missing()) {
            group.drop(late, "it did not join within the rebalance timeout");
        }
        if (members.isEmpty()) {
            group.nextGeneration();
            group.become(new Empty(group), "no member is left");
        } else if (members.electLeader()) {
            group.nextGeneration();
            group.become(new CompletingRebalance(group), members.size() + " members have joined");
        } else {
            // Only static members are left, and none of them has joined: they stay until their sessions expire.
            isFirst = false;
            timer = context.loop().schedule(Math.max(MIN_RETRY_MS, members.rebalanceTimeoutMs()), this::onTimeout);
        }
    }

    @Override
    void rebalance(String reason) {
        maybeAdvance();
    }

    /**
     * Counts only the members that have rejoined, so that the last ones to join are refused if the group is too large.
     */
    @Override
    boolean hasRoomFor(@Nullable Member member) {
        return (member != null && member.isJoining())
                || members.joining() < context.config().maxSize();
    }

    @Override
    void onStaticRejoin(Member member, JoinCall call, String formerId, String formerLeader) {
        maybeAdvance();
    }

    @Override
    ErrorCode heartbeat(HeartbeatRequest request) {
        ErrorCode error = super.heartbeat(request);
        return error == ErrorCode.NONE ? ErrorCode.REBALANCE_IN_PROGRESS : error;
    }
}
