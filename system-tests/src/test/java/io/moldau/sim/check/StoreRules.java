package io.moldau.sim.check;

import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.store.ControllerEpochNode;
import io.moldau.controller.store.ControllerNode;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.api.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the changes in the metadata store, and checks that its versions and epochs only rise. */
final class StoreRules {

    private static final Pattern STATE = Pattern.compile("/brokers/topics/([^/]+)/partitions/(\\d+)/state");

    /** Follows the topics in the store. */
    interface Listener {

        /**
         * The state of a partition is new or has changed.
         *
         * @param isNew whether this is the first state of the partition, or of another partition with its name
         */
        void onState(TopicPartition partition, boolean isNew, LeaderAndIsr state);

        /** The topic is marked for deletion: brokers may delete its replicas at any moment. */
        void onDeletion(String topic);
    }

    private record Version(long czxid, int version) {}

    private final MemoryTree tree;
    private final ControllerEpochs epochs;
    private final Listener listener;
    private final Map<String, Version> seen = new TreeMap<>();
    private Set<String> deleting = Set.of();
    private long zxid = -1;
    private int controllerEpoch;

    StoreRules(MemoryTree tree, ControllerEpochs epochs, Listener listener) {
        this.tree = tree;
        this.epochs = epochs;
        this.listener = listener;
    }

    void review() {
        if (tree.zxid() == zxid) {
            return;
        }
        zxid = tree.zxid();
        reviewControllerEpoch();
        reviewDeletions();
        boolean hasFacts = !StoredStates.facts(tree).isEmpty();
        for (String path : tree.paths()) {
            Matcher state = STATE.matcher(path);
            if (state.matches()) {
                TopicPartition partition = new TopicPartition(state.group(1), Integer.parseInt(state.group(2)));
                tree.read(path, null).ifPresent(node -> reviewState(path, partition, node, hasFacts));
            }
        }
    }

    private void reviewControllerEpoch() {
        int now = tree.read(StorePaths.CONTROLLER_EPOCH, null)
                .map(node -> ControllerEpochNode.decode(node.data()))
                .orElse(0);
        if (now < controllerEpoch) {
            throw Rule.METADATA_RISES.broken(StorePaths.CONTROLLER_EPOCH, now + " after " + controllerEpoch);
        }
        if (now > controllerEpoch) {
            tree.read(StorePaths.CONTROLLER, null)
                    .ifPresent(node ->
                            epochs.note(now, ControllerNode.decode(node.data()).brokerId()));
        }
        controllerEpoch = now;
    }

    private void reviewDeletions() {
        Set<String> before = deleting;
        Outcome<List<String>> marks = tree.children(StorePaths.DELETE_TOPICS, null);
        deleting = marks.isDone() ? Set.copyOf(marks.value()) : Set.of();
        for (String topic : deleting) {
            if (!before.contains(topic)) {
                listener.onDeletion(topic);
            }
        }
    }

    private void reviewState(String path, TopicPartition partition, StoredNode node, boolean hasFacts) {
        int version = hasFacts ? StoredStates.of(tree, partition).orElseThrow().partitionEpoch() : node.version();
        Version now = new Version(node.czxid(), version);
        Version before = seen.put(path, now);
        if (!now.equals(before)) {
            LeaderAndIsr state = StoredStates.of(tree, partition).orElseThrow();
            int epoch = state.controllerEpoch();
            if (epoch > controllerEpoch) {
                throw Rule.METADATA_RISES.broken(partition, "controller epoch " + epoch + " of " + controllerEpoch);
            }
            listener.onState(partition, before == null || before.czxid() != now.czxid(), state);
        }
    }
}
