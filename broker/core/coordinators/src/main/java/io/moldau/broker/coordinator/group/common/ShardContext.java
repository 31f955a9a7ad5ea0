package io.moldau.broker.coordinator.group.common;

import io.moldau.broker.coordinator.Journal;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.StoredGroups;
import io.moldau.config.GroupConfig;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.random.RandomGenerator;

/**
 * What all parts of a shard share while this broker leads its partition.
 *
 * @param partition of {@code __consumer_offsets}
 * @param stored the state of the log, which only the journal changes
 * @param metrics of all groups on this broker
 * @param loop the partition's loop, on which the whole shard runs
 */
public record ShardContext(
        TopicPartition partition,
        StoredGroups stored,
        Journal<GroupRecord> journal,
        Loop loop,
        Clock clock,
        RandomGenerator random,
        GroupConfig config,
        Counters<GroupMetric> metrics) {

    /** Monotonic time, for deadlines. */
    public long nowMs() {
        return clock.monotonicMs();
    }
}
