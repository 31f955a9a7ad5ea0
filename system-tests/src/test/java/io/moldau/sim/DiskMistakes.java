package io.moldau.sim;

import io.moldau.broker.log.checkpoint.TierFile;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.disk.SimDisk;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * What people do to log directories. The invariants excuse the broker until it leaves the ISRs of the partitions whose
 * files it loses, and end for a partition that has no other complete replica in its ISR.
 */
public final class DiskMistakes {

    private final World world;

    /** The brokers that have got a copy in the place of their files. */
    private final Set<Integer> restored = new HashSet<>();

    DiskMistakes(World world) {
        this.world = world;
    }

    /** The number of the broker's first log directory that has this path; -1 if none has. */
    public int diskOf(int broker, String path) {
        List<SimDisk> disks = world.broker(broker).disks();
        return IntStream.range(0, disks.size())
                .filter(disk -> disks.get(disk).exists(path))
                .findFirst()
                .orElse(-1);
    }

    /** Removes a file or a directory, such as {@code orders-0}; the empty path empties the log directory. */
    public void remove(int broker, int disk, String path) {
        SimDisk changed = world.broker(broker).disk(disk);
        change(broker, changed, path, "is removed", () -> changed.remove(path));
    }

    /**
     * Puts a {@link SimDisk#copy} in the place of what is there: one of the same disk is a backup, and one of another
     * disk a clone.
     */
    public void restore(int broker, int disk, SimDisk.Copy copy) {
        SimDisk changed = world.broker(broker).disk(disk);
        change(broker, changed, copy.path(), "is replaced by a copy", () -> changed.restore(copy));
        restored.add(broker);
        world.store().inSync().keySet().stream()
                .filter(partition -> hasRecordsOf(partition, copy.path()))
                .forEach(partition -> world.invariants().onRestored(broker, partition));
    }

    /**
     * Whether a broker that was killed, and got an old copy of its files, leads as the last of an ISR. It cannot know
     * what its log lacks.
     */
    boolean isAnyLedFromOldCopy() {
        return world.store().inSync().keySet().stream()
                .anyMatch(id -> restored.contains(world.store().leader(id))
                        && world.lostWrites().isStranded(id)
                        && world.store().isRestarted(id));
    }

    private static boolean hasRecordsOf(TopicPartition partition, String path) {
        return path.equals(partition.toString()) || (path.startsWith(partition + "/") && path.endsWith(".log"));
    }

    /** Leaves one of several log directories out of {@code log.dirs}, from the broker's next start on. */
    public void forget(int broker, int disk) {
        SimNode node = world.broker(broker);
        SimDisk forgotten = node.disk(disk);
        world.timeline().note(forgotten.name() + " is forgotten");
        excuse(broker, forgotten, "");
        node.listOnly(
                node.disks().stream().filter(other -> !other.equals(forgotten)).toList());
    }

    /** Names all log directories again, from the broker's next start on. */
    public void remember(int broker) {
        SimNode node = world.broker(broker);
        node.listOnly(node.disks());
    }

    private void change(int broker, SimDisk disk, String path, String what, Runnable change) {
        world.timeline().note(disk.name() + "/" + path + " " + what);
        excuse(broker, disk, path);
        world.records().whileRemoving(change);
        excuse(broker, disk, path);
    }

    private void excuse(int broker, SimDisk disk, String path) {
        for (TopicPartition partition : world.store().inSync().keySet()) {
            if (path.equals(partition + "/" + TierFile.NAME)) {
                // The uploaded records count as missing until the replica has looked into the bucket.
                world.invariants().suspendIfDamaged(partition);
            } else if ((path.isEmpty() || hasRecordsOf(partition, path)) && disk.exists(partition.toString())) {
                if (!world.lostWrites().hasComplete(partition, broker)) {
                    world.invariants().suspend(partition);
                }
                if (path.endsWith(".log")) {
                    world.invariants().suspendIfDamaged(partition);
                }
                world.lostWrites().onLoss(broker, partition);
            }
        }
    }
}
