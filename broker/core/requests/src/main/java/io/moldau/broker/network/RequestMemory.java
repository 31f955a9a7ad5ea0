package io.moldau.broker.network;

import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.FrameBudget;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * The memory of all requests that are being received or handled, over all connections of some listeners. While {@code
 * limitBytes} are in use no connection begins to receive a large frame; frames already begun are completed as long as
 * twice the limit is not exceeded.
 *
 * <p>Small frames may overtake large ones: they begin as long as there is any room, and a quarter of the limit is
 * reserved for them. So the requests of followers, consumers and group members are served, whatever producers send.
 * Requests hold at most {@code 2.25 * limitBytes}.
 *
 * <p>Safe from any thread. A connection waits at most once, so the number of waiters is bounded by that of connections.
 *
 */
final class RequestMemory implements FrameBudget {

    /** Room for a fetch, heartbeat or offset commit, and for hardly any produce request of a busy producer. */
    static final int SMALL_FRAME_BYTES = 64 * 1024;

    private final long limitBytes;
    private final Consumer<Loop> onShortage;
    private final UsedBytes usedBytes;
    private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();

    private record Waiter(Loop loop, Runnable resume) {}

    /**
     * @param limitBytes at least 1
     * @param onShortage runs whenever a connection has to wait, on the loop of that connection
     */
    RequestMemory(long limitBytes, Consumer<Loop> onShortage) {
        if (limitBytes < 1) {
            throw new IllegalArgumentException("request memory must be positive: " + limitBytes);
        }
        // The hard limit must not overflow.
        this.limitBytes = Math.min(limitBytes, Long.MAX_VALUE / 4);
        this.usedBytes = new UsedBytes(this.limitBytes);
        this.onShortage = onShortage;
    }

    long usedBytes() {
        return usedBytes.sum();
    }

    long availableBytes() {
        return Math.max(0, limitBytes - usedBytes.sum());
    }

    /** Whether a connection waits for memory to receive a frame. */
    boolean isShort() {
        return !waiters.isEmpty();
    }

    @Override
    public boolean admits(int frameBytes) {
        return usedBytes.isBelow(isSmall(frameBytes) ? hardLimit(frameBytes) : limitBytes);
    }

    private static boolean isSmall(int frameBytes) {
        return frameBytes <= SMALL_FRAME_BYTES;
    }

    private long hardLimit(int frameBytes) {
        return 2 * limitBytes + (isSmall(frameBytes) ? limitBytes / 4 : 0);
    }

    @Override
    public void whenAdmitting(Loop loop, Runnable resume) {
        waiters.add(new Waiter(loop, resume));
        // Memory may have been released after the caller's check and before the waiter was in the queue.
        wakeWaiters();
        if (isShort()) {
            onShortage.accept(loop);
        }
    }

    @Override
    public boolean reserve(int frameBytes, int bytes) {
        usedBytes.add(bytes);
        if (usedBytes.isBelow(hardLimit(frameBytes) + 1)) {
            return true;
        }
        release(bytes);
        return false;
    }

    @Override
    public void release(int bytes) {
        usedBytes.add(-bytes);
        wakeWaiters();
    }

    private void wakeWaiters() {
        while (isShort() && usedBytes.isBelow(limitBytes)) {
            Waiter waiter = waiters.poll();
            if (waiter == null) {
                return;
            }
            waiter.loop().execute(waiter.resume());
        }
    }
}
