package io.moldau.broker.coordinator.group.record;

import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a member of the consumer protocol holds. No other member gets one of these partitions. Nobody changes the maps.
 *
 * @param epoch the member's; 0 while it joins, {@link #LEFT} while a static member is away
 * @param previousEpoch with which the member may repeat a heartbeat whose response it has lost
 * @param assigned the partitions that it may consume, each with the epoch in which it got it (KIP-1251)
 * @param revoking likewise those that it has to give up, until it confirms that
 */
public record MemberAssignment(
        int epoch,
        int previousEpoch,
        State state,
        SortedMap<PartitionId, Integer> assigned,
        SortedMap<PartitionId, Integer> revoking) {
    /** The epoch of a static member that has left and keeps its partitions. */
    public static final int LEFT = -2;

    /** That of a member that has just arrived. */
    public static final MemberAssignment NONE =
            new MemberAssignment(0, -1, State.STABLE, Collections.emptySortedMap(), Collections.emptySortedMap());

    /** What the member waits for. */
    public enum State {
        /** It has the target of its epoch. */
        STABLE(0),
        /** The group waits until it has given up partitions. */
        REVOKING(1),
        /** It waits for partitions that others hold. */
        WAITING(2);

        final byte code;

        State(int code) {
            this.code = (byte) code;
        }
    }

    /** The same partitions in another epoch. */
    public MemberAssignment inEpoch(int next, int previous) {
        return new MemberAssignment(next, previous, state, assigned, revoking);
    }

    /** All that the member holds, assigned or revoking; a copy. */
    public SortedSet<PartitionId> partitions() {
        SortedSet<PartitionId> partitions = new TreeSet<>(assigned.keySet());
        partitions.addAll(revoking.keySet());
        return partitions;
    }

    /** The epoch in which the member got a partition that it holds; null for any other. */
    public @Nullable Integer heldSince(PartitionId partition) {
        Integer since = assigned.get(partition);
        return since != null ? since : revoking.get(partition);
    }
}
