package io.moldau.broker.api.share;

import io.moldau.broker.coordinator.sharestate.SharePartitionKey;

/** The sender of a request, and the key of its session. Comparable for the same reason as {@link TopicIdPartition}. */
record ShareMember(String group, String id) implements Comparable<ShareMember> {
    SharePartitionKey keyOf(TopicIdPartition partition) {
        return new SharePartitionKey(group, partition.topicId(), partition.partition());
    }

    @Override
    public int compareTo(ShareMember other) {
        int byGroup = group.compareTo(other.group);
        return byGroup != 0 ? byGroup : id.compareTo(other.id);
    }
}
