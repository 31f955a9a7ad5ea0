package io.moldau.producer;

import io.moldau.producer.ProduceException.Reason;
import io.moldau.protocol.runtime.Loop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The application's calls that wait for a step of a transaction. A step continues after a timeout: the same call, made
 * again, returns its result, and no other call is allowed until then. Application's threads, one at a time.
 */
final class BlockingCalls {

    /** A call that timed out or was interrupted, so that the application has not received its result. */
    private record Unfinished(String name, CompletableFuture<Void> done) {}

    private final Transactions transactions;
    private final Loop loop;
    private final Runnable drain;
    private final long maxWaitMs;
    private volatile @Nullable Unfinished unfinished;

    /** @param drain takes the records that were sent before; runs on the loop */
    BlockingCalls(Transactions transactions, Loop loop, Runnable drain, long maxWaitMs) {
        this.transactions = transactions;
        this.loop = loop;
        this.drain = drain;
        this.maxWaitMs = maxWaitMs;
    }

    /** Runs a step on the loop, after the records that were sent before. */
    CompletableFuture<Void> run(Function<Transactions, CompletableFuture<Void>> step) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        loop.execute(() -> {
            drain.run();
            CompletableFuture<?> unused = step.apply(transactions).whenComplete((result, failure) -> {
                if (failure == null) {
                    done.complete(null);
                } else {
                    done.completeExceptionally(failure instanceof CompletionException ? failure.getCause() : failure);
                }
            });
        });
        return done;
    }

    /**
     * Runs a step and waits for it.
     *
     * @param name of the call, for messages
     * @throws ProduceException if the step failed, or has not ended in time
     * @throws IllegalStateException if the step is not possible now, or another call is unfinished
     */
    void await(String name, Function<Transactions, CompletableFuture<Void>> step) throws InterruptedException {
        Unfinished earlier = unfinished;
        if (earlier != null && !earlier.name().equals(name)) {
            throw new IllegalStateException(earlier.name() + " has timed out: call it again for its result");
        }
        CompletableFuture<Void> done = earlier == null ? run(step) : earlier.done();
        unfinished = new Unfinished(name, done);
        try {
            done.get(maxWaitMs, TimeUnit.MILLISECONDS);
            unfinished = null;
        } catch (TimeoutException e) {
            throw new ProduceException(
                    Reason.TIMED_OUT, name + " had no answer from the coordinator for " + maxWaitMs + " ms", null, e);
        } catch (ExecutionException e) {
            unfinished = null;
            throw e.getCause() instanceof ProduceException cause
                    ? new ProduceException(cause.reason(), String.valueOf(cause.getMessage()), cause.errorCode(), cause)
                    : new IllegalStateException(
                            e.getCause() == null ? "" : e.getCause().getMessage(), e);
        }
    }

    /** Gives up the result of an unfinished call. */
    void forget() {
        unfinished = null;
    }
}
