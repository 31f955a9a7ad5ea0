package io.moldau.sim.runtime;

import io.moldau.protocol.runtime.Clock;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/** The clocks of one machine. Both run a little too fast or too slow; {@link #jump} changes the wall clock. */
public final class SimClock implements Clock {

    private static final double MAX_DRIFT = 0.02;

    private final Timeline timeline;
    private final double rate;
    private long wallOffsetMs;
    private long skippedNs;

    public SimClock(Timeline timeline) {
        this.timeline = timeline;
        this.rate = 1 - MAX_DRIFT + 2 * MAX_DRIFT * timeline.chance().nextDouble();
    }

    @Override
    public long wallMs() {
        return Timeline.START_WALL_MS + wallOffsetMs + monotonicMs();
    }

    @Override
    public long nanos() {
        return skippedNs + (long) (timeline.nowNs() * rate);
    }

    @Override
    public <T> @Nullable T await(BlockingQueue<T> queue, long nanos) {
        timeline.await(() -> !queue.isEmpty(), (long) (nanos / rate));
        return queue.poll();
    }

    /** Moves the wall clock forwards or backwards. */
    public void jump(long ms) {
        wallOffsetMs += ms;
    }

    /** Moves both clocks forwards, while no timer runs earlier. */
    public void skip(long ms) {
        skippedNs += ms * 1_000_000;
    }

    /** The virtual time in which this clock advances by {@code ms}. */
    long timelineNs(long ms) {
        return (long) Math.ceil(ms * 1_000_000 / rate);
    }
}
