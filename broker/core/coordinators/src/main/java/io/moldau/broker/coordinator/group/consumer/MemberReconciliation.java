package io.moldau.broker.coordinator.group.consumer;

import io.moldau.broker.coordinator.group.record.MemberAssignment;
import io.moldau.broker.coordinator.group.record.MemberAssignment.State;
import io.moldau.broker.coordinator.group.record.PartitionId;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One step of a member towards its target. It first gives up what the target lacks, in its old epoch; only then does it
 * enter the target's epoch, and take what no other member holds.
 *
 * @param subscribed whether the member still subscribes to a topic, which a target that is out of date may not reflect
 * @param isHeld whether any member holds a partition
 * @param owned the partitions that the member says it has; null if it has not said so with this request
 */
record MemberReconciliation(
        MemberAssignment held,
        int targetEpoch,
        SortedSet<PartitionId> target,
        Predicate<PartitionId> subscribed,
        Predicate<PartitionId> isHeld,
        @Nullable Set<PartitionId> owned) {

    /** @param resubscribed whether the member has changed its subscription with this request */
    MemberAssignment next(boolean resubscribed) {
        boolean staysInEpoch = held.state() == State.REVOKING
                ? mayOwnAnyOf(held.revoking())
                : held.state() == State.STABLE && held.epoch() == targetEpoch;
        if (staysInEpoch) {
            return resubscribed ? dropUnsubscribed() : held;
        }
        SortedMap<PartitionId, Integer> kept = new TreeMap<>();
        SortedMap<PartitionId, Integer> revoking = new TreeMap<>();
        held.assigned()
                .forEach((partition, since) -> (target.contains(partition) && subscribed.test(partition)
                                ? kept
                                : revoking)
                        .put(partition, since));
        if (!revoking.isEmpty() && mayOwnAnyOf(revoking)) {
            return new MemberAssignment(held.epoch(), held.epoch(), State.REVOKING, kept, revoking);
        }
        State state = State.STABLE;
        for (PartitionId partition : target) {
            if (kept.containsKey(partition) || !subscribed.test(partition)) {
                continue;
            }
            // The member must not wait for what it has just given up itself.
            if (!isHeld.test(partition) || held.revoking().containsKey(partition)) {
                kept.put(partition, targetEpoch);
            } else {
                state = State.WAITING;
            }
        }
        return new MemberAssignment(targetEpoch, held.epoch(), state, kept, Collections.emptySortedMap());
    }

    private MemberAssignment dropUnsubscribed() {
        SortedMap<PartitionId, Integer> kept = new TreeMap<>();
        SortedMap<PartitionId, Integer> revoking = new TreeMap<>(held.revoking());
        held.assigned()
                .forEach((partition, since) -> (subscribed.test(partition) ? kept : revoking).put(partition, since));
        if (kept.size() == held.assigned().size()) {
            return held;
        }
        return mayOwnAnyOf(revoking)
                ? new MemberAssignment(held.epoch(), held.epoch(), State.REVOKING, kept, revoking)
                : new MemberAssignment(held.epoch(), held.epoch(), held.state(), kept, held.revoking());
    }

    private boolean mayOwnAnyOf(Map<PartitionId, Integer> partitions) {
        return owned == null || partitions.keySet().stream().anyMatch(owned::contains);
    }
}
