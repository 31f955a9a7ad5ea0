package io.moldau.controller.policy;

import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/**
 * Elects preferred leaders because an operator requests it, or because leaders are spread unevenly.
 */
public final class ElectLeaders {

    private final ClusterImage image;
    private final LeaderChanges changes = new LeaderChanges();

    private ElectLeaders(ClusterImage image) {
        this.image = image;
    }

    /** A result holds the new leader; the order is that of {@code partitions}, each once. */
    public static Decision<Map<TopicPartition, Result<Integer>>> decide(
            ClusterImage image, List<TopicPartition> partitions) {
        ElectLeaders election = new ElectLeaders(image);
        Map<TopicPartition, Result<Integer>> results = new LinkedHashMap<>();
        for (TopicPartition key : new LinkedHashSet<>(partitions)) {
            results.put(key, election.elect(key));
        }
        return election.changes.answer(results);
    }

    private Result<Integer> elect(TopicPartition key) {
        PartitionImage partition = Reassignment.find(image, key);
        if (image.deleting().contains(key.topic())) {
            return Result.rejected(ErrorCode.INVALID_TOPIC_EXCEPTION, "the topic is being deleted");
        } else if (partition == null) {
            return Result.rejected(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no such partition");
        }
        LeaderAndIsr now = partition.leadership();
        if (now == null) {
            return Result.rejected(ErrorCode.LEADER_NOT_AVAILABLE, "the partition never had a leader");
        } else if (now.leader() == partition.preferredLeader()) {
            return Result.rejected(ErrorCode.ELECTION_NOT_NEEDED, "broker " + now.leader() + " leads already");
        }
        int preferred = partition.preferredLeader();
        if (!now.isr().contains(preferred)
                || !image.canLead(key.topic(), key.partition()).test(preferred)) {
            return Result.rejected(
                    ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE, "broker " + preferred + " is not alive and in sync");
        }
        changes.add(key, partition, now.next(preferred, now.isr(), image.controllerEpoch()));
        return Result.of(preferred);
    }
}
