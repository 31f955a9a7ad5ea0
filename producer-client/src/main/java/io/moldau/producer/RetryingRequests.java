package io.moldau.producer;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Loop;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;

/** Requests to the coordinators of a transaction, repeated after retriable errors; on the producer's loop. */
final class RetryingRequests {

    /** The backoff while the coordinator still writes the markers of the last transaction; as in Kafka. */
    private static final long MARKERS_PAUSE_MS = 20;

    private final Loop loop;
    private final IntToLongFunction backoffMs;
    private boolean closed;

    /** @param backoffMs the delay before a retry, by the number of failures in a row */
    RetryingRequests(Loop loop, IntToLongFunction backoffMs) {
        this.loop = loop;
        this.backoffMs = backoffMs;
    }

    /**
     * Sends a request.
     *
     * @param request sends it once, and passes the error or NONE on
     * @param shouldRetry whether it is to be repeated after a failure
     * @param done receives NONE, or the last error
     */
    void send(Consumer<Consumer<ErrorCode>> request, BooleanSupplier shouldRetry, Consumer<ErrorCode> done) {
        send(request, shouldRetry, done, 1);
    }

    private void send(
            Consumer<Consumer<ErrorCode>> request, BooleanSupplier shouldRetry, Consumer<ErrorCode> done, int attempt) {
        request.accept(error -> {
            if (!error.isRetriable() || !mayRetry(shouldRetry)) {
                done.accept(error);
                return;
            }
            long pauseMs =
                    error == ErrorCode.CONCURRENT_TRANSACTIONS ? MARKERS_PAUSE_MS : backoffMs.applyAsLong(attempt);
            loop.schedule(pauseMs, () -> {
                if (mayRetry(shouldRetry)) {
                    send(request, shouldRetry, done, attempt + 1);
                } else {
                    done.accept(error);
                }
            });
        });
    }

    private boolean mayRetry(BooleanSupplier shouldRetry) {
        return !closed && shouldRetry.getAsBoolean();
    }

    /** Repeats nothing from now on. */
    void close() {
        closed = true;
    }
}
