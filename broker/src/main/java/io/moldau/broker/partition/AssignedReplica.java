package io.moldau.broker.partition;

import io.moldau.broker.log.store.Disposal;
import io.moldau.broker.log.store.ReplicaStatus;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import org.jspecify.annotations.Nullable;

/** One replica of this broker, as LeaderAndIsr describes it. */
record AssignedReplica(TopicPartition partition, Uuid topicId, ReplicaStatus replica, PartitionState state) {

    /**
     * What becomes of a log of this name with another topic id; null if it must stay in place. Such a log usually
     * belongs to an earlier topic that was deleted without this broker, but ids may also differ by mistake
     * (KAFKA-12835). So only a new replica, which cannot lose records, deletes it. The controller calls a replica new
     * only once, and the broker may miss that: a follower outside the ISR keeps the files and copies the leader's log.
     */
    @Nullable
    Disposal disposalOfOtherTopic() {
        if (replica == ReplicaStatus.NEW) {
            return Disposal.DELETE;
        }
        return replica == ReplicaStatus.BEHIND && state.leader() >= 0 ? Disposal.KEEP_AS_STRAY : null;
    }
}
