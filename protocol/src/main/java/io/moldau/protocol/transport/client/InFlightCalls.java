package io.moldau.protocol.transport.client;

import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one channel that wait for a response, in the order of their requests, with one timer for the earliest
 * deadline. On the channel's loop only; the channel limits their number.
 */
final class InFlightCalls {

    /** A call in flight; {@code version} is that of its request. */
    record InFlight(int correlationId, Call<?> call, int version, long sentNs, long deadlineMs) {}

    private final Clock clock;
    private final Loop loop;
    private final Runnable onLate;
    private final Deque<InFlight> calls = new ArrayDeque<>();
    private Loop.@Nullable Timer timer;
    private long timerDueMs;

    /** Until when the broker has muted the connection. */
    private long throttledUntilMs = Long.MIN_VALUE;

    /** @param onLate runs when the deadline of a call has passed */
    InFlightCalls(Clock clock, Loop loop, Runnable onLate) {
        this.clock = clock;
        this.loop = loop;
        this.onLate = onLate;
    }

    int size() {
        return calls.size();
    }

    void add(int correlationId, Call<?> call, int version) {
        long deadlineMs = clock.monotonicMs() + call.timeoutMs();
        calls.add(new InFlight(correlationId, call, version, clock.nanos(), deadlineMs));
        watch(deadlineMs);
    }

    /** The call that the next response belongs to, or null. */
    @Nullable
    InFlight peek() {
        return calls.peek();
    }

    /** Removes the call whose response has arrived. */
    InFlight remove() {
        return calls.remove();
    }

    /** The broker begins no request for {@code delayMs}, so the timeouts of all calls count from then on (KIP-219). */
    void onThrottled(int delayMs) {
        if (delayMs > 0) {
            throttledUntilMs = Math.max(throttledUntilMs, clock.monotonicMs() + delayMs);
        }
    }

    private long deadlineMs(InFlight call) {
        return Math.max(call.deadlineMs(), throttledUntilMs + call.call().timeoutMs());
    }

    /** Whether the call's deadline has passed. */
    boolean isLate(InFlight call) {
        return deadlineMs(call) <= clock.monotonicMs();
    }

    /** Removes every call and stops the timer. */
    void drainTo(Consumer<InFlight> each) {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        List<InFlight> drained = new ArrayList<>(calls);
        calls.clear();
        drained.forEach(each);
    }

    /** The timer is not reset for each response: when it fires, it checks the deadlines of the remaining calls. */
    private void watch(long deadlineMs) {
        if (timer != null && timerDueMs <= deadlineMs) {
            return;
        }
        if (timer != null) {
            timer.cancel();
        }
        timerDueMs = deadlineMs;
        timer = loop.schedule(Math.max(0, deadlineMs - clock.monotonicMs()), this::checkDeadlines);
    }

    private void checkDeadlines() {
        timer = null;
        long earliestMs = Long.MAX_VALUE;
        for (InFlight call : calls) {
            earliestMs = Math.min(earliestMs, deadlineMs(call));
        }
        if (earliestMs <= clock.monotonicMs()) {
            onLate.run();
        } else if (earliestMs < Long.MAX_VALUE) {
            watch(earliestMs);
        }
    }
}
