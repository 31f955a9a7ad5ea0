package io.moldau.broker.partition;

import io.moldau.broker.log.store.ReplicaStatus;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;

/** One replica of this broker, as LeaderAndIsr describes it. */
record AssignedReplica(TopicPartition partition, Uuid topicId, ReplicaStatus replica, PartitionState state) {

    /**
     * Whether an empty log may take the place of another topic's. Ids may also differ by mistake (KAFKA-12835), so a
     * replica that may be asked to lead keeps its log in place, and takes no role. The controller calls a replica new
     * only once, and the broker may miss that: a follower outside the ISR copies the leader's log.
     */
    boolean mayReplaceOtherTopic() {
        return replica == ReplicaStatus.NEW || replica == ReplicaStatus.BEHIND;
    }
}
