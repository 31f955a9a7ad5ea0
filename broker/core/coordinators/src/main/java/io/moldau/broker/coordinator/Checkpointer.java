package io.moldau.broker.coordinator;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.partition.FetchWaiter;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.Reader;
import io.moldau.config.CoordinatorConfig;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes checkpoints of one replica's log as the log grows, whether the replica leads or follows. A checkpoint combines
 * the previous one with the records since then, up to the high watermark, below which no record is ever truncated. It
 * does not use the coordinator's state. Owned by the partition's loop; reading and writing happen off it, for one
 * checkpoint per loop at a time.
 *
 * <p>An idle log costs nothing: the checkpointer waits for the high watermark like a consumer's fetch.
 */
final class Checkpointer {

    private static final Logger LOG = LoggerFactory.getLogger(Checkpointer.class);

    private final Partition partition;
    private final Checkpoints checkpoints;
    private final CoordinatorConfig config;
    private final Clock clock;
    private final Loop loop;
    private final CheckpointQueue queue;
    private final Consumer<Runnable> onWritten;

    private final FetchWaiter waiter = this::wake;

    /** Whether the partition wakes this checkpointer when its high watermark advances. */
    private boolean waiting;

    /** Exclusive end of the records that the newest checkpoint covers. */
    private long coveredOffset;

    private boolean isRunning;
    private boolean ended;

    /** Set while some records are not covered by a checkpoint. */
    private Loop.@Nullable Timer timer;

    /** @param onWritten runs after each checkpoint, before the next one starts; runs its argument when it is done */
    Checkpointer(
            Partition partition,
            Checkpoints checkpoints,
            CoordinatorConfig config,
            Clock clock,
            Loop loop,
            CheckpointQueue queue,
            Consumer<Runnable> onWritten) {
        this.partition = partition;
        this.checkpoints = checkpoints;
        this.config = config;
        this.clock = clock;
        this.loop = loop;
        this.queue = queue;
        this.onWritten = onWritten;
    }

    void begin() {
        if (config.takesCheckpoints()) {
            CheckpointHeader newest = checkpoints.newest(clock.wallMs());
            coveredOffset = newest == null ? partition.log().logStartOffset() : newest.endOffset();
            startIfDue();
        }
    }

    /** Writes no more checkpoints, and drops one that is being prepared. */
    void end() {
        ended = true;
        partition.waiters(Reader.CONSUMER).remove(waiter);
        cancelTimer();
    }

    private void wake() {
        waiting = false;
        startIfDue();
    }

    private void startIfDue() {
        if (ended || isRunning) {
            return;
        }
        long uncovered = partition.highWatermark() - coveredOffset;
        if (uncovered >= config.checkpointRecords()) {
            start();
            return;
        }
        if (uncovered > 0 && timer == null) {
            timer = loop.schedule(config.checkpointIntervalMs(), this::start);
        }
        if (!waiting) {
            waiting = true;
            partition.waiters(Reader.CONSUMER).add(waiter);
        }
    }

    private void start() {
        if (ended || isRunning) {
            return;
        }
        isRunning = true;
        cancelTimer();
        queue.submit(this::prepare);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private void prepare() {
        if (ended) {
            queue.complete();
            return;
        }
        long nowMs = clock.wallMs();
        long endOffset = partition.highWatermark();
        Log log = partition.log();
        checkpoints.readNewest(nowMs, LatestRecords::new, (base, latest) -> {
            long from = base == null ? log.logStartOffset() : base.endOffset();
            new LogReplay(log, config.loadBufferBytes(), latest).run(from, () -> endOffset, replayed -> {
                if (replayed.failure() != null) {
                    LOG.warn("{}: failed to write a checkpoint: {}", partition.id(), replayed.failure());
                    finish(false);
                } else if (ended || replayed.endOffset() == from) {
                    finish(true);
                } else {
                    int epoch = log.epochs().epochFor(replayed.endOffset() - 1);
                    write(
                            new CheckpointHeader(
                                    replayed.endOffset(),
                                    epoch,
                                    nowMs,
                                    latest.values().size()),
                            latest);
                }
            });
        });
    }

    private void write(CheckpointHeader header, LatestRecords latest) {
        Log log = partition.log();
        log.inDirectory("checkpointing", (disk, directory) -> tryWrite(disk, directory, header, latest), written -> {
            if (Boolean.TRUE.equals(written)) {
                checkpoints.add(header);
                coveredOffset = header.endOffset();
                LOG.debug("{}: {}", partition.id(), header);
                onWritten.accept(() -> finish(true));
            } else {
                finish(false);
            }
        });
    }

    /**
     * A failed write is not a failure of the log directory: a disk that is too full for a checkpoint may still have
     * room for records.
     */
    private static boolean tryWrite(Disk disk, String directory, CheckpointHeader header, LatestRecords latest) {
        try {
            CheckpointFile.write(disk, directory, header, latest.values(), latest.pending());
            return true;
        } catch (IOException e) {
            LOG.warn("{}: failed to write the checkpoint of offset {}", directory, header.endOffset(), e);
            return false;
        }
    }

    /**
     * After a failure the next attempt waits for the usual interval: a missing checkpoint only makes loading slower.
     */
    private void finish(boolean succeeded) {
        isRunning = false;
        queue.complete();
        if (ended) {
            return;
        }
        if (succeeded) {
            startIfDue();
        } else {
            timer = loop.schedule(config.checkpointIntervalMs(), this::start);
        }
    }
}
