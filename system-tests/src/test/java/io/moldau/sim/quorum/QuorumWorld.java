package io.moldau.sim.quorum;

import io.moldau.broker.control.quorum.QuorumFiles;
import io.moldau.broker.log.disk.Disk;
import io.moldau.chaos.store.StoreHistory;
import io.moldau.config.HostPort;
import io.moldau.controller.store.ClusterIdNode;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.sim.check.Rule;
import io.moldau.sim.runtime.Timeline;
import io.moldau.sim.runtime.Traced;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * A quorum in one thread, on a seed. Events happen only while it runs, and the {@link RaftRules} are checked after
 * each.
 */
final class QuorumWorld {
    private static final long PROGRESS_LIMIT_MS = 30_000;

    private final Timeline timeline;
    private final MessageNetwork network;
    private final RaftRules rules = new RaftRules();
    private final StoreHistory history = new StoreHistory();
    private final Map<Integer, HostPort> firstVoters = new TreeMap<>();
    private final List<QuorumNode> nodes;
    private final int snapshotEntries;
    private Interference interference = Interference.NONE;
    private boolean hasClients;
    private boolean refounded;

    /** Starts nodes with ids from 1, the voters first. */
    QuorumWorld(long seed, int voters, int observers, int snapshotEntries) {
        this.timeline = new Timeline(new SplittableRandom(seed));
        this.network = new MessageNetwork(timeline.chance());
        this.snapshotEntries = snapshotEntries;
        IntStream.rangeClosed(1, voters).forEach(id -> firstVoters.put(id, QuorumNode.address(id)));
        this.nodes = IntStream.rangeClosed(1, voters + observers)
                .mapToObj(id -> new QuorumNode(this, id))
                .toList();
        nodes.forEach(QuorumNode::ensureRunning);
        timeline.afterEachEvent(() -> {
            nodes.forEach(QuorumNode::review);
            rules.check();
        });
    }

    Timeline timeline() {
        return timeline;
    }

    MessageNetwork network() {
        return network;
    }

    RaftRules rules() {
        return rules;
    }

    StoreHistory history() {
        return history;
    }

    Map<Integer, HostPort> firstVoters() {
        return firstVoters;
    }

    int snapshotEntries() {
        return snapshotEntries;
    }

    List<QuorumNode> nodes() {
        return nodes;
    }

    QuorumNode node(int id) {
        return nodes.get(id - 1);
    }

    Interference interference() {
        return interference;
    }

    void interfere(Interference next) {
        interference = next;
    }

    boolean hasClients() {
        return hasClients;
    }

    /** Gives each process, present and future, a client of its store. */
    void startClients() {
        hasClients = true;
        nodes.forEach(QuorumNode::startClient);
    }

    /**
     * Founds a quorum from the log of a stopped node. The rules and the history end here: they describe one quorum, and
     * a recovery may lose what that one has committed.
     */
    void refound(QuorumNode founder) {
        refounded = true;
        List<Disk> disks = List.of(founder.disk());
        try {
            Map<String, StoredNode> tree =
                    new TreeMap<>(QuorumFiles.read(disks).orElseThrow().nodes());
            tree.put(StorePaths.CLUSTER_ID, new StoredNode(ClusterIdNode.encode("sim"), 0, 0, 0, 0));
            QuorumFiles.found(disks, founder.id(), QuorumNode.address(founder.id()), tree, 0, 1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isRefounded() {
        return refounded;
    }

    /** The running node that has won the latest election. */
    Optional<QuorumNode> leader() {
        return nodes.stream()
                .filter(node -> node.isRunning() && node.member().isElected())
                .max(Comparator.comparingInt(node -> node.member().term()));
    }

    void after(long delayMs, String description, Runnable event) {
        timeline.after(TimeUnit.MILLISECONDS.toNanos(delayMs), Traced.of(description, event));
    }

    void runFor(long ms) {
        timeline.runUntil(() -> false, ms);
    }

    /** Runs until the condition holds, or throws a {@link NoProgressError}. */
    void await(String what, BooleanSupplier condition) {
        if (!timeline.runUntil(condition, PROGRESS_LIMIT_MS)) {
            for (QuorumNode node : nodes.stream().filter(QuorumNode::isRunning).toList()) {
                LogPrefix log = node.member().log();
                node.note("is in term " + node.member().term() + " with " + log + " and the voters " + log.voters());
            }
            throw new NoProgressError("not within " + PROGRESS_LIMIT_MS + " ms: " + what);
        }
    }

    /** Runs until the client of each running node has read and written once more. */
    void awaitCommits() {
        int[] before = nodes.stream().mapToInt(QuorumNode::acknowledged).toArray();
        for (QuorumNode node : nodes) {
            await(node + " commits", () -> !node.isRunning() || node.acknowledged() > before[node.id() - 1]);
        }
    }

    void checkHistory() {
        history.violation().ifPresent(violation -> {
            throw Rule.LINEARIZABLE.broken(history, violation);
        });
    }
}
