package io.moldau.broker.coordinator.group.assignor;

import io.moldau.broker.coordinator.group.record.PartitionId;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A member as an assignor sees it.
 *
 * @param topics the names that it subscribes to, each once; they need not exist
 * @param rack null for a member to which every replica is as near as any other
 * @param dueInMs how soon it will hear of a change
 * @param partitions those that it consumes now; no other candidate has one of them
 */
public record Candidate(
        String id, List<String> topics, @Nullable String rack, long dueInMs, Collection<PartitionId> partitions) {}
