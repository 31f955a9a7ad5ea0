package io.moldau.sim;

import io.moldau.broker.Broker;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.sim.check.MoveRules;
import io.moldau.sim.disk.SimDisk;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;

/** Notices each log that an event has switched to another log directory, and checks it. */
final class LogSwitches {

    private final World world;
    private final IdentityHashMap<Log, LogDir> directories = new IdentityHashMap<>();

    /** What happens at the next switch of each broker. */
    private final Map<Integer, Runnable> actions = new HashMap<>();

    private boolean watching;

    LogSwitches(World world) {
        this.world = world;
    }

    /** Checks from now on: a run without moves does not pay for it. */
    void watch() {
        if (!watching) {
            watching = true;
            world.brokers().forEach(this::review);
            world.afterEachEvent(() -> world.brokers().stream()
                    .filter(node -> world.timeline().mayHaveChanged(node.process(), null))
                    .forEach(this::review));
        }
    }

    /** Whether an operator has asked for a move. */
    boolean isWatching() {
        return watching;
    }

    /** Runs an action in an event of its own, right after the next switch of a broker. */
    void atNext(int broker, Runnable action) {
        actions.put(broker, action);
    }

    /** Takes that back; returns whether the action was still waiting. */
    boolean forget(int broker) {
        return actions.remove(broker) != null;
    }

    private void review(SimNode node) {
        Broker broker = node.broker();
        if (broker != null) {
            world.timeline().observe(() -> {
                for (PartitionShard shard : broker.partitions().shards()) {
                    for (Partition partition : shard.partitions()) {
                        review(node, partition.log());
                    }
                }
                return true;
            });
        }
    }

    private void review(SimNode node, Log log) {
        LogDir before = directories.put(log, log.dir());
        if (before != null && before != log.dir()) {
            MoveRules.onSwitch(
                    log.partition().toString(),
                    (SimDisk) before.disk(),
                    (SimDisk) log.dir().disk(),
                    log.topicId() != null);
            Runnable action = actions.remove(node.id());
            if (action != null) {
                world.timeline().afterMicros(0, "a fault meets the switch of " + log.partition(), action);
            }
        }
    }
}
