package io.moldau.protocol.security.sasl;

import io.moldau.config.Settings;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.security.AuthenticationException;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value from an identity provider, loaded again when a caller finds it old. One load runs at a time, on a thread that
 * ends with it, so a provider that hangs cannot occupy the threads that authenticate. Safe from any thread.
 */
final class Refreshed<T> {
    /** The shortest time between two loads that peers cause. */
    static final long MIN_RELOAD_INTERVAL_MS = 5_000;

    /** How long a caller waits for a load, unless it has started the load and has no value to use instead. */
    private static final long SHORT_WAIT_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(Refreshed.class);

    /** Loads the value; has its own timeouts. */
    @FunctionalInterface
    interface Source<T> {
        T load() throws AuthenticationException, IOException;
    }

    /**
     * A value with its refresh and expiry times, by the wall clock. After a failed refresh it stays in use until it
     * expires.
     */
    record Expiring<T>(T value, long refreshMs, long expiresMs) {}

    /** The wait after a failed load doubles from {@code backoffMs} up to {@code maxBackoffMs}. */
    record Retries(long backoffMs, long maxBackoffMs) {
        static Retries of(Settings settings, String prefix) {
            return new Retries(
                    settings.getLong(prefix + "retry.backoff.ms"), settings.getLong(prefix + "retry.backoff.max.ms"));
        }
    }

    private final String name;
    private final Source<Expiring<T>> source;
    private final Retries retries;
    private final Clock clock;

    private @Nullable Expiring<T> current;
    private CompletableFuture<T> lastLoad = CompletableFuture.failedFuture(new IOException("no load yet"));
    private long shortWaitEndMs;
    private long retryMs = Long.MIN_VALUE;
    private long reloadMs = Long.MIN_VALUE;
    private int failures;

    /** The name is for messages, such as "the access token". */
    Refreshed(String name, Source<Expiring<T>> source, Retries retries, Clock clock) {
        this.name = name;
        this.source = source;
        this.retries = retries;
        this.clock = clock;
    }

    /** Returns the value, or rethrows the last load's failure if there is no valid one. Blocks. */
    T get() throws AuthenticationException, IOException {
        return get(false);
    }

    /** Like {@link #get()}; {@code isSuspect} refreshes the value early, at a limited rate. */
    T get(boolean isSuspect) throws AuthenticationException, IOException {
        Expiring<T> valid;
        CompletableFuture<T> load;
        long waitMs;
        synchronized (this) {
            valid = current != null && clock.wallMs() < current.expiresMs() ? current : null;
            boolean isEarly = isSuspect && clock.monotonicMs() >= reloadMs;
            boolean starts = (valid == null || isEarly || clock.wallMs() >= valid.refreshMs())
                    && lastLoad.isDone()
                    && clock.monotonicMs() >= retryMs;
            if (starts) {
                start(isEarly);
            } else if (valid != null) {
                return valid.value();
            }
            load = lastLoad;
            waitMs = starts && valid == null ? Long.MAX_VALUE : shortWaitEndMs - clock.monotonicMs();
        }
        try {
            return await(load, waitMs);
        } catch (AuthenticationException | IOException e) {
            if (valid == null) {
                throw e;
            }
            return valid.value();
        }
    }

    private void start(boolean isEarly) {
        CompletableFuture<T> load = new CompletableFuture<>();
        Thread thread = new Thread(() -> run(load), "sasl-refresh");
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((ended, error) -> fail(load, error));
        thread.start();
        lastLoad = load;
        shortWaitEndMs = clock.monotonicMs() + SHORT_WAIT_MS;
        if (isEarly) {
            reloadMs = clock.monotonicMs() + MIN_RELOAD_INTERVAL_MS;
        }
    }

    private void run(CompletableFuture<T> load) {
        try {
            Expiring<T> loaded = source.load();
            synchronized (this) {
                current = loaded;
                failures = 0;
                load.complete(loaded.value());
            }
        } catch (AuthenticationException | IOException e) {
            fail(load, e);
        }
    }

    private synchronized void fail(CompletableFuture<T> load, Throwable failure) {
        if (current != null) {
            LOG.warn("Cannot refresh {}: {}", name, failure.getMessage());
        }
        retryMs = clock.monotonicMs()
                + (long)
                        Math.min((double) retries.maxBackoffMs(), Math.scalb((double) retries.backoffMs(), failures++));
        load.completeExceptionally(failure);
    }

    private T await(CompletableFuture<T> load, long waitMs) throws AuthenticationException, IOException {
        try {
            return load.get(waitMs, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNull(e.getCause());
            String message = "cannot get " + name + ": " + cause.getMessage();
            if (cause instanceof AuthenticationException) {
                throw SaslText.failure(message);
            }
            throw new IOException(message, cause);
        } catch (TimeoutException e) {
            throw new IOException("still waiting for " + name, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for " + name, e);
        }
    }
}
