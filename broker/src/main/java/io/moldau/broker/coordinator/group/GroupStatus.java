package io.moldau.broker.coordinator.group;

import io.moldau.protocol.message.ConsumerGroupDescribeResponse;
import io.moldau.protocol.message.DescribeGroupsResponse.DescribedGroup;
import io.moldau.protocol.message.ShareGroupDescribeResponse;
import org.jspecify.annotations.Nullable;

/**
 * A group at one moment, which may include records that are not replicated yet.
 *
 * @param description has members only for a classic group
 * @param generation or the epoch of a group of another type
 * @param consumer null unless it is a group of the consumer protocol
 * @param share null unless it is a share group
 */
public record GroupStatus(
        DescribedGroup description,
        int generation,
        ConsumerGroupDescribeResponse.@Nullable DescribedGroup consumer,
        ShareGroupDescribeResponse.@Nullable DescribedGroup share) {}
