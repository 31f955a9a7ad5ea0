package io.moldau.controller.policy;

import io.moldau.controller.cluster.ClusterChange.PartitionsSet;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Collects new leaders of single partitions into one decision. */
final class LeaderChanges {

    private final Decision.Builder builder = new Decision.Builder();
    private final Map<String, List<PartitionImage>> changed = new LinkedHashMap<>();

    /** The next state of a partition that has one; empty if it stays as it is. */
    interface Rule {
        Optional<LeaderAndIsr> next(TopicPartition key, PartitionImage partition, LeaderAndIsr now);
    }

    /** Applies a rule to those of the partitions that exist and have a state. The answer holds the changed ones. */
    static Decision<List<TopicPartition>> decide(ClusterImage image, Collection<TopicPartition> keys, Rule rule) {
        LeaderChanges changes = new LeaderChanges();
        List<TopicPartition> changedKeys = new ArrayList<>();
        for (TopicPartition key : keys) {
            PartitionImage partition = Reassignment.find(image, key);
            if (partition != null && partition.leadership() != null) {
                rule.next(key, partition, partition.leadership()).ifPresent(next -> {
                    changes.add(key, partition, next);
                    changedKeys.add(key);
                });
            }
        }
        return changes.answer(changedKeys);
    }

    void add(TopicPartition key, PartitionImage partition, LeaderAndIsr next) {
        builder.write(PartitionWrites.update(key.topic(), key.partition(), next));
        changed.computeIfAbsent(key.topic(), topic -> new ArrayList<>()).add(partition.with(next));
    }

    <R> Decision<R> answer(R answer) {
        changed.forEach((topic, partitions) -> builder.change(new PartitionsSet(topic, partitions, false)));
        return builder.answer(answer);
    }
}
