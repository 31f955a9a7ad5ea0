package io.moldau.broker.log.store;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.checkpoint.StrayNote;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.directory.LogDirFailure;
import io.moldau.broker.log.directory.LogServices;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.log.disk.Disk;
import io.moldau.config.CleanerConfig;
import io.moldau.config.LogMoveConfig;
import io.moldau.config.StorageConfig;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All logs of this broker, by partition: opens the log directories at startup, creates, moves and deletes logs, and runs their
 * periodic tasks. Methods and callbacks run on the store's loop. Each log belongs to the loop of its partition; work
 * that blocks runs in the background.
 */
public final class LogStore {

    private static final Logger LOG = LoggerFactory.getLogger(LogStore.class);

    private final List<Disk> disks;
    private final StorageConfig config;
    private final LogServices services;
    private final Clock clock;
    private final Loop loop;
    private final Function<TopicPartition, Loop> loopOf;
    private final Consumer<LogDirFailure> onFailure;
    private final List<DirectoryRun> runs = new ArrayList<>();
    private final Map<TopicPartition, Log> logs = new HashMap<>();

    private final StoreRest rest;

    /** The log directories that could not be opened at startup. */
    private final List<LogDir> unusable = new ArrayList<>();

    /** The partitions whose logs could not be opened, and the directories that hold their files. */
    private final Map<TopicPartition, LogDir> unopened = new HashMap<>();

    /** Why a log directory was offline after the start, or null: it may have files of partitions without a log here. */
    private @Nullable LogDirFailure failureAtStart;

    private volatile OpeningProgress openingProgress = new OpeningProgress(0, 0);

    /** The creations, deletions and requests to move of each partition run one after the other. */
    private final PartitionQueues queues = new PartitionQueues();

    private final LogPlacement placement = new LogPlacement(runs);
    private MissingDirectories missing = MissingDirectories.NONE;
    private final LogCreation creation;
    private final LogDeletion deletion;
    private final StoreMoves moves;
    private final PeriodicTasks periodicTasks;
    private final StoreCleaner cleaner;

    /**
     * @param disks one per log directory
     * @param loopOf the loop that owns a partition
     * @param onFailure receives each directory that goes offline, on {@code loop}
     */
    public LogStore(
            List<Disk> disks,
            StorageConfig config,
            LogServices services,
            Clock clock,
            Loop loop,
            Function<TopicPartition, Loop> loopOf,
            Consumer<LogDirFailure> onFailure) {
        this.disks = List.copyOf(disks);
        this.config = config;
        this.services = services;
        this.clock = clock;
        this.loop = loop;
        this.loopOf = loopOf;
        this.onFailure = failure -> loop.execute(() -> onFailure.accept(failure));
        this.rest = new StoreRest(logs, loop, this::loopOf, services.background());
        this.creation = new LogCreation(services.background(), loop);
        this.deletion = new LogDeletion(services, loop);
        this.moves = new StoreMoves(services, clock, loop, this::loopOf, placement, deletion);
        this.periodicTasks = new PeriodicTasks(this, rest, config, clock, loop, services.background());
        this.cleaner = new StoreCleaner(this, config.cleaner(), clock, loop, services.heapBytes());
    }

    /**
     * Claims the log directories and opens every log in them, several at a time.
     *
     * @param bootId of the running kernel
     * @param topicConfig the configuration of a partition's topic; called in the background
     * @param done receives what was found, or the error that keeps the broker from starting
     */
    public void open(
            String bootId,
            Function<TopicPartition, TopicConfig> topicConfig,
            BiConsumer<@Nullable StoreReport, @Nullable Throwable> done) {
        loop.assertOnLoop();
        var opening = new StoreOpening(
                disks,
                config.recoveryThreadsPerDirectory(),
                services,
                clock,
                loop,
                loopOf,
                topicConfig,
                onFailure,
                progress -> openingProgress = progress);
        opening.run(bootId, rest.isAllowed(), (report, error) -> {
            runs.addAll(opening.runs());
            unusable.addAll(opening.unusable());
            unopened.putAll(opening.unopened());
            missing = opening.missing();
            failureAtStart = LogDir.firstFailure(directories());
            opening.logs().forEach(log -> {
                add(log);
                placement.added(log.dir());
            });
            Gather.<Log, Boolean>each(
                    loop,
                    opening.duplicates(),
                    (log, gone) -> dropDuplicate(log, opening, gone),
                    all -> removeMarkers(opening, () -> {
                        if (report != null) {
                            rest.onResumed(opening.resumed());
                            allowRest(rest.isAllowed());
                            continueMoves(opening);
                            periodicTasks.start();
                            cleaner.start();
                        }
                        done.accept(report, error);
                    }));
        });
    }

    /** Only the two logs of one move, of which the one in use has all records, prove that the other is obsolete. */
    private void dropDuplicate(Log log, StoreOpening opening, Consumer<Boolean> done) {
        Log used = Objects.requireNonNull(logs.get(log.partition()));
        if (opening.isMarked(log) == opening.isMarked(used) || !InterruptedMoves.covers(used, log)) {
            dispose(
                    log,
                    Disposal.setAside("the partition has a later log in " + used.dir()),
                    error -> done.accept(true));
            return;
        }
        services.background().run(() -> InterruptedMoves.hasBytesOf(used, log), loop, (same, failure) -> {
            Disposal kept = Disposal.setAside("its copy in " + used.dir()
                    + (failure == null ? " has other bytes" : " cannot be compared: " + failure.getMessage()));
            dispose(log, Boolean.TRUE.equals(same) ? Disposal.DELETE : kept, error -> done.accept(true));
        });
    }

    private void removeMarkers(StoreOpening opening, Runnable done) {
        if (opening.runs().stream().allMatch(run -> run.moves().marked().isEmpty())) {
            done.run();
        } else {
            Set<TopicPartition> undecided = Set.copyOf(unopened.keySet());
            forEachDirectory(run -> run.removeMarkers(undecided), done);
        }
    }

    /** Continues each move whose future directory is there, and repeats one whose new log a crash has left shorter. */
    private void continueMoves(StoreOpening opening) {
        for (InterruptedMoves.Future future : opening.futures()) {
            TopicPartition partition = future.partition();
            Log log = logs.get(partition);
            String doubt = future.doubt(log);
            if (!future.dir().isOnline() || (log != null && !log.dir().isOnline())) {
                continue;
            }
            if (log != null && doubt == null && log.dir() != future.dir() && !moves.has(partition)) {
                moves.start(log, future.dir(), future.name(), opened -> {});
            } else {
                StrayNote note =
                        doubt == null || future.isEmpty() ? null : note(partition, 0, true, Disposal.setAside(doubt));
                deletion.deleteFuture(partition, future.dir(), future.name(), note, error -> {});
            }
        }
        for (Log dropped : opening.duplicates()) {
            Log used = Objects.requireNonNull(logs.get(dropped.partition()));
            if (opening.isMarked(used)) {
                move(used.partition(), dropped.dir().name(), error -> {});
            }
        }
    }

    /** The progress of {@link #open}; from any thread. */
    public OpeningProgress openingProgress() {
        return openingProgress;
    }

    /** The log of a partition, or null. */
    public @Nullable Log find(TopicPartition partition) {
        loop.assertOnLoop();
        return logs.get(partition);
    }

    /** Whether a directory of a partition belongs to its log or its move, or the store is creating or deleting the log. */
    boolean mayOwn(TopicPartition partition, LogDir dir, String name) {
        Log log = logs.get(partition);
        return (dir == (log == null ? unopened.get(partition) : log.dir())
                        && name.equals(PartitionDirectory.nameOf(partition)))
                || queues.isBusy(partition)
                || moves.owns(partition, dir, name);
    }

    /** Grows whenever the creation or deletion of a log ends, and whenever a move begins or ends. */
    long version() {
        return queues.finishedTasks() + moves.version();
    }

    /** What the cleaner did last. Any thread. */
    public CleanerState cleaner() {
        return cleaner.state();
    }

    /** The number of logs. */
    public int size() {
        loop.assertOnLoop();
        return logs.size();
    }

    /** Every log. */
    public Collection<Log> logs() {
        loop.assertOnLoop();
        return List.copyOf(logs.values());
    }

    /** The log directories, online or not. */
    public List<LogDir> directories() {
        return Stream.concat(runs.stream().map(DirectoryRun::dir), unusable.stream())
                .toList();
    }

    /**
     * Creates the log of a partition, or finds it if there is one; {@link LogPlacement} chooses the directory.
     *
     * @param replica what the controller knows of the replica. Unless it is new, no log is created while a directory is
     *     offline that may hold the existing one: followers would truncate their logs to match an empty leader
     * @param before receives the directory of a log that does not exist yet, and the action that creates it
     * @param done receives the log, or an {@link ApiException} that says why there is none
     */
    public void create(
            TopicPartition partition,
            Uuid topicId,
            TopicConfig topicConfig,
            ReplicaStatus replica,
            BiConsumer<LogDir, Runnable> before,
            BiConsumer<@Nullable Log, @Nullable Throwable> done) {
        loop.assertOnLoop();
        queues.enqueue(partition, () -> {
            Log existing = logs.get(partition);
            if (existing != null) {
                finish(partition, done, existing, null);
                return;
            }
            String refusal = refusal(partition, replica);
            LogDir dir = refusal == null ? placement.place(partition) : null;
            if (dir == null) {
                String why = refusal == null ? "every log directory is offline or cordoned" : refusal;
                LOG.error("cannot create the log of {}: {}", partition, why);
                finish(partition, done, null, new ApiException(ErrorCode.KAFKA_STORAGE_ERROR, why));
                return;
            }
            var context = new LogContext(partition, dir, loopOf.apply(partition), services, clock);
            Runnable create = () -> creation.create(context, topicId, topicConfig, rest.isAllowed(), (log, error) -> {
                if (log != null) {
                    add(log);
                    rest.createDirectories(List.of(log));
                } else {
                    placement.removed(dir);
                }
                finish(partition, done, log, error);
            });
            before.accept(dir, create);
        });
    }

    /**
     * Moves the log of a partition to a log directory, in place of the move that is under way. If the log is there
     * already, that only cancels the move; without a log, the next one is created there.
     *
     * @param directory as in {@link LogDir#name()}
     * @param done receives Kafka's answer: NONE when the future directory is durable or no move is needed,
     *     REPLICA_NOT_AVAILABLE without a log, or why the request is refused
     */
    public void move(TopicPartition partition, String directory, Consumer<ErrorCode> done) {
        loop.assertOnLoop();
        LogDir target = directories().stream()
                .filter(dir -> dir.name().equals(directory))
                .findFirst()
                .orElse(null);
        if (!PartitionDirectory.hasFutureName(partition)) {
            done.accept(ErrorCode.INVALID_TOPIC_EXCEPTION);
        } else if (target == null) {
            done.accept(ErrorCode.LOG_DIR_NOT_FOUND);
        } else {
            queues.enqueue(
                    partition,
                    () -> move(partition, target, error -> {
                        queues.finished(partition);
                        done.accept(error);
                    }));
        }
    }

    private void move(TopicPartition partition, LogDir target, Consumer<ErrorCode> done) {
        Log log = logs.get(partition);
        if (!target.isOnline()
                || (log == null ? unopened.containsKey(partition) : !log.dir().isOnline())) {
            done.accept(ErrorCode.KAFKA_STORAGE_ERROR);
        } else if (placement.isCordoned(target) && (log == null || log.dir() != target)) {
            done.accept(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
        } else if (log == null) {
            placement.prefer(partition, target);
            done.accept(ErrorCode.REPLICA_NOT_AVAILABLE);
        } else if (moves.leadsTo(partition, target)) {
            done.accept(ErrorCode.NONE);
        } else if (moves.has(partition)) {
            // The log may have switched by then.
            moves.cancel(partition, "a request has named " + target, () -> move(partition, target, done));
        } else if (log.dir() == target) {
            done.accept(ErrorCode.NONE);
        } else if (LogDir.firstFailure(directories()) != null) {
            // The directory that is offline may have a future directory of the partition: Kafka does not start with
            // two.
            done.accept(ErrorCode.KAFKA_STORAGE_ERROR);
        } else {
            moves.start(
                    log,
                    target,
                    PartitionDirectory.futureName(partition, services.random()),
                    opened -> done.accept(opened ? ErrorCode.NONE : ErrorCode.KAFKA_STORAGE_ERROR));
        }
    }

    /** Whether a log that the store lacks may be in a directory that is offline, unmounted or no longer listed. */
    public boolean mayHideLogs() {
        loop.assertOnLoop();
        return LogDir.firstFailure(directories()) != null
                || !missing.isEmpty()
                || !unopened.isEmpty()
                || runs.stream().anyMatch(DirectoryRun::mayBeUnmounted);
    }

    /** Why the log of a partition must not be created, or null. */
    private @Nullable String refusal(TopicPartition partition, ReplicaStatus replica) {
        LogDir holder = unopened.get(partition);
        if (holder != null) {
            return "its files in " + holder + " could not be opened at start";
        }
        if (replica == ReplicaStatus.NEW) {
            return null;
        }
        LogDirFailure failure = LogDir.firstFailure(directories());
        if (failure != null) {
            return "it may be in a directory that is offline: " + failure.message();
        }
        String forgotten = replica == ReplicaStatus.BEHIND ? null : missing.refusal();
        return forgotten == null ? placement.refusal(replica) : forgotten;
    }

    private void finish(
            TopicPartition partition,
            BiConsumer<@Nullable Log, @Nullable Throwable> done,
            @Nullable Log log,
            @Nullable Throwable error) {
        queues.finished(partition);
        done.accept(log, error);
    }

    /**
     * Deletes the log of a partition now; {@code disposal} says what becomes of its files.
     *
     * @param done runs when a log of the same name may be created; receives the error, or null
     */
    public void delete(TopicPartition partition, Disposal disposal, Consumer<@Nullable Throwable> done) {
        loop.assertOnLoop();
        queues.enqueue(
                partition,
                () -> moves.cancel(partition, "the replica is removed", () -> deleteNow(partition, disposal, done)));
    }

    private void deleteNow(TopicPartition partition, Disposal disposal, Consumer<@Nullable Throwable> done) {
        Log log = logs.get(partition);
        LogDir dir = log == null ? unopened.get(partition) : log.dir();
        LogDirFailure offline = dir == null ? failureAtStart : dir.failure();
        if (dir == null || offline != null) {
            // The log stays with its files in the failed directory; both are deleted once that is back.
            queues.finished(partition);
            done.accept(offline == null ? null : new ApiException(ErrorCode.KAFKA_STORAGE_ERROR, offline.message()));
            return;
        }
        logs.remove(partition);
        rest.onChange(partition);
        unopened.remove(partition);
        Consumer<@Nullable Throwable> deleted = error -> {
            if (log != null && error instanceof IOException) {
                add(log);
            }
            queues.finished(partition);
            done.accept(error);
        };
        if (log == null) {
            deletion.delete(partition, dir, note(partition, 0, true, disposal), 0, deleted);
            return;
        }
        placement.removed(dir);
        dispose(log, disposal, deleted);
    }

    private void dispose(Log log, Disposal disposal, Consumer<@Nullable Throwable> done) {
        loopOf(log).execute(() -> {
            if (!log.hasDirectory()) {
                log.abandon(() -> loop.execute(() -> deletion.deleteUnused(log.partition(), log.dir(), done)));
                return;
            }
            StrayNote note = disposal.strayReason() == null
                            || (log.sizeInBytes() == 0 && !log.tier().hasRemoteRecords())
                    ? null
                    : note(
                            log.partition(),
                            log.orderedStartOffset(),
                            log.compaction().mayHaveGaps(),
                            disposal);
            long delayMs = log.config().segments().deleteDelayMs();
            log.abandon(() -> loop.execute(() -> deletion.delete(log.partition(), log.dir(), note, delayMs, done)));
        });
    }

    private @Nullable StrayNote note(TopicPartition partition, long start, boolean mayHaveGaps, Disposal disposal) {
        String reason = disposal.strayReason();
        return reason == null ? null : new StrayNote(partition, clock.wallMs(), start, mayHaveGaps, reason);
    }

    /**
     * Makes a stray the log of a partition that has none, under the given topic id.
     *
     * @param stray the name of a directory in {@code dir}, which the caller has found there
     * @param done receives the log, or the error
     */
    public void adopt(
            TopicPartition partition,
            LogDir dir,
            String stray,
            Uuid topicId,
            TopicConfig topicConfig,
            BiConsumer<@Nullable Log, @Nullable Throwable> done) {
        loop.assertOnLoop();
        queues.enqueue(partition, () -> {
            if (logs.containsKey(partition) || unopened.containsKey(partition)) {
                finish(partition, done, null, new ApiException(ErrorCode.INVALID_REQUEST, partition + " has a log"));
                return;
            }
            var context = new LogContext(partition, dir, loopOf.apply(partition), services, clock);
            Callable<Log> adoption = () -> StrayAdoption.adopt(context, stray, topicId, topicConfig);
            services.background().run(adoption, loop, (log, error) -> {
                if (log != null) {
                    add(log);
                    placement.added(dir);
                    LOG.warn("{} in {} is the log of {} again", stray, dir, partition);
                } else if (error instanceof FileNotFoundException) {
                    dir.forget(partition);
                } else if (error instanceof IOException e) {
                    dir.fail("adopting " + stray, e);
                } else {
                    LOG.error("{} in {} cannot be opened", partition, dir, error);
                    unopened.put(partition, dir);
                }
                finish(partition, done, log, error);
            });
        });
    }

    /** Runs an action on every log that does not rest, on the log's loop: one task per loop. */
    public void forEachLog(Consumer<Log> action) {
        loop.assertOnLoop();
        rest.awakeByLoop()
                .forEach((owner, owned) -> owner.execute(() -> stillAwake(owned).forEach(action)));
    }

    /** Applies a function to every such log, on the log's loop; {@code done} receives the results that are present. */
    <T> void collect(Function<Log, Optional<T>> function, Consumer<List<T>> done) {
        loop.assertOnLoop();
        Gather.<Map.Entry<Loop, List<Log>>, List<T>>each(
                loop,
                List.copyOf(rest.awakeByLoop().entrySet()),
                (owned, result) -> owned.getKey()
                        .execute(() -> result.accept(stillAwake(owned.getValue())
                                .map(function)
                                .flatMap(Optional::stream)
                                .toList())),
                results -> done.accept(results.stream().flatMap(List::stream).toList()));
    }

    private void add(Log log) {
        logs.put(log.partition(), log);
        rest.onAdded(log);
    }

    private static Stream<Log> stillAwake(List<Log> owned) {
        return owned.stream().filter(log -> log.resting() == null);
    }

    /** The loop that owns a log. */
    Loop loopOf(Log log) {
        return loopOf.apply(log.partition());
    }

    /**
     * Sets whether new logs do without a directory until their first record, and whether a start leaves logs at rest. If
     * not, every log gets its directory soon, and at the latest with a clean stop.
     */
    public void allowRest(boolean isAllowed) {
        rest.allow(isAllowed);
        runs.forEach(run -> run.dir().deferEpochs(isAllowed));
    }

    /** Reconfigures the cleaner. */
    public void configure(CleanerConfig changed) {
        loop.assertOnLoop();
        cleaner.configure(changed);
    }

    /** Whether a directory takes no new replica; on the loop. */
    public boolean isCordoned(LogDir dir) {
        return placement.isCordoned(dir);
    }

    /** Applies the cordon to new logs and moves, and the rate to the moves that are under way. */
    public void configure(LogMoveConfig changed) {
        placement.cordon(changed::isCordoned);
        moves.configure(changed);
    }

    /**
     * Records on disk that the logs here may differ from what the controller assumes, as after a crash of the machine.
     *
     * @param done runs when that is durable
     */
    public void markLostWrites(Runnable done) {
        loop.assertOnLoop();
        forEachDirectory(DirectoryRun::markLostWrites, done);
    }

    /**
     * Call this when the controller knows that logs here may have lost writes. Until then every restart reports it
     * again, even after a clean shutdown.
     */
    public void clearLostWrites() {
        loop.assertOnLoop();
        forEachDirectory(DirectoryRun::clearLostWrites, () -> {});
    }

    /**
     * Stops cleanly: flushes and closes every log, then writes the clean-shutdown marker of each online directory.
     *
     * @param done runs when everything is on disk
     */
    public void close(Runnable done) {
        loop.assertOnLoop();
        periodicTasks.stop();
        cleaner.stop();
        moves.suspend(() -> rest.stop(() -> closeLogs(done)));
    }

    private void closeLogs(Runnable done) {
        List<String> drained = directories().stream()
                .filter(dir -> placement.isDrained(dir) && !unopened.containsValue(dir))
                .map(LogDir::name)
                .toList();
        Collection<Log> all = logs();
        Consumer<DirectoryRun> end = run -> {
            StoreRest.saveClosed(run.dir(), all);
            missing.end(run.dir(), drained);
            run.end();
        };
        new StoreClosing(all, rest.isAllowed(), loop, this::loopOf, () -> forEachDirectory(end, done)).run();
        logs.clear();
    }

    private void forEachDirectory(Consumer<DirectoryRun> action, Runnable done) {
        Callable<Boolean> inBackground = () -> {
            runs.forEach(action);
            return true;
        };
        services.background().run(inBackground, loop, (all, error) -> done.run());
    }
}
