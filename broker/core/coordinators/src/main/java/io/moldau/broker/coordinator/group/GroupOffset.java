package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.record.CommittedOffset;
import io.moldau.protocol.api.TopicPartition;

/** The offset that a group has committed for a partition, which may not be replicated yet. */
public record GroupOffset(String group, TopicPartition partition, CommittedOffset committed) {}
