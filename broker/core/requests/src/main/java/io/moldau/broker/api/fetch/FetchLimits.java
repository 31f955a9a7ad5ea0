package io.moldau.broker.api.fetch;

import io.moldau.protocol.message.FetchRequest;

/**
 * How long a fetch may wait, for how many bytes, and how many it may return (KIP-74).
 *
 * @param maxWaitMs 0 to answer at once
 * @param minBytes the fetch waits until this many bytes are available; 0 or less to answer at once
 * @param maxBytes exceeded only by a first batch that is larger
 */
record FetchLimits(int maxWaitMs, int minBytes, int maxBytes) {

    /**
     * The default request timeout of clients. A later response would have no receiver, and would only delay the
     * requests behind it.
     */
    private static final int MAX_WAIT_MS = 30_000;

    /**
     * The request's own limits within those of the broker. A fetch does not wait for more bytes than its response may
     * hold.
     *
     * @param brokerMaxBytes the most that this broker puts into one response
     */
    static FetchLimits of(FetchRequest request, int brokerMaxBytes) {
        int maxBytes = Math.min(request.maxBytes(), brokerMaxBytes);
        return new FetchLimits(
                Math.min(request.maxWaitMs(), MAX_WAIT_MS), Math.min(request.minBytes(), maxBytes), maxBytes);
    }

    /** The bytes that a partition with its own limit may add to those that the response has. */
    int roomFor(int partitionMaxBytes, int bytesSoFar) {
        return Math.max(0, Math.min(partitionMaxBytes, maxBytes - bytesSoFar));
    }

    FetchLimits withoutRoom() {
        return new FetchLimits(maxWaitMs, minBytes, 0);
    }

    boolean mayWait() {
        return maxWaitMs > 0 && minBytes > 0;
    }
}
