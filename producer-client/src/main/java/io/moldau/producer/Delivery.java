package io.moldau.producer;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The callback of one record, and its share of the memory budget. Ends on the producer's loop. While the producer
 * closes, the sending thread may end it as well; only the first of the two runs the callback.
 */
final class Delivery {
    private static final Logger LOG = LoggerFactory.getLogger(Delivery.class);
    private static final AtomicReferenceFieldUpdater<Delivery, SendCallback> CALLBACK =
            AtomicReferenceFieldUpdater.newUpdater(Delivery.class, SendCallback.class, "callback");

    /** Null after the end. */
    @SuppressWarnings("UnusedVariable") // used through CALLBACK
    private volatile @Nullable SendCallback callback;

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
    Delivery(int reservedUnits, long sentAtMs, long timestampMs, SendCallback callback) {
        CALLBACK.lazySet(this, callback);
        this.reservedUnits = reservedUnits;
        this.sentAtMs = sentAtMs;
        this.timestampMs = timestampMs;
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
        end(metadata, null);
    }

    void fail(ProduceException cause) {
        if (onFailure != null) {
            onFailure.accept(cause);
        }
        end(null, cause);
    }

    /** Runs a callback of the application, whose faults must not keep other records from their results. */
    static void report(SendCallback callback, @Nullable RecordMetadata metadata, @Nullable ProduceException failure) {
        try {
            callback.onCompletion(metadata, failure);
        } catch (Throwable e) {
            LOG.error("the callback of a record has failed", e);
        }
    }

    private void end(@Nullable RecordMetadata metadata, @Nullable ProduceException failure) {
        SendCallback waiting = CALLBACK.getAndSet(this, null);
        if (waiting != null) {
            report(waiting, metadata, failure);
        }
        if (ended != null) {
            ended.complete(null);
        }
    }
}
