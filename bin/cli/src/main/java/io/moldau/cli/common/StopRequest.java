package io.moldau.cli.common;

import java.util.concurrent.CountDownLatch;

/**
 * Passes a signal (SIGTERM, Ctrl-C) to a long-running command. The process ends only after this object is closed, so
 * the command can finish its work.
 */
public final class StopRequest implements AutoCloseable {

    private final CountDownLatch finished = new CountDownLatch(1);
    private final ExitHook hook;
    private volatile boolean requested;

    /** @param wakeup interrupts the command's wait; runs on a thread of its own */
    public StopRequest(Runnable wakeup) {
        this.hook = new ExitHook("stop", () -> {
            requested = true;
            wakeup.run();
            try {
                finished.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Whether the command should stop. Any thread. */
    public boolean isRequested() {
        return requested;
    }

    @Override
    public void close() {
        finished.countDown();
        hook.close();
    }
}
