package io.moldau.broker.tier.store;

import io.moldau.config.StoreConfig;
import io.moldau.protocol.runtime.system.ThreadPriority;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The threads for one kind of a store's requests. A request fails if it makes no progress for a time; one that waits for
 * a thread fails if none of the lane does. An idle lane has no threads. Safe from any thread.
 */
public final class Lane implements AutoCloseable {
    private static final int IDLE_SECONDS = 600;

    /** The blocking work of a request. */
    @FunctionalInterface
    public interface Work<T extends @Nullable Object> {
        @Nullable
        T run(StoreRequest request) throws IOException;
    }

    /** Work without a result. */
    @FunctionalInterface
    public interface Action {
        void run(StoreRequest request) throws IOException;
    }

    private final String store;
    private final long timeoutMs;
    private final ThreadPoolExecutor threads;
    private final ScheduledThreadPoolExecutor timer;
    private final Set<Call<?>> open = ConcurrentHashMap.newKeySet();
    private volatile long laneProgressNs = System.nanoTime();

    /** A lane whose threads are called {@code name}, and whose errors name {@code store}. */
    public Lane(String store, String name, int size, long timeoutMs) {
        this(store, name, size, timeoutMs, daemons(name));
    }

    /**
     * A lane that moves records. The threads for S3 compute much, and leave the processor to the loops, where producers
     * wait. Those for a directory do not: lowering a priority starts a process, whose reaper would outlive an embedded broker.
     */
    static Lane ofTransfers(StoreConfig store, String name, int size) {
        ThreadFactory workers = store.s3() == null ? daemons(name) : ThreadPriority.low(daemons(name));
        return new Lane(store.url(), name, size, store.timeoutMs(), workers);
    }

    private Lane(String store, String name, int size, long timeoutMs, ThreadFactory workers) {
        this.store = store;
        this.timeoutMs = timeoutMs;
        this.threads = new ThreadPoolExecutor(
                size, size, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), workers);
        threads.allowCoreThreadTimeOut(true);
        this.timer = new ScheduledThreadPoolExecutor(1, daemons(name + "-deadline"));
        timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        timer.setRemoveOnCancelPolicy(true);
    }

    /** Makes threads that do not keep the process alive. */
    public static ThreadFactory daemons(String name) {
        AtomicInteger count = new AtomicInteger();
        return task -> {
            Thread thread = new Thread(task, "moldau-" + name + "-" + count.getAndIncrement());
            thread.setDaemon(true);
            return thread;
        };
    }

    /**
     * Queues a request. Its future fails with an {@link IOException} only.
     *
     * @param what completes "cannot" in an error
     */
    public <T extends @Nullable Object> CompletableFuture<T> call(String what, Work<T> work) {
        Call<T> call = new Call<>(what, work);
        open.add(call);
        try {
            call.watch();
            threads.execute(call);
        } catch (RejectedExecutionException e) {
            call.fail(new IOException("the store is closed"));
        }
        return call.result;
    }

    /** Queues a request without a result, as {@link #call} does. */
    public CompletableFuture<Void> run(String what, Action action) {
        return this.<@Nullable Void>call(what, request -> {
            action.run(request);
            return null;
        });
    }

    @Override
    public void close() {
        threads.shutdown();
        timer.shutdownNow();
        open.forEach(call -> call.fail(new IOException("the store is closed")));
    }

    private final class Call<T extends @Nullable Object> implements Runnable {
        private final CompletableFuture<T> result = new CompletableFuture<>();
        private final StoreRequest request = new StoreRequest(this::progressed);
        private final String what;
        private final Work<T> work;
        private volatile long progressNs = System.nanoTime();
        private volatile boolean running;
        private volatile @Nullable Future<?> deadline;

        Call(String what, Work<T> work) {
            this.what = what;
            this.work = work;
        }

        @Override
        public void run() {
            progressNs = System.nanoTime();
            running = true;
            try {
                request.requireOpen();
                T value = work.run(request);
                if (end()) {
                    progressed();
                    result.complete(value);
                }
            } catch (UncheckedIOException e) {
                fail(Objects.requireNonNull(e.getCause()));
            } catch (IOException | RuntimeException | Error e) {
                fail(e);
            }
        }

        private void progressed() {
            long nowNs = System.nanoTime();
            progressNs = nowNs;
            laneProgressNs = nowNs;
        }

        void watch() {
            long nowNs = System.nanoTime();
            long stillNs = running ? nowNs - progressNs : Math.min(nowNs - progressNs, nowNs - laneProgressNs);
            long leftMs = timeoutMs - TimeUnit.NANOSECONDS.toMillis(stillNs);
            if (leftMs <= 0) {
                fail(new IOException("no progress for " + timeoutMs + " ms"));
            } else if (!result.isDone()) {
                deadline = timer.schedule(this::watch, leftMs, TimeUnit.MILLISECONDS);
            }
        }

        void fail(Throwable cause) {
            if (end()) {
                String message = "cannot " + what + " in " + store + ": " + reason(cause);
                IOException failure = cause instanceof FileNotFoundException
                        ? new FileNotFoundException(message)
                        : cause instanceof EOFException ? new EOFException(message) : new IOException(message);
                failure.initCause(cause);
                result.completeExceptionally(failure);
            }
        }

        private boolean end() {
            Future<?> due = deadline;
            if (due != null) {
                due.cancel(false);
            }
            open.remove(this);
            return request.end();
        }
    }

    /** The message of these two is only a path. */
    private static String reason(Throwable cause) {
        if (cause instanceof AccessDeniedException) {
            return "permission denied for " + cause.getMessage();
        }
        if (cause instanceof NoSuchFileException) {
            return cause.getMessage() + " is gone";
        }
        return Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    }
}
