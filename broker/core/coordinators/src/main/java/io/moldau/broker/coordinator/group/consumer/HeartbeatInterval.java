package io.moldau.broker.coordinator.group.consumer;

import io.moldau.broker.coordinator.group.record.MemberAssignment.State;
import io.moldau.broker.coordinator.group.record.StoredConsumerGroup;

/**
 * Chooses when a member sends its next heartbeat. The coordinator cannot call a member, so it lets those return early
 * for which it expects news.
 */
final class HeartbeatInterval {
    /** For a member that gives up partitions, or waits for them. */
    private static final int HANDOVER_MS = 100;

    /** Such members together send at most ten heartbeats in a millisecond. */
    private static final int HANDOVERS_PER_MS = 10;

    /** For the other members of a group that changes; a millisecond for each member of a larger one. */
    private static final int CHANGING_MS = 250;

    private HeartbeatInterval() {}

    static int intervalMs(ConsumerGroup group, String memberId, int configuredMs) {
        StoredConsumerGroup stored = group.stored();
        String pattern = StoredConsumerGroup.patternOf(group.member(memberId));
        long intervalMs = configuredMs;
        if (stored.assignment(memberId).state() != State.STABLE) {
            intervalMs = Math.max(HANDOVER_MS, stored.handingOver() / HANDOVERS_PER_MS);
        } else if (group.targets().areOutdated() || group.patterns().isResolving(pattern)) {
            intervalMs = Math.max(HANDOVER_MS, group.targets().pauseLeftMs());
        } else if (!stored.isStable()
                || stored.classicMembers() > 0
                || group.targets().expectChange()) {
            intervalMs = Math.max(CHANGING_MS, stored.size());
        }
        if (group.targets().hasOddShare(memberId)) {
            intervalMs = Math.min(intervalMs, Math.max(CHANGING_MS, configuredMs / 10));
        }
        return (int) Math.min(configuredMs, intervalMs);
    }
}
