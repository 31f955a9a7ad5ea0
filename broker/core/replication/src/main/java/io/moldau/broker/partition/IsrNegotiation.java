package io.moldau.broker.partition;

import io.moldau.broker.log.Assert;
import io.moldau.broker.log.Log;
import io.moldau.broker.partition.IsrChanges.IsrProposal;
import io.moldau.broker.partition.IsrChanges.IsrResult;
import io.moldau.broker.partition.Role.Leader;
import io.moldau.controller.cluster.StateChanges;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes ISR changes of one leader to the controller, which alone writes the ISR; one change at a time. Lives as long
 * as the leadership, on the partition's loop.
 */
final class IsrNegotiation {

    private static final Logger LOG = LoggerFactory.getLogger(IsrNegotiation.class);

    /** The backoff before retrying a proposal after a transient error. */
    private static final long RETRY_MS = 50;

    /**
     * How long a leader proposes nothing after a refusal: the controller has newer state, and has sent it to this
     * broker.
     */
    private static final long REFUSED_PAUSE_MS = 1_000;

    private final PartitionPorts ports;
    private final Log log;
    private final IsrState isr;

    /** Runs when the controller has confirmed an ISR or refused a change. */
    private final Runnable onSettled;

    private long pausedUntilMs;
    private boolean ended;

    IsrNegotiation(IsrState isr, Log log, PartitionPorts ports, Runnable onSettled) {
        this.isr = isr;
        this.log = log;
        this.ports = ports;
        this.onSettled = onSettled;
        this.pausedUntilMs = ports.nowMs();
    }

    /** Makes no more proposals, and ignores responses. */
    void end() {
        ended = true;
    }

    /** Whether the leader may propose a change now. */
    boolean mayPropose() {
        return !isr.isChanging() && ports.nowMs() >= pausedUntilMs;
    }

    /**
     * Proposes an ISR; only while {@link #mayPropose}.
     *
     * @param brokerEpochs the broker epochs from the followers' fetch requests, where present
     */
    void propose(List<Integer> members, Map<Integer, Long> brokerEpochs) {
        Assert.that(!isr.isChanging(), log.partition(), "one change of the ISR is open at a time");
        send(isr.propose(members, brokerEpochs));
    }

    private void logEvent(Supplier<String> event) {
        ports.info(LOG, log, isr.confirmed().leaderEpoch(), event);
    }

    private void send(IsrProposal proposal) {
        Uuid topicId = log.topicId();
        ports.replication()
                .isrChanges()
                .propose(
                        log.partition(),
                        topicId == null ? Uuid.ZERO : topicId,
                        proposal,
                        answer -> ports.loop().execute(() -> onAnswer(proposal, answer)));
    }

    private void onAnswer(IsrProposal proposal, IsrResult answer) {
        if (ended) {
            return;
        }
        if (answer.error() != ErrorCode.NONE) {
            count(IsrMetric.FAILED_UPDATES);
        }
        switch (answer.error()) {
            case NONE -> confirm(answer);
            case INELIGIBLE_REPLICA, OPERATION_NOT_ATTEMPTED -> withdraw(answer);
            case UNKNOWN_TOPIC_OR_PARTITION,
                    UNKNOWN_TOPIC_ID,
                    FENCED_LEADER_EPOCH,
                    INVALID_UPDATE_VERSION,
                    INVALID_REQUEST,
                    NEW_LEADER_ELECTED ->
                // The controller has newer state, which it is about to send. Until then either ISR may be in force.
                logEvent(() -> "waits for LeaderAndIsr, as the controller answers " + answer.error());
            default ->
                ports.loop().schedule(RETRY_MS, () -> {
                    if (!ended) {
                        send(proposal);
                    }
                });
        }
    }

    private void count(IsrMetric metric) {
        ports.metrics().isr().increment(metric);
    }

    private void confirm(IsrResult answer) {
        Leader before = isr.confirmed();
        if (answer.leaderEpoch() != before.leaderEpoch() || answer.partitionEpoch() < before.partitionEpoch()) {
            return;
        }
        logEvent(() -> "ISR updated " + StateChanges.change(before.isr(), answer.isr()) + ", partition epoch "
                + answer.partitionEpoch());
        if (answer.isr().size() != before.isr().size()) {
            count(answer.isr().size() < before.isr().size() ? IsrMetric.SHRINKS : IsrMetric.EXPANDS);
        }
        isr.confirm(answer.isr(), answer.partitionEpoch());
        onSettled.run();
    }

    private void withdraw(IsrResult answer) {
        List<Integer> members = isr.confirmed().isr();
        logEvent(() -> "ISR stays " + StateChanges.ids(members) + ", as the controller answers " + answer.error());
        isr.withdraw();
        pausedUntilMs = ports.nowMs() + REFUSED_PAUSE_MS;
        onSettled.run();
    }
}
