package io.moldau.broker.partition;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Sends the ISR changes that leaders propose to the controller (KIP-497). */
public interface IsrChanges {

    /**
     * Proposes a change. Any thread may call.
     *
     * @param callback receives the controller's answer, once, on any loop. The proposal is repeated until a controller
     *     answers, which may take long
     */
    void propose(TopicPartition partition, Uuid topicId, IsrProposal proposal, Consumer<IsrResult> callback);

    /**
     * A proposed ISR.
     *
     * @param leaderEpoch the leader's epoch
     * @param partitionEpoch the latest that the leader knows
     * @param isr includes the leader
     * @param brokerEpochs the broker epochs from the members' fetch requests, where known: after a restart
     *     the same broker may have fewer records (KIP-903)
     */
    record IsrProposal(int leaderEpoch, int partitionEpoch, List<Integer> isr, Map<Integer, Long> brokerEpochs) {

        public IsrProposal {
            isr = List.copyOf(isr);
            brokerEpochs = Map.copyOf(brokerEpochs);
        }
    }

    /**
     * The controller's answer.
     *
     * @param error NONE if the state below is in force; otherwise the state has no meaning
     */
    record IsrResult(ErrorCode error, int leader, int leaderEpoch, List<Integer> isr, int partitionEpoch) {

        public IsrResult {
            isr = List.copyOf(isr);
        }

        /** The answer to a proposal that changed nothing. */
        public static IsrResult refused(ErrorCode error) {
            return new IsrResult(error, -1, -1, List.of(), -1);
        }
    }
}
