package io.moldau.broker.api.share;

import io.moldau.protocol.wire.Uuid;

/** A partition as a request names it. Comparable, so that a hash table stays fast when a client chooses equal hashes. */
record TopicIdPartition(Uuid topicId, int partition) implements Comparable<TopicIdPartition> {
    @Override
    public int compareTo(TopicIdPartition other) {
        int byTopic = topicId.compareTo(other.topicId);
        return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
    }
}
