package io.moldau.sim.runtime;

import io.moldau.protocol.runtime.Clock;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * The clocks of one machine. Both run a little too fast or too slow, unless the timeline is steady; {@link #jump}
 * changes the wall clock.
 */
public final class SimClock implements Clock {

    private static final double MAX_DRIFT = 0.02;

    private final Timeline timeline;
    private final double rate;
    private long wallOffsetMs;
    private long skippedNs;
    private long readingNs;

    public SimClock(Timeline timeline) {
        this.timeline = timeline;
        if (timeline.isSteady()) {
            this.rate = 1;
            // Code must not rely on a monotonic clock that starts at zero.
            skip(1_000);
            jump(-1_000);
        } else {
            this.rate = 1 - MAX_DRIFT + 2 * MAX_DRIFT * timeline.chance().nextDouble();
        }
    }

    @Override
    public long wallMs() {
        return Timeline.START_WALL_MS + wallOffsetMs + monotonicMs();
    }

    @Override
    public long nanos() {
        skippedNs += readingNs;
        return skippedNs + (long) (timeline.nowNs() * rate);
    }

    @Override
    public <T> @Nullable T await(BlockingQueue<T> queue, long nanos) {
        timeline.await(() -> !queue.isEmpty(), (long) (nanos / rate));
        return queue.poll();
    }

    /** Advances the timeline by {@code ms} of this clock, and runs none of the events that fall due. */
    public void advance(long ms) {
        timeline.pass(timelineNs(ms));
    }

    /** Moves the wall clock forwards or backwards. */
    public void jump(long ms) {
        wallOffsetMs += ms;
    }

    /** Moves both clocks forwards, while no timer runs earlier. */
    public void skip(long ms) {
        skippedNs += ms * 1_000_000;
    }

    /** Skips so far at each reading from now on, so that work which is timed takes time. */
    public void skipAtEachReading(long ms) {
        readingNs = ms * 1_000_000;
    }

    /** The virtual time in which this clock advances by {@code ms}. */
    long timelineNs(long ms) {
        return (long) Math.ceil(ms * 1_000_000 / rate);
    }
}
