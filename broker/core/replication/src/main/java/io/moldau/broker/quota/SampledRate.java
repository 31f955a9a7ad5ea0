package io.moldau.broker.quota;

import java.util.ArrayList;
import java.util.List;

/**
 * The rate of bytes over the last few windows of time. Immutable: {@link #plus} returns a new one.
 *
 * <p>A window begins with the first count after the previous window's end. The rate is the sum of all windows divided
 * by the time since the oldest began, but by one whole window at least, so that the very first count does not give an
 * unbounded rate. A burst raises the rate until enough time has passed or its window is dropped.
 */
public final class SampledRate {

    private static final double MS_PER_SECOND = 1_000;

    private final int windows;
    private final long windowMs;

    /** Oldest first; at most {@code windows}, because two windows begin at least one window's length apart. */
    private final List<Window> counted;

    private record Window(long startMs, long bytes) {}

    private SampledRate(int windows, long windowMs, List<Window> counted) {
        this.windows = windows;
        this.windowMs = windowMs;
        this.counted = counted;
    }

    /** A rate of zero. */
    public static SampledRate over(int windows, long windowMs) {
        return new SampledRate(windows, windowMs, List.of());
    }

    /** This rate with {@code bytes} more. */
    public SampledRate plus(long bytes, long nowMs) {
        List<Window> next = new ArrayList<>(recent(nowMs));
        Window last = next.isEmpty() ? null : next.get(next.size() - 1);
        if (last == null || nowMs - last.startMs() >= windowMs) {
            next.add(new Window(nowMs, bytes));
        } else {
            next.set(next.size() - 1, new Window(last.startMs(), last.bytes() + bytes));
        }
        return new SampledRate(windows, windowMs, List.copyOf(next));
    }

    /** The rate at {@code nowMs}. */
    public double bytesPerSecond(long nowMs) {
        List<Window> recent = recent(nowMs);
        if (recent.isEmpty()) {
            return 0;
        }
        return total(recent) * MS_PER_SECOND / Math.max(nowMs - recent.get(0).startMs(), windowMs);
    }

    /**
     * How long until the rate may have fallen to {@code limit} if nothing more is counted; 0 if it is that low now.
     * When that time is over, only the oldest window may have been dropped, so the caller has to check again.
     */
    public long untilWithinMs(long limit, long nowMs) {
        if (bytesPerSecond(nowMs) <= limit) {
            return 0;
        }
        List<Window> recent = recent(nowMs);
        long oldestMs = recent.get(0).startMs();
        double paidAfterMs = limit == 0 ? Double.MAX_VALUE : Math.ceil(total(recent) * MS_PER_SECOND / limit);
        double goneAfterMs = (double) windows * windowMs;
        return oldestMs + (long) Math.min(goneAfterMs, paidAfterMs) - nowMs;
    }

    private List<Window> recent(long nowMs) {
        int first = 0;
        while (first < counted.size() && nowMs - counted.get(first).startMs() >= windows * windowMs) {
            first++;
        }
        return counted.subList(first, counted.size());
    }

    private static long total(List<Window> windows) {
        long total = 0;
        for (Window window : windows) {
            total += window.bytes();
        }
        return total;
    }
}
