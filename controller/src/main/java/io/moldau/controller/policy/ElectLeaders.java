package io.moldau.controller.policy;

import io.moldau.controller.cluster.ClusterChange.PartitionsSet;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides on an election that an operator requests, or the controller itself because leaders are spread unevenly.
 */
public final class ElectLeaders {

    private final ClusterImage image;
    private final ElectionType type;
    private final Map<String, List<PartitionImage>> changed = new LinkedHashMap<>();
    private final Decision.Builder builder = new Decision.Builder();

    private ElectLeaders(ClusterImage image, ElectionType type) {
        this.image = image;
        this.type = type;
    }

    /** A result holds the new leader; the order is that of {@code partitions}, each once. */
    public static Decision<Map<TopicPartition, Result<Integer>>> decide(
            ClusterImage image, ElectionType type, List<TopicPartition> partitions) {
        ElectLeaders election = new ElectLeaders(image, type);
        Map<TopicPartition, Result<Integer>> results = new LinkedHashMap<>();
        for (TopicPartition key : new LinkedHashSet<>(partitions)) {
            results.put(key, election.elect(key));
        }
        election.changed.forEach((topic, changed) -> election.builder.change(new PartitionsSet(topic, changed, false)));
        return election.builder.answer(results);
    }

    private Result<Integer> elect(TopicPartition key) {
        PartitionImage partition = Reassignment.find(image, key);
        if (partition == null) {
            return Result.rejected(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no such partition");
        }
        LeaderAndIsr now = partition.leadership();
        if (now == null) {
            return Result.rejected(ErrorCode.LEADER_NOT_AVAILABLE, "the partition never had a leader");
        } else if (!isNeeded(key, partition, now)) {
            return Result.rejected(ErrorCode.ELECTION_NOT_NEEDED, "broker " + now.leader() + " leads already");
        }
        Optional<LeaderAndIsr> next =
                type == ElectionType.PREFERRED ? preferred(key, partition, now) : unclean(key, partition);
        if (next.isEmpty()) {
            return type == ElectionType.PREFERRED
                    ? Result.rejected(
                            ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE,
                            "broker " + partition.preferredLeader() + " is not alive and in sync")
                    : Result.rejected(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE, "none of the replicas is alive");
        }
        builder.write(PartitionWrites.update(key.topic(), key.partition(), next.get()));
        changed.computeIfAbsent(key.topic(), name -> new ArrayList<>()).add(partition.with(next.get()));
        return Result.of(next.get().leader());
    }

    private boolean isNeeded(TopicPartition key, PartitionImage partition, LeaderAndIsr now) {
        return type == ElectionType.PREFERRED
                ? now.leader() != partition.preferredLeader()
                : !now.hasLeader()
                        || !image.canServe(key.topic(), key.partition()).test(now.leader());
    }

    private Optional<LeaderAndIsr> preferred(TopicPartition key, PartitionImage partition, LeaderAndIsr now) {
        int preferred = partition.preferredLeader();
        return now.isr().contains(preferred)
                        && image.canLead(key.topic(), key.partition()).test(preferred)
                ? Optional.of(now.next(preferred, now.isr(), image.controllerEpoch()))
                : Optional.empty();
    }

    private Optional<LeaderAndIsr> unclean(TopicPartition key, PartitionImage partition) {
        return LeaderElection.reelect(
                        partition,
                        image.canServe(key.topic(), key.partition()),
                        image.canLead(key.topic(), key.partition()),
                        true,
                        image.controllerEpoch())
                .filter(LeaderAndIsr::hasLeader);
    }
}
