package io.moldau.controller.active;

import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.policy.Reassignment;
import io.moldau.controller.policy.Result;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.ReassignmentNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.api.TopicPartition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reassignments that a tool wrote to the store, as tools did before there was a request for it (KIP-455). The
 * controller carries them out like any other, takes each out of the node when it has completed, and deletes the node with
 * the last: these tools follow the progress there. Lives on the controller's loop.
 */
final class ZkReassignments {

    private static final Logger LOG = LoggerFactory.getLogger(ZkReassignments.class);

    private final EpochReads reads;
    private final Decisions decisions;
    private final Reassignments reassignments;

    /** The node as this controller has read or written it last. */
    private @Nullable Revision known;

    /** The targets in that node; none while they are being begun, or the node is being written. */
    private Map<TopicPartition, List<Integer>> running = Map.of();

    private record Revision(long czxid, int version) {}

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
        Revision revision = new Revision(node.czxid(), node.version());
        if (revision.equals(known)) {
            return;
        }
        known = revision;
        running = Map.of();
        Map<TopicPartition, List<Integer>> targets;
        try {
            targets = ReassignmentNode.decode(node.data());
        } catch (MalformedNodeException e) {
            LOG.error("{} ignored: {}", StorePaths.REASSIGNMENT, e.getMessage());
            keep(revision, Map.of());
            return;
        }
        Map<TopicPartition, Optional<List<Integer>>> orders = new LinkedHashMap<>();
        targets.forEach((partition, replicas) -> orders.put(partition, Optional.of(replicas)));
        reassignments.adopt(orders, done -> done.ifPresent(results -> onBegun(revision, targets, results)));
    }

    private void onBegun(
            Revision revision,
            Map<TopicPartition, List<Integer>> targets,
            Map<TopicPartition, Result<Boolean>> results) {
        results.forEach((partition, result) -> {
            if (result.rejection() != null) {
                LOG.warn("{}: not reassigned: {}", partition, result.message());
            }
        });
        if (!revision.equals(known)) {
            return;
        }
        if (targets.isEmpty()) {
            keep(revision, targets);
        } else {
            running = targets;
            advance(decisions.image());
        }
    }

    /**
     * Takes the partitions out of the node that no longer move to its targets: they have arrived, were refused, or a
     * request has overruled the tool. The next controller would begin them again.
     */
    void advance(ClusterImage image) {
        if (running.isEmpty()) {
            return;
        }
        Map<TopicPartition, List<Integer>> left = new LinkedHashMap<>(running);
        left.entrySet().removeIf(entry -> !movesTo(image, entry.getKey(), entry.getValue()));
        if (left.size() < running.size()) {
            keep(Objects.requireNonNull(known), left);
        }
    }

    private static boolean movesTo(ClusterImage image, TopicPartition key, List<Integer> target) {
        PartitionImage partition = Reassignment.find(image, key);
        return partition != null
                && !partition.assignment().isSettled()
                && partition.assignment().target().equals(target);
    }

    /** Leaves these partitions in the node, or deletes it if there are none. */
    private void keep(Revision revision, Map<TopicPartition, List<Integer>> left) {
        running = Map.of();
        StoreOp op = left.isEmpty()
                ? new StoreOp.Delete(StorePaths.REASSIGNMENT, revision.version())
                : StoreOp.set(StorePaths.REASSIGNMENT, ReassignmentNode.encode(left), revision.version());
        reads.answerTool(op, () -> {
            if (revision.equals(known) && !left.isEmpty()) {
                known = new Revision(revision.czxid(), revision.version() + 1);
                running = left;
                advance(decisions.image());
            }
        });
    }
}
