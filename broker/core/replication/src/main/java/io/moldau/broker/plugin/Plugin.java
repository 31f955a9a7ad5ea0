package io.moldau.broker.plugin;

import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One plug-in, whose code may block, hang or throw. Any thread.
 *
 * @param <P> the port through which the broker calls it
 */
public final class Plugin<P> {

    /** A call that takes so long is slow. */
    public static final int SLOW_MS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(Plugin.class);
    private static final int LOG_INTERVAL_MS = 60_000;

    private final AtomicLong nextLogMs = new AtomicLong(Long.MIN_VALUE);
    private final String key;
    private final String className;
    private final P port;
    private final PluginLanes lanes;
    private final Clock clock;
    private final int timeoutMs;
    private final Counters<PluginMetric> counts = new Counters<>(PluginMetric.class);
    private final Set<Running> running = ConcurrentHashMap.newKeySet();
    private volatile @Nullable String lastError;

    /**
     * A plug-in that has not been called yet.
     *
     * @param key the setting that names its class
     * @param timeoutMs how long {@link #call} waits, for a thread and for the answer together
     */
    public Plugin(String key, String className, P port, PluginLanes lanes, Clock clock, int timeoutMs) {
        this.key = key;
        this.className = className;
        this.port = port;
        this.lanes = lanes;
        this.clock = clock;
        this.timeoutMs = timeoutMs;
    }

    public String key() {
        return key;
    }

    public String className() {
        return className;
    }

    /** The port, for its methods that run none of the plug-in's code. */
    public P port() {
        return port;
    }

    public Counters<PluginMetric> counts() {
        return counts;
    }

    /** The calls that run now. */
    public int inFlight() {
        return running.size();
    }

    /** How long the oldest of them has run; 0 without one. */
    public long oldestCallMs() {
        long nowNs = clock.nanos();
        return running.stream()
                .mapToLong(call -> Math.max(0, nowNs - call.begunNs) / 1_000_000)
                .max()
                .orElse(0);
    }

    /** Whether a call has run for longer than anybody waits. */
    public boolean hangs() {
        return oldestCallMs() > timeoutMs;
    }

    /** The class of the last exception, whose message may have secrets; null without one. */
    public @Nullable String lastError() {
        return lastError;
    }

    /**
     * Calls the plug-in on a thread of its own. On {@code loop}.
     *
     * @param lane the client on whose behalf it is called
     * @param done runs once, on {@code loop}: with the result, with what was thrown, or with a {@link TimeoutException}.
     *     A call that has timed out does not begin any more; one that has begun is not interrupted
     */
    public <T> void call(
            String lane, Function<P, T> work, Loop loop, BiConsumer<@Nullable T, @Nullable Throwable> done) {
        new Call<>(done).begin(lane, work, loop);
    }

    /** {@link #call} in one lane, for those who know no plug-ins. The work must not throw a checked exception. */
    public Background lane(String name) {
        return new Background() {
            @Override
            public <T> void run(Callable<T> work, Loop loop, BiConsumer<@Nullable T, @Nullable Throwable> done) {
                call(name, any -> unchecked(work), loop, done);
            }
        };
    }

    private static <T> T unchecked(Callable<T> work) {
        try {
            return work.call();
        } catch (Exception e) {
            throw e instanceof RuntimeException thrown ? thrown : new IllegalStateException(e);
        }
    }

    /** Runs and counts a call on this thread, which is no loop. */
    public <T> T measure(Callable<T> work) throws Exception {
        Running call = new Running(clock.nanos());
        running.add(call);
        counts.increment(PluginMetric.CALLS);
        try {
            return lanes.here(work);
        } catch (Throwable e) {
            countError(e);
            log(e);
            throw e;
        } finally {
            running.remove(call);
            long micros = (clock.nanos() - call.begunNs) / 1_000;
            counts.add(PluginMetric.MICROS, micros);
            counts.increment(PluginMetric.ENDED);
            if (micros >= SLOW_MS * 1_000L) {
                counts.increment(PluginMetric.SLOW);
                counts.add(PluginMetric.SLOW_MICROS, micros);
            }
        }
    }

    /** Not on a loop, as the text of an exception is a plug-in's code. */
    private void log(Throwable thrown) {
        long nowMs = clock.monotonicMs();
        long dueMs = nextLogMs.get();
        if (nowMs >= dueMs && nextLogMs.compareAndSet(dueMs, nowMs + LOG_INTERVAL_MS)) {
            LOG.warn("the plug-in {} has thrown; further errors within a minute are only counted", this, thrown);
        }
    }

    private void countError(Throwable failure) {
        lastError = failure.getClass().getName();
        counts.increment(PluginMetric.ERRORS);
    }

    @Override
    public String toString() {
        return key + "=" + className;
    }

    /** Equals only itself. */
    private static final class Running {
        final long begunNs;

        Running(long begunNs) {
            this.begunNs = begunNs;
        }
    }

    /** Lets go of the request when it is over, as it may stay in the queue of a lane that hangs. */
    private final class Call<T> {

        private @Nullable BiConsumer<@Nullable T, @Nullable Throwable> done;
        private volatile @Nullable Function<P, T> work;
        private volatile boolean hasBegun;

        Call(BiConsumer<@Nullable T, @Nullable Throwable> done) {
            this.done = done;
        }

        void begin(String lane, Function<P, T> wanted, Loop loop) {
            work = wanted;
            Loop.Timer deadline = loop.schedule(timeoutMs, () -> {
                counts.increment(PluginMetric.TIMEOUTS);
                end(null, new TimeoutException("no answer within " + timeoutMs + " ms"));
            });
            Callable<@Nullable T> unlessOver = this::run;
            lanes.of(lane).run(unlessOver, loop, (result, failure) -> {
                deadline.cancel();
                if (failure instanceof RejectedExecutionException && !hasBegun) {
                    countError(failure);
                }
                end(result, failure);
            });
        }

        private @Nullable T run() throws Exception {
            Function<P, T> wanted = work;
            hasBegun = true;
            return wanted == null ? null : measure(() -> wanted.apply(port));
        }

        private void end(@Nullable T result, @Nullable Throwable failure) {
            BiConsumer<@Nullable T, @Nullable Throwable> caller = done;
            done = null;
            work = null;
            if (caller != null) {
                caller.accept(result, failure);
            }
        }
    }
}
