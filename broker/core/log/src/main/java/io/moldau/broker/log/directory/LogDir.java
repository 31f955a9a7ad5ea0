package io.moldau.broker.log.directory;

import io.moldau.broker.log.checkpoint.OffsetCheckpoint;
import io.moldau.broker.log.checkpoint.ShutdownMarker;
import io.moldau.broker.log.checkpoint.UnusedLogs;
import io.moldau.broker.log.checkpoint.WholeFile;
import io.moldau.broker.log.disk.Disk;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log directory in use: its disk, its checkpoints, and whether it is online. The loops of all partitions in it share
 * it; safe from any thread.
 */
public final class LogDir {
    private static final Logger LOG = LoggerFactory.getLogger(LogDir.class);

    /**
     * A Moldau-specific file; Kafka ignores names that it does not know. Earlier versions did not index the aborted
     * transactions that they copied as followers, and left {@link ShutdownMarker#BOOT_NAME} without this file.
     */
    public static final String TRANSACTIONS_NAME = ".moldau_transactions";

    private static final long UNKNOWN = -1;

    private final Disk disk;
    private final DirectorySyncs syncs;
    private final UnusedLogs unusedLogs;
    private final OffsetCheckpoint recoveryPoints;
    private final OffsetCheckpoint logStartOffsets;
    private final OffsetCheckpoint highWatermarks;
    private final OffsetCheckpoint cleanerOffsets;
    private final Consumer<LogDirFailure> onFailure;
    private final boolean lacksTransactions;

    /** Whether a log here could not be opened. */
    private volatile boolean hasUnopenedLogs;

    /** The first failure. A failed directory stays offline until the broker restarts. */
    private final AtomicReference<@Nullable LogDirFailure> failure = new AtomicReference<>();

    /** Whether records may be missing although the controller counts this broker as in sync. */
    private volatile boolean lostWrites;

    private volatile boolean wasAbsent;
    private volatile boolean defersEpochs;

    private final Set<TopicPartition> shortLogs = ConcurrentHashMap.newKeySet();

    /**
     * Reads the directory's checkpoints.
     *
     * @param onFailure receives the first failure, on the thread that hit it
     */
    public LogDir(Disk disk, Consumer<LogDirFailure> onFailure) throws IOException {
        this.disk = disk;
        this.syncs = new DirectorySyncs(disk);
        this.unusedLogs = new UnusedLogs(disk);
        this.onFailure = onFailure;
        this.recoveryPoints = OffsetCheckpoint.load(disk, OffsetCheckpoint.RECOVERY_POINTS);
        this.logStartOffsets = OffsetCheckpoint.load(disk, OffsetCheckpoint.LOG_START_OFFSETS);
        this.highWatermarks = OffsetCheckpoint.load(disk, OffsetCheckpoint.HIGH_WATERMARKS);
        this.cleanerOffsets = OffsetCheckpoint.load(disk, OffsetCheckpoint.CLEANER_OFFSETS);
        this.lacksTransactions = disk.exists(ShutdownMarker.BOOT_NAME) && !disk.exists(TRANSACTIONS_NAME);
    }

    /** A directory that could not be opened: it is offline from the start, and which logs it holds is unknown. */
    public LogDir(Disk disk, LogDirFailure whyNotOpened) {
        this.disk = disk;
        this.syncs = new DirectorySyncs(disk);
        this.unusedLogs = new UnusedLogs(disk);
        this.onFailure = later -> {};
        this.recoveryPoints = OffsetCheckpoint.empty(disk, OffsetCheckpoint.RECOVERY_POINTS);
        this.logStartOffsets = OffsetCheckpoint.empty(disk, OffsetCheckpoint.LOG_START_OFFSETS);
        this.highWatermarks = OffsetCheckpoint.empty(disk, OffsetCheckpoint.HIGH_WATERMARKS);
        this.cleanerOffsets = OffsetCheckpoint.empty(disk, OffsetCheckpoint.CLEANER_OFFSETS);
        this.lacksTransactions = false;
        failure.set(whyNotOpened);
    }

    /** The directory as configured in {@code log.dirs}. */
    public String name() {
        return disk.name();
    }

    public Disk disk() {
        return disk;
    }

    public DirectorySyncs syncs() {
        return syncs;
    }

    public UnusedLogs unusedLogs() {
        return unusedLogs;
    }

    public OffsetCheckpoint recoveryPoints() {
        return recoveryPoints;
    }

    public OffsetCheckpoint logStartOffsets() {
        return logStartOffsets;
    }

    public OffsetCheckpoint highWatermarks() {
        return highWatermarks;
    }

    /** The offset up to which each compacted log is clean. */
    public OffsetCheckpoint cleanerOffsets() {
        return cleanerOffsets;
    }

    private List<OffsetCheckpoint> checkpoints() {
        return List.of(recoveryPoints, logStartOffsets, highWatermarks, cleanerOffsets);
    }

    /** Removes the checkpoint entries of partitions that have no log here: they belong to logs that were deleted. */
    public void retain(Set<TopicPartition> partitions) throws IOException {
        checkpoints().forEach(checkpoint -> checkpoint.retain(partitions));
        writeAll();
    }

    /** Gives a partition the checkpoint entries that it has in another log directory, from which its log moves here. */
    public void copyCheckpoints(TopicPartition partition, LogDir from) {
        for (int i = 0; i < checkpoints().size(); i++) {
            checkpoints().get(i).copy(partition, from.checkpoints().get(i));
        }
    }

    /** Removes the checkpoint entries of a partition whose log is being deleted. */
    public void forget(TopicPartition partition) {
        checkpoints().forEach(checkpoint -> checkpoint.remove(partition));
    }

    /**
     * Whether the directory comes from a version that did not index aborted transactions. Its logs are read to find
     * them, and compaction starts from the beginning.
     */
    public boolean lacksTransactions() {
        return lacksTransactions;
    }

    /** Notes that a log here could not be opened, so that its aborted transactions may still lack their index. */
    public void noteUnopenedLog() {
        hasUnopenedLogs = true;
    }

    /** Notes on disk that the aborted transactions of every log here are indexed, if every log was opened. Blocks. */
    public void markTransactionsIndexed() throws IOException {
        if (!hasUnopenedLogs && !disk.exists(TRANSACTIONS_NAME)) {
            WholeFile.replaceText(disk, TRANSACTIONS_NAME, "1\n");
        }
    }

    /** Why the directory is offline, or null while it is online. */
    public @Nullable LogDirFailure failure() {
        return failure.get();
    }

    /** Why one of these directories is offline, or null. */
    public static @Nullable LogDirFailure firstFailure(List<LogDir> directories) {
        return directories.stream()
                .map(LogDir::failure)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    public boolean isOnline() {
        return failure.get() == null;
    }

    /** The free bytes of its volume, or -1 if they are unknown. Asks the file system. */
    public long usableBytes() {
        try {
            return disk.usableBytes();
        } catch (IOException e) {
            return UNKNOWN;
        }
    }

    /** The size of its volume, or -1 if it is unknown. Asks the file system. */
    public long totalBytes() {
        try {
            return disk.totalBytes();
        } catch (IOException e) {
            return UNKNOWN;
        }
    }

    /**
     * Records on disk that this directory may have lost records that the controller considers replicated. Every restart
     * reports it until {@link #clearLostWrites}. Call it before the last trace of such records is removed. Blocks;
     * never call it on a loop.
     */
    public void markLostWrites() throws IOException {
        ShutdownMarker.markLostWrites(disk);
        lostWrites = true;
    }

    /** Whether logs write a new leader epoch only with their next flush: to replace the file costs more than a failover. */
    public boolean defersEpochs() {
        return defersEpochs;
    }

    public void deferEpochs(boolean defers) {
        defersEpochs = defers;
    }

    /** Notes that the cluster has gone on with this broker's id, but without this directory. */
    public void noteAbsence() {
        wasAbsent = true;
    }

    /** Whether elections may have ignored the logs here, because another directory or process stood in for them. */
    public boolean wasAbsent() {
        return wasAbsent;
    }

    /** Whether records may be missing although the controller counts this broker as in sync. */
    public boolean hasLostWrites() {
        return lostWrites;
    }

    /** The logs that were opened without their oldest records, or ended below their stored high watermark. Any thread may add one. */
    public Set<TopicPartition> shortLogs() {
        return shortLogs;
    }

    /**
     * The controller has taken this broker out of the in-sync replicas. From here on the page cache of this boot can be
     * trusted again, unless the disk has failed. Blocks; never call it on a loop.
     */
    public void clearLostWrites(String bootId) {
        if (!lostWrites || !isOnline()) {
            return;
        }
        try {
            ShutdownMarker.writeBootId(disk, bootId);
            lostWrites = false;
            LogDirFailure concurrentFailure = failure.get();
            if (concurrentFailure != null && concurrentFailure.mayHaveLostWrites()) {
                markLostWrites();
            }
        } catch (IOException e) {
            fail("writing the boot id", e);
        }
    }

    /** Refuses writes to a directory that failed: after a failed write or sync nothing may be acknowledged. */
    public void requireOnline() {
        LogDirFailure offline = failure.get();
        if (offline != null) {
            throw storageError(offline);
        }
    }

    /**
     * Takes the directory offline.
     *
     * @param operation what failed, in words
     * @return the error for the request that hit the failure
     */
    public ApiException fail(String operation, IOException cause) {
        var offline = new LogDirFailure(name(), operation, cause);
        if (failure.compareAndSet(null, offline)) {
            LOG.error(offline.message(), cause);
            onFailure.accept(offline);
        }
        return storageError(offline);
    }

    /** Writes the checkpoints that changed. Blocks; never call it on a loop. */
    public void writeCheckpoints() {
        if (!isOnline()) {
            return;
        }
        try {
            writeAll();
        } catch (IOException e) {
            fail("writing checkpoints", e);
        }
    }

    /**
     * Writes the checkpoint of the high watermarks if logs have come or gone. It lists every log, so the next start
     * notices one that has vanished. Blocks; never call it on a loop.
     */
    public void writeListOfLogs() {
        try {
            if (isOnline()) {
                unusedLogs.writeWith(highWatermarks::writeIfRegrouped);
            }
        } catch (IOException e) {
            fail("writing checkpoints", e);
        }
    }

    /**
     * Writes the checkpoints that a truncation lowers. Until they are on disk, a restart after a crash would trust
     * records that were appended in place of the truncated ones. Blocks; never call it on a loop.
     */
    public void writeLowered() throws IOException {
        recoveryPoints.writeIfChanged();
        highWatermarks.writeIfChanged();
        logStartOffsets.writeIfChanged();
        cleanerOffsets.writeIfChanged();
    }

    /**
     * Writes every checkpoint that changed, also for {@link #forget forgotten} partitions; durable on return. Blocks.
     */
    public void writeAll() throws IOException {
        unusedLogs.writeWith(() -> {
            for (OffsetCheckpoint checkpoint : checkpoints()) {
                checkpoint.writeIfChanged();
            }
        });
    }

    private static ApiException storageError(LogDirFailure offline) {
        return new ApiException(ErrorCode.KAFKA_STORAGE_ERROR, offline.message());
    }

    @Override
    public String toString() {
        return name();
    }
}
