package io.moldau.broker.tier.store;

import io.moldau.broker.log.disk.DiskFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A request to a store, as the threads that work on it see it. Safe from any thread.
 *
 * <p>It may end while they are blocked. They are never interrupted, which would close the channel of a log's segment:
 * they reach the caller's file through this class, which refuses once the request has ended.
 */
public final class StoreRequest {
    /** Less is no progress, so that a store that trickles meets the deadline, too. */
    private static final int STEP_BYTES = 1 << 20;

    private final Runnable onProgress;
    private final List<Runnable> aborts = new ArrayList<>();
    private long bytesOfStep;
    private boolean ended;

    StoreRequest(Runnable onProgress) {
        this.onProgress = onProgress;
    }

    /** Starts the deadline anew after a step of the work. Throws if the request has ended. */
    public synchronized void progressed() throws IOException {
        requireOpen();
        bytesOfStep = 0;
        onProgress.run();
    }

    /** Throws if the request has ended. */
    public synchronized void requireOpen() throws IOException {
        if (ended) {
            throw new IOException("the request has ended");
        }
    }

    /** Fills a buffer from the caller's file. */
    public synchronized void read(DiskFile file, ByteBuffer into, long position) throws IOException {
        requireOpen();
        int bytes = into.remaining();
        if (file.read(into, position) < bytes) {
            throw new EOFException(file + " ends before byte " + (position + bytes));
        }
        moved(bytes);
    }

    /** Writes a buffer into the caller's file. */
    public synchronized void write(DiskFile file, ByteBuffer from, long position) throws IOException {
        requireOpen();
        int bytes = from.remaining();
        file.write(from, position);
        moved(bytes);
    }

    /** Runs {@code abort}, which must not block, when the request ends; at once if it has. */
    public void onEnd(Runnable abort) {
        synchronized (this) {
            if (!ended) {
                aborts.add(abort);
                return;
            }
        }
        abort.run();
    }

    /** Waits for an access to the caller's file that is under way. False if the request had ended before. */
    boolean end() {
        List<Runnable> due;
        synchronized (this) {
            if (ended) {
                return false;
            }
            ended = true;
            due = List.copyOf(aborts);
        }
        due.forEach(Runnable::run);
        return true;
    }

    private void moved(int bytes) throws IOException {
        bytesOfStep += bytes;
        if (bytesOfStep >= STEP_BYTES) {
            progressed();
        }
    }
}
