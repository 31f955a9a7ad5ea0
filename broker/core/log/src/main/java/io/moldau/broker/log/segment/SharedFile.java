package io.moldau.broker.log.segment;

import io.moldau.broker.log.disk.DiskFile;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A reference-counted file: the segment has a reference, and so has every slice on its way to a client. The last
 * release closes the file, so a slice of a deleted segment stays readable. Safe from any thread.
 */
final class SharedFile {
    private static final Logger LOG = LoggerFactory.getLogger(SharedFile.class);

    private final DiskFile file;

    /** Never rises from 0 again: only the owner of a reference may retain another. */
    private final AtomicInteger references = new AtomicInteger(1);

    private volatile boolean suspected;

    /** Takes the file over; the caller has the first reference. */
    SharedFile(DiskFile file) {
        this.file = file;
    }

    DiskFile file() {
        return file;
    }

    int references() {
        return references.get();
    }

    /** Adds a reference; the caller must have one. */
    SharedFile retain() {
        references.incrementAndGet();
        return this;
    }

    /** Ends one reference. */
    void release() {
        int left = references.decrementAndGet();
        if (left < 0) {
            throw new IllegalStateException(file + " released more often than retained");
        }
        if (left == 0) {
            try {
                file.close();
            } catch (IOException e) {
                LOG.warn("Closing {} failed", file, e);
            }
        }
    }

    /** Notes that a reader may have met a disk failure. */
    void suspect() {
        suspected = true;
    }

    /** Whether {@link #suspect} was called since the last call. */
    boolean takeSuspicion() {
        if (!suspected) {
            return false;
        }
        suspected = false;
        return true;
    }
}
