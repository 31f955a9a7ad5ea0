package io.moldau.controller.policy;

import io.moldau.controller.cluster.ClusterChange.PartitionsSet;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects new leaders of single partitions into one decision. */
final class LeaderChanges {

    private final Decision.Builder builder = new Decision.Builder();
    private final Map<String, List<PartitionImage>> changed = new LinkedHashMap<>();

    void add(TopicPartition key, PartitionImage partition, LeaderAndIsr next) {
        builder.write(PartitionWrites.update(key.topic(), key.partition(), next));
        changed.computeIfAbsent(key.topic(), topic -> new ArrayList<>()).add(partition.with(next));
    }

    <R> Decision<R> answer(R answer) {
        changed.forEach((topic, partitions) -> builder.change(new PartitionsSet(topic, partitions, false)));
        return builder.answer(answer);
    }
}
