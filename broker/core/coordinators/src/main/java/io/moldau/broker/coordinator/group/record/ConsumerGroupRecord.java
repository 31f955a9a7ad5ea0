package io.moldau.broker.coordinator.group.record;

import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue;
import io.moldau.protocol.message.ConsumerGroupMetadataValue;
import io.moldau.protocol.message.ConsumerGroupRegularExpressionValue;
import io.moldau.protocol.message.ConsumerGroupTargetAssignmentMetadataValue;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** A record of a group of the consumer protocol (KIP-848). One without a value is a tombstone. */
public sealed interface ConsumerGroupRecord extends GroupRecord {
    /** The group's epoch, which grows when members, subscriptions or topics change. */
    record Epoch(String group, @Nullable ConsumerGroupMetadataValue value) implements ConsumerGroupRecord {}

    /** A member, with what it subscribes to; the names of the topics are sorted. */
    record Subscription(
            String group, String member, @Nullable ConsumerGroupMemberMetadataValue value)
            implements ConsumerGroupRecord {}

    /** The group's epoch for which the targets are computed. */
    record TargetEpoch(String group, @Nullable ConsumerGroupTargetAssignmentMetadataValue value)
            implements ConsumerGroupRecord {}

    /** The partitions that a member is to have. */
    record Target(String group, String member, @Nullable SortedSet<PartitionId> value) implements ConsumerGroupRecord {}

    /** The partitions that a member has. */
    record Assignment(String group, String member, @Nullable MemberAssignment value) implements ConsumerGroupRecord {}

    /** The topics that match a pattern, sorted. */
    record Matches(String group, String pattern, @Nullable ConsumerGroupRegularExpressionValue value)
            implements ConsumerGroupRecord {}
}
