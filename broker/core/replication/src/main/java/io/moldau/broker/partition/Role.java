package io.moldau.broker.partition;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.List;

/** The role of a replica. Each transition is one of {@link Partition}'s {@code become…} methods. */
public sealed interface Role {

    /** The leader epoch of this role, or −1 if the controller has assigned none. */
    int leaderEpoch();

    /** The version of the partition's state that assigned this role, or −1 if there is none. */
    int partitionEpoch();

    /**
     * Refuses a request of another epoch (KIP-320).
     *
     * @param requestEpoch the leader epoch that the client knows, or −1
     * @throws ApiException FENCED_LEADER_EPOCH or UNKNOWN_LEADER_EPOCH
     */
    default void requireEpoch(int requestEpoch) {
        if (requestEpoch != -1 && requestEpoch != leaderEpoch()) {
            throw new ApiException(
                    requestEpoch < leaderEpoch() ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH);
        }
    }

    /**
     * Accepts appends and serves reads.
     *
     * @param adding the replicas that a reassignment adds
     */
    record Leader(int leaderEpoch, int partitionEpoch, List<Integer> replicas, List<Integer> isr, List<Integer> adding)
            implements Role {

        /** Without a reassignment. */
        public Leader(int leaderEpoch, int partitionEpoch, List<Integer> replicas, List<Integer> isr) {
            this(leaderEpoch, partitionEpoch, replicas, isr, List.of());
        }
    }

    /**
     * Replicates the leader's log, and serves consumers that read from followers.
     *
     * @param leader a broker id, or −1 while the partition has no leader
     */
    record Follower(int leaderEpoch, int partitionEpoch, int leader) implements Role {}

    /** Has a log, but no role yet, or was stopped. It still refuses requests of older epochs. */
    record Unassigned(int leaderEpoch, int partitionEpoch) implements Role {

        Unassigned() {
            this(-1, -1);
        }
    }
}
