package io.moldau.broker.log;

import static io.moldau.broker.log.move.SourceException.onSource;

import io.moldau.broker.jobs.Attempt;
import io.moldau.broker.jobs.Cancellation;
import io.moldau.broker.jobs.Job;
import io.moldau.broker.jobs.JobKind;
import io.moldau.broker.log.checkpoint.MoveMarker;
import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.disk.DiskFullException;
import io.moldau.broker.log.move.LogCopy;
import io.moldau.broker.log.move.LogCopy.Progress;
import io.moldau.broker.log.move.MoveThrottle;
import io.moldau.broker.log.move.NameTakenException;
import io.moldau.broker.log.move.SourceException;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentExtent;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One move of a log to another log directory (KIP-113). The {@link Log} stays the same object, with all that it has in
 * memory, and takes appends throughout; only its files change. Owned by the partition's loop; used once.
 *
 * <ol>
 *   <li>Steps in the background copy the segments into the future directory, within the throttle. Compaction waits.
 *   <li>When the copy has caught up, the log's background tasks are held, so its recovery point stands still. The copy
 *       and its checkpoints become durable up to that point, and then the source gets a {@link MoveMarker}.
 *   <li>One task of the loop copies the last appends, renames the future directory, and switches the log to it.
 *   <li>The copy is forced with its new name, and the held tasks go on. The store then deletes the old directory.
 * </ol>
 *
 * <p>So a crash finds the old log, or both with the marker, or the new one; each has all that was durable.
 */
public final class LogMove {

    private static final Logger LOG = LoggerFactory.getLogger(LogMove.class);

    /** How often a held log may outrun its copy before its tasks get their turn again. */
    private static final int MAX_ROUNDS = 10;

    private static final long RETRY_MS = 200;

    /** How a move ends. */
    public enum Outcome {
        /** The log is in the target, durably: the old directory is obsolete. */
        MOVED,
        /** The log is in the target, which has failed since: the next start decides between the two directories. */
        UNSETTLED,
        /** The log stays, and the future directory is obsolete. */
        CANCELLED,
        /** The log stays; the next start continues with the future directory. */
        SUSPENDED
    }

    private record Ending(Outcome outcome, String reason, boolean isFailure) {}

    private final Log log;
    private final LogContext context;
    private final LogState state;
    private final LogDir source;
    private final LogDir target;
    private final String future;
    private final MoveThrottle throttle;
    private final Consumer<Outcome> onEnd;
    private final LogCopy copy;
    private final Job job;
    private final Attempt attempt;
    private Progress progress;
    private Loop.@Nullable Timer pause;

    /** Whether a background task of this move runs, or it waits for those of the log. */
    private boolean busy;

    private boolean started;
    private boolean held;
    private @Nullable Ending ending;
    private boolean ended;

    LogMove(Log log, LogState state, LogDir target, String future, MoveThrottle throttle, Consumer<Outcome> onEnd) {
        this.log = log;
        this.context = state.integrity().context();
        this.state = state;
        this.source = context.dir();
        this.target = target;
        this.future = future;
        this.throttle = throttle;
        this.onEnd = onEnd;
        this.copy = new LogCopy(source.disk(), context.directory(), target.disk(), future);
        this.progress = new Progress(0, state.localStart(), 0, false);
        this.job = context.services()
                .jobs()
                .start(
                        JobKind.MOVE,
                        context.partition() + " to " + target,
                        context.loop(),
                        Cancellation.by(() -> stop(Outcome.CANCELLED, "an operator has cancelled its job")));
        this.attempt = job.startTask("copy from " + source, log.sizeInBytes());
    }

    /** The copy, or null from the switch on and after the end. */
    @Nullable
    FutureLog describe() {
        return ended || context.dir() == target
                ? null
                : new FutureLog(target, progress.bytes(), Math.max(0, state.end() - progress.endOffset()));
    }

    /**
     * Creates the future directory unless it exists, durably: from then on a restart continues the move.
     *
     * @param done receives on the loop whether the directory exists; if not, the move ends
     */
    public void open(Consumer<Boolean> done) {
        if (ending != null) {
            done.accept(false);
            return;
        }
        Uuid topicId = log.topicId();
        busy = true;
        context.services()
                .background()
                .run(
                        () -> {
                            requireFreeName();
                            target.disk().createDirectory(future);
                            writeTopicId(topicId);
                            target.disk().syncDirectory("");
                            return true;
                        },
                        context.loop(),
                        (created, error) -> {
                            busy = false;
                            if (error instanceof RejectedExecutionException) {
                                fail(Outcome.CANCELLED, "too many operations wait for the disk");
                            } else if (error != null) {
                                onError(error, List.of());
                            }
                            done.accept(error == null);
                            next();
                        });
    }

    private void requireFreeName() throws IOException {
        if (target.disk().exists(context.directory())) {
            throw new NameTakenException(target.name(), context.directory());
        }
    }

    private void writeTopicId(@Nullable Uuid topicId) throws IOException {
        if (topicId != null) {
            PartitionMetadataFile.write(target.disk(), future, topicId);
        }
    }

    /** Begins to copy, after {@link #open}. */
    public void start() {
        if (ending == null) {
            LOG.info("{} moves from {} to {}", context.partition(), source, target);
            started = true;
            state.compaction().setMoving(true);
            next();
        }
    }

    /**
     * Ends the move soon, unless the log has been switched already.
     *
     * @param outcome CANCELLED or SUSPENDED
     */
    public void stop(Outcome outcome, String reason) {
        if (ending == null) {
            ending = new Ending(outcome, reason, false);
            next();
        }
    }

    private void fail(Outcome outcome, String reason) {
        if (ending == null) {
            ending = new Ending(outcome, reason, true);
        }
    }

    /** Takes the next step outside of a switch, and gives up a switch that is under way. */
    private void next() {
        if (busy || ended) {
            return;
        }
        if (pause != null) {
            pause.cancel();
            pause = null;
        }
        if (held) {
            resumeTasks();
            target.forget(context.partition());
            // Before anything deletes the future directory: without it, the marker says that the log may have left.
            conclude(() -> onSource(this::unmark), () -> later(RETRY_MS));
        } else if (!mayContinue()) {
            end();
        } else if (started) {
            step();
        }
    }

    private boolean mayContinue() {
        for (LogDir dir : List.of(source, target)) {
            if (!dir.isOnline()) {
                fail(Outcome.SUSPENDED, dir + " is offline");
            }
        }
        return ending == null;
    }

    private void later(long delayMs) {
        if (delayMs > 0 && ending == null) {
            pause = context.loop().schedule(delayMs, this::next);
        } else {
            next();
        }
    }

    private void step() {
        List<SegmentExtent> extents = extents();
        long stepBytes = throttle.stepBytes();
        run(
                extents,
                () -> {
                    Progress made = copy.step(extents, stepBytes);
                    if (made.isCaughtUp()) {
                        // All that can be done before the log's tasks are held.
                        copy.copyOthers(true);
                        copy.force();
                    }
                    return made;
                },
                pauseMs -> {
                    if (progress.isCaughtUp() && state.compaction().isIdle() && mayContinue()) {
                        holdTasks();
                    } else {
                        later(progress.isCaughtUp() ? Math.max(pauseMs, RETRY_MS) : pauseMs);
                    }
                });
    }

    private void holdTasks() {
        held = true;
        busy = true;
        context.holdTasks(() -> {
            busy = false;
            if (mayContinue()) {
                prepare();
            } else {
                next();
            }
        });
    }

    /** Makes the copy as durable as the log is. */
    private void prepare() {
        List<SegmentExtent> extents = extents();
        int truncations = state.durability().truncations();
        Uuid topicId = log.topicId();
        target.copyCheckpoints(context.partition(), source);
        run(
                extents,
                () -> {
                    requireFreeName();
                    Progress made = copy.step(extents, Long.MAX_VALUE);
                    copy.copyOthers(true);
                    writeTopicId(topicId);
                    copy.force();
                    target.writeAll();
                    onSource(this::mark);
                    return made;
                },
                pauseMs -> trySwitch(extents, truncations, 1));
    }

    private boolean mark() throws IOException {
        MoveMarker.write(source.disk(), context.directory(), target.name());
        return true;
    }

    private boolean unmark() throws IOException {
        MoveMarker.remove(source.disk(), context.directory());
        return true;
    }

    /** Switches if only the last appends are missing in the copy; follows a roll or retention in another round. */
    private void trySwitch(List<SegmentExtent> copied, int truncations, int round) {
        List<SegmentExtent> now = extents();
        if (!mayContinue()
                || round > MAX_ROUNDS
                || truncations != state.durability().truncations()
                || !state.compaction().isIdle()
                || !isUnchanged(copied, now)) {
            next();
        } else if (now.size() == copied.size()
                && now.get(0).continues(copied.get(0))
                && sizeOf(now) - sizeOf(copied) <= MoveThrottle.MAX_STEP_BYTES) {
            switchOver(now);
        } else {
            run(
                    now,
                    () -> {
                        Progress made = copy.catchUp(now);
                        copy.copyOthers(false);
                        return made;
                    },
                    pauseMs -> trySwitch(now, truncations, round + 1));
        }
    }

    /** Writes to the page cache only, as appends do. */
    private void switchOver(List<SegmentExtent> extents) {
        try {
            onSource(() -> {
                state.segments().abandon(); // Each file opens again when it is used.
                return true;
            });
            count(copy.catchUp(extents));
            copy.putInPlace();
        } catch (IOException e) {
            onError(e, extents);
            next();
            return;
        }
        target.copyCheckpoints(context.partition(), source);
        context.moveTo(target);
        conclude(
                () -> {
                    copy.force();
                    target.disk().syncDirectory("");
                    return true;
                },
                () -> {
                    resumeTasks();
                    if (target.isOnline()) {
                        attempt.succeed();
                        finish(new Ending(Outcome.MOVED, "the log is in " + target, false));
                    } else {
                        finish(new Ending(Outcome.UNSETTLED, target + " has failed during the switch", true));
                    }
                });
    }

    private void resumeTasks() {
        held = false;
        context.resumeTasks();
        state.durability().flush(state.durability().recoveryPoint());
    }

    private void end() {
        Ending last = Objects.requireNonNull(ending);
        if (last.outcome() == Outcome.SUSPENDED && started && target.isOnline()) {
            // After a clean stop Kafka trusts the files.
            conclude(
                    () -> {
                        copy.force();
                        return true;
                    },
                    () -> finish(last));
        } else {
            finish(last);
        }
    }

    private void finish(Ending last) {
        ending = last;
        ended = true;
        state.compaction().setMoving(false);
        if (last.outcome() == Outcome.MOVED) {
            LOG.info("{} has moved from {} to {}", context.partition(), source, target);
            job.succeed(last.reason());
        } else if (last.isFailure()) {
            LOG.error(
                    "the move of {} from {} to {} has failed: {}", context.partition(), source, target, last.reason());
            job.fail(last.reason());
        } else {
            LOG.info("the move of {} from {} to {} stops: {}", context.partition(), source, target, last.reason());
            job.cancel(last.reason());
        }
        onEnd.accept(last.outcome());
    }

    /** Copies in the background; {@code then} receives the pause that the throttle asks for, in milliseconds. */
    private void run(List<SegmentExtent> extents, Callable<Progress> work, Consumer<Long> then) {
        busy = true;
        context.services().background().run(work, context.loop(), (made, error) -> {
            busy = false;
            if (made != null) {
                then.accept(count(made));
            } else {
                onError(Objects.requireNonNull(error), extents);
                later(held ? 0 : RETRY_MS);
            }
        });
    }

    private long count(Progress made) {
        progress = made;
        attempt.advanceTo(made.bytes());
        return throttle.pauseMs(made.newBytes(), context.clock().nanos());
    }

    /** Runs work in the background that must not be left out; a failure takes its disk offline. */
    private void conclude(Callable<Boolean> work, Runnable then) {
        busy = true;
        context.services().background().run(work, context.loop(), (done, error) -> {
            if (error instanceof RejectedExecutionException) {
                context.loop().schedule(RETRY_MS, () -> conclude(work, then));
                return;
            }
            busy = false;
            if (error instanceof SourceException e) {
                source.fail(operation(), e.failure());
            } else if (error != null) {
                target.fail(operation(), error instanceof IOException e ? e : new IOException(error));
            }
            then.run();
        });
    }

    /** Ends the move, unless the step only has to be repeated. */
    private void onError(Throwable error, List<SegmentExtent> extents) {
        if (error instanceof SourceException e && context.isLostFile(e.failure())) {
            List<SegmentExtent> now = extents();
            if (!extents.isEmpty() && now.get(0).continues(extents.get(0)) && isUnchanged(extents, now)) {
                state.integrity().onFailure("moving", e.failure());
                fail(Outcome.CANCELLED, "the log needs a repair first: " + e.getMessage());
            }
        } else if (error instanceof SourceException e) {
            source.fail(operation(), e.failure());
        } else if (error instanceof DiskFullException e) {
            fail(Outcome.CANCELLED, target + " has no room for the log: " + e.getMessage());
        } else if (error instanceof NameTakenException e) {
            fail(Outcome.CANCELLED, String.valueOf(e.getMessage()));
        } else if (error instanceof IOException e) {
            target.fail(operation(), e);
        } else if (!(error instanceof RejectedExecutionException)) {
            fail(Outcome.CANCELLED, error.toString());
        }
    }

    private String operation() {
        return "moving " + context.partition();
    }

    private List<SegmentExtent> extents() {
        return log.describeSegments(Segment::extent);
    }

    private static long sizeOf(List<SegmentExtent> extents) {
        return extents.stream().mapToLong(SegmentExtent::logBytes).sum();
    }

    /** Whether the log has at most grown, and lost segments to retention. */
    private static boolean isUnchanged(List<SegmentExtent> before, List<SegmentExtent> now) {
        List<SegmentExtent> kept = before.stream()
                .filter(extent -> extent.baseOffset() >= now.get(0).baseOffset())
                .toList();
        return kept.size() <= now.size()
                && IntStream.range(0, kept.size()).allMatch(i -> now.get(i).continues(kept.get(i)));
    }
}
