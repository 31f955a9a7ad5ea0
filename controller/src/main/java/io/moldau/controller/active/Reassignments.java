package io.moldau.controller.active;

import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.policy.Reassignment;
import io.moldau.controller.policy.ReplicationFactorIncrease;
import io.moldau.protocol.api.TopicPartition;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Completes each running reassignment as soon as its target replicas are in sync. Lives on the controller's loop. */
final class Reassignments {

    private static final Logger LOG = LoggerFactory.getLogger(Reassignments.class);

    private final Decisions decisions;
    private final Set<TopicPartition> running = new LinkedHashSet<>();
    private boolean completing;

    Reassignments(Decisions decisions) {
        this.decisions = decisions;
    }

    /** Continues the reassignments that earlier controllers began. */
    void resume() {
        decisions.submit(
                ControllerEvent.PARTITION_REASSIGNMENT,
                "resume reassignments",
                Reassignment::resume,
                done -> done.filter(partitions -> !partitions.isEmpty()).ifPresent(partitions -> {
                    LOG.info("continues the reassignment of {}", partitions);
                    running.addAll(partitions);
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
                .filter(key -> Reassignment.isComplete(image, key))
                .toList();
        if (!complete.isEmpty() && !completing) {
            completing = true;
            decisions.submit(
                    ControllerEvent.PARTITION_REASSIGNMENT,
                    "complete the reassignment of " + complete.size() + " partitions",
                    now -> Reassignment.complete(now, complete),
                    done -> {
                        completing = false;
                        done.ifPresent(stored -> LOG.info("reassigned {}", complete));
                    });
        }
    }
}
