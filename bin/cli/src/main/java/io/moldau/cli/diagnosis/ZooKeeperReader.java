package io.moldau.cli.diagnosis;

import io.moldau.cli.common.Failure;
import io.moldau.cli.common.ZooKeeperOptions;
import io.moldau.controller.store.ControllerEpochNode;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.MigrationNode;
import io.moldau.controller.store.ReassignmentNode;
import io.moldau.controller.store.StorePaths;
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
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.NoNodeException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Reads the nodes of a cluster from ZooKeeper, and writes none. */
final class ZooKeeperReader implements AutoCloseable {

    private static final int TIMEOUT_MS = 10_000;
    private static final Pattern CONTROLLER_EPOCH = Pattern.compile("\"controller_epoch\"\\s*:\\s*(\\d{1,9})");
    private static final Pattern TIMESTAMP = Pattern.compile("\"timestamp\"\\s*:\\s*\"?(\\d{1,18})");

    private record Node(String text, Stat stat) {
        byte[] data() {
            return text.getBytes(StandardCharsets.UTF_8);
        }
    }

    private final ZooKeeper client;
    private final String root;

    private ZooKeeperReader(ZooKeeper client, String root) {
        this.client = client;
        this.root = root;
    }

    /**
     * Reads everything that the checks need.
     *
     * @throws Failure if ZooKeeper does not answer
     */
    static ZooKeeperFacts read(ZkEnsemble ensemble, long nowMs) {
        try (ZooKeeperReader reader = open(ensemble)) {
            return reader.read(nowMs);
        } catch (IOException | KeeperException e) {
            throw new Failure(
                    "cannot read from ZooKeeper at " + ensemble.address() + ": " + e.getMessage() + "\n"
                            + ZooKeeperOptions.ADVICE,
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Failure("interrupted while reading from ZooKeeper", e);
        }
    }

    private static ZooKeeperReader open(ZkEnsemble ensemble) throws IOException, InterruptedException {
        CountDownLatch connected = new CountDownLatch(1);
        ZooKeeper client = ensemble.connect(TIMEOUT_MS, event -> {
            if (event.getState() == KeeperState.SyncConnected) {
                connected.countDown();
            }
        });
        if (!connected.await(TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
            client.close();
            throw new IOException("no answer in " + TIMEOUT_MS + " ms");
        }
        return new ZooKeeperReader(client, ensemble.address().chroot());
    }

    private ZooKeeperFacts read(long nowMs) throws KeeperException, InterruptedException {
        Optional.ofNullable(node(StorePaths.MIGRATION))
                .flatMap(node -> MigrationNode.decode(node.data()).problem())
                .ifPresent(problem -> {
                    throw new Failure(problem + ": leave out --zookeeper");
                });
        List<TopicPartition> stray = new ArrayList<>();
        int lastEpoch = 0;
        for (String topic : children(StorePaths.TOPICS)) {
            Node node = node(StorePaths.topic(topic));
            Set<Integer> assigned = node == null
                    ? Set.of()
                    : TopicNode.decode(topic, node.data()).assignments().keySet();
            for (int partition : StorePaths.numbers(children(StorePaths.partitions(topic)))) {
                Node state = node(StorePaths.partitionState(topic, partition));
                lastEpoch = Math.max(lastEpoch, (int) number(CONTROLLER_EPOCH, state));
                if (!assigned.contains(partition)) {
                    stray.add(new TopicPartition(topic, partition));
                }
            }
        }
        Node reassignment = node(StorePaths.REASSIGNMENT);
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

    private Map<Integer, Registration> registrations() throws KeeperException, InterruptedException {
        Map<Integer, Registration> found = new TreeMap<>();
        for (int broker : StorePaths.numbers(children(StorePaths.BROKER_IDS))) {
            Node node = node(StorePaths.broker(broker));
            if (node != null) {
                long createdMs = node.stat().getCtime();
                long claimedMs = number(TIMESTAMP, node);
                found.put(
                        broker,
                        new Registration(
                                node.stat().getEphemeralOwner() != 0, claimedMs == 0 ? 0 : claimedMs - createdMs));
            }
        }
        return found;
    }

    private Map<String, Long> deletions(long nowMs) throws KeeperException, InterruptedException {
        Map<String, Long> ages = new TreeMap<>();
        for (String topic : children(StorePaths.DELETE_TOPICS)) {
            Node node = node(StorePaths.deletion(topic));
            if (node != null) {
                ages.put(topic, nowMs - node.stat().getCtime());
            }
        }
        return ages;
    }

    private @Nullable Integer controllerEpoch() throws KeeperException, InterruptedException {
        Node node = node(StorePaths.CONTROLLER_EPOCH);
        try {
            return node == null ? null : ControllerEpochNode.decode(node.data());
        } catch (MalformedNodeException e) {
            return null;
        }
    }

    /** The first number after the pattern, or 0: a malformed node must not end the examination. */
    private static long number(Pattern pattern, @Nullable Node node) {
        Matcher matcher = pattern.matcher(node == null ? "" : node.text());
        return matcher.find() ? Long.parseLong(matcher.group(1)) : 0;
    }

    private List<String> children(String path) throws KeeperException, InterruptedException {
        try {
            return client.getChildren(root + path, false);
        } catch (NoNodeException e) {
            return List.of();
        }
    }

    private @Nullable Node node(String path) throws KeeperException, InterruptedException {
        Stat stat = new Stat();
        try {
            byte[] data = client.getData(root + path, false, stat);
            return new Node(data == null ? "" : new String(data, StandardCharsets.UTF_8), stat);
        } catch (NoNodeException e) {
            return null;
        }
    }

    /** Ends the session. An interrupt ends the wait for that and stays set. */
    @Override
    public void close() {
        try {
            client.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
