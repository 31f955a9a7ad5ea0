package io.moldau.controller.policy;

import io.moldau.controller.cluster.BrokerLists;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * Elects a partition's leader: the first live replica that is in sync. Only {@link UncleanElection} and
 * {@link UncleanRecovery} choose another replica.
 */
final class LeaderElection {

    private LeaderElection() {}

    /**
     * The first leader and ISR of a new partition; empty while none of its replicas is live.
     *
     * @param active the live brokers that are not in controlled shutdown: the others are used only where the partition
     *     has no active replica
     */
    static Optional<LeaderAndIsr> initial(
            List<Integer> replicas, IntPredicate live, IntPredicate active, int controllerEpoch) {
        List<Integer> activeReplicas = BrokerLists.filter(replicas, active);
        List<Integer> isr = activeReplicas.isEmpty() ? BrokerLists.filter(replicas, live) : activeReplicas;
        return isr.isEmpty() ? Optional.empty() : Optional.of(LeaderAndIsr.initial(isr.get(0), isr, controllerEpoch));
    }

    /**
     * The leader and ISR after the set of live brokers changed; empty when both stay.
     *
     * <p>Dead brokers leave the ISR, but its last members stay, several if they died at once: only they are known to
     * have every committed record, and the partition is offline until one of them is back.
     *
     * @param active the live brokers that are not in controlled shutdown: one of the others is elected only where no
     *     active one can be
     */
    static Optional<LeaderAndIsr> reelect(
            PartitionImage partition, IntPredicate live, IntPredicate active, int controllerEpoch) {

        LeaderAndIsr now = partition.leadership();
        if (now == null) {
            return Optional.empty();
        }
        List<Integer> liveIsr = BrokerLists.filter(now.isr(), live);
        if (liveIsr.isEmpty()) {
            return now.hasLeader()
                    ? Optional.of(now.next(LeaderAndIsr.NO_LEADER, now.isr(), controllerEpoch))
                    : Optional.empty();
        }
        boolean leaderStays = now.hasLeader() && liveIsr.contains(now.leader());
        if (leaderStays && liveIsr.size() == now.isr().size()) {
            return Optional.empty();
        }
        int leader = leaderStays
                ? now.leader()
                : firstOf(partition.replicas(), id -> liveIsr.contains(id) && active.test(id))
                        .or(() -> firstOf(partition.replicas(), liveIsr::contains))
                        .orElse(liveIsr.get(0));
        return Optional.of(now.next(leader, liveIsr, controllerEpoch));
    }

    /**
     * Amends an election for in-sync replicas whose brokers are back after a kill. A new epoch begins, and the replicas
     * outside the ISR keep the earlier records that its leader lacks. They do so by setting their logs aside, which no
     * member may do: so such a leader is alone in the ISR, and another leader keeps only one such follower.
     *
     * @param elected the result of {@link #reelect}
     * @param survived the brokers that can lead and have run all along: they are preferred
     * @param unconfirmed whether the topic is: even a member then sets a longer log aside, so no such follower stays
     */
    static Optional<LeaderAndIsr> afterKills(
            PartitionImage partition,
            Optional<LeaderAndIsr> elected,
            IntPredicate killed,
            IntPredicate survived,
            boolean unconfirmed,
            int controllerEpoch) {
        LeaderAndIsr now = partition.leadership();
        if (now == null) {
            return elected;
        }
        // The removal of a replica raises the epoch, and its broker may still have the log.
        boolean isOnlyLog = partition.replicas().size() < 2 && now.leaderEpoch() == 0;
        if (elected.isEmpty() && (isOnlyLog || now.controllerEpoch() == controllerEpoch)) {
            // There is no other log, or this controller has only just created the partition.
            return elected;
        }
        LeaderAndIsr next = elected.orElse(now);
        List<Integer> back = BrokerLists.filter(next.isr(), killed);
        if (back.isEmpty()) {
            return elected;
        }
        int leader =
                back.contains(next.leader()) ? firstOf(next.isr(), survived).orElse(next.leader()) : next.leader();
        List<Integer> isr = back.contains(leader)
                ? List.of(leader)
                : BrokerLists.filter(next.isr(), id -> !killed.test(id) || (id == back.get(0) && !unconfirmed));
        return Optional.of(now.next(leader, isr, controllerEpoch).asRestart());
    }

    /**
     * The leader and ISR without a broker in controlled shutdown; empty when the broker is not in the ISR, or when it
     * leads and no other replica can: then it leads until it stops.
     *
     * @param active the live brokers that are not in controlled shutdown
     */
    static Optional<LeaderAndIsr> controlledShutdown(
            PartitionImage partition, int brokerId, IntPredicate active, int controllerEpoch) {
        LeaderAndIsr now = partition.leadership();
        if (now == null || !now.hasLeader() || !now.isr().contains(brokerId)) {
            return Optional.empty();
        }
        List<Integer> others = now.isr().stream().filter(id -> id != brokerId).toList();
        Optional<Integer> leader = now.leader() == brokerId
                ? firstOf(partition.replicas(), id -> others.contains(id) && active.test(id))
                : Optional.of(now.leader());
        return leader.map(id -> now.next(id, others, controllerEpoch));
    }

    /**
     * The leader and ISR without a broker that may have lost records; empty when the broker is not in the ISR, or is
     * the only replica: then no other broker has more. Without another member the ISR becomes empty, and the partition
     * is offline until {@link UncleanRecovery} or an unclean election.
     */
    static Optional<LeaderAndIsr> removeFromIsr(
            PartitionImage partition, int brokerId, IntPredicate live, int controllerEpoch) {
        LeaderAndIsr now = partition.leadership();
        if (now == null || !now.isr().contains(brokerId) || partition.replicas().size() < 2) {
            return Optional.empty();
        }
        List<Integer> others = now.isr().stream().filter(id -> id != brokerId).toList();
        int leader = others.contains(now.leader())
                ? now.leader()
                : firstOf(partition.replicas(), id -> others.contains(id) && live.test(id))
                        .orElse(LeaderAndIsr.NO_LEADER);
        return Optional.of(now.afterLostWrites(leader, others, controllerEpoch));
    }

    private static Optional<Integer> firstOf(List<Integer> replicas, IntPredicate wanted) {
        List<Integer> found = BrokerLists.filter(replicas, wanted);
        return found.isEmpty() ? Optional.empty() : Optional.of(found.get(0));
    }
}
