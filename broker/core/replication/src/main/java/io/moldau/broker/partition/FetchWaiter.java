package io.moldau.broker.partition;

/** Notified when a partition changes, so that a parked fetch or a fetch session reads it again. */
@FunctionalInterface
public interface FetchWaiter {

    /**
     * Called when records, the high watermark, the log start or the role changed, once for each time the waiter was
     * added. On the partition's loop; must not block.
     */
    void wake();

    /**
     * Called when something changed that the next response has to include, but that no fetch waits for; the waiter
     * stays registered. On the partition's loop.
     */
    default void changed() {}
}
