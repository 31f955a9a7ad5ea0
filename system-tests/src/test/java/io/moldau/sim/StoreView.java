package io.moldau.sim;

import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.store.ConfigNode;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Ordered;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.check.StoredStates;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The partitions and settings in the metadata store. The ISRs are read again when the store has changed. */
final class StoreView {

    private static final Pattern STATE_PATH = Pattern.compile("/brokers/topics/([^/]+)/partitions/(\\d+)/state");

    private final MemoryTree tree;
    private Map<TopicPartition, Set<Integer>> inSync = Map.of();
    private long zxid = -1;
    private boolean frozen;

    StoreView(MemoryTree tree) {
        this.tree = tree;
    }

    /** The ISR of a partition; empty if the partition does not exist. */
    Set<Integer> inSync(TopicPartition partition) {
        return inSync().getOrDefault(partition, Set.of());
    }

    /** The ISR of every partition. */
    Map<TopicPartition, Set<Integer>> inSync() {
        if (!frozen && zxid != tree.zxid()) {
            zxid = tree.zxid();
            inSync = read();
        }
        return inSync;
    }

    /** Keeps the present ISRs while another store is in the place of the cluster's. */
    void freeze() {
        inSync();
        frozen = true;
    }

    /** Follows the store again, which may have any content. */
    void thaw() {
        frozen = false;
        zxid = -1;
    }

    /** The settings that are stored for a topic. */
    Map<String, String> settings(String topic) {
        ConfigEntity entity = ConfigEntity.topic(topic);
        return tree.read(StorePaths.config(entity), null)
                .map(node -> ConfigNode.decode(entity.path(), node.data()))
                .orElse(Map.of());
    }

    /** The partitions that lack a leader or an in-sync replica, or are being reassigned. */
    List<TopicPartition> unsettled() {
        return inSync().keySet().stream().filter(this::isUnsettled).toList();
    }

    /** Whether a topic that is marked for deletion has a replica on this broker. */
    boolean isDeletingFrom(int broker) {
        return inSync().keySet().stream()
                .filter(id -> tree.read(StorePaths.DELETE_TOPICS + "/" + id.topic(), null)
                        .isPresent())
                .anyMatch(id -> replicas(id).contains(broker));
    }

    /** Whether a partition has fewer than {@code min.insync.replicas} assigned replicas on the other brokers. */
    boolean needsForMinIsr(TopicPartition id, int broker) {
        int minIsr = Integer.parseInt(settings(id.topic()).getOrDefault("min.insync.replicas", SimNode.MIN_ISR));
        return replicas(id).stream().filter(replica -> replica != broker).count() < minIsr;
    }

    boolean isDeleting(String topic) {
        return tree.czxid(StorePaths.deletion(topic)) >= 0;
    }

    boolean hasTopic(String topic) {
        return tree.czxid(StorePaths.topic(topic)) >= 0;
    }

    @Nullable
    Uuid topicId(String topic) {
        return tree.read(StorePaths.topic(topic), null)
                .map(node -> TopicNode.decode(topic, node.data()).id())
                .orElse(null);
    }

    boolean isRegistered(int broker) {
        return tree.czxid(StorePaths.broker(broker)) >= 0;
    }

    /** The transaction that created a topic, which tells it from others of its name; -1 if there is none. */
    long creationOf(String topic) {
        return tree.czxid(StorePaths.topic(topic));
    }

    /** The stored leader of a partition; -1 if there is none. */
    int leader(TopicPartition id) {
        return StoredStates.of(tree, id).map(LeaderAndIsr::leader).orElse(LeaderAndIsr.NO_LEADER);
    }

    /** The stored leader epoch of a partition; -1 if there is none. */
    int leaderEpoch(TopicPartition id) {
        return StoredStates.of(tree, id).map(LeaderAndIsr::leaderEpoch).orElse(-1);
    }

    /** Whether the partition's leader epoch has begun with an in-sync replica whose broker had been killed. */
    boolean isRestarted(TopicPartition id) {
        return StoredStates.of(tree, id)
                .filter(state -> state.restartEpoch() == state.leaderEpoch())
                .isPresent();
    }

    List<Integer> replicas(TopicPartition id) {
        return assignment(id).map(Assignment::replicas).orElse(List.of());
    }

    boolean isMoving(TopicPartition id) {
        return assignment(id).filter(assignment -> !assignment.isSettled()).isPresent();
    }

    private Optional<Assignment> assignment(TopicPartition id) {
        return tree.read(StorePaths.topic(id.topic()), null)
                .map(node ->
                        TopicNode.decode(id.topic(), node.data()).assignments().get(id.partition()));
    }

    private boolean isUnsettled(TopicPartition id) {
        LeaderAndIsr state = StoredStates.of(tree, id).orElseThrow();
        return assignment(id)
                .filter(assignment -> assignment.isSettled()
                        && state.leader() != LeaderAndIsr.NO_LEADER
                        && state.isr().containsAll(assignment.replicas()))
                .isEmpty();
    }

    private Map<TopicPartition, Set<Integer>> read() {
        Map<TopicPartition, Set<Integer>> found = new TreeMap<>();
        for (String path : tree.paths()) {
            Matcher state = path.endsWith("/state") ? STATE_PATH.matcher(path) : null;
            if (state != null && state.matches()) {
                TopicPartition partition = new TopicPartition(state.group(1), Integer.parseInt(state.group(2)));
                StoredStates.of(tree, partition)
                        .ifPresent(stored -> found.put(partition, Ordered.copyOf(stored.isr())));
            }
        }
        return found;
    }
}
