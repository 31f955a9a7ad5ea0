package io.moldau.broker.plugin;

import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One plug-in, whose code may block, hang or throw. Any thread.
 *
 * @param <P> the port through which the broker calls it
 */
public final class Plugin<P> {

    private final String key;
    private final String className;
    private final P port;
    private final Lanes lanes;
    private final Clock clock;
    private final int timeoutMs;
    private final Counters<PluginMetric> counts = new Counters<>(PluginMetric.class);

    /**
     * A plug-in that has not been called yet.
     *
     * @param key the setting that names its class
     * @param timeoutMs how long {@link #call} waits, for a thread and for the answer together
     */
    public Plugin(String key, String className, P port, Lanes lanes, Clock clock, int timeoutMs) {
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

    /** Runs and counts a call on this thread, which is no loop. */
    public <T> T measure(Callable<T> work) throws Exception {
        long begunNs = clock.nanos();
        counts.increment(PluginMetric.CALLS);
        boolean returned = false;
        try {
            T result = work.call();
            returned = true;
            return result;
        } finally {
            counts.add(PluginMetric.MICROS, (clock.nanos() - begunNs) / 1_000);
            counts.increment(PluginMetric.ENDED);
            counts.add(PluginMetric.ERRORS, returned ? 0 : 1);
        }
    }

    @Override
    public String toString() {
        return key + "=" + className;
    }

    private final class Call<T> {

        private final BiConsumer<@Nullable T, @Nullable Throwable> done;
        private volatile boolean isOver;

        Call(BiConsumer<@Nullable T, @Nullable Throwable> done) {
            this.done = done;
        }

        void begin(String lane, Function<P, T> work, Loop loop) {
            Loop.Timer deadline = loop.schedule(timeoutMs, () -> {
                counts.increment(PluginMetric.TIMEOUTS);
                end(null, new TimeoutException("no answer within " + timeoutMs + " ms"));
            });
            Callable<@Nullable T> unlessOver = () -> isOver ? null : measure(() -> work.apply(port));
            lanes.of(lane).run(unlessOver, loop, (result, failure) -> {
                deadline.cancel();
                if (failure instanceof RejectedExecutionException) {
                    counts.increment(PluginMetric.ERRORS);
                }
                end(result, failure);
            });
        }

        private void end(@Nullable T result, @Nullable Throwable failure) {
            if (!isOver) {
                isOver = true;
                done.accept(result, failure);
            }
        }
    }
}
