package io.moldau.producer;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The future of one record, and its share of the memory budget. Ends exactly once, on the producer's loop: callbacks of
 * the future run there and must not block. The application may complete or cancel the future before: that changes
 * nothing here.
 */
final class Delivery {
    private final CompletableFuture<RecordMetadata> future = new CompletableFuture<>();
    private final int reservedUnits;
    private final long sentAtMs;
    private final long timestampMs;
    private @Nullable Consumer<ProduceException> onFailure;

    /** Created when a caller first waits for the delivery. */
    private @Nullable CompletableFuture<Void> ended;

    /**
     * @param reservedUnits taken from the memory budget; the code that ends this delivery returns them
     * @param sentAtMs when send was called, on the monotonic clock
     * @param timestampMs the record's timestamp, unless the broker sets its own
     */
    Delivery(int reservedUnits, long sentAtMs, long timestampMs) {
        this.reservedUnits = reservedUnits;
        this.sentAtMs = sentAtMs;
        this.timestampMs = timestampMs;
    }

    CompletableFuture<RecordMetadata> future() {
        return future;
    }

    int reservedUnits() {
        return reservedUnits;
    }

    long sentAtMs() {
        return sentAtMs;
    }

    long timestampMs() {
        return timestampMs;
    }

    /** Sets the listener that learns of a failure, before anyone else does. */
    void onFailure(Consumer<ProduceException> listener) {
        onFailure = listener;
    }

    /** Completes when the producer is done with the record, whatever the application does with its future. */
    CompletableFuture<Void> ended() {
        CompletableFuture<Void> end = ended;
        if (end == null) {
            end = new CompletableFuture<>();
            ended = end;
        }
        return end;
    }

    void succeed(RecordMetadata metadata) {
        future.complete(metadata);
        end();
    }

    void fail(ProduceException cause) {
        if (onFailure != null) {
            onFailure.accept(cause);
        }
        future.completeExceptionally(cause);
        end();
    }

    private void end() {
        if (ended != null) {
            ended.complete(null);
        }
    }
}
