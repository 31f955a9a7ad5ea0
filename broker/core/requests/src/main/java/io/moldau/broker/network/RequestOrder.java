package io.moldau.broker.network;

import io.moldau.broker.quota.ConnectionThrottle;
import io.moldau.protocol.api.ApiKey;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered requests of one connection, in the order of their arrival, and which of them may begin. On the
 * connection's loop only.
 *
 * <p>A request begins when all before it are answered, so that no response shows an older state than the response
 * before it. Otherwise a consumer that sends ListOffsets behind a waiting Fetch would receive the end offset from
 * before the records that the Fetch then returns, and compute a negative lag. Kafka handles one request of a connection
 * at a time, and clients rely on it.
 *
 * <p>{@link RequestHandler#isPipelined Pipelined} requests that follow each other are the exception: they write, and
 * their responses describe that write alone, which no later event changes. A producer would otherwise wait for a round
 * trip of replication with each request.
 */
final class RequestOrder {

    private final RequestHandler handler;
    private final ConnectionThrottle throttle;

    /** Requests that have begun and whose outcome has not taken effect. */
    private final Deque<Request> begun = new ArrayDeque<>();

    /** Requests that wait for their turn. */
    private final Deque<Request> queued = new ArrayDeque<>();

    /** Whether the request that began last is pipelined. */
    private boolean pipelining;

    /**
     * Set while {@link #beginNext} runs: a request that is answered at once must not begin the next one recursively.
     */
    private boolean beginning;

    private boolean produced;

    RequestOrder(RequestHandler handler, ConnectionThrottle throttle) {
        this.throttle = throttle;
        this.handler = handler;
    }

    /** Requests without an effective outcome, begun or not. */
    int size() {
        return begun.size() + queued.size();
    }

    /** Whether a request waits for its turn. */
    boolean isHolding() {
        return !queued.isEmpty();
    }

    /** Whether a queued or undecided request has a frame that {@link RequestMemory} counts as large. */
    boolean isHoldingLarge() {
        Request last = begun.peekLast();
        if (last != null && last.isUndecided() && last.frameBytes() > RequestMemory.SMALL_FRAME_BYTES) {
            return true;
        }
        for (Request request : queued) {
            if (request.frameBytes() > RequestMemory.SMALL_FRAME_BYTES) {
                return true;
            }
        }
        return false;
    }

    /** Whether the client has ever sent Produce. */
    boolean hasProduced() {
        return produced;
    }

    /** Adds the next request, which begins now or later. */
    void add(Request request) {
        produced |= request.header().apiKey() == ApiKey.PRODUCE;
        queued.add(request);
        beginNext();
    }

    /** Passes on every request that may begin. */
    void beginNext() {
        if (beginning) {
            return;
        }
        beginning = true;
        while (!queued.isEmpty() && !throttle.isMuted()) {
            Request next = queued.element();
            boolean pipelined = handler.isPipelined(next.header().apiKey());
            if (!begun.isEmpty()
                    && !(pipelined && pipelining && !begun.getLast().isUndecided())) {
                break;
            }
            if (next.awaitsQuotas(throttle)) {
                break;
            }
            pipelining = pipelined;
            begun.add(queued.remove());
            next.begin(throttle);
            long started = next.quotas().startWork();
            next.loop().run(() -> handler.handle(next));
            next.quotas().endWork(started);
        }
        beginning = false;
    }

    /** Removes the first request and returns it, or null while it has no outcome. */
    @Nullable
    Request nextCompleted() {
        Request first = begun.peek();
        return first == null || first.outcome() == null ? null : begun.remove();
    }

    /** Drops the requests that have not begun, as nothing is answered any more. */
    void dropQueued() {
        queued.forEach(Request::releaseFrame);
        queued.clear();
    }

    /** Drops all requests, and returns those that have begun. */
    List<Request> clear() {
        dropQueued();
        List<Request> left = List.copyOf(begun);
        begun.clear();
        return left;
    }
}
