package io.moldau.broker.log.store;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.RestingLog;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the logs that rest out of a store's periodic tasks, and does for them what time or a restart needs. Owned by the
 * store's loop.
 */
final class StoreRest {
    /** So many logs wake in a second for retention, which bounds their memory. */
    private static final int WAKES_PER_SECOND = 2_000;

    private static final int DIRECTORIES_PER_STEP = 100;

    /** The files are written again when one in so many of their entries would be new. */
    private static final int STALE_PART = 10;

    private final Map<TopicPartition, Log> logs;
    private final Loop loop;
    private final Function<Log, Loop> loopOf;
    private final Background background;

    /** The logs that have woken or begun to rest since the last periodic task. Their loops add them. */
    private final Queue<Log> changed = new ConcurrentLinkedQueue<>();

    private final Consumer<Log> listener = changed::add;
    private final Map<TopicPartition, Log> awake = new HashMap<>();

    /** The same logs, in lists that never change; null after a change. */
    private @Nullable Map<Loop, List<Log>> byLoop;

    private final Queue<Log> due = new ArrayDeque<>();
    private long firstDueMs = Long.MAX_VALUE;
    private int saved;
    private int unsaved;
    private CompletableFuture<Boolean> saving = CompletableFuture.completedFuture(true);
    private boolean allowed;

    /** @param logs the store's own map */
    StoreRest(Map<TopicPartition, Log> logs, Loop loop, Function<Log, Loop> loopOf, Background background) {
        this.logs = logs;
        this.loop = loop;
        this.loopOf = loopOf;
        this.background = background;
    }

    boolean isAllowed() {
        return allowed;
    }

    void allow(boolean isAllowed) {
        allowed = isAllowed;
        createDirectories(logs.values());
    }

    /** Gives each of these logs its directory, in short steps, unless logs may do without one. */
    void createDirectories(Collection<Log> concerned) {
        if (!allowed) {
            concerned.stream()
                    .filter(log -> !log.hasDirectory())
                    .collect(Collectors.groupingBy(loopOf, LinkedHashMap::new, Collectors.toList()))
                    .forEach((owner, owned) -> createDirectories(owner, owned.iterator()));
        }
    }

    private static void createDirectories(Loop owner, Iterator<Log> remaining) {
        owner.schedule(1, () -> {
            for (int i = 0; i < DIRECTORIES_PER_STEP && remaining.hasNext(); i++) {
                remaining.next().createDirectory();
            }
            if (remaining.hasNext()) {
                createDirectories(owner, remaining);
            }
        });
    }

    void onAdded(Log log) {
        log.onRestOrWake(listener);
        onChange(log.partition());
    }

    /** Notes that the log of a partition has come, gone, woken or begun to rest. */
    void onChange(TopicPartition partition) {
        Log log = logs.get(partition);
        RestingLog rest = log == null ? null : log.resting();
        byLoop = null;
        if (log != null && rest == null) {
            awake.put(partition, log);
            return;
        }
        awake.remove(partition);
        if (log != null && rest != null && log.hasDirectory()) {
            firstDueMs = Math.min(firstDueMs, rest.dueMs());
            unsaved++;
        }
    }

    /** Notes how many of the logs have come from the files. */
    void onResumed(int count) {
        saved = count;
        unsaved -= count;
    }

    /** Takes the logs' reports, and returns those that are awake. Each periodic task begins with this. */
    Map<Loop, List<Log>> awakeByLoop() {
        for (Log log = changed.poll(); log != null; log = changed.poll()) {
            onChange(log.partition());
        }
        if (byLoop == null) {
            byLoop = awake.values().stream()
                    .collect(Collectors.groupingBy(loopOf, LinkedHashMap::new, Collectors.toList()));
        }
        return byLoop;
    }

    /** Runs retention and the expiry of producers on the resting logs that have such work. Looks at none before that. */
    void wakeDue(long nowMs) {
        if (nowMs < firstDueMs || !due.isEmpty()) {
            return;
        }
        firstDueMs = Long.MAX_VALUE;
        for (Log log : logs.values()) {
            RestingLog rest = log.resting();
            if (rest != null && rest.dueMs() <= nowMs) {
                due.add(log);
            } else if (rest != null) {
                firstDueMs = Math.min(firstDueMs, rest.dueMs());
            }
        }
        wakeNext(nowMs);
    }

    private void wakeNext(long nowMs) {
        for (int i = 0; i < WAKES_PER_SECOND && !due.isEmpty(); i++) {
            Log log = due.remove();
            loopOf.apply(log).execute(() -> {
                log.expireProducers();
                log.deleteOldSegments(nowMs);
            });
        }
        if (!due.isEmpty()) {
            loop.schedule(1_000, () -> wakeNext(nowMs));
        }
    }

    /** Writes the {@link RestingFile} of each directory if enough has changed, for a start after a kill. */
    void save(List<LogDir> directories) {
        if (allowed && unsaved > saved / STALE_PART && saving.isDone()) {
            List<Log> resting = toSave(logs.values());
            saved = resting.size();
            unsaved = 0;
            var written = new CompletableFuture<Boolean>();
            saving = written;
            background.run(
                    () -> {
                        directories.stream().filter(LogDir::isOnline).forEach(dir -> RestingFile.write(dir, resting));
                        return true;
                    },
                    loop,
                    (done, error) -> written.complete(true));
        }
    }

    private static List<Log> toSave(Collection<Log> all) {
        return all.stream()
                .filter(log -> log.hasDirectory() && log.resting() != null)
                .toList();
    }

    /** Ends all work; {@code done} runs when no file is being written. */
    void stop(Runnable done) {
        due.clear();
        awake.clear();
        byLoop = null;
        if (saving.isDone()) {
            done.run();
        } else {
            var unused = saving.thenRun(() -> loop.execute(done));
        }
    }

    /** Leaves a directory's file as the next start needs it. Blocks; any thread. */
    static void saveClosed(LogDir dir, Collection<Log> closed) {
        List<Log> resting = toSave(closed);
        try {
            if (dir.isOnline() && resting.isEmpty()) {
                RestingFile.delete(dir.disk());
            } else if (dir.isOnline()) {
                RestingFile.write(dir, resting);
            }
        } catch (IOException e) {
            dir.fail("deleting " + RestingFile.NAME, e);
        }
    }
}
