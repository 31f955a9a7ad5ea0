package io.moldau.broker.coordinator.group;

import io.moldau.protocol.message.DescribeGroupsResponse.DescribedGroup;

/** A group at one moment, which may include records that are not replicated yet. */
public record GroupStatus(DescribedGroup description, int generation) {}
