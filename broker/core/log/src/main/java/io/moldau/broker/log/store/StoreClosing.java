package io.moldau.broker.log.store;

import io.moldau.broker.log.Log;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Queue;
import java.util.function.Function;

/**
 * Closes the logs of a {@link LogStore} at shutdown, several at a time: enough to keep every background thread busy, so
 * that the file system commits for several at once, and few enough for the background's queue. Owned by the store's
 * loop; used once.
 */
final class StoreClosing {
    private static final int MAX_CONCURRENT = 32;

    private final Loop loop;
    private final Function<Log, Loop> loopOf;
    private final Queue<Log> queue;
    private final Runnable done;
    private final boolean mayRest;

    /** Logs that are not closed yet. */
    private int open;

    StoreClosing(Collection<Log> logs, boolean mayRest, Loop loop, Function<Log, Loop> loopOf, Runnable done) {
        this.loop = loop;
        this.loopOf = loopOf;
        this.queue = new ArrayDeque<>(logs);
        this.done = done;
        this.mayRest = mayRest;
        this.open = logs.size();
    }

    void run() {
        if (open == 0) {
            done.run();
        }
        for (int i = 0; i < MAX_CONCURRENT; i++) {
            closeNext();
        }
    }

    private void closeNext() {
        Log log = queue.poll();
        if (log != null) {
            loopOf.apply(log).execute(() -> close(log, () -> loop.execute(this::closed)));
        }
    }

    private void close(Log log, Runnable closed) {
        if (mayRest) {
            log.closeAndRest(closed);
        } else {
            log.createDirectory();
            log.close(closed);
        }
    }

    private void closed() {
        open--;
        if (open == 0) {
            done.run();
        }
        closeNext();
    }
}
