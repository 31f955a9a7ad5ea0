package io.moldau.controller.active;

import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.policy.Reassignment;
import io.moldau.controller.policy.ReplicationFactorIncrease;
import io.moldau.controller.policy.Result;
import io.moldau.protocol.api.TopicPartition;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Completes each running reassignment as soon as its target replicas are in sync. Lives on the controller's loop. */
final class Reassignments {

    private static final Logger LOG = LoggerFactory.getLogger(Reassignments.class);

    private final Decisions decisions;
    private final Set<TopicPartition> running = new LinkedHashSet<>();
    private final Set<TopicPartition> completing = new HashSet<>();
    private final RollCalls rollCalls;

    Reassignments(Decisions decisions, RollCalls rollCalls) {
        this.decisions = decisions;
        this.rollCalls = rollCalls;
    }

    /** Runs {@code decision} when no target removes a replica in favour of brokers that may all be dead. */
    void whenSafe(Map<TopicPartition, Optional<List<Integer>>> targets, Runnable decision) {
        rollCalls.await(image -> Reassignment.keepers(image, targets), decision);
    }

    /** Serves {@link Controller#reassign}. */
    void request(
            Map<TopicPartition, Optional<List<Integer>>> targets,
            Consumer<Optional<Map<TopicPartition, Result<Boolean>>>> callback) {
        whenSafe(
                targets,
                () -> decisions.request(
                        ControllerEvent.PARTITION_REASSIGNMENT,
                        "reassignment of " + targets.size() + " partitions",
                        image -> Reassignment.request(image, targets),
                        answer -> {
                            answer.ifPresent(results -> track(targets.keySet()));
                            callback.accept(answer);
                        }));
    }

    /** Continues the reassignments that earlier controllers began. */
    void resume() {
        decisions.submit(
                ControllerEvent.PARTITION_REASSIGNMENT,
                "resume reassignments",
                Reassignment::resume,
                done -> done.filter(partitions -> !partitions.isEmpty()).ifPresent(partitions -> {
                    LOG.info("continues the reassignment of {}", partitions);
                    track(partitions);
                }));
    }

    /** Adds replicas to partitions that have too few because they were created while few brokers were live. */
    void grow(Map<String, Integer> replicationFactors) {
        if (ReplicationFactorIncrease.targets(decisions.image(), replicationFactors)
                .isEmpty()) {
            return;
        }
        decisions.submit(
                ControllerEvent.PARTITION_REASSIGNMENT,
                "more replicas for " + replicationFactors.keySet(),
                image -> Reassignment.request(image, ReplicationFactorIncrease.targets(image, replicationFactors)),
                begun -> begun.ifPresent(partitions -> {
                    LOG.info("more brokers are live: adds replicas to {}", partitions.keySet());
                    track(partitions.keySet());
                }));
    }

    /** Tracks partitions for which a reassignment may have begun. */
    void track(Collection<TopicPartition> partitions) {
        running.addAll(partitions);
        advance(decisions.image());
    }

    /** Completes the reassignments whose target replicas are in sync. */
    void advance(ClusterImage image) {
        running.removeIf(key -> !Reassignment.isRunning(image, key));
        List<TopicPartition> complete = running.stream()
                .filter(key -> !completing.contains(key) && Reassignment.isComplete(image, key))
                .toList();
        if (!complete.isEmpty()) {
            completing.addAll(complete);
            rollCalls.await(now -> Reassignment.keepers(now, targets(now, complete)), () -> complete(complete));
        }
    }

    private static Map<TopicPartition, Optional<List<Integer>>> targets(ClusterImage image, List<TopicPartition> keys) {
        Map<TopicPartition, Optional<List<Integer>>> targets = new LinkedHashMap<>();
        Reassignment.list(image, keys).answer().forEach((key, now) -> targets.put(key, Optional.of(now.target())));
        return targets;
    }

    private void complete(List<TopicPartition> partitions) {
        decisions.submit(
                ControllerEvent.PARTITION_REASSIGNMENT,
                "complete the reassignment of " + partitions.size() + " partitions",
                now -> Reassignment.complete(now, partitions),
                done -> {
                    partitions.forEach(completing::remove);
                    done.ifPresent(stored -> LOG.info("reassigned {}", partitions));
                });
    }
}
