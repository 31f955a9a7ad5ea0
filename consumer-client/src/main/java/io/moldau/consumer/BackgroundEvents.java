package io.moldau.consumer;

import io.moldau.consumer.ConsumeException.Reason;
import io.moldau.consumer.fetch.PartitionEvent;
import io.moldau.consumer.group.GroupEvent;
import io.moldau.consumer.share.ShareEvent;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What the loop and the user's thread share: events in their order, a wake-up, and the failure of the loop. The loop
 * adds events and never waits; the user's thread takes them. An event is a {@link PartitionEvent}, a
 * {@link GroupEvent} or a {@link ShareEvent}.
 *
 * <p>The queue has no bound of its own. Each partition has at most a few fetched responses here, which the fetcher
 * counts, and one other event for each start; events of the group follow a rebalance or a commit.
 */
final class BackgroundEvents {

    /** Ends a wait without an event. */
    private static final Object INTERRUPTION = new Object();

    private final Clock clock;
    private final LinkedBlockingQueue<Object> queue = new LinkedBlockingQueue<>();
    private final AtomicBoolean wakeup = new AtomicBoolean();
    private final AtomicReference<@Nullable Throwable> loopFailure = new AtomicReference<>();

    private final AtomicReference<@Nullable String> authenticationFailure = new AtomicReference<>();

    /** Ends the last wait for a result. */
    private volatile CompletableFuture<Void> interruption = new CompletableFuture<>();

    private volatile boolean closing;

    BackgroundEvents(Clock clock) {
        this.clock = clock;
    }

    /** Loop only. */
    void add(PartitionEvent event) {
        queue.add(event);
    }

    /** Loop only. */
    void add(GroupEvent event) {
        queue.add(event);
    }

    /** Loop only. */
    void add(ShareEvent event) {
        queue.add(event);
    }

    /** Ends the current wait, or the next one, with {@link WakeupException}. Any thread. */
    void wakeup() {
        if (wakeup.compareAndSet(false, true)) {
            interrupt();
        }
    }

    /**
     * Ends the current wait, or the next one, with a {@link ConsumeException}; the consumer stays usable. Any thread.
     */
    void onAuthenticationFailure(String reason) {
        if (authenticationFailure.getAndSet(reason) == null) {
            interrupt();
        }
    }

    /** Ignores wake-ups from now on: the consumer is closing. User's thread only. */
    void close() {
        closing = true;
    }

    /** Fails every wait from now on. Any thread. */
    void fail(Throwable cause) {
        loopFailure.compareAndSet(null, cause);
        interrupt();
    }

    private void interrupt() {
        queue.add(INTERRUPTION);
        interruption.complete(null);
    }

    /** The next event, or null if there is none. */
    @Nullable
    Object poll() {
        Object next = queue.poll();
        while (next == INTERRUPTION) {
            next = queue.poll();
        }
        return next;
    }

    /**
     * Waits for an event, at most {@code nanos}; null if none came.
     *
     * @throws WakeupException after a wake-up
     * @throws ConsumeException if the loop failed or the thread was interrupted
     */
    @Nullable
    Object await(long nanos) {
        checkState();
        try {
            Object next = clock.await(queue, nanos);
            // An event comes only once: it is returned even after a wake-up, which then ends the next wait.
            if (next != null && next != INTERRUPTION) {
                return next;
            }
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
        checkState();
        return null;
    }

    /**
     * Runs a request on the loop and waits for its result. When the wait ends early, the result is cancelled, so the
     * request can see that its caller has gone.
     *
     * @throws WakeupException after a wake-up; if it came first, the request has not run
     * @throws ConsumeException if the request failed, or there was no result in time
     */
    <T> T call(Loop loop, Consumer<CompletableFuture<T>> request, Duration timeout) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Deadline deadline = Deadline.after(timeout, clock);
        try {
            checkState();
            loop.execute(() -> request.accept(result));
            while (!result.isDone()) {
                await(result, deadline.leftNanos());
            }
            return result.get();
        } catch (TimeoutException e) {
            throw new ConsumeException(Reason.TIMEOUT, null, "no response in " + timeout, e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ConsumeException refused) {
                throw refused;
            }
            if (e.getCause() instanceof ApiException refused) {
                throw new ConsumeException(Reason.REFUSED, null, String.valueOf(refused.getMessage()));
            }
            throw new ConsumeException(Reason.DEFECT, null, "the request failed", e.getCause());
        } finally {
            result.cancel(false);
        }
    }

    /** Returns when the result is complete, or after an interruption that is not for this wait. */
    private void await(CompletableFuture<?> result, long nanos) throws InterruptedException, TimeoutException {
        CompletableFuture<Void> signal = new CompletableFuture<>();
        interruption = signal;
        checkState();
        CompletableFuture<?> unused = result.whenComplete((value, failure) -> signal.complete(null));
        try {
            signal.get(nanos, TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new IllegalStateException("a signal does not fail", e);
        }
    }

    private static ConsumeException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new ConsumeException(Reason.TIMEOUT, null, "interrupted", e);
    }

    void checkState() {
        Throwable failure = loopFailure.get();
        if (failure != null) {
            throw new ConsumeException(Reason.DEFECT, null, "the consumer's loop failed", failure);
        }
        if (!closing && wakeup.compareAndSet(true, false)) {
            throw new WakeupException();
        }
        String refusal = closing ? null : authenticationFailure.getAndSet(null);
        if (refusal != null) {
            throw new ConsumeException(Reason.REFUSED, null, refusal);
        }
    }
}
