package io.moldau.broker.log.disk;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/**
 * Limits how many logs keep their files open between two uses, and how many files their readers open. A log without a
 * place opens and closes them each time, and a response without files has fewer partitions. Both are slower, whereas a
 * process without descriptors would take its log directories offline. Any thread.
 */
public final class OpenLogs {

    public static final OpenLogs UNLIMITED = new OpenLogs(Integer.MAX_VALUE);

    private final AtomicInteger free;
    private final IntSupplier openFiles;
    private final long mostFiles;

    /** Without a limit for readers. */
    public OpenLogs(int places) {
        this(places, () -> 0, Integer.MAX_VALUE);
    }

    /**
     * @param openFiles their present number; any thread asks
     * @param mostFiles the open files at which consumers get no more; followers get a quarter more
     */
    public OpenLogs(int places, IntSupplier openFiles, int mostFiles) {
        this.free = new AtomicInteger(places);
        this.openFiles = openFiles;
        this.mostFiles = mostFiles;
    }

    /** Consumers that do not take their responses must not make followers fall behind. */
    public boolean hasFilesFor(boolean follower) {
        return openFiles.getAsInt() < mostFiles + (follower ? mostFiles / 4 : 0);
    }

    /** Takes a place if one is free; the caller then has to {@link #leave}. */
    public boolean tryEnter() {
        return free.getAndUpdate(places -> Math.max(0, places - 1)) > 0;
    }

    public void leave() {
        free.incrementAndGet();
    }
}
