package io.moldau.broker.log.store;

import io.moldau.broker.log.checkpoint.StrayNote;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.directory.LogServices;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.log.disk.Disk;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the directories of logs in the background: renames them now and deletes their files after a delay. Requests
 * for the same log directory share a task. Owned by the store's loop.
 *
 * <p>The checkpoint entries of a partition are removed with its log, durably before a log of the same name may be
 * created: the new log would otherwise begin at the old start offset and trust the old recovery point.
 */
final class LogDeletion {
    private static final Logger LOG = LoggerFactory.getLogger(LogDeletion.class);
    private static final int MAX_LOGS_PER_TASK = 100;
    private static final String NO_DIRECTORY = "";

    private final LogServices services;
    private final Loop loop;
    private final Queue<Request> queue = new ArrayDeque<>();
    private boolean running;

    LogDeletion(LogServices services, Loop loop) {
        this.services = services;
        this.loop = loop;
    }

    private record Request(
            TopicPartition partition,
            LogDir dir,
            String name,
            @Nullable StrayNote note,
            String newName,
            long deleteDelayMs,
            Consumer<@Nullable Throwable> done) {}

    /**
     * Deletes the log of a partition, or sets it aside.
     *
     * @param note stays with a log that is set aside; null to delete it
     * @param deleteDelayMs how long its files stay under another name, if they are to be deleted
     * @param done runs when a log of the same name may be created; receives the error, or null
     */
    void delete(
            TopicPartition partition,
            LogDir dir,
            @Nullable StrayNote note,
            long deleteDelayMs,
            Consumer<@Nullable Throwable> done) {
        dir.forget(partition);
        enqueue(partition, dir, PartitionDirectory.nameOf(partition), note, deleteDelayMs, done);
    }

    /** Like {@link #delete}, for an abandoned log without a directory. */
    void deleteUnused(TopicPartition partition, LogDir dir, Consumer<@Nullable Throwable> done) {
        queue.add(new Request(partition, dir, NO_DIRECTORY, null, NO_DIRECTORY, 0, done));
        startTask();
    }

    /** Like {@link #delete}, for the copy of a move, which no reader has open. */
    void deleteFuture(
            TopicPartition partition,
            LogDir dir,
            String future,
            @Nullable StrayNote note,
            Consumer<@Nullable Throwable> done) {
        enqueue(partition, dir, future, note, 0, done);
    }

    private void enqueue(
            TopicPartition partition,
            LogDir dir,
            String name,
            @Nullable StrayNote note,
            long deleteDelayMs,
            Consumer<@Nullable Throwable> done) {
        String newName = note == null
                ? PartitionDirectory.deletedName(partition, services.random())
                : PartitionDirectory.strayName(partition, services.random());
        queue.add(new Request(partition, dir, name, note, newName, deleteDelayMs, done));
        startTask();
    }

    private void startTask() {
        if (running || queue.isEmpty()) {
            return;
        }
        running = true;
        LogDir dir = queue.element().dir();
        List<Request> batch = new ArrayList<>();
        while (batch.size() < MAX_LOGS_PER_TASK
                && !queue.isEmpty()
                && queue.element().dir() == dir) {
            batch.add(queue.remove());
        }
        services.background().run(() -> rename(dir, batch), loop, (renamed, error) -> {
            running = false;
            if (error instanceof IOException e) {
                dir.fail("deleting " + batch.get(0).partition(), e);
            }
            batch.forEach(request -> {
                if (error == null && request.note() != null) {
                    LOG.warn(
                            "{} in {} is set aside as {}: {}. See moldau log strays",
                            request.name(),
                            dir,
                            request.newName(),
                            request.note().reason());
                } else if (error == null && !request.name().equals(NO_DIRECTORY)) {
                    LOG.info("{} in {} is deleted, its files in {} ms", request.name(), dir, request.deleteDelayMs());
                    loop.schedule(request.deleteDelayMs(), () -> deleteFiles(dir, request.newName()));
                }
                request.done().accept(error);
            });
            startTask();
        });
    }

    private static int rename(LogDir dir, List<Request> batch) throws IOException {
        Disk disk = dir.disk();
        for (Request request : batch) {
            if (request.name().equals(NO_DIRECTORY)) {
                continue;
            }
            // A move may end before it has created its future directory.
            if (PartitionDirectory.parseFuture(request.name()) == null || disk.exists(request.name())) {
                disk.rename(request.name(), request.newName());
            }
        }
        disk.syncDirectory("");
        dir.writeAll();
        for (Request request : batch) {
            if (request.note() != null) {
                request.note().write(disk, request.newName());
            }
        }
        return batch.size();
    }

    private void deleteFiles(LogDir dir, String directory) {
        services.background()
                .run(
                        () -> {
                            if (dir.disk().exists(directory)) {
                                DirectoryRun.deleteTree(dir.disk(), directory);
                            }
                            return directory;
                        },
                        loop,
                        (deleted, error) -> {
                            if (error instanceof IOException e) {
                                dir.fail("deleting " + directory, e);
                            }
                        });
    }
}
