package io.moldau.protocol.runtime.system;

import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * {@link Background} on a fixed number of daemon threads behind a bounded queue. If the queue is full, and after {@link
 * #close}, work is refused: its {@code done} receives a {@link RejectedExecutionException}, so that the calling loop
 * never blocks and handles the refusal itself. Safe from any thread.
 */
public final class BackgroundThreads implements Background, AutoCloseable {

    private static final long CLOSE_TIMEOUT_MS = 10_000;

    private final ThreadPoolExecutor threads;

    /**
     * @param name prefix of the threads' names
     * @param count number of threads, at least 1
     * @param queueCapacity maximum tasks that wait for a thread, at least 1
     */
    public BackgroundThreads(String name, int count, int queueCapacity) {
        this(new DefaultThreadFactory(name, true), count, queueCapacity);
        threads.allowCoreThreadTimeOut(true);
    }

    private BackgroundThreads(ThreadFactory factory, int count, int queueCapacity) {
        this.threads = new ThreadPoolExecutor(
                count, count, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(queueCapacity), factory);
    }

    /** Threads that yield the processor to all others. They start with the first work, and stay. */
    static BackgroundThreads lowPriority(String name, int count, int queueCapacity) {
        return new BackgroundThreads(ThreadPriority.low(new DefaultThreadFactory(name, true)), count, queueCapacity);
    }

    @Override
    public <T> void run(Callable<T> work, Loop replyTo, BiConsumer<@Nullable T, @Nullable Throwable> done) {
        try {
            threads.execute(() -> runAndReply(work, replyTo, done));
        } catch (RejectedExecutionException e) {
            replyTo.execute(() -> done.accept(null, e));
        }
    }

    // An exception of the work is passed on as a value: the calling loop handles it.
    private static <T> void runAndReply(
            Callable<T> work, Loop replyTo, BiConsumer<@Nullable T, @Nullable Throwable> done) {
        T result;
        try {
            result = work.call();
        } catch (Throwable e) {
            replyTo.execute(() -> done.accept(null, e));
            return;
        }
        replyTo.execute(() -> done.accept(result, null));
    }

    /** Refuses new work, and waits up to ten seconds for queued and running work. */
    @Override
    public void close() {
        threads.shutdown();
        try {
            if (!threads.awaitTermination(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
                threads.shutdownNow();
            }
        } catch (InterruptedException e) {
            threads.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
