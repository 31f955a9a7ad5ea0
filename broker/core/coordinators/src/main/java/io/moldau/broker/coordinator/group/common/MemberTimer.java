package io.moldau.broker.coordinator.group.common;

import io.moldau.protocol.runtime.Loop;
import org.jspecify.annotations.Nullable;

/**
 * The one timer of a group's members, so that a heartbeat only updates a deadline. It fires by the earliest deadline
 * that it watches, and then forgets them all. Owned by the partition's loop.
 */
public final class MemberTimer {
    private final ShardContext context;
    private final Runnable check;
    private Loop.@Nullable Timer timer;
    private long dueMs = Long.MAX_VALUE;
    private long pausedUntilMs = Long.MIN_VALUE;

    /** Creates an idle timer, whose {@code check} looks at all members and watches the next deadline. */
    public MemberTimer(ShardContext context, Runnable check) {
        this.context = context;
        this.check = check;
    }

    /** Makes sure that the timer fires by this monotonic time, or when its pause ends. */
    public void watch(long deadlineMs) {
        long atMs = Math.max(deadlineMs, pausedUntilMs);
        if (atMs < dueMs) {
            stop();
            dueMs = atMs;
            timer = context.loop().schedule(Math.max(0, atMs - context.nowMs()), this::fire);
        }
    }

    private void fire() {
        timer = null;
        dueMs = Long.MAX_VALUE;
        check.run();
    }

    /** Puts off the next check, so that a large group whose deadlines all differ does not occupy the loop. */
    public void pauseUntil(long monotonicMs) {
        pausedUntilMs = monotonicMs;
    }

    /** Cancels the timer; it watches no further deadline. */
    public void stop() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        dueMs = Long.MIN_VALUE;
    }
}
