package io.moldau.controller.cluster;

import java.util.List;
import java.util.stream.Stream;

/**
 * A partition's leader and in-sync replicas: the part of its state that is stored, and versioned, in a node of its own.
 *
 * @param leader a broker id, or {@link #NO_LEADER}
 * @param leaderEpoch raised by each decision of a controller, but not by an ISR change that the leader proposed; starts
 *     at 0
 * @param isr the in-sync replicas. The last one stays in it when it dies; it is empty only when that one may have lost
 *     records, or an operator has suspended the partition
 * @param partitionEpoch raised by each write; starts at 0
 * @param controllerEpoch of the controller that decided this
 * @param lastInSync the replicas that have left the ISR since one of them may have lost records in a crash. Cleared
 *     when a leader changes the ISR, which proves that it is alive. If the ISR is empty, this is the last known ISR
 * @param uncleanEpoch the last leader epoch whose leader may have lacked acknowledged records, or −1 if none is known.
 *     Kafka's controller, and those of releases up to 0.7.0, forget it
 * @param restartEpoch the last leader epoch that began with an in-sync replica whose broker had been killed, or −1 if
 *     none is known. Its files may have been shortened meanwhile. The same controllers forget it
 */
public record LeaderAndIsr(
        int leader,
        int leaderEpoch,
        List<Integer> isr,
        LeaderRecoveryState recoveryState,
        int partitionEpoch,
        int controllerEpoch,
        List<Integer> lastInSync,
        int uncleanEpoch,
        int restartEpoch) {

    /** The leader of an offline partition. */
    public static final int NO_LEADER = -1;

    public LeaderAndIsr {
        isr = List.copyOf(isr);
        lastInSync = List.copyOf(lastInSync);
        uncleanEpoch = recoveryState == LeaderRecoveryState.RECOVERING ? leaderEpoch : uncleanEpoch;
    }

    /** A state in which no replica has left the ISR because of lost records. */
    public LeaderAndIsr(
            int leader,
            int leaderEpoch,
            List<Integer> isr,
            LeaderRecoveryState recoveryState,
            int partitionEpoch,
            int controllerEpoch) {
        this(leader, leaderEpoch, isr, recoveryState, partitionEpoch, controllerEpoch, List.of(), -1, -1);
    }

    /** The state of a new partition. */
    public static LeaderAndIsr initial(int leader, List<Integer> isr, int controllerEpoch) {
        return new LeaderAndIsr(leader, 0, isr, LeaderRecoveryState.RECOVERED, 0, controllerEpoch);
    }

    /** This first state for a partition that continues from a bucket, which may lack the last records of a surviving log. */
    public LeaderAndIsr asRestored(int firstEpoch) {
        return new LeaderAndIsr(
                leader,
                firstEpoch,
                isr,
                recoveryState,
                partitionEpoch,
                controllerEpoch,
                lastInSync,
                firstEpoch,
                restartEpoch);
    }

    /** The state after the next decision of a controller: it raises both epochs. */
    public LeaderAndIsr next(int newLeader, List<Integer> newIsr, int byControllerEpoch) {
        return next(newLeader, newIsr, byControllerEpoch, !lastInSync.isEmpty());
    }

    /** The state after replicas have left the ISR because they may have lost records. */
    public LeaderAndIsr afterLostWrites(int newLeader, List<Integer> newIsr, int byControllerEpoch) {
        return next(newLeader, newIsr, byControllerEpoch, true);
    }

    private LeaderAndIsr next(int newLeader, List<Integer> newIsr, int byControllerEpoch, boolean remember) {
        return new LeaderAndIsr(
                newLeader,
                leaderEpoch + 1,
                newIsr,
                recoveryState,
                partitionEpoch + 1,
                byControllerEpoch,
                remember
                        ? Stream.concat(lastInSync.stream(), isr.stream())
                                .distinct()
                                .filter(id -> !newIsr.contains(id))
                                .toList()
                        : List.of(),
                uncleanEpoch,
                restartEpoch);
    }

    /** The state after the election of a leader that may lack records: it is alone in the ISR. */
    public LeaderAndIsr uncleanly(int newLeader, int byControllerEpoch) {
        return new LeaderAndIsr(
                newLeader,
                leaderEpoch + 1,
                List.of(newLeader),
                LeaderRecoveryState.RECOVERING,
                partitionEpoch + 1,
                byControllerEpoch);
    }

    /** The same state, whose leader epoch is the {@link #restartEpoch}. */
    public LeaderAndIsr asRestart() {
        return new LeaderAndIsr(
                leader,
                leaderEpoch,
                isr,
                recoveryState,
                partitionEpoch,
                controllerEpoch,
                lastInSync,
                uncleanEpoch,
                leaderEpoch);
    }

    /** The same state with a leader epoch that is higher than {@code epoch}. */
    public LeaderAndIsr above(int epoch) {
        return new LeaderAndIsr(
                leader,
                Math.max(leaderEpoch, epoch + 1),
                isr,
                recoveryState,
                partitionEpoch,
                controllerEpoch,
                lastInSync,
                uncleanEpoch,
                restartEpoch);
    }

    /** The state without a leader and without any replica that is known to be in sync: only an operator elects one. */
    public LeaderAndIsr suspended(int byControllerEpoch) {
        return next(NO_LEADER, List.of(), byControllerEpoch, false);
    }

    /** Whether the partition waits for an operator, see {@link #suspended}. */
    public boolean isSuspended() {
        return !hasLeader() && isr.isEmpty() && lastInSync.isEmpty();
    }

    /**
     * The state with the ISR that the leader proposed: the leader epoch stays, the partition epoch is raised (KIP-497).
     */
    public LeaderAndIsr withIsr(List<Integer> newIsr, LeaderRecoveryState recovery, int byControllerEpoch) {
        return new LeaderAndIsr(
                leader,
                leaderEpoch,
                newIsr,
                recovery,
                partitionEpoch + 1,
                byControllerEpoch,
                List.of(),
                uncleanEpoch,
                restartEpoch);
    }

    /** Whether the partition has a leader. */
    public boolean hasLeader() {
        return leader != NO_LEADER;
    }
}
