package io.moldau.broker.group;

import io.moldau.broker.group.record.CommittedOffset;
import io.moldau.protocol.api.TopicPartition;

/** The offset that a group has committed for a partition, which may not be replicated yet. */
public record GroupOffset(String group, TopicPartition partition, CommittedOffset committed) {}
