package io.moldau.broker.tier.upload;

import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Gives the replicas of a broker turns, in the order of their requests: a few at once, and at a limited
 * rate. Safe from any thread; one loop owns the state.
 */
final class UploadLimiter {
    /** The longest wait before a changed rate takes effect. */
    private static final long MAX_WAIT_MS = 1_000;

    private record Request(long bytes, Runnable granted) {}

    private final Loop loop;
    private final Clock clock;
    private final IntSupplier atOnce;
    private final LongSupplier bytesPerSecond;
    private final Queue<Request> waiting = new ArrayDeque<>();
    private int running;
    private boolean scheduled;

    /** The bytes that were granted beyond what the rate allows up to {@link #paidMs}. */
    private double debtBytes;

    private long paidMs;

    UploadLimiter(Loop loop, Clock clock, IntSupplier atOnce, LongSupplier bytesPerSecond) {
        this.loop = loop;
        this.clock = clock;
        this.atOnce = atOnce;
        this.bytesPerSecond = bytesPerSecond;
        this.paidMs = clock.monotonicMs();
    }

    /** Asks for a turn. {@code granted} runs on the owning loop, and must lead to one call of {@link #end}. */
    void request(long bytes, Runnable granted) {
        loop.execute(() -> {
            waiting.add(new Request(bytes, granted));
            grant();
        });
    }

    /** Ends a turn, and returns the bytes that it has not used. */
    void end(long unusedBytes) {
        loop.execute(() -> {
            running--;
            debtBytes -= (double) unusedBytes;
            grant();
        });
    }

    private void grant() {
        double bytesPerMs = (double) bytesPerSecond.getAsLong() / 1_000;
        long nowMs = clock.monotonicMs();
        debtBytes = Math.max(0, debtBytes - (double) (nowMs - paidMs) * bytesPerMs);
        paidMs = nowMs;
        while (!waiting.isEmpty() && running < atOnce.getAsInt()) {
            long waitMs = (long) (debtBytes / bytesPerMs);
            if (waitMs > 0) {
                grantAfter(Math.min(waitMs, MAX_WAIT_MS));
                return;
            }
            Request next = waiting.remove();
            running++;
            debtBytes += (double) next.bytes();
            next.granted().run();
        }
    }

    private void grantAfter(long delayMs) {
        if (!scheduled) {
            scheduled = true;
            loop.schedule(delayMs, () -> {
                scheduled = false;
                grant();
            });
        }
    }
}
