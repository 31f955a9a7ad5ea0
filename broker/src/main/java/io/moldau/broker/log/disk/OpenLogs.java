package io.moldau.broker.log.disk;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits how many logs keep their files open between two uses. A log without a place opens and closes them each time,
 * which is slower, whereas a process without descriptors would take its log directories offline. Any thread.
 */
public final class OpenLogs {
    public static final OpenLogs UNLIMITED = new OpenLogs(Integer.MAX_VALUE);

    private final AtomicInteger free;

    public OpenLogs(int places) {
        this.free = new AtomicInteger(places);
    }

    /** Takes a place if one is free; the caller then has to {@link #leave}. */
    public boolean tryEnter() {
        return free.getAndUpdate(places -> Math.max(0, places - 1)) > 0;
    }

    public void leave() {
        free.incrementAndGet();
    }
}
