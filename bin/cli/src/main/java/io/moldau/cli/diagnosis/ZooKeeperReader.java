package io.moldau.cli.diagnosis;

import io.moldau.cli.common.Failure;
import io.moldau.cli.common.ZooKeeperOptions;
import io.moldau.controller.store.ControllerEpochNode;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.MigrationNode;
import io.moldau.controller.store.ReassignmentNode;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.TopicNode;
import io.moldau.controller.store.zookeeper.ZkEnsemble;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.health.ZooKeeperFacts;
import io.moldau.report.health.ZooKeeperFacts.Registration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the facts that the checks need in the nodes of a cluster. */
public final class ZooKeeperReader {

    private static final Pattern CONTROLLER_EPOCH = Pattern.compile("\"controller_epoch\"\\s*:\\s*(\\d{1,9})");
    private static final Pattern TIMESTAMP = Pattern.compile("\"timestamp\"\\s*:\\s*\"?(\\d{1,18})");

    private static final List<String> ROOTS = List.of(
            StorePaths.MIGRATION,
            StorePaths.TOPICS,
            StorePaths.BROKER_IDS,
            StorePaths.DELETE_TOPICS,
            StorePaths.REASSIGNMENT,
            StorePaths.CONTROLLER_EPOCH);

    private final ZooKeeperNodes nodes;

    private ZooKeeperReader(ZooKeeperNodes nodes) {
        this.nodes = nodes;
    }

    /**
     * Reads everything that the checks need.
     *
     * @throws Failure if ZooKeeper does not answer, or hides a node
     */
    static ZooKeeperFacts read(ZkEnsemble ensemble, long nowMs) {
        ZooKeeperNodes nodes;
        try {
            nodes = ZooKeeperNodes.read(ensemble, ROOTS);
            if (!nodes.denied().isEmpty()) {
                throw new IOException("no access to " + nodes.denied().first());
            }
        } catch (IOException e) {
            throw new Failure(
                    "cannot read from ZooKeeper at " + ensemble.address() + ": " + e.getMessage() + "\n"
                            + ZooKeeperOptions.ADVICE,
                    e);
        }
        nodes.node(StorePaths.MIGRATION)
                .flatMap(node -> MigrationNode.decode(node.data()).problem())
                .ifPresent(problem -> {
                    throw new Failure(problem + ": leave out --zookeeper");
                });
        return facts(nodes, nowMs);
    }

    /**
     * The facts in nodes that are read already.
     *
     * @throws MalformedNodeException if the node of a topic or of a reassignment cannot be understood
     */
    public static ZooKeeperFacts facts(ZooKeeperNodes nodes, long nowMs) {
        return new ZooKeeperReader(nodes).read(nowMs);
    }

    private ZooKeeperFacts read(long nowMs) {
        List<TopicPartition> stray = new ArrayList<>();
        int lastEpoch = 0;
        for (String topic : nodes.children(StorePaths.TOPICS)) {
            StoredNode node = node(StorePaths.topic(topic));
            Set<Integer> assigned = node == null
                    ? Set.of()
                    : TopicNode.decode(topic, node.data()).assignments().keySet();
            for (int partition : StorePaths.numbers(nodes.children(StorePaths.partitions(topic)))) {
                StoredNode state = node(StorePaths.partitionState(topic, partition));
                lastEpoch = Math.max(lastEpoch, (int) number(CONTROLLER_EPOCH, state));
                if (!assigned.contains(partition)) {
                    stray.add(new TopicPartition(topic, partition));
                }
            }
        }
        StoredNode reassignment = node(StorePaths.REASSIGNMENT);
        return new ZooKeeperFacts(
                registrations(),
                stray,
                deletions(nowMs),
                reassignment == null
                        ? null
                        : List.copyOf(
                                ReassignmentNode.decode(reassignment.data()).keySet()),
                controllerEpoch(),
                lastEpoch);
    }

    private Map<Integer, Registration> registrations() {
        Map<Integer, Registration> found = new TreeMap<>();
        for (int broker : StorePaths.numbers(nodes.children(StorePaths.BROKER_IDS))) {
            StoredNode node = node(StorePaths.broker(broker));
            if (node != null) {
                long createdMs = node.createdMs();
                long claimedMs = number(TIMESTAMP, node);
                found.put(
                        broker,
                        new Registration(node.ephemeralOwner() != 0, claimedMs == 0 ? 0 : claimedMs - createdMs));
            }
        }
        return found;
    }

    private Map<String, Long> deletions(long nowMs) {
        Map<String, Long> ages = new TreeMap<>();
        for (String topic : nodes.children(StorePaths.DELETE_TOPICS)) {
            StoredNode node = node(StorePaths.deletion(topic));
            if (node != null) {
                ages.put(topic, nowMs - node.createdMs());
            }
        }
        return ages;
    }

    private @Nullable Integer controllerEpoch() {
        StoredNode node = node(StorePaths.CONTROLLER_EPOCH);
        try {
            return node == null ? null : ControllerEpochNode.decode(node.data());
        } catch (MalformedNodeException e) {
            return null;
        }
    }

    /** The first number after the pattern, or 0: a malformed node must not end the examination. */
    private static long number(Pattern pattern, @Nullable StoredNode node) {
        Matcher matcher = pattern.matcher(node == null ? "" : new String(node.data(), StandardCharsets.UTF_8));
        return matcher.find() ? Long.parseLong(matcher.group(1)) : 0;
    }

    private @Nullable StoredNode node(String path) {
        return nodes.nodes().get(path);
    }
}
