package io.moldau.protocol.runtime.system;

import io.moldau.protocol.runtime.FaultHandler;
import io.moldau.protocol.runtime.Loop;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link Loop} over one Netty event loop. There is exactly one instance for each event loop, so a connection and a
 * partition on the same thread use the same object and call each other directly.
 *
 * <p>After {@link NettyLoops#close()} the loop drops posted tasks.
 */
public final class NettyLoop implements Loop {

    private static final Logger LOG = LoggerFactory.getLogger(NettyLoop.class);

    /** Loaded with the first reading, which a client or an embedded broker never takes. */
    private static final class Threads {
        static final ThreadMXBean BEAN = ManagementFactory.getThreadMXBean();
    }

    private final String name;
    private final EventLoop eventLoop;
    private final FaultHandler faults;

    NettyLoop(String name, EventLoop eventLoop, FaultHandler faults) {
        this.name = name;
        this.eventLoop = eventLoop;
        this.faults = faults;
    }

    @Override
    public String name() {
        return name;
    }

    /** The underlying event loop, for registering channels. */
    public EventLoop eventLoop() {
        return eventLoop;
    }

    /** Receives the defects on this loop. */
    public FaultHandler faults() {
        return faults;
    }

    @Override
    public boolean onLoop() {
        return eventLoop.inEventLoop();
    }

    @Override
    public void execute(Runnable task) {
        try {
            eventLoop.execute(() -> runGuarded(task));
        } catch (RejectedExecutionException e) {
            LOG.debug("loop {} has ended, dropping {}", name, task);
        }
    }

    @Override
    public Timer schedule(long delayMs, Runnable task) {
        if (delayMs < 0) {
            throw new IllegalArgumentException("delayMs is negative: " + delayMs);
        }
        try {
            ScheduledFuture<?> scheduled = eventLoop.schedule(() -> runGuarded(task), delayMs, TimeUnit.MILLISECONDS);
            return () -> scheduled.cancel(false);
        } catch (RejectedExecutionException e) {
            LOG.debug("loop {} has ended, dropping timer {}", name, task);
            return () -> {};
        }
    }

    @Override
    public long busyNs() {
        return eventLoop instanceof SingleThreadEventExecutor thread
                ? Math.max(
                        0,
                        Threads.BEAN.getThreadCpuTime(thread.threadProperties().id()))
                : 0;
    }

    /** Without this, Netty would log a task's exception and continue with possibly inconsistent state. */
    private void runGuarded(Runnable task) {
        try {
            task.run();
        } catch (Throwable e) {
            faults.onFault("loop " + name, e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
