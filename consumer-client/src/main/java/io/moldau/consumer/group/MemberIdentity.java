package io.moldau.consumer.group;

import io.moldau.consumer.assignor.OwnedPartitions;
import io.moldau.protocol.api.ConsumerGroupMetadata;
import org.jspecify.annotations.Nullable;

/**
 * How the coordinator knows this member.
 *
 * @param generation of the group at the last rebalance, or the epoch of the member; −1 without a membership
 * @param memberId empty until the coordinator has assigned one
 * @param protocol name of the assignor that the coordinator chose; null unless this is a classic member
 */
record MemberIdentity(
        int generation, String memberId, @Nullable String protocol) {

    /** Unknown to the coordinator. */
    static final MemberIdentity NONE = new MemberIdentity(OwnedPartitions.NO_GENERATION, "", null);

    boolean isMember() {
        return generation != OwnedPartitions.NO_GENERATION;
    }

    /** For log lines. */
    String name() {
        return memberId.isEmpty() ? "this member" : memberId;
    }

    /** The identity that a transactional producer sends with the group's offsets. */
    ConsumerGroupMetadata in(String groupId, @Nullable String instanceId) {
        return isMember()
                ? new ConsumerGroupMetadata(groupId, generation, memberId, instanceId)
                : ConsumerGroupMetadata.ofGroup(groupId);
    }

    /** A member id without a generation. */
    static MemberIdentity named(String memberId) {
        return new MemberIdentity(OwnedPartitions.NO_GENERATION, memberId, null);
    }
}
