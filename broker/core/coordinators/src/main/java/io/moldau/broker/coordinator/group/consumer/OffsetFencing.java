package io.moldau.broker.coordinator.group.consumer;

import io.moldau.broker.coordinator.group.record.MemberAssignment;
import io.moldau.broker.coordinator.group.record.PartitionId;
import io.moldau.broker.coordinator.group.record.StoredConsumerGroup;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue;
import io.moldau.protocol.message.OffsetCommitRequest;
import org.jspecify.annotations.Nullable;

/** Decides who may commit and fetch the offsets of a group of the consumer protocol. Stateless. */
final class OffsetFencing {
    /** The first version of OffsetCommit whose clients know STALE_MEMBER_EPOCH. */
    static final int MEMBER_EPOCH_SINCE = 9;

    /** The first version of TxnOffsetCommit whose clients know it, and GROUP_ID_NOT_FOUND (KIP-1319). */
    static final int MEMBER_EPOCH_IN_TRANSACTION_SINCE = 6;

    private OffsetFencing() {}

    /**
     * A member may commit with an older epoch for the partitions that it has held since then (KIP-1251): its epoch can
     * rise at any moment, and a refusal would abort a transaction.
     */
    static ErrorCode ofCommit(
            StoredConsumerGroup group,
            MetadataImage image,
            OffsetCommitRequest request,
            int version,
            boolean inTransaction) {
        int epoch = request.generationIdOrMemberEpoch();
        if (inTransaction && epoch == -1 && request.memberId().isEmpty() && request.groupInstanceId() == null) {
            return ErrorCode.NONE;
        }
        ConsumerGroupMemberMetadataValue member = group.member(request.memberId());
        if (member == null) {
            return ErrorCode.UNKNOWN_MEMBER_ID;
        }
        boolean isClassic = member.classicMemberMetadata() != null;
        if (!inTransaction && !isClassic && version < MEMBER_EPOCH_SINCE) {
            return ErrorCode.UNSUPPORTED_VERSION;
        }
        MemberAssignment held = group.assignment(request.memberId());
        if (epoch == held.epoch() || (epoch < held.epoch() && hasHeldAll(held, epoch, request, image))) {
            return ErrorCode.NONE;
        }
        return isClassic || (inTransaction && version < MEMBER_EPOCH_IN_TRANSACTION_SINCE)
                ? ErrorCode.ILLEGAL_GENERATION
                : ErrorCode.STALE_MEMBER_EPOCH;
    }

    private static boolean hasHeldAll(
            MemberAssignment held, int epoch, OffsetCommitRequest request, MetadataImage image) {
        for (OffsetCommitRequest.OffsetCommitRequestTopic topic : request.topics()) {
            TopicMetadata known = image.topic(topic.name());
            for (OffsetCommitRequest.OffsetCommitRequestPartition partition : topic.partitions()) {
                Integer since =
                        known == null ? null : held.heldSince(new PartitionId(known.id(), partition.partitionIndex()));
                if (since == null || since > epoch) {
                    return false;
                }
            }
        }
        return true;
    }

    /** An administrator names no member. */
    static ErrorCode ofFetch(StoredConsumerGroup group, @Nullable String memberId, int epoch) {
        if (memberId == null && epoch < 0) {
            return ErrorCode.NONE;
        }
        ConsumerGroupMemberMetadataValue member = memberId == null ? null : group.member(memberId);
        if (memberId == null || member == null) {
            return ErrorCode.UNKNOWN_MEMBER_ID;
        } else if (epoch == group.assignment(memberId).epoch()) {
            return ErrorCode.NONE;
        }
        return member.classicMemberMetadata() == null ? ErrorCode.STALE_MEMBER_EPOCH : ErrorCode.ILLEGAL_GENERATION;
    }
}
