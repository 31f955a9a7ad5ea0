package io.moldau.broker.log.store;

import io.moldau.broker.jobs.Attempt;
import io.moldau.broker.jobs.Cancellation;
import io.moldau.broker.jobs.Job;
import io.moldau.broker.jobs.JobKind;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogFingerprint;
import io.moldau.broker.log.LogLoader;
import io.moldau.broker.log.checkpoint.ShutdownMarker;
import io.moldau.broker.log.checkpoint.UnusedLogs;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.directory.LogDirFailure;
import io.moldau.broker.log.directory.LogServices;
import io.moldau.broker.log.disk.DirectoryLockedException;
import io.moldau.broker.log.disk.Disk;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a {@link LogStore}: claims the log directories one after the other, then opens their logs, several per
 * directory at a time. Owned by the store's loop; used once.
 */
final class StoreOpening {
    private static final Logger LOG = LoggerFactory.getLogger(StoreOpening.class);
    private static final int MAX_LOGS_PER_TASK = 100;
    private static final long MAX_TASK_MS = 50;

    private final List<Disk> disks;
    private final int threadsPerDirectory;
    private final LogServices services;
    private final Clock clock;
    private final Loop loop;
    private final Function<TopicPartition, Loop> loopOf;
    private final Function<TopicPartition, TopicConfig> topicConfig;
    private final Consumer<LogDirFailure> onFailure;
    private final Consumer<OpeningProgress> onProgress;
    private final List<DirectoryRun> runs = new ArrayList<>();
    private final List<LogDir> unusable = new ArrayList<>();
    private final Map<TopicPartition, Log> logs = new HashMap<>();
    private final Map<TopicPartition, LogDir> unopened = new HashMap<>();

    private final List<Log> duplicates = new ArrayList<>();
    private MissingDirectories missing = MissingDirectories.NONE;
    private final Map<DirectoryRun, Attempt> attempts = new LinkedHashMap<>();

    /** What spares the opening of a directory's logs; read only, once the directories are claimed. */
    private record Shortcuts(Map<TopicPartition, UnusedLogs.Entry> unused, Map<String, RestingFile.Entry> resting) {}

    private final Map<DirectoryRun, Shortcuts> shortcuts = new HashMap<>();
    private final AtomicInteger resumed = new AtomicInteger();
    private boolean mayRest;

    /** Loaders that still have logs to open. */
    private int busyLoaders;

    private OpeningProgress progress = new OpeningProgress(0, 0);

    StoreOpening(
            List<Disk> disks,
            int threadsPerDirectory,
            LogServices services,
            Clock clock,
            Loop loop,
            Function<TopicPartition, Loop> loopOf,
            Function<TopicPartition, TopicConfig> topicConfig,
            Consumer<LogDirFailure> onFailure,
            Consumer<OpeningProgress> onProgress) {
        this.disks = disks;
        this.threadsPerDirectory = threadsPerDirectory;
        this.services = services;
        this.clock = clock;
        this.loop = loop;
        this.loopOf = loopOf;
        this.topicConfig = topicConfig;
        this.onFailure = onFailure;
        this.onProgress = onProgress;
    }

    List<DirectoryRun> runs() {
        return runs;
    }

    /** The directories that could not be opened. */
    List<LogDir> unusable() {
        return unusable;
    }

    List<Log> logs() {
        return List.copyOf(logs.values());
    }

    /** The partitions whose logs could not be opened although the disk works, and where their files are. */
    Map<TopicPartition, LogDir> unopened() {
        return unopened;
    }

    /** The open logs of partitions that have a later one in another directory. */
    List<Log> duplicates() {
        return duplicates;
    }

    MissingDirectories missing() {
        return missing;
    }

    /** The log, or the error. */
    private record Opened(
            TopicPartition partition,
            @Nullable Log log,
            @Nullable Throwable error) {}

    private record Claimed(List<DirectoryRun> runs, List<LogDir> unusable, MissingDirectories missing) {}

    /** How many logs have come from a {@link RestingFile}. */
    int resumed() {
        return resumed.get();
    }

    void run(String bootId, boolean logsMayRest, BiConsumer<@Nullable StoreReport, @Nullable Throwable> done) {
        mayRest = logsMayRest;
        services.background().run(() -> claim(bootId), loop, (claimed, error) -> {
            if (claimed == null) {
                done.accept(null, error);
                return;
            }
            runs.addAll(claimed.runs());
            unusable.addAll(claimed.unusable());
            missing = claimed.missing();
            busyLoaders = runs.size() * threadsPerDirectory;
            advanceTo(new OpeningProgress(
                    0, runs.stream().mapToInt(run -> run.partitions().size()).sum()));
            Job job = startJob();
            for (DirectoryRun run : runs) {
                var waiting = new ConcurrentLinkedQueue<>(run.partitions());
                for (int thread = 0; thread < threadsPerDirectory; thread++) {
                    openNext(run, waiting, new LogLoader(), () -> {
                        shortcuts.clear();
                        endJob(job);
                        checkMarkedLogs(() -> done.accept(report(), null));
                    });
                }
            }
        });
    }

    private Job startJob() {
        Job job = services.jobs()
                .start(
                        JobKind.RECOVERY,
                        "the logs at startup",
                        loop,
                        Cancellation.refused(
                                "a log that is not recovered may hold damaged records; stop the broker instead"));
        runs.forEach(run -> attempts.put(
                run, job.startTask(run.dir().name(), run.partitions().size())));
        return job;
    }

    private void endJob(Job job) {
        attempts.forEach((run, attempt) -> {
            if (run.dir().isOnline()) {
                attempt.succeed();
            } else {
                attempt.fail("the log directory is offline");
            }
        });
        String result = logs.size() + " of " + progress.logs() + " logs are open";
        if (logs.size() + duplicates.size() == progress.logs()) {
            job.succeed(result);
        } else {
            job.fail(result);
        }
    }

    private Claimed claim(String bootId) throws IOException {
        var claimed = new Claimed(new ArrayList<>(), new ArrayList<>(), MissingDirectories.NONE);
        IOException last = null;
        for (Disk disk : disks) {
            try {
                claimed.runs().add(DirectoryRun.start(disk, bootId, failure -> onFailure(disk, failure)));
            } catch (DirectoryLockedException e) {
                for (DirectoryRun run : claimed.runs()) {
                    run.abandon();
                }
                throw e;
            } catch (IOException e) {
                var failure = new LogDirFailure(disk.name(), "opening it", e);
                LOG.error(failure.message(), e);
                onFailure.accept(failure);
                claimed.unusable().add(new LogDir(disk, failure));
                last = e;
            }
        }
        if (claimed.runs().isEmpty() && last != null) {
            throw new IOException("no log directory can be used", last);
        }
        if (!claimed.runs().stream().allMatch(DirectoryRun::isUnused)) {
            claimed.runs().stream().filter(DirectoryRun::isUnused).forEach(DirectoryRun::markPossiblyUnmounted);
        }
        MissingDirectories unlisted = MissingDirectories.find(
                disks, claimed.runs().stream().map(DirectoryRun::dir).toList());
        if (!unlisted.isEmpty()) {
            claimed.runs().forEach(DirectoryRun::markLostWrites);
        }
        for (DirectoryRun run : claimed.runs()) {
            shortcuts.put(
                    run,
                    new Shortcuts(
                            run.takeUnused(),
                            mayRest ? RestingFile.read(run.dir().disk()) : Map.of()));
        }
        return new Claimed(claimed.runs(), claimed.unusable(), unlisted);
    }

    /**
     * Marks lost writes on disk before it reports the failure: the next startup under the same kernel would otherwise
     * trust the page cache, and a broker without another directory ends its process at once.
     */
    private void onFailure(Disk disk, LogDirFailure failure) {
        if (!failure.mayHaveLostWrites()) {
            onFailure.accept(failure);
            return;
        }
        services.background()
                .run(
                        () -> {
                            ShutdownMarker.markLostWrites(disk);
                            return disk;
                        },
                        loop,
                        (marked, error) -> {
                            if (error != null) {
                                LOG.error("{}: cannot mark that writes may be lost", disk.name(), error);
                            }
                            onFailure.accept(failure);
                        });
    }

    private void openNext(DirectoryRun run, Queue<TopicPartition> waiting, LogLoader loader, Runnable done) {
        if (waiting.isEmpty() || !run.dir().isOnline()) {
            busyLoaders--;
            if (busyLoaders == 0) {
                done.run();
            }
            return;
        }
        services.background().run(() -> openSome(run, waiting, loader), loop, (opened, error) -> {
            if (opened == null) {
                run.dir().fail("opening its logs", new IOException(error));
            } else {
                opened.forEach(each -> onOpened(run, each));
                advanceTo(new OpeningProgress(progress.opened() + opened.size(), progress.logs()));
                Objects.requireNonNull(attempts.get(run)).advanceBy(opened.size());
            }
            openNext(run, waiting, loader, done);
        });
    }

    /** Small logs share a task, because a change of threads would take longer than their opening. */
    private List<Opened> openSome(DirectoryRun run, Queue<TopicPartition> waiting, LogLoader loader) {
        List<Opened> opened = new ArrayList<>();
        long endMs = clock.monotonicMs() + MAX_TASK_MS;
        for (TopicPartition next = waiting.poll(); next != null; next = waiting.poll()) {
            try {
                opened.add(new Opened(next, open(run, next, loader), null));
            } catch (IOException | RuntimeException | LinkageError | OutOfMemoryError e) {
                opened.add(new Opened(next, null, e));
                break;
            }
            if (opened.size() == MAX_LOGS_PER_TASK || clock.monotonicMs() >= endMs) {
                break;
            }
        }
        return opened;
    }

    private void onOpened(DirectoryRun run, Opened opened) {
        if (opened.log() != null) {
            register(opened.log());
        } else if (opened.error() instanceof IOException e) {
            run.dir().fail("opening " + opened.partition(), e);
        } else {
            LOG.error("{} in {} cannot be opened", opened.partition(), run.dir(), opened.error());
            unopened.put(opened.partition(), run.dir());
            run.dir().noteUnopenedLog();
        }
    }

    private void advanceTo(OpeningProgress next) {
        progress = next;
        onProgress.accept(next);
    }

    private Log open(DirectoryRun run, TopicPartition partition, LogLoader loader) throws IOException {
        var context = new LogContext(partition, run.dir(), loopOf.apply(partition), services, clock);
        TopicConfig config = topicConfig.apply(partition);
        Shortcuts known = Objects.requireNonNull(shortcuts.get(run));
        UnusedLogs.Entry unused = known.unused().get(partition);
        if (unused != null) {
            return loader.unused(context, unused.topicId(), unused.position(), config);
        }
        RestingFile.Entry resting = known.resting().get(context.directory());
        Log log = resting == null ? null : resume(context, config, resting, loader);
        if (log == null) {
            log = loader.open(context, config, run.endOfLastRun());
            if (mayRest && !run.dir().shortLogs().contains(partition)) {
                log.rest();
            }
        }
        return log;
    }

    private @Nullable Log resume(LogContext context, TopicConfig config, RestingFile.Entry entry, LogLoader loader)
            throws IOException {
        Log log = entry.fingerprint() == LogFingerprint.of(context.disk(), context.directory())
                ? loader.resume(context, config, entry.topicId(), entry.packed())
                : null;
        if (log != null && log.rest()) {
            Objects.requireNonNull(log.resting()).noteFingerprint(entry.fingerprint());
            resumed.incrementAndGet();
        }
        return log;
    }

    /**
     * A marked log of which neither the future directory nor the new log was found may have continued in a directory
     * that is away, and then lacks its last records.
     */
    private void checkMarkedLogs(Runnable done) {
        List<Log> doubtful = runs.stream()
                .flatMap(run -> run.moves().marked().stream().map(logs::get))
                .filter(log -> log != null && isMarked(log) && !hasCopy(log.partition()))
                .toList();
        Gather.each(loop, doubtful, this::doubt, (List<Boolean> all) -> done.run());
    }

    private boolean hasCopy(TopicPartition partition) {
        return duplicates.stream().anyMatch(log -> log.partition().equals(partition))
                || futures().stream().anyMatch(future -> future.partition().equals(partition));
    }

    private void doubt(Log log, Consumer<Boolean> done) {
        TopicPartition partition = log.partition();
        if (unusable.isEmpty()
                && runs.stream().allMatch(run -> run.dir().isOnline())
                && !unopened.containsKey(partition)) {
            LOG.warn(
                    "{} in {} was moving to a directory that is gone: it may lack its last records",
                    partition,
                    log.dir());
            Callable<Boolean> marking = () -> {
                runs.forEach(DirectoryRun::markLostWrites);
                return true;
            };
            services.background().run(marking, loop, (marked, error) -> done.accept(true));
            return;
        }
        LOG.error(
                "{} in {} is not served: it may have moved to a directory that cannot be read. Repair that one, or"
                        + " remove it from log.dirs, and restart",
                partition,
                log.dir());
        logs.remove(partition);
        unopened.putIfAbsent(partition, log.dir());
        loopOf.apply(partition).execute(() -> log.close(() -> done.accept(true)));
    }

    /** Whether a move was about to switch away from this log, or has done so. */
    boolean isMarked(Log log) {
        return runs.stream()
                .anyMatch(run -> run.dir() == log.dir() && run.moves().marked().contains(log.partition()));
    }

    /** The future directories of moves that an earlier run has begun. */
    List<InterruptedMoves.Future> futures() {
        return runs.stream().flatMap(run -> run.moves().futures().stream()).toList();
    }

    /**
     * A log exists twice after a crash in the switch of a move, and if it was created again while its first directory
     * was away.
     */
    private void register(Log log) {
        Log other = logs.putIfAbsent(log.partition(), log);
        if (other != null && isLater(log, other)) {
            logs.put(log.partition(), log);
            duplicates.add(other);
        } else if (other != null) {
            duplicates.add(log);
        }
    }

    /** By records, not by the times of files: an empty log may have been created last, and a copy has a new time. */
    private boolean isLater(Log log, Log other) {
        if (isMarked(log) != isMarked(other)
                && InterruptedMoves.covers(log, other)
                && InterruptedMoves.covers(other, log)) {
            return isMarked(other);
        } else if (log.hasDirectory() != other.hasDirectory()) {
            return log.hasDirectory();
        } else if (log.endOffset() == 0 || other.endOffset() == 0) {
            return log.endOffset() > other.endOffset();
        } else if (log.topicId() != null
                && other.topicId() != null
                && !log.topicId().equals(other.topicId())) {
            return log.lastAppendMs() > other.lastAppendMs(); // epochs of different topics say nothing
        }
        int epoch = log.epochs().epochFor(log.endOffset() - 1);
        int otherEpoch = other.epochs().epochFor(other.endOffset() - 1);
        if (epoch != otherEpoch && epoch >= 0 && otherEpoch >= 0) {
            return epoch > otherEpoch;
        }
        return log.endOffset() == other.endOffset()
                ? log.lastAppendMs() > other.lastAppendMs()
                : log.endOffset() > other.endOffset();
    }

    private StoreReport report() {
        return new StoreReport(runs.stream()
                .map(run -> new StoreReport.Directory(
                        run.dir().name(),
                        run.endOfLastRun(),
                        (int) logs.values().stream()
                                .filter(log -> log.dir() == run.dir())
                                .count(),
                        run.dir().hasLostWrites()))
                .toList());
    }
}
