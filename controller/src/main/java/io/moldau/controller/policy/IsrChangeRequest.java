package io.moldau.controller.policy;

import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Map;

/**
 * The ISR that a leader proposes for its partition (KIP-497).
 *
 * @param topicName empty unless the leader names the topic in place of its id, as Kafka does before 3.3
 * @param leaderEpoch of the sender
 * @param partitionEpoch the latest that the sender knows
 * @param isr including the leader itself
 * @param brokerEpochs of those members whose registration the sender knows (KIP-903)
 * @param recoveryState the number of a {@link io.moldau.controller.cluster.LeaderRecoveryState}, unchecked
 */
public record IsrChangeRequest(
        String topicName,
        Uuid topicId,
        int partition,
        int leaderEpoch,
        int partitionEpoch,
        List<Integer> isr,
        Map<Integer, Long> brokerEpochs,
        int recoveryState) {

    public IsrChangeRequest {
        isr = List.copyOf(isr);
        brokerEpochs = Map.copyOf(brokerEpochs);
    }

    boolean isByName() {
        return !topicName.isEmpty();
    }
}
