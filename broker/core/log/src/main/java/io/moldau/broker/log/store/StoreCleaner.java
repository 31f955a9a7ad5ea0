package io.moldau.broker.log.store;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.clean.CleanableRange;
import io.moldau.broker.log.clean.CleanerLimits;
import io.moldau.broker.log.clean.CleanerThrottle;
import io.moldau.broker.log.clean.CleaningResult;
import io.moldau.config.CleanerConfig;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Optional;
import java.util.Queue;

/**
 * Schedules the compaction of a store's logs. Each round cleans the logs that are dirty enough, the dirtiest first and
 * a few at a time; the next round follows at once if that cleaned anything, and after a backoff if not. Owned by the
 * store's loop.
 */
final class StoreCleaner {
    /** The offset maps may use at most the heap size divided by this number. */
    private static final int HEAP_PARTS = 4;

    private final LogStore store;
    private final Clock clock;
    private final Loop loop;
    private final long heapBytes;
    private final CleanerThrottle throttle;
    private CleanerConfig config;
    private final Queue<Candidate> queue = new ArrayDeque<>();
    private int running;

    /** What this round has cleaned so far. */
    private CleaningResult round = CleaningResult.NONE;

    private boolean stopped;
    private volatile CleanerState state;

    private record Candidate(Log log, double dirtyRatio) {}

    StoreCleaner(LogStore store, CleanerConfig config, Clock clock, Loop loop, long heapBytes) {
        this.store = store;
        this.config = config;
        this.clock = clock;
        this.loop = loop;
        this.heapBytes = heapBytes;
        this.state = new CleanerState(clock.monotonicMs(), 0, CleaningResult.NONE);
        this.throttle = new CleanerThrottle(config.maxBytesPerSecond(), clock.nanos());
    }

    void start() {
        if (config.enabled()) {
            startRoundLater();
        }
    }

    /** Applies new limits: the throttle at once, memory and threads from the next log on. */
    void configure(CleanerConfig changed) {
        config = changed;
        throttle.limitTo(changed.maxBytesPerSecond());
    }

    CleanerState state() {
        return state;
    }

    /** Starts no further cleaning. A running one ends when its log is closed. */
    void stop() {
        stopped = true;
        queue.clear();
    }

    private void startRoundLater() {
        loop.schedule(Math.max(1, config.backoffMs()), this::startRound);
    }

    private void startRound() {
        if (stopped) {
            return;
        }
        long nowMs = clock.wallMs();
        store.collect(log -> candidate(log, nowMs), found -> {
            double dirtiest =
                    found.stream().mapToDouble(Candidate::dirtyRatio).max().orElse(0);
            state = new CleanerState(clock.monotonicMs(), (int) (100 * dirtiest), state.cleaned());
            found.stream()
                    .sorted(Comparator.comparingDouble(Candidate::dirtyRatio).reversed())
                    .forEach(queue::add);
            round = CleaningResult.NONE;
            cleanNext();
        });
    }

    private static Optional<Candidate> candidate(Log log, long nowMs) {
        TopicConfig.Compaction rules = log.config().compaction();
        CleanableRange range =
                rules.enabled() && log.mayRemoveRecords() ? log.compaction().cleanableRange(rules, nowMs) : null;
        return range != null && range.isDue(rules) ? Optional.of(new Candidate(log, range.ratio())) : Optional.empty();
    }

    private void cleanNext() {
        while (!stopped && running < config.threads() && !queue.isEmpty()) {
            Log log = queue.remove().log();
            CleanerLimits limits = limitsPerLog();
            running++;
            store.loopOf(log)
                    .execute(() -> log.compaction()
                            .clean(log.config(), limits, result -> loop.execute(() -> finished(result))));
        }
        if (running == 0) {
            queue.clear();
            endRound();
        }
    }

    private void endRound() {
        if (round.logs() > 0) {
            startRound();
        } else if (!stopped) {
            startRoundLater();
        }
    }

    private void finished(CleaningResult result) {
        running--;
        if (result.logs() > 0) {
            round = round.and(result);
            state = new CleanerState(state.roundMs(), state.maxDirtyPercent(), round);
        }
        cleanNext();
    }

    private CleanerLimits limitsPerLog() {
        int threads = Math.max(1, config.threads());
        long keyMemoryBytes = Math.min(config.keyMemoryBytes(), heapBytes / HEAP_PARTS);
        return new CleanerLimits(
                keyMemoryBytes / threads, config.loadFactor(), config.bufferBytes() / threads / 2, throttle, clock);
    }
}
