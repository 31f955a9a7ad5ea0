package io.moldau.controller.active;

import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.policy.Reassignment;
import io.moldau.controller.policy.Result;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.ReassignmentNode;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.api.TopicPartition;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reassignments that a tool wrote to the store, as tools did before there was a request for it (KIP-455). The
 * controller carries them out like any other and deletes their node when all have completed, which is what these tools
 * wait for. Lives on the controller's loop.
 */
final class ZkReassignments {

    private static final Logger LOG = LoggerFactory.getLogger(ZkReassignments.class);

    private final EpochReads reads;
    private final Decisions decisions;
    private final Reassignments reassignments;

    /** The latest reassignment in progress, or null. */
    private @Nullable Plan running;

    private record Plan(int version, Set<TopicPartition> partitions) {}

    ZkReassignments(EpochReads reads, Decisions decisions, Reassignments reassignments) {
        this.reads = reads;
        this.decisions = decisions;
        this.reassignments = reassignments;
    }

    /** Starts the reassignments in the node, now and after each change. */
    void watch() {
        reads.store()
                .read(
                        StorePaths.REASSIGNMENT,
                        reads.lifetime().bind(this::watch),
                        reads.then(node -> node.ifPresent(this::begin)));
    }

    private void begin(StoredNode node) {
        Map<TopicPartition, Optional<List<Integer>>> targets = new LinkedHashMap<>();
        try {
            ReassignmentNode.decode(node.data())
                    .forEach((partition, replicas) -> targets.put(partition, Optional.of(replicas)));
        } catch (MalformedNodeException e) {
            LOG.error("{} ignored: {}", StorePaths.REASSIGNMENT, e.getMessage());
            delete(node.version());
            return;
        }
        reassignments.adopt(targets, done -> done.ifPresent(results -> track(node.version(), results)));
    }

    private void track(int version, Map<TopicPartition, Result<Boolean>> results) {
        Set<TopicPartition> accepted = new LinkedHashSet<>();
        results.forEach((partition, result) -> {
            if (result.rejection() == null) {
                accepted.add(partition);
            } else {
                LOG.warn("{}: not reassigned: {}", partition, result.message());
            }
        });
        running = new Plan(version, accepted);
        reassignments.track(accepted);
        advance(decisions.image());
    }

    /** Deletes the node when all its reassignments have completed. */
    void advance(ClusterImage image) {
        Plan now = running;
        if (now != null && now.partitions().stream().noneMatch(key -> Reassignment.isRunning(image, key))) {
            running = null;
            delete(now.version());
        }
    }

    /** Deletes the node unless a tool has written another reassignment, which is still to be carried out. */
    private void delete(int version) {
        reads.store()
                .commit(
                        List.of(new StoreOp.Delete(StorePaths.REASSIGNMENT, version)),
                        reads.lifetime().bind(deleted -> {
                            if (deleted.failedWith(StoreError.CONNECTION_LOSS)) {
                                reads.onFailure().accept(deleted);
                            }
                        }));
    }
}
