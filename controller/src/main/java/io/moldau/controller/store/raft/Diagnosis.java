package io.moldau.controller.store.raft;

import io.moldau.protocol.runtime.Alarm;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Says what is wrong with this broker's part in the quorum, and what helps. On the store's loop. */
final class Diagnosis {
    private static final String MAJORITY_LOST = "quorum-majority-lost";
    private static final String OTHER_QUORUM = "quorum-of-other-voters";
    private static final String VOTE_LOST = "quorum-vote-lost";
    private static final String RECOVERY_INCOMPLETE = "quorum-recovery-incomplete";
    private static final String CUT_OFF = "quorum-cut-off";
    private static final List<String> NAMES =
            List.of(MAJORITY_LOST, CUT_OFF, OTHER_QUORUM, VOTE_LOST, RECOVERY_INCOMPLETE);

    private final QuorumContext context;
    private final Peers peers;
    private final ForeignQuorums strangers;
    private final LocalMember local;
    private final Isolation isolation;

    Diagnosis(QuorumContext context, Peers peers, ForeignQuorums strangers, LocalMember local, Isolation isolation) {
        this.context = context;
        this.peers = peers;
        this.strangers = strangers;
        this.local = local;
        this.isolation = isolation;
    }

    /** Raises the gravest alarm that applies, and clears the others. */
    void tick() {
        Optional<Alarm> found = alarm();
        NAMES.stream()
                .filter(name -> found.filter(alarm -> alarm.name().equals(name)).isEmpty())
                .forEach(context.alarms()::clear);
        found.ifPresent(alarm -> context.alarms().raise(alarm.name(), alarm.level(), alarm.problem(), alarm.remedy()));
    }

    /** Whether waiting for a leader is in vain. */
    boolean hasLostMajority() {
        return peers.leader().isEmpty() && attendance().hasLostMajority();
    }

    /** Why no leader answers this broker, and what helps. */
    String whyNoLeader() {
        Optional<Alarm> alarm = alarm().filter(found -> !found.name().equals(VOTE_LOST));
        if (alarm.isPresent()) {
            return alarm.get().problem() + ". " + alarm.get().remedy();
        }
        Attendance voters = attendance();
        List<Integer> away = Stream.concat(voters.refusing().stream(), voters.silent().stream())
                .sorted()
                .toList();
        if (away.isEmpty() || voters.offline() < voters.voters() - voters.voters() / 2) {
            return "a majority of the voters runs, but no leader answers: check their logs, their disks, and that they"
                    + " reach each other";
        }
        return "a majority of the voters must run, but %s do not answer%s: start them, or let this broker reach them."
                        .formatted(
                                away,
                                voters.replaced().isEmpty()
                                        ? ""
                                        : " and " + voters.replaced() + " have lost their quorum.log")
                + " If their disks are gone for good, run `moldau recover`";
    }

    private Attendance attendance() {
        return Attendance.of(local.isStarted() ? local.membership().members().voters() : List.of(), peers);
    }

    private Optional<Alarm> alarm() {
        Attendance voters = attendance();
        if (!local.isStarted() || local.membership().isBlank()) {
            return Optional.empty();
        } else if (hasLostMajority()) {
            return Optional.of(new Alarm(
                    MAJORITY_LOST,
                    Alarm.Level.UNREADY,
                    "the quorum has lost its majority for good: of its %d voters, %s have lost their quorum.log or run on an older copy"
                            .formatted(voters.voters(), voters.replaced()),
                    "Stop all brokers, and run `moldau recover` on a voter that still has its quorum.log."));
        } else if (!strangers.rejecting().isEmpty() && !hearsAnotherConfiguredVoter() && !local.awaitsOthers()) {
            return Optional.of(otherQuorum());
        } else if (isolation.isSuspected() && peers.leaderIsOutOfReach()) {
            return Optional.of(
                    new Alarm(
                            CUT_OFF,
                            Alarm.Level.UNREADY,
                            "other brokers hear the leader of the quorum and this one does not, so it closes the connections of its clients",
                            "Repair the network between the inter-broker listeners of the two; `moldau quorum status` on another broker names the leader."));
        } else if (voters.replaced().contains(context.brokerId())) {
            return Optional.of(new Alarm(
                    VOTE_LOST,
                    Alarm.Level.UNREADY,
                    local.isRestored()
                            ? "its quorum.log was an older copy, as from a backup or a cloned disk, so it does not vote"
                            : "it has lost its quorum.log, as with a new disk, so it does not vote",
                    "Run `moldau quorum add %d` before you stop another voter.".formatted(context.brokerId())));
        }
        return incompleteRecovery();
    }

    private boolean hearsAnotherConfiguredVoter() {
        return peers.all()
                .map(peer -> peer.member().id())
                .anyMatch(id -> id != context.brokerId() && peers.configured().containsKey(id));
    }

    private Alarm otherQuorum() {
        return new Alarm(
                OTHER_QUORUM,
                Alarm.Level.WARNING,
                "its quorum.log belongs to a quorum of %s, but the voters %s of quorum.voters are in another one"
                        .formatted(
                                local.membership().members().voters(),
                                strangers.rejecting().stream()
                                        .map(id ->
                                                id < 0 ? "?@" + context.voters().get(id) : id.toString())
                                        .toList()),
                "Correct quorum.voters. If it is right, and was wrong at an earlier start, stop this broker and move"
                        + " quorum.log out of its log directory; it then joins those voters, unless its directories"
                        + " name another cluster.");
    }

    private Optional<Alarm> incompleteRecovery() {
        Membership own = local.membership();
        if (local.awaitsOthers()) {
            return Optional.of(new Alarm(
                    RECOVERY_INCOMPLETE,
                    Alarm.Level.UNREADY,
                    "the recovered quorum waits until half of quorum.voters have joined it, because the others could"
                            + " still run the former quorum",
                    "Start the other voters, and take those that are gone for good out of quorum.voters."));
        } else if (QuorumLineage.isRecovered(own.quorumId())
                && peers.configured().containsKey(context.brokerId())
                && own.members().voters().size() < context.voters().size()
                && own.members().voters().stream().noneMatch(voter -> voter.id() == context.brokerId())) {
            return Optional.of(new Alarm(
                    RECOVERY_INCOMPLETE,
                    Alarm.Level.WARNING,
                    "quorum.voters lists it, but it does not vote in the recovered quorum",
                    "If this lasts, run `moldau quorum add %d`, or take it out of quorum.voters."
                            .formatted(context.brokerId())));
        }
        return Optional.empty();
    }
}
