package io.moldau.controller.active;

import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.policy.Decision;
import io.moldau.controller.policy.Reassignment;
import io.moldau.controller.policy.ReplicationFactorIncrease;
import io.moldau.controller.policy.Result;
import io.moldau.protocol.api.ErrorCode;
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
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Completes each running reassignment as soon as its target replicas are in sync. Lives on the controller's loop. */
final class Reassignments {

    private static final Logger LOG = LoggerFactory.getLogger(Reassignments.class);

    private static final Result<Boolean> SUPERSEDED = Result.rejected(
            ErrorCode.REASSIGNMENT_IN_PROGRESS,
            "a later request came while no replica that would remain had answered the controller");

    private final Decisions decisions;
    private final Set<TopicPartition> running = new LinkedHashSet<>();
    private final Set<TopicPartition> completing = new HashSet<>();
    private final RollCalls rollCalls;
    private final Set<Request> waiting = new LinkedHashSet<>();

    Reassignments(Decisions decisions, RollCalls rollCalls) {
        this.decisions = decisions;
        this.rollCalls = rollCalls;
    }

    /** Serves {@link Controller#reassign}. */
    void request(
            Map<TopicPartition, Optional<List<Integer>>> targets,
            boolean mayResize,
            Consumer<Optional<Map<TopicPartition, Result<Boolean>>>> callback) {
        if (waiting.size() >= Decisions.MAX_WAITING) {
            callback.accept(Optional.empty());
        } else {
            begin(targets, false, mayResize, callback);
        }
    }

    /** Begins reassignments that a tool has written to the store. */
    void adopt(
            Map<TopicPartition, Optional<List<Integer>>> targets,
            Consumer<Optional<Map<TopicPartition, Result<Boolean>>>> callback) {
        begin(targets, true, true, callback);
    }

    private void begin(
            Map<TopicPartition, Optional<List<Integer>>> targets,
            boolean isStored,
            boolean mayResize,
            Consumer<Optional<Map<TopicPartition, Result<Boolean>>>> callback) {
        // An earlier request that still waits must not overrule this one afterwards.
        waiting.forEach(earlier -> earlier.open.keySet().removeAll(targets.keySet()));
        rollCalls.advance();
        new Request(targets, isStored, mayResize, callback).await();
    }

    /** Targets that are decided on when none removes a replica in favour of brokers that may all be dead. */
    private final class Request {
        private final Set<TopicPartition> partitions;
        private final Map<TopicPartition, Optional<List<Integer>>> open;

        /** Whether a tool has written the targets to the store. */
        private final boolean isStored;

        private final boolean mayResize;
        private final Consumer<Optional<Map<TopicPartition, Result<Boolean>>>> callback;
        private boolean isSafe;

        Request(
                Map<TopicPartition, Optional<List<Integer>>> targets,
                boolean isStored,
                boolean mayResize,
                Consumer<Optional<Map<TopicPartition, Result<Boolean>>>> callback) {
            this.partitions = targets.keySet();
            this.open = new LinkedHashMap<>(targets);
            this.isStored = isStored;
            this.mayResize = mayResize;
            this.callback = callback;
        }

        void await() {
            waiting.add(this);
            rollCalls.await(image -> Reassignment.keepers(image, open), answered -> {
                waiting.remove(this);
                String name = "reassignment of " + open.size() + " partitions";
                Function<ClusterImage, Decision<Map<TopicPartition, Result<Boolean>>>> policy = image -> {
                    isSafe = answered.test(image); // decisions ahead of this one may have changed an ISR
                    Map<TopicPartition, Optional<List<Integer>>> targets = isSafe ? open : Map.of();
                    return isStored
                            ? Reassignment.adopt(image, targets)
                            : Reassignment.request(image, targets, mayResize);
                };
                if (isStored) {
                    decisions.submit(ControllerEvent.PARTITION_REASSIGNMENT, name, policy, this::onDecided);
                } else {
                    decisions.request(ControllerEvent.PARTITION_REASSIGNMENT, name, policy, this::onDecided);
                }
            });
        }

        private void onDecided(Optional<Map<TopicPartition, Result<Boolean>>> answer) {
            if (answer.isPresent() && !isSafe) {
                await();
                return;
            }
            answer.ifPresent(results -> track(open.keySet()));
            callback.accept(answer.map(results -> {
                Map<TopicPartition, Result<Boolean>> all = new LinkedHashMap<>();
                partitions.forEach(key -> all.put(key, results.getOrDefault(key, SUPERSEDED)));
                return all;
            }));
        }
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
            rollCalls.await(
                    now -> Reassignment.keepers(now, targets(now, complete)), answered -> complete(complete, answered));
        }
    }

    private static Map<TopicPartition, Optional<List<Integer>>> targets(ClusterImage image, List<TopicPartition> keys) {
        Map<TopicPartition, Optional<List<Integer>>> targets = new LinkedHashMap<>();
        Reassignment.list(image, keys).answer().forEach((key, now) -> targets.put(key, Optional.of(now.target())));
        return targets;
    }

    private void complete(List<TopicPartition> partitions, Predicate<ClusterImage> answered) {
        decisions.submit(
                ControllerEvent.PARTITION_REASSIGNMENT,
                "complete the reassignment of " + partitions.size() + " partitions",
                now -> answered.test(now) ? Reassignment.complete(now, partitions) : Decision.none(false),
                done -> {
                    partitions.forEach(completing::remove);
                    done.ifPresent(stored -> {
                        if (stored) {
                            LOG.info("reassigned {}", partitions);
                        } else {
                            advance(decisions.image());
                        }
                    });
                });
    }
}
