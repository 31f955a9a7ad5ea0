package io.moldau.report;

import io.moldau.admin.ElectionPlan;
import io.moldau.admin.PartitionAdmin;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * A controller in memory, which moves one partition each time, or every few times, it is asked for the reassignments.
 */
public final class FakePartitions implements PartitionAdmin {

    /** What it was asked to do, in order. */
    public final List<String> calls = new ArrayList<>();

    /** How many times it is asked before it has moved one. */
    public int asksPerMove = 1;

    /** Brokers that refuse to lead. */
    public final Set<Integer> notElected = new TreeSet<>();

    /** What an unclean election would do; with none, the controller does not know the question. */
    public final Map<TopicPartition, ElectionPlan> plans = new TreeMap<>();

    private final Map<String, TopicDescription> topics;
    private final Map<TopicPartition, List<Integer>> moving = new TreeMap<>();
    private int asks;

    FakePartitions(Map<String, TopicDescription> topics) {
        this.topics = topics;
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Reassignment>> reassignments() {
        Map<TopicPartition, Reassignment> listed = new TreeMap<>();
        moving.forEach((partition, target) -> {
            List<Integer> present = find(partition).replicas();
            Set<Integer> all = new LinkedHashSet<>(target);
            all.addAll(present);
            listed.put(
                    partition,
                    new Reassignment(
                            List.copyOf(all),
                            target.stream().filter(id -> !present.contains(id)).toList(),
                            present.stream().filter(id -> !target.contains(id)).toList()));
        });
        moving.keySet().stream()
                .findFirst()
                .filter(any -> ++asks % asksPerMove == 0)
                .ifPresent(first -> {
                    List<Integer> target = moving.getOrDefault(first, List.of());
                    int leader = find(first).leader();
                    replace(first, target, target.contains(leader) ? leader : target.get(0));
                    moving.remove(first);
                });
        return CompletableFuture.completedFuture(listed);
    }

    @Override
    public CompletableFuture<Map<TopicPartition, ApiException>> reassign(Map<TopicPartition, List<Integer>> targets) {
        Map<TopicPartition, ApiException> refused = new TreeMap<>();
        new TreeMap<>(targets).forEach((partition, target) -> {
            calls.add("reassign " + partition + " to " + target);
            if (target.contains(99)) {
                refused.put(partition, new ApiException(ErrorCode.INVALID_REPLICA_ASSIGNMENT, "no broker 99"));
            } else {
                moving.put(partition, target);
            }
        });
        return CompletableFuture.completedFuture(refused);
    }

    @Override
    public CompletableFuture<Map<TopicPartition, ApiException>> cancel(Collection<TopicPartition> partitions) {
        partitions.forEach(partition -> calls.add("cancel " + partition));
        moving.keySet().removeAll(partitions);
        return CompletableFuture.completedFuture(Map.of());
    }

    @Override
    public CompletableFuture<Map<TopicPartition, ApiException>> elect(
            Collection<TopicPartition> partitions, boolean unclean) {
        Map<TopicPartition, ApiException> refused = new HashMap<>();
        for (TopicPartition partition : partitions) {
            calls.add("elect " + partition + (unclean ? " unclean" : ""));
            PartitionDescription present = find(partition);
            int preferred = present.replicas().get(0);
            if (present.leader() == preferred) {
                refused.put(partition, new ApiException(ErrorCode.ELECTION_NOT_NEEDED));
            } else if (notElected.contains(preferred)) {
                refused.put(partition, new ApiException(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE));
            } else {
                replace(partition, present.replicas(), preferred);
            }
        }
        return CompletableFuture.completedFuture(refused);
    }

    @Override
    public CompletableFuture<Map<TopicPartition, ElectionPlan>> planUncleanElection(
            Collection<TopicPartition> partitions) {
        return plans.isEmpty()
                ? PartitionAdmin.super.planUncleanElection(partitions)
                : CompletableFuture.completedFuture(plans);
    }

    private PartitionDescription find(TopicPartition partition) {
        TopicDescription topic = topics.get(partition.topic());
        if (topic == null) {
            throw new ApiException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
        return topic.partitions().get(partition.partition());
    }

    private void replace(TopicPartition partition, List<Integer> replicas, int leader) {
        topics.computeIfPresent(partition.topic(), (name, topic) -> {
            List<PartitionDescription> partitions = new ArrayList<>(topic.partitions());
            partitions.set(
                    partition.partition(),
                    new PartitionDescription(partition.partition(), leader, 8, replicas, replicas));
            return new TopicDescription(name, topic.id(), topic.internal(), partitions);
        });
    }
}
