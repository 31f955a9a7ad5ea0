package io.moldau.broker.log.file;

import io.moldau.broker.log.disk.DescriptorShare;
import io.moldau.broker.log.disk.NoDescriptorException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the files of a disk, also when the process has run out of descriptors. A log cannot take back half of a change, so
 * a failure would take its directory offline. The opener therefore asks for connections to be closed, gives up spare
 * descriptors, and then waits, as a slow disk would. Any thread.
 */
final class FileOpener implements DescriptorShare {
    private static final Logger LOG = LoggerFactory.getLogger(FileOpener.class);
    private static final int MAX_SPARES = 32;
    private static final long PAUSE_MS = 10;
    private static final int PATIENCE_MS = 60_000;

    /** Of the whole process. */
    private static final Queue<Closeable> SPARES = new ConcurrentLinkedQueue<>();

    /** Opens something, and has no effect if it lacks a descriptor. */
    interface Attempt<T> {
        T open() throws IOException;
    }

    private final long patienceMs;
    private volatile Runnable onShortage = () -> {};

    /** Whether to take spares after the next file that opens at once. */
    private volatile boolean lacksSpares;

    FileOpener() {
        this(PATIENCE_MS);
    }

    FileOpener(long patienceMs) {
        this.patienceMs = patienceMs;
    }

    @Override
    public int connections() {
        return ProcessLimits.connections();
    }

    /** Only a broker listens, and only a broker needs spares. */
    @Override
    public void onShortage(Runnable listener) {
        onShortage = listener;
        lacksSpares = true;
    }

    /** @throws NoDescriptorException if the shortage outlasts the patience */
    <T> T open(Attempt<T> attempt) throws IOException {
        long waitedMs = 0;
        for (boolean isFirst = true; ; isFirst = false) {
            try {
                T opened = attempt.open();
                if (isFirst && lacksSpares) {
                    lacksSpares = !takeSpares();
                }
                return opened;
            } catch (IOException e) {
                if (!DiskErrors.lacksDescriptor(e)) {
                    throw e;
                } else if (waitedMs >= patienceMs) {
                    throw new NoDescriptorException(e.getMessage() + ", for " + patienceMs + " ms", e);
                } else if (isFirst) {
                    LOG.warn("the process has run out of descriptors, and files wait for one: raise ulimit -n");
                }
            }
            onShortage.run();
            Closeable spare = SPARES.poll();
            if (spare != null) {
                lacksSpares = true;
                spare.close();
            } else {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MS));
                waitedMs += PAUSE_MS;
            }
        }
    }

    /** Whether to stop trying. */
    private boolean takeSpares() {
        try {
            while (SPARES.size() < Math.min(MAX_SPARES, connections() / 2)) {
                SPARES.add(FileChannel.open(Path.of("/dev/null")));
            }
            return true;
        } catch (IOException e) {
            return !DiskErrors.lacksDescriptor(e); // a system without that device has no such limit either
        }
    }
}
