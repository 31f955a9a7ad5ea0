package io.moldau.sim;

import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.ConfigChangeNode;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.MemoryTree.Backup;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.TopicNode;
import io.moldau.sim.runtime.SimClock;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What people and their tools do to ZooKeeper, whether brokers run or not. The invariants go on while a wrong store is
 * in place, and after the right one is back. They end when the cluster goes on from other metadata than its latest;
 * {@link World#records} holds even then.
 */
public final class StoreMistakes {

    private static final long START_LIMIT_MS = 60_000;

    private final World world;

    /** The cluster's own data while another store is in its place. */
    private @Nullable Backup own;

    StoreMistakes(World world) {
        this.world = world;
    }

    /** The data of the store at this moment. */
    public Backup backUp() {
        return tree().backUp();
    }

    /** ZooKeeper restarts from a backup, and the cluster has to go on from there. */
    public void restore(Backup backup) {
        note("is restored from a backup");
        world.invariants().suspend();
        replaceOwn(backup);
    }

    /** ZooKeeper restarts without its data. */
    public void empty() {
        note("restarts empty");
        displace(new MemoryTree(new SimClock(world.timeline())).backUp());
    }

    /**
     * ZooKeeper's address leads to the store of another cluster. That has the same broker ids, no live broker, and
     * topics of these names with two partitions and a retention of one millisecond.
     */
    public void swap(String... topics) {
        note("is another cluster's");
        World other = new World(~world.seed());
        other.addBrokers(3);
        for (String topic : topics) {
            other.operator().createTopic(topic, 2, Map.of("retention.ms", "1"));
        }
        other.runUntil(
                () -> other.operator().isDone() && other.broker(1).broker() != null,
                START_LIMIT_MS,
                "another cluster starts");
        other.brokers().forEach(node -> other.zooKeeper().expire(node.host()));
        displace(other.zooKeeper().tree().backUp());
    }

    /** Undoes {@link #empty} or {@link #swap}: the store has what it had before. Does nothing otherwise. */
    public void putBack() {
        if (own != null) {
            note("is put back");
            replaceOwn(own);
        }
    }

    /** Whether an empty store or another cluster's is in the place of the cluster's own. */
    public boolean isDisplaced() {
        return own != null;
    }

    /** Deletes a node and all below it, as {@code deleteall} does: sessions live on, and watches fire. */
    public void deleteAll(String path) {
        note("loses " + path);
        List<StoreOp> deletions = tree().paths().stream()
                .filter(node -> node.equals(path) || node.startsWith(path + "/"))
                .sorted(Comparator.reverseOrder())
                .<StoreOp>map(node -> new StoreOp.Delete(node, StoreOp.ANY_VERSION))
                .toList();
        tree().commit(deletions, tree().newSession());
    }

    /** A tool from before topic ids writes the node of a topic again, if there is one. */
    public void dropTopicId(String topic) {
        note("loses the id of " + topic);
        String path = StorePaths.topic(topic);
        tree().read(path, null).ifPresent(node -> {
            TopicNode without =
                    new TopicNode(null, TopicNode.decode(topic, node.data()).assignments());
            tree().commit(List.of(StoreOp.set(path, without.encode(), node.version())), tree().newSession());
        });
    }

    /** A tool deletes the settings of a topic, and tells the brokers or not. */
    public void deleteSettings(String topic, boolean notifies) {
        ConfigEntity entity = ConfigEntity.topic(topic);
        deleteAll(StorePaths.config(entity));
        if (notifies) {
            tree().commit(List.of(ConfigChangeNode.notification(entity)), tree().newSession());
        }
    }

    /** Ends the invariants once a controller works in a store that is not the cluster's. */
    void review() {
        if (own != null && tree().czxid(StorePaths.CONTROLLER) >= 0) {
            world.invariants().suspend();
            world.store().thaw();
        }
    }

    private void displace(Backup other) {
        if (own == null) {
            own = backUp();
            world.store().freeze();
            world.invariants().ignoreStore(true);
        }
        world.zooKeeper().restore(other);
    }

    private void replaceOwn(Backup backup) {
        own = null;
        world.zooKeeper().restore(backup);
        world.store().thaw();
        world.invariants().ignoreStore(false);
    }

    private MemoryTree tree() {
        return world.zooKeeper().tree();
    }

    private void note(String what) {
        world.timeline().note("ZOOKEEPER " + what);
    }
}
