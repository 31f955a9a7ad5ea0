package io.moldau.broker.partition;

import io.moldau.broker.partition.IsrChanges.IsrProposal;
import io.moldau.broker.partition.Role.Leader;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ISR of a leader: the one that the controller has confirmed, and the one that the leader has proposed and that is
 * not answered yet. Until the answer either may be in force, so a record counts as replicated only when every member of
 * both has it (KIP-497). Lives as long as the leadership.
 */
final class IsrState {

    private Leader confirmed;
    private @Nullable List<Integer> proposed;

    IsrState(Leader confirmed) {
        this.confirmed = confirmed;
    }

    Leader confirmed() {
        return confirmed;
    }

    /** Whether a proposal is unanswered: then the leader must not make another one. */
    boolean isChanging() {
        return proposed != null;
    }

    /** Whether the replica is in the confirmed or the proposed ISR. */
    boolean mayContain(int replica) {
        List<Integer> open = proposed;
        return confirmed.isr().contains(replica) || (open != null && open.contains(replica));
    }

    /** The members of the confirmed and of the proposed ISR. */
    List<Integer> maximal() {
        List<Integer> open = proposed;
        if (open == null) {
            return confirmed.isr();
        }
        return Stream.concat(confirmed.isr().stream(), open.stream()).distinct().toList();
    }

    /** Records a proposal, which the caller sends. */
    IsrProposal propose(List<Integer> isr, Map<Integer, Long> brokerEpochs) {
        proposed = List.copyOf(isr);
        return new IsrProposal(confirmed.leaderEpoch(), confirmed.partitionEpoch(), isr, brokerEpochs);
    }

    /** The controller has written this ISR. */
    void confirm(List<Integer> isr, int partitionEpoch) {
        confirmed = new Leader(
                confirmed.leaderEpoch(), partitionEpoch, confirmed.replicas(), List.copyOf(isr), confirmed.adding());
        proposed = null;
    }

    /** The controller has refused the proposal, so the confirmed ISR is in force. */
    void withdraw() {
        proposed = null;
    }
}
