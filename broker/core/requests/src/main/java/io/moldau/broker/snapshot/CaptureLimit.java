package io.moldau.broker.snapshot;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Bounds the objects that the loops make for one capture. Clients decide how many producers and offsets there are, so
 * a copy of all of them might not fit into the heap. Any thread.
 */
final class CaptureLimit {
    /** An object takes about a tenth of this. */
    private static final int HEAP_BYTES_PER_OBJECT = 1_024;

    private final AtomicLong left;

    CaptureLimit(long heapBytes) {
        this.left = new AtomicLong(heapBytes / HEAP_BYTES_PER_OBJECT);
    }

    /** Describes a replica or a coordinator, unless the limit is exceeded already. */
    <O, T> List<T> describe(O owner, Function<O, List<T>> description) {
        List<T> described = left.get() < 0 ? List.of() : description.apply(owner);
        left.addAndGet(-described.size());
        return described;
    }

    /**
     * Passes on a complete capture.
     *
     * @throws ApiException if the limit was exceeded
     */
    <T> List<T> requireComplete(List<T> captured) {
        if (left.get() < 0) {
            throw new ApiException(ErrorCode.MESSAGE_TOO_LARGE, "its rows need more of the heap than a query may take");
        }
        return captured;
    }
}
