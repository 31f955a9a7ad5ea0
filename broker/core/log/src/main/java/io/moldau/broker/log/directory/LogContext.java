package io.moldau.broker.log.directory;

import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the log of a partition lives, which loop owns it, and how many of its background tasks are running. All parts
 * of one log share it. The tasks are counted on the owner's loop.
 */
public final class LogContext {
    private static final Logger LOG = LoggerFactory.getLogger(LogContext.class);

    private final TopicPartition partition;
    private volatile LogDir dir;
    private final Disk disk = new FollowingDisk(this);

    private final Loop loop;
    private final LogServices services;
    private final Clock clock;

    /** Background tasks whose outcome has not reached the loop yet. */
    private int pendingTasks;

    private boolean closed;

    /** The topic id for a directory that is still to be created; otherwise null. */
    private volatile @Nullable Uuid deferredId;

    /** The position of such a log among the {@link UnusedLogs}. */
    private long unusedAt;

    /** See {@link DirectorySyncs#mark}. */
    private volatile long nameMark = Long.MAX_VALUE;

    private @Nullable Runnable onIdle;

    /** The starts of the tasks that wait for {@link #resumeTasks}, or null if tasks start at once. */
    private @Nullable List<Runnable> heldTasks;

    /** @param loop owns the log */
    public LogContext(TopicPartition partition, LogDir dir, Loop loop, LogServices services, Clock clock) {
        this.partition = partition;
        this.dir = dir;

        this.loop = loop;
        this.services = services;
        this.clock = clock;
    }

    public TopicPartition partition() {
        return partition;
    }

    public LogDir dir() {
        return dir;
    }

    /** The partition's directory, relative to the log directory. */
    public String directory() {
        return PartitionDirectory.nameOf(partition);
    }

    public Loop loop() {
        return loop;
    }

    public LogServices services() {
        return services;
    }

    public Clock clock() {
        return clock;
    }

    /** The disk of {@link #dir()}, also after a move. */
    public Disk disk() {
        return disk;
    }

    /**
     * Starts no further background task until {@link #resumeTasks}. The log must not be closed meanwhile.
     *
     * @param whenIdle runs once no task is pending, now or later
     */
    public void holdTasks(Runnable whenIdle) {
        loop.assertOnLoop();
        heldTasks = new ArrayList<>();
        onIdle = whenIdle;
        runIfIdle();
    }

    /** Whether no background task is pending or held. */
    public boolean isIdle() {
        return pendingTasks == 0 && heldTasks == null;
    }

    /** Leaves the directory to the first use of {@link #disk()}, or the first background task. */
    public void deferDirectory(Uuid topicId, long position) {
        unusedAt = position;
        deferredId = topicId;
    }

    public boolean hasDirectory() {
        return deferredId == null;
    }

    /** Creates a deferred directory with an empty log, on the loop. Like a roll, it forces nothing. */
    void createDirectory() throws IOException {
        Uuid topicId = deferredId;
        if (topicId == null || closed || !dir.isOnline()) {
            return;
        }
        deferredId = null;
        String directory = directory();
        if (disk.exists(directory)) {
            // An operator has put it there, and the first append would overwrite its records.
            String stray = PartitionDirectory.strayName(partition, services.random());
            disk.rename(directory, stray);
            LOG.warn(
                    "{} in {} is set aside as {}: it came after the start. See moldau log strays",
                    directory,
                    dir,
                    stray);
        }
        disk.createDirectory(directory);
        noteName();
        PartitionMetadataFile.createLazily(disk, directory, topicId);
        disk.open(SegmentFiles.path(directory, 0, SegmentFiles.LOG), Disk.Access.WRITE)
                .close();
        dir.logStartOffsets().claim(partition, topicId);
        dir.recoveryPoints().set(partition, 0);
        dir.highWatermarks().set(partition, 0);
        dir.unusedLogs().markUsed(unusedAt);
    }

    /** The same, but a failure takes the log directory offline. */
    public void createDirectoryOrFail() {
        try {
            createDirectory();
        } catch (IOException e) {
            dir.fail("creating " + partition, e);
        }
    }

    /** Removes a closed log without a directory from the {@link UnusedLogs}, with the next checkpoint. */
    public void unlist() {
        if (!hasDirectory()) {
            dir.unusedLogs().remove(unusedAt);
        }
    }

    public boolean holdsTasks() {
        return heldTasks != null;
    }

    /** Starts the tasks that were held, in their order. */
    public void resumeTasks() {
        List<Runnable> due = Objects.requireNonNull(heldTasks);
        heldTasks = null;
        due.forEach(Runnable::run);
    }

    /** Switches to a log directory that has the same files, while tasks are held and the log's files are closed. */
    public void moveTo(LogDir target) {
        dir = target;
        noteName();
    }

    /** Notes that the partition's directory has its name in the log directory. */
    public void noteName() {
        nameMark = dir.syncs().mark();
    }

    /** Makes that name durable, unless another log has done so since. Blocks. */
    public void syncName() throws IOException {
        dir.syncs().syncNames(nameMark);
    }

    /**
     * Runs work that may block in the {@link Background}. An I/O error takes the log directory offline.
     *
     * @param operation what the work does, for the operator
     * @param done receives the result on the loop, or null after an error
     */
    public <T> void inBackground(String operation, Callable<T> work, Consumer<@Nullable T> done) {
        inBackground(services.background(), operation, work, done);
    }

    /** Runs such work on the given threads. */
    public <T> void inBackground(Background threads, String operation, Callable<T> work, Consumer<@Nullable T> done) {
        attempt(threads, work, (result, error) -> {
            if (error instanceof IOException e) {
                dir.fail(operation + " " + partition, e);
            } else if (error instanceof RejectedExecutionException) {
                dir.fail(operation + " " + partition, new IOException("too many operations wait for the disk", error));
            } else if (error != null) {
                throw new IllegalStateException(operation + " " + partition, error);
            }
            done.accept(result);
        });
    }

    /**
     * Runs work that may block and may fail.
     *
     * @param done receives the result or the error on the loop
     */
    public <T> void attempt(Callable<T> work, BiConsumer<@Nullable T, @Nullable Throwable> done) {
        attempt(services.background(), work, done);
    }

    /** Runs such work on other threads than those of the logs. */
    public <T> void attempt(Background threads, Callable<T> work, BiConsumer<@Nullable T, @Nullable Throwable> done) {
        if (heldTasks != null) {
            heldTasks.add(() -> attempt(threads, work, done));
            return;
        }
        createDirectoryOrFail();
        pendingTasks++;
        threads.run(work, loop, (result, error) -> {
            done.accept(result, error);
            pendingTasks--;
            runIfIdle();
        });
    }

    /** Deletes files after a delay. If the broker stops before, the next startup deletes them. */
    public void deleteLater(List<String> paths, long delayMs) {
        if (!paths.isEmpty()) {
            loop.schedule(delayMs, () -> inBackground("deleting files of", () -> delete(paths), deleted -> {}));
        }
    }

    private int delete(List<String> paths) throws IOException {
        // The order first: without it, the next start would take these files for lost ones.
        dir().logStartOffsets().writeIfChanged();
        for (String path : paths) {
            disk().delete(path);
        }
        return paths.size();
    }

    /** Whether an error means that one file is missing or short, whereas the disk works: an audit repairs that. */
    public boolean isLostFile(Throwable error) {
        try {
            return (error instanceof FileNotFoundException || error instanceof EOFException)
                    && disk().isDirectory(directory());
        } catch (IOException e) {
            return false;
        }
    }

    public boolean isClosed() {
        return closed;
    }

    /** Refuses the call unless it is on the loop and the log is open. */
    public void requireOpen() {
        loop.assertOnLoop();
        if (closed) {
            throw new ApiException(ErrorCode.KAFKA_STORAGE_ERROR, partition + " is closed");
        }
    }

    /** Like {@link #requireOpen}, but also requires the log directory to be online. */
    public void requireWritable() {
        requireOpen();
        dir.requireOnline();
    }

    /**
     * Closes the log for its users.
     *
     * @param whenIdle runs once no background task is pending: a directory must not be renamed while a task writes to
     *     it
     */
    public void close(Runnable whenIdle) {
        loop.assertOnLoop();
        closed = true;
        onIdle = whenIdle;
        runIfIdle();
    }

    private void runIfIdle() {
        Runnable action = onIdle;
        if (pendingTasks == 0 && action != null) {
            onIdle = null;
            action.run();
        }
    }
}
