package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.common.GroupKind;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse;
import io.moldau.protocol.message.DescribeGroupsResponse.DescribedGroup;
import io.moldau.protocol.message.ShareGroupDescribeResponse;
import org.jspecify.annotations.Nullable;

/**
 * A group at one moment, which may include records that are not replicated yet.
 *
 * @param description has members only for a classic group
 * @param generation or the epoch of a group of another type
 * @param details what the group's kind {@linkplain GroupKind#describe describes}
 */
public record GroupStatus(
        DescribedGroup description,
        int generation,
        @Nullable Object details) {

    /** Null unless it is a group of the consumer protocol. */
    public ConsumerGroupDescribeResponse.@Nullable DescribedGroup consumer() {
        return details instanceof ConsumerGroupDescribeResponse.DescribedGroup group ? group : null;
    }

    /** Null unless it is a share group. */
    public ShareGroupDescribeResponse.@Nullable DescribedGroup share() {
        return details instanceof ShareGroupDescribeResponse.DescribedGroup group ? group : null;
    }
}
