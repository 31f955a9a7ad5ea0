package io.moldau.broker.log.store;

import io.moldau.broker.log.checkpoint.LastShutdown;
import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.MetaProperties;
import io.moldau.broker.log.checkpoint.MoveMarker;
import io.moldau.broker.log.checkpoint.OffsetCheckpoint;
import io.moldau.broker.log.checkpoint.ShutdownMarker;
import io.moldau.broker.log.checkpoint.UnusedLogs;
import io.moldau.broker.log.checkpoint.WholeFile;
import io.moldau.broker.log.checkpoint.WitnessFile;
import io.moldau.broker.log.directory.ChunkFiles;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.directory.LogDirFailure;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.log.disk.DirectoryLock;
import io.moldau.broker.log.disk.Disk;
import io.moldau.protocol.api.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of the broker on one log directory: it takes the lock and removes the clean-shutdown marker, and writes the
 * marker again when it ends. Blocks; background tasks use it, one at a time.
 */
final class DirectoryRun {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryRun.class);
    private static final String LOCK_NAME = ".lock";

    /** Kafka passes over such directories, so an embedded ZooKeeper keeps its data in one. */
    private static final String METADATA_PREFIX = "__cluster_metadata-";

    /**
     * A Moldau-specific marker file that exists while the directory may be the mount point of a volume that is not
     * mounted. Mounting the volume hides the file.
     */
    static final String UNFILLED_NAME = ".moldau_unfilled";

    private final LogDir dir;
    private final DirectoryLock lock;
    private final ShutdownMarker last;
    private final String bootId;
    private final List<TopicPartition> partitions;
    private final InterruptedMoves moves;

    /** Those of the partitions that have no directory, until their logs exist. */
    private Map<TopicPartition, UnusedLogs.Entry> unused = Map.of();

    /** Whether the directory was empty although others were in use: new, or its volume is not mounted. */
    private boolean mayBeUnmounted;

    /** Whether a log was not created because it may be on the volume that is not mounted. */
    private boolean lacksLogs;

    private DirectoryRun(
            LogDir dir,
            DirectoryLock lock,
            ShutdownMarker last,
            String bootId,
            List<TopicPartition> partitions,
            InterruptedMoves moves,
            boolean mayBeUnmounted) {
        this.dir = dir;
        this.lock = lock;
        this.last = last;
        this.bootId = bootId;
        this.partitions = partitions;
        this.moves = moves;
        this.mayBeUnmounted = mayBeUnmounted;
    }

    /** Claims the directory. If that fails, a cleanly closed directory keeps its clean-shutdown marker. */
    static DirectoryRun start(Disk disk, String bootId, Consumer<LogDirFailure> onFailure) throws IOException {
        requireReadableOwner(disk);
        DirectoryLock lock = disk.lock(LOCK_NAME);
        boolean started = false;
        try {
            ShutdownMarker last = ShutdownMarker.read(disk);
            var dir = new LogDir(disk, onFailure);
            List<String> names = disk.list("");
            Map<String, String> topics = new HashMap<>(); // so that the partitions of a topic share its name
            Map<TopicPartition, UnusedLogs.Entry> unused = findUnusedLogs(dir, names, topics);
            List<TopicPartition> partitions = clear(dir, names, topics);
            partitions.addAll(unused.keySet());
            InterruptedMoves moves = InterruptedMoves.find(dir, names);
            if (!dir.lacksTransactions()) {
                dir.markTransactionsIndexed();
            }
            if (last.endOfLastRun(bootId) == LastShutdown.CRASHED) {
                RestingFile.delete(disk);
                dir.markLostWrites();
            } else if (!dir.hasLostWrites()) {
                ShutdownMarker.start(disk, bootId);
            }
            started = true;
            var run = new DirectoryRun(dir, lock, last, bootId, partitions, moves, disk.exists(UNFILLED_NAME));
            run.unused = unused;
            return run;
        } finally {
            if (!started) {
                lock.close();
            }
        }
    }

    /** A directory whose owner cannot be read may be another broker's: it must not be used. */
    private static void requireReadableOwner(Disk disk) throws IOException {
        try {
            MetaProperties.read(disk);
        } catch (MalformedFileException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static TopicPartition shared(TopicPartition partition, Map<String, String> topics) {
        return new TopicPartition(topics.computeIfAbsent(partition.topic(), first -> first), partition.partition());
    }

    /** A log counts as unused only if nothing shows a directory. The checkpoint lists the others, which reveals a lost one. */
    private static Map<TopicPartition, UnusedLogs.Entry> findUnusedLogs(
            LogDir dir, List<String> names, Map<String, String> topics) throws IOException {
        Set<String> present = new HashSet<>(names);
        List<UnusedLogs.Entry> kept = new ArrayList<>();
        for (UnusedLogs.Entry entry : UnusedLogs.read(dir.disk())) {
            TopicPartition partition = PartitionDirectory.parse(entry.directory());
            if (partition == null
                    || dir.highWatermarks().get(partition, -1) >= 0
                    || dir.recoveryPoints().get(partition, -1) >= 0) {
                continue;
            }
            if (entry.isUsed() || present.contains(entry.directory())) {
                dir.highWatermarks().set(partition, 0);
            } else {
                kept.add(entry);
            }
        }
        dir.highWatermarks().writeIfRegrouped();
        Map<TopicPartition, UnusedLogs.Entry> unused = new LinkedHashMap<>();
        for (UnusedLogs.Entry entry : dir.unusedLogs().begin(kept)) {
            unused.put(shared(Objects.requireNonNull(PartitionDirectory.parse(entry.directory())), topics), entry);
        }
        return unused;
    }

    /** Deletes the partition directories marked for deletion, and returns the others. */
    private static List<TopicPartition> clear(LogDir dir, List<String> names, Map<String, String> topics)
            throws IOException {
        var partitions = new ArrayList<TopicPartition>();
        noteVanishedLogs(dir, names);
        for (String name : names) {
            if (!dir.disk().isDirectory(name)) {
                continue;
            }
            TopicPartition partition = PartitionDirectory.parse(name);
            if (PartitionDirectory.isDeleted(name)) {
                LOG.info("Deleting {} in {}, left by an earlier run", name, dir);
                deleteTree(dir.disk(), name);
            } else if (partition != null) {
                partitions.add(shared(partition, topics));
            } else if (name.equals(ChunkFiles.DIRECTORY)) {
                ChunkFiles.clear(dir.disk());
            } else if (name.endsWith("-stray")) {
                LOG.warn("{} in {} is a log that was set aside: see moldau log strays", name, dir);
            } else if (!name.startsWith(METADATA_PREFIX) && PartitionDirectory.parseFuture(name) == null) {
                LOG.warn("Ignoring {} in {}: no partition in use has such a name", name, dir);
            }
        }
        dir.retain(new HashSet<>(partitions));
        return partitions;
    }

    /**
     * A log that the checkpoints list, and that is neither renamed for deletion nor the copy of a move, was removed by hand. The controller
     * must not count on that replica; the mark is durable before the entries are dropped.
     */
    private static void noteVanishedLogs(LogDir dir, List<String> names) throws IOException {
        Set<TopicPartition> vanished = dir.highWatermarks().partitions();
        vanished.addAll(dir.recoveryPoints().partitions());
        for (String name : names) {
            boolean hasSuffix = PartitionDirectory.isDeleted(name) || PartitionDirectory.parseFuture(name) != null;
            TopicPartition present =
                    PartitionDirectory.parse(hasSuffix ? name.substring(0, name.lastIndexOf('.')) : name);
            if (present != null) {
                vanished.remove(present);
            }
        }
        if (!vanished.isEmpty()) {
            LOG.warn(
                    "{} logs have vanished from {}, such as {}: the replicas of this broker may lack records",
                    vanished.size(),
                    dir,
                    Collections.min(vanished));
            dir.markLostWrites();
        } else if (!names.contains(OffsetCheckpoint.HIGH_WATERMARKS) && WitnessFile.hadListOfLogs(dir.disk())) {
            LOG.warn(
                    "{} has vanished from {}, and logs may have gone with it: the replicas of this broker may lack records",
                    OffsetCheckpoint.HIGH_WATERMARKS,
                    dir);
            dir.markLostWrites();
        }
    }

    /**
     * Deletes a partition directory with everything in it. An operator may have put a directory there, which must not
     * take the log directory offline.
     */
    static void deleteTree(Disk disk, String directory) throws IOException {
        for (String name : disk.list(directory)) {
            String path = directory + "/" + name;
            try {
                disk.delete(path);
            } catch (IOException e) {
                // Recurse only after the delete has failed, so that symbolic links are never followed.
                if (!disk.isDirectory(path)) {
                    throw e;
                }
                deleteTree(disk, path);
            }
        }
        disk.delete(directory);
    }

    LogDir dir() {
        return dir;
    }

    /** How the run before this one ended. */
    LastShutdown endOfLastRun() {
        return last.endOfLastRun(bootId);
    }

    /** The partitions that had a log here at the start. */
    List<TopicPartition> partitions() {
        return partitions;
    }

    /** Hands over the lines of the logs without a directory; once. */
    Map<TopicPartition, UnusedLogs.Entry> takeUnused() {
        var taken = unused;
        unused = Map.of();
        return taken;
    }

    InterruptedMoves moves() {
        return moves;
    }

    /** Removes the markers of the moves that the start has settled. */
    void removeMarkers(Set<TopicPartition> undecided) {
        try {
            for (TopicPartition partition : moves.marked()) {
                if (dir.isOnline() && !undecided.contains(partition)) {
                    MoveMarker.remove(dir.disk(), PartitionDirectory.nameOf(partition));
                }
            }
        } catch (IOException e) {
            dir.fail("ending a move", e);
        }
    }

    /** Whether nothing shows that a broker has used the directory before. */
    boolean isUnused() {
        return !last.clean() && last.bootId() == null && partitions.isEmpty();
    }

    /**
     * Marks this directory as possibly unmounted: it is unused while others are in use. The replicas in the others lack
     * no records; only a log that no directory has may be missing, see {@link #refusal}.
     */
    void markPossiblyUnmounted() {
        LOG.warn(
                "log directory {} is empty, and others are not: if its volume is not mounted, mount it and restart; if it is"
                        + " new, it takes logs from the next start on",
                dir);
        try {
            WholeFile.replaceText(dir.disk(), UNFILLED_NAME, "1\n");
            mayBeUnmounted = true;
            dir.clearLostWrites(bootId);
        } catch (IOException e) {
            dir.fail("marking it as empty", e);
        }
    }

    /** Whether the directory may be the mount point of a volume that is not mounted. */
    boolean mayBeUnmounted() {
        return mayBeUnmounted;
    }

    /**
     * The reason not to recreate the missing log of an in-sync replica, or null. The log may be on this directory's
     * unmounted volume.
     */
    @Nullable
    String refusal() {
        if (!mayBeUnmounted) {
            return null;
        }
        lacksLogs = true;
        return ("the replica is in sync, but no directory has its log, and %s was empty: mount its volume and restart. If"
                        + " the log is lost for good, moldau partition elect --unclean lets another replica lead; if"
                        + " there is none, delete %s/%s and restart to begin with an empty log")
                .formatted(dir, dir, UNFILLED_NAME);
    }

    /** Ends the run before anything was appended: the next startup finds the directory as this one did. */
    void abandon() throws IOException {
        if (last.clean()) {
            ShutdownMarker.stopCleanly(dir.disk());
        }
        lock.close();
    }

    /** The next run reports lost writes, unless the controller learns of them before. */
    void markLostWrites() {
        try {
            if (dir.isOnline()) {
                dir.markLostWrites();
            }
        } catch (IOException e) {
            dir.fail("marking lost writes", e);
        }
    }

    /** The controller knows of lost writes: the next run need not report them. */
    void clearLostWrites() {
        dir.clearLostWrites(bootId);
    }

    /**
     * Ends the run: writes the checkpoints, then the clean-shutdown marker if nothing failed, then releases the lock.
     */
    void end() {
        dir.writeCheckpoints();
        try {
            LogDirFailure failure = dir.failure();
            if (failure == null) {
                dir.markTransactionsIndexed();
                dir.unusedLogs().deleteIfVoid();
            }
            if (failure == null && mayBeUnmounted && !lacksLogs) {
                dir.disk().delete(UNFILLED_NAME);
            }
            if (failure != null && failure.mayHaveLostWrites()) {
                dir.markLostWrites();
            } else if (failure == null && !dir.hasLostWrites()) {
                ShutdownMarker.stopCleanly(dir.disk());
            }
            lock.close();
        } catch (IOException e) {
            dir.fail("marking the clean stop", e);
        }
    }
}
