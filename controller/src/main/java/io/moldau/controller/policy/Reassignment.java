package io.moldau.controller.policy;

import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.ClusterChange.AssignmentStored;
import io.moldau.controller.cluster.ClusterChange.PartitionsSet;
import io.moldau.controller.cluster.ClusterChange.ReplicasRemoved;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.TopicNode;
import io.moldau.controller.store.TransactionSize;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides on partitions that move to other brokers (KIP-455). The new replicas are added to the old ones; once all
 * target replicas are in sync, the others are removed and delete their logs. Every step raises the leader epoch,
 * because the leader learns its followers only from LeaderAndIsr with a newer epoch.
 */
public final class Reassignment {

    private final ClusterImage image;
    private final Decision.Builder builder = new Decision.Builder();
    private final Map<String, List<PartitionImage>> moved = new LinkedHashMap<>();
    private final List<ReplicasRemoved> removed = new ArrayList<>();

    private Reassignment(ClusterImage image) {
        this.image = image;
    }

    /**
     * Begins, redirects or cancels reassignments. A result holds whether something changed.
     *
     * @param targets the replicas that each partition will have, the preferred leader first; empty to cancel
     */
    public static Decision<Map<TopicPartition, Result<Boolean>>> request(
            ClusterImage image, Map<TopicPartition, Optional<List<Integer>>> targets) {
        return request(image, targets, true);
    }

    /** The same; unless {@code mayResize}, a target has to be as large as the partition's present target. */
    public static Decision<Map<TopicPartition, Result<Boolean>>> request(
            ClusterImage image, Map<TopicPartition, Optional<List<Integer>>> targets, boolean mayResize) {
        return request(image, targets, image::isLive, mayResize);
    }

    /** The same for the order of a tool in the store, which may name a broker that is down, and then waits for it. */
    public static Decision<Map<TopicPartition, Result<Boolean>>> adopt(
            ClusterImage image, Map<TopicPartition, Optional<List<Integer>>> targets) {
        return request(image, targets, id -> id >= 0, true);
    }

    private static Decision<Map<TopicPartition, Result<Boolean>>> request(
            ClusterImage image,
            Map<TopicPartition, Optional<List<Integer>>> targets,
            IntPredicate mayJoin,
            boolean mayResize) {
        Reassignment reassignment = new Reassignment(image);
        Map<TopicPartition, Result<Boolean>> results = new LinkedHashMap<>();
        targets.forEach((key, target) -> results.put(key, reassignment.request(key, target, mayJoin, mayResize)));
        List.copyOf(reassignment.moved.keySet()).forEach(topic -> reassignment.refuseIfTooLarge(topic, results));
        reassignment.storeAssignments();
        reassignment.storeLeaderships();
        return reassignment.decide(results);
    }

    /** The assignments of those of the partitions that are being reassigned. */
    public static Decision<Map<TopicPartition, Assignment>> list(ClusterImage image, List<TopicPartition> partitions) {
        Map<TopicPartition, Assignment> running = new LinkedHashMap<>();
        for (TopicPartition key : partitions) {
            PartitionImage partition = find(image, key);
            if (partition != null && !partition.assignment().isSettled()) {
                running.put(key, partition.assignment());
            }
        }
        return Decision.none(running);
    }

    /** Completes the reassignments whose target replicas are all in sync. */
    public static Decision<Boolean> complete(ClusterImage image, Collection<TopicPartition> running) {
        Reassignment reassignment = new Reassignment(image);
        running.stream().filter(key -> isComplete(image, key)).forEach(reassignment::complete);
        return reassignment.finish(true);
    }

    /**
     * Continues the reassignments of earlier controllers: sends LeaderAndIsr, since the controller that began them may
     * have died before it did. The answer holds all of them.
     */
    public static Decision<List<TopicPartition>> resume(ClusterImage image) {
        Reassignment reassignment = new Reassignment(image);
        List<TopicPartition> running = image.allPartitions().stream()
                .filter(key -> isRunning(image, key))
                .toList();
        for (TopicPartition key : running) {
            PartitionImage partition = Objects.requireNonNull(find(image, key));
            reassignment.move(key, partition, partition.assignment());
        }
        return reassignment.finish(running);
    }

    /**
     * For each partition that would lose a replica at once, the live in-sync replicas that remain. One of them has to
     * answer first: if all have just lost power, the replica that goes may have the last copy of acknowledged records.
     *
     * @param targets as for {@link #request}
     */
    public static Set<List<Integer>> keepers(ClusterImage image, Map<TopicPartition, Optional<List<Integer>>> targets) {
        Set<List<Integer>> keepers = new LinkedHashSet<>();
        targets.forEach((key, target) -> {
            PartitionImage partition = find(image, key);
            if (partition != null && partition.leadership() != null) {
                Assignment now = partition.assignment();
                List<Integer> remaining = step(image, partition, now.towards(target.orElseGet(now::origin)))
                        .replicas();
                if (!remaining.containsAll(now.replicas())) {
                    keepers.add(partition.leadership().isr().stream()
                            .filter(id -> remaining.contains(id) && image.isLive(id))
                            .toList());
                }
            }
        });
        keepers.remove(List.<Integer>of());
        return keepers;
    }

    /** Whether replicas of the partition are being added or removed. */
    public static boolean isRunning(ClusterImage image, TopicPartition key) {
        PartitionImage partition = find(image, key);
        return partition != null && !partition.assignment().isSettled();
    }

    /** Whether a reassignment runs whose target replicas are all in sync, and not all dead. */
    public static boolean isComplete(ClusterImage image, TopicPartition key) {
        PartitionImage partition = find(image, key);
        return partition != null
                && !partition.assignment().isSettled()
                && step(image, partition, partition.assignment()).isSettled();
    }

    /** The assignment to store on the way to {@code wanted}: its target alone if that is in sync. */
    private static Assignment step(ClusterImage image, PartitionImage partition, Assignment wanted) {
        List<Integer> target = wanted.target();
        boolean inSync = partition.leadership() != null
                && partition.leadership().isr().containsAll(target)
                && target.stream().anyMatch(image::isLive);
        return inSync ? Assignment.of(target) : wanted;
    }

    /** The partition, or null if it does not exist or its topic is being deleted. */
    public static @Nullable PartitionImage find(ClusterImage image, TopicPartition key) {
        TopicImage topic = image.topic(key.topic());
        return topic == null || image.deleting().contains(key.topic()) ? null : topic.partition(key.partition());
    }

    private Result<Boolean> request(
            TopicPartition key, Optional<List<Integer>> target, IntPredicate mayJoin, boolean mayResize) {
        PartitionImage partition = find(image, key);
        if (partition == null) {
            return Result.rejected(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no such partition");
        }
        Assignment now = partition.assignment();
        if (target.isEmpty() && now.isSettled()) {
            return Result.rejected(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, "the partition is not being reassigned");
        }
        Optional<String> problem = target.flatMap(replicas -> problemOf(image, replicas, now, mayJoin));
        if (problem.isPresent()) {
            return Result.rejected(ErrorCode.INVALID_REPLICA_ASSIGNMENT, problem.get());
        }
        int factor = now.target().size();
        if (!mayResize && target.isPresent() && target.get().size() != factor) {
            return Result.rejected(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    "the request forbids to change the replication factor from " + factor + " to "
                            + target.get().size());
        }
        Assignment next = now.towards(target.orElseGet(now::origin));
        LeaderAndIsr leadership = partition.leadership();
        if (next.equals(now)) {
            return Result.of(false);
        } else if (leadership != null && leadership.isr().stream().noneMatch(next.replicas()::contains)) {
            return Result.rejected(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT, "none of the replicas that would remain is in sync");
        }
        move(key, partition, step(image, partition, next));
        return Result.of(true);
    }

    /** A node that is beyond the limit already shows that the store has a higher one. */
    private void refuseIfTooLarge(String name, Map<TopicPartition, Result<Boolean>> results) {
        TopicImage before = Objects.requireNonNull(image.topic(name));
        List<PartitionImage> partitions = Objects.requireNonNull(moved.get(name));
        Optional<String> problem = sizeProblemOf(before.with(partitions));
        if (problem.isPresent() && sizeProblemOf(before).isEmpty()) {
            moved.remove(name);
            removed.removeIf(replicas -> replicas.topic().equals(name));
            Result<Boolean> refusal = Result.rejected(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT, problem.get() + ": move fewer partitions at a time");
            partitions.forEach(partition -> results.put(new TopicPartition(name, partition.partition()), refusal));
        }
    }

    private static Optional<String> sizeProblemOf(TopicImage topic) {
        return TransactionSize.problemOf(
                "the old and new replicas of the topic", new TopicNode(topic.id(), topic.assignments()).encode());
    }

    static Optional<String> problemOf(ClusterImage image, List<Integer> target, Assignment now) {
        return problemOf(image, target, now, image::isLive);
    }

    private static Optional<String> problemOf(
            ClusterImage image, List<Integer> target, Assignment now, IntPredicate mayJoin) {
        if (target.isEmpty()) {
            return Optional.of("a partition needs at least one replica");
        } else if (new HashSet<>(target).size() != target.size()) {
            return Optional.of("brokers " + target + " name one broker twice");
        }
        return target.stream()
                .filter(id -> !now.replicas().contains(id) && !mayJoin.test(id))
                .findFirst()
                .map(id -> "broker " + id + " is not alive; these are: "
                        + image.brokers().keySet());
    }

    private void complete(TopicPartition key) {
        PartitionImage partition = Objects.requireNonNull(find(image, key));
        move(key, partition, Assignment.of(partition.assignment().target()));
    }

    private void move(TopicPartition key, PartitionImage partition, Assignment next) {
        List<Integer> gone = partition.replicas().stream()
                .filter(id -> !next.replicas().contains(id))
                .toList();
        if (!gone.isEmpty()) {
            removed.add(new ReplicasRemoved(key.topic(), key.partition(), gone));
        }
        LeaderAndIsr leadership = partition.leadership();
        moved.computeIfAbsent(key.topic(), topic -> new ArrayList<>())
                .add(new PartitionImage(
                        key.partition(), next, leadership == null ? null : leadership(key, leadership, next)));
    }

    private LeaderAndIsr leadership(TopicPartition key, LeaderAndIsr now, Assignment next) {
        IntPredicate canLead = image.canLead(key.topic(), key.partition());
        List<Integer> isr = now.isr().stream().filter(next.replicas()::contains).toList();
        int leader = isr.contains(now.leader())
                ? now.leader()
                : next.replicas().stream()
                        .filter(id -> isr.contains(id) && canLead.test(id))
                        .findFirst()
                        .orElse(LeaderAndIsr.NO_LEADER);
        return now.next(leader, isr, image.controllerEpoch());
    }

    /**
     * Stores leaders first: if the controller dies in between, the assignment still allows the leaders that are stored.
     */
    private <R> Decision<R> finish(R answer) {
        storeLeaderships();
        storeAssignments();
        return decide(answer);
    }

    private void storeLeaderships() {
        moved.forEach((topic, partitions) -> partitions.forEach(partition -> {
            if (partition.leadership() != null) {
                builder.write(PartitionWrites.update(topic, partition.partition(), partition.leadership()));
            }
        }));
    }

    private void storeAssignments() {
        moved.forEach((name, partitions) -> {
            TopicImage before = Objects.requireNonNull(image.topic(name));
            TopicImage after = before.with(partitions);
            if (!after.assignments().equals(before.assignments())) {
                builder.write(StoreOp.set(
                                StorePaths.topic(name),
                                new TopicNode(before.id(), after.assignments()).encode(),
                                before.znodeVersion()))
                        .change(new AssignmentStored(name, before.znodeVersion() + 1));
            }
        });
    }

    private <R> Decision<R> decide(R answer) {
        moved.forEach((topic, partitions) -> builder.change(new PartitionsSet(topic, partitions, false)));
        removed.forEach(builder::change);
        return builder.answer(answer);
    }
}
