package io.moldau.broker.log.store;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogMove;
import io.moldau.broker.log.LogMove.Outcome;
import io.moldau.broker.log.checkpoint.MoveMarker;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.directory.LogServices;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.log.move.MoveThrottle;
import io.moldau.config.LogMoveConfig;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The moves of a store's logs between its directories: at most one for each partition, of which a few copy at a time.
 * Deletes what a move leaves obsolete. Owned by the store's loop; each {@link LogMove} belongs to the loop of its log.
 */
final class StoreMoves {

    /** A request may name thousands of partitions, and the background's queue is bounded. */
    private static final int MAX_OPENING = 4;

    private final LogServices services;
    private final Loop loop;
    private final Function<Log, Loop> loopOf;
    private final LogPlacement placement;
    private final LogDeletion deletion;
    private final MoveThrottle throttle;
    private final Map<TopicPartition, Move> moves = new LinkedHashMap<>();
    private final TaskLimiter opening = new TaskLimiter(() -> MAX_OPENING);
    private int concurrency = 1;
    private final TaskLimiter copying = new TaskLimiter(() -> concurrency);
    private long changes;
    private boolean stopped;

    StoreMoves(
            LogServices services,
            Clock clock,
            Loop loop,
            Function<Log, Loop> loopOf,
            LogPlacement placement,
            LogDeletion deletion) {
        this.services = services;
        this.loop = loop;
        this.loopOf = loopOf;
        this.placement = placement;
        this.deletion = deletion;
        this.throttle = new MoveThrottle(clock.nanos());
    }

    /** Running it begins the copy. */
    private final class Move implements Runnable {
        private final Log log;
        private final LogDir source;
        private final LogDir target;
        private final String future;
        private final List<Runnable> afterEnd = new ArrayList<>();

        /** Belongs to the loop of the log. */
        private @Nullable LogMove work;

        private boolean hasTurn;
        private boolean isEnding;

        Move(Log log, LogDir target, String future) {
            this.log = log;
            this.source = log.dir();
            this.target = target;
            this.future = future;
        }

        @Override
        public void run() {
            onLogLoop(LogMove::start);
        }

        void onLogLoop(Consumer<LogMove> action) {
            loopOf.apply(log).execute(() -> action.accept(Objects.requireNonNull(work)));
        }
    }

    void configure(LogMoveConfig config) {
        concurrency = config.concurrency();
        throttle.limitTo(config.bytesPerSecond());
    }

    /** Grows whenever a move begins or ends. */
    long version() {
        return changes;
    }

    boolean has(TopicPartition partition) {
        return moves.containsKey(partition);
    }

    /** Whether a partition is moving to a log directory, and will not stop by itself. */
    boolean leadsTo(TopicPartition partition, LogDir dir) {
        Move move = moves.get(partition);
        return move != null && move.target == dir && !move.isEnding;
    }

    /** Whether a directory of a partition, with the plain name or a future one, belongs to a move. */
    boolean owns(TopicPartition partition, LogDir dir, String name) {
        Move move = moves.get(partition);
        return move != null
                && (name.equals(PartitionDirectory.nameOf(partition))
                        ? dir == move.source || dir == move.target
                        : dir == move.target && name.equals(move.future));
    }

    /**
     * Moves a log that is not moving.
     *
     * @param future the name of the future directory, which an earlier run may have left
     * @param opened receives whether the future directory exists
     */
    void start(Log log, LogDir target, String future, Consumer<Boolean> opened) {
        if (stopped) {
            opened.accept(false);
            return;
        }
        var move = new Move(log, target, future);
        moves.put(log.partition(), move);
        changes++;
        placement.added(target);
        loopOf.apply(log)
                .execute(() -> move.work = log.moveTo(target, future, throttle, outcome -> {
                    long deleteDelayMs = log.config().segments().deleteDelayMs();
                    loop.execute(() -> onEnd(move, outcome, deleteDelayMs));
                }));
        opening.add(() -> move.onLogLoop(work -> work.open(exists -> loop.execute(() -> {
            opening.finished();
            move.isEnding |= !exists;
            if (!move.isEnding) {
                move.hasTurn = true;
                copying.add(move);
            }
            opened.accept(exists);
        }))));
    }

    /**
     * Ends the move of a partition, if there is one, and deletes its copy. A move that has switched completes instead.
     *
     * @param done runs when the log has no move, now or later
     */
    void cancel(TopicPartition partition, String reason, Runnable done) {
        stop(partition, Outcome.CANCELLED, reason, done);
    }

    /** Ends all moves, so that the next start continues them, and starts no other. */
    void suspend(Runnable done) {
        stopped = true;
        Gather.each(
                loop,
                List.copyOf(moves.keySet()),
                (partition, ended) -> stop(partition, Outcome.SUSPENDED, "the broker stops", () -> ended.accept(true)),
                (List<Boolean> all) -> done.run());
    }

    private void stop(TopicPartition partition, Outcome outcome, String reason, Runnable done) {
        Move move = moves.get(partition);
        if (move == null) {
            done.run();
        } else {
            move.isEnding = true;
            move.afterEnd.add(done);
            move.onLogLoop(work -> work.stop(outcome, reason));
        }
    }

    private void onEnd(Move move, Outcome outcome, long deleteDelayMs) {
        TopicPartition partition = move.log.partition();
        move.isEnding = true;
        if (move.hasTurn) {
            copying.withdraw(move);
        }
        placement.removed(outcome == Outcome.MOVED || outcome == Outcome.UNSETTLED ? move.source : move.target);
        if (outcome == Outcome.MOVED && move.source.isOnline()) {
            deletion.delete(partition, move.source, null, deleteDelayMs, error -> unmark(move));
        } else if (outcome == Outcome.CANCELLED && move.source.isOnline() && move.target.isOnline()) {
            deletion.deleteFuture(partition, move.target, move.future, null, error -> remove(move));
        } else {
            remove(move);
        }
    }

    /** In a source that has failed the marker stays with the old log, which the next start deletes. */
    private void unmark(Move move) {
        services.background()
                .run(
                        () -> {
                            if (move.source.isOnline()) {
                                MoveMarker.remove(move.source.disk(), PartitionDirectory.nameOf(move.log.partition()));
                            }
                            return true;
                        },
                        loop,
                        (removed, error) -> {
                            if (error instanceof IOException e) {
                                move.source.fail("ending the move of " + move.log.partition(), e);
                            }
                            remove(move);
                        });
    }

    private void remove(Move move) {
        moves.remove(move.log.partition());
        changes++;
        move.afterEnd.forEach(Runnable::run);
    }
}
