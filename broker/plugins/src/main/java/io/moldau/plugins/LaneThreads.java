package io.moldau.plugins;

import io.moldau.broker.plugin.PluginLanes;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The threads of one plug-in. A lane has an eighth of them at most, and a second one only while half of them are free: so
 * half as many lanes as there are threads can hang before another has to wait. Lanes that wait take turns. Any thread;
 * the lock is never held while a plug-in runs.
 */
final class LaneThreads implements PluginLanes, AutoCloseable {

    static final int MAX_WAITING_IN_LANE = 10_000;
    static final int MAX_WAITING = 100_000;
    private static final long IDLE_SECONDS = 30;

    private final int maxRunning;
    private final int maxOfLane;
    private final long timeoutNs;
    private final Clock clock;
    private final ThreadPoolExecutor threads;

    /** Only those with a call that runs or waits. */
    private final Map<String, Lane> lanes = new HashMap<>();

    private final Set<Lane> turns = new LinkedHashSet<>();
    private int running;
    private int waiting;
    private long nextSweepNs;

    /** @param timeoutMs after which the caller has given up a call that has found no thread */
    LaneThreads(String name, int maxRunning, int timeoutMs, Clock clock) {
        this.maxRunning = maxRunning;
        this.maxOfLane = Math.max(1, maxRunning / 8);
        this.timeoutNs = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        this.clock = clock;
        this.nextSweepNs = clock.nanos();
        // The lanes bound the calls. This queue wakes the thread that ran last, so that the others end.
        this.threads = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                work -> PluginHost.thread(name, work));
    }

    @Override
    public Background of(String lane) {
        return new Background() {
            @Override
            public <T> void run(Callable<T> work, Loop replyTo, BiConsumer<@Nullable T, @Nullable Throwable> done) {
                submit(lane, work, replyTo, done);
            }
        };
    }

    @Override
    public <T extends @Nullable Object> T here(Callable<T> work) throws Exception {
        return PluginHost.inContext(work);
    }

    private <T> void submit(
            String name, Callable<T> work, Loop replyTo, BiConsumer<@Nullable T, @Nullable Throwable> done) {
        long nowNs = clock.nanos();
        Task<T> task;
        boolean starts;
        boolean isRefused = false;
        List<Task<?>> expired;
        synchronized (this) {
            expired = sweep(nowNs);
            Lane lane = lanes.computeIfAbsent(name, Lane::new);
            task = new Task<>(lane, nowNs, work, replyTo, done);
            starts = lane.queue.isEmpty() && mayStart(lane);
            if (starts) {
                lane.running++;
                running++;
            } else if (lane.queue.size() < MAX_WAITING_IN_LANE && waiting < MAX_WAITING) {
                lane.queue.add(task);
                waiting++;
                turns.add(lane);
            } else {
                isRefused = true;
                forgetIfIdle(lane);
            }
        }
        expired.forEach(old -> old.fail(new TimeoutException("no thread of the plug-in became free")));
        if (starts) {
            start(task);
        } else if (isRefused) {
            task.fail(new RejectedExecutionException("too many calls wait for the plug-in"));
        }
    }

    /** Otherwise the lanes that hang would keep their places in the queues for good. */
    private List<Task<?>> sweep(long nowNs) {
        if (waiting == 0 || nowNs - nextSweepNs < 0) {
            return List.of();
        }
        nextSweepNs = nowNs + timeoutNs;
        List<Task<?>> expired = new ArrayList<>();
        for (Lane lane : List.copyOf(turns)) {
            // Well after the caller's own deadline, which counts the timeout.
            while (!lane.queue.isEmpty() && nowNs - lane.queue.element().queuedNs() > 2 * timeoutNs) {
                expired.add(lane.queue.remove());
            }
            if (lane.queue.isEmpty()) {
                turns.remove(lane);
                forgetIfIdle(lane);
            }
        }
        waiting -= expired.size();
        return expired;
    }

    private boolean mayStart(Lane lane) {
        return lane.running == 0 ? running < maxRunning : lane.running < maxOfLane && running < maxRunning / 2;
    }

    private void forgetIfIdle(Lane lane) {
        if (lane.running == 0 && lane.queue.isEmpty()) {
            lanes.remove(lane.name);
        }
    }

    private void start(Task<?> task) {
        try {
            threads.execute(() -> work(task));
        } catch (RejectedExecutionException | OutOfMemoryError e) {
            end(task);
            task.fail(new RejectedExecutionException("the plug-in is closed, or no thread can start", e));
        }
    }

    private void work(Task<?> first) {
        Task<?> task = first;
        while (task != null) {
            try {
                task.run();
            } finally {
                end(task);
            }
            // A plug-in may leave its thread interrupted, which is nothing to the next call.
            Thread.interrupted();
            task = take();
            for (Task<?> more = task == null ? null : take(); more != null; more = take()) {
                start(more);
            }
        }
    }

    private synchronized void end(Task<?> task) {
        task.lane().running--;
        running--;
        forgetIfIdle(task.lane());
    }

    /** Passes over only such lanes as have a call running, so over no more than there are threads. */
    private synchronized @Nullable Task<?> take() {
        if (waiting == 0 || running == maxRunning) {
            return null;
        }
        Lane lane = turns.stream().filter(this::mayStart).findFirst().orElse(null);
        if (lane == null) {
            return null;
        }
        Task<?> task = lane.queue.remove();
        turns.remove(lane);
        if (!lane.queue.isEmpty()) {
            turns.add(lane);
        }
        waiting--;
        lane.running++;
        running++;
        return task;
    }

    /** Interrupts the calls that run, and waits for none. */
    @Override
    public void close() {
        threads.shutdownNow();
    }

    private static final class Lane {
        final String name;
        final ArrayDeque<Task<?>> queue = new ArrayDeque<>(1);
        int running;

        Lane(String name) {
            this.name = name;
        }
    }

    private record Task<T>(
            Lane lane,
            long queuedNs,
            Callable<T> work,
            Loop replyTo,
            BiConsumer<@Nullable T, @Nullable Throwable> done) {

        void run() {
            T result;
            try {
                result = PluginHost.inContext(work);
            } catch (Throwable e) {
                fail(Failures.forLoop(e));
                return;
            }
            replyTo.execute(() -> done.accept(result, null));
        }

        void fail(Throwable cause) {
            replyTo.execute(() -> done.accept(null, cause));
        }
    }
}
