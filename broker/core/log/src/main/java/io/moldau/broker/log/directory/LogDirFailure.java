package io.moldau.broker.log.directory;

import io.moldau.broker.log.disk.DiskFullException;
import io.moldau.broker.log.disk.NoDescriptorException;
import io.moldau.broker.log.disk.WritesLostException;
import java.io.IOException;

/**
 * Why a log directory went offline. Nothing is written to it any more; what it holds may still be read. The directory
 * comes back when the broker restarts with the cause removed.
 *
 * @param directory as configured in {@code log.dirs}
 * @param operation what failed, in words
 */
public record LogDirFailure(String directory, String operation, IOException cause) {

    /** Whether the volume has no room left, as opposed to a broken disk. */
    public boolean isFull() {
        return cause instanceof DiskFullException;
    }

    /** Whether bytes that were written, but not forced, may be lost. */
    public boolean mayHaveLostWrites() {
        return cause instanceof WritesLostException;
    }

    /** What failed and what to do about it, for operators and for clients' error messages. */
    public String message() {
        String remedy = cause instanceof NoDescriptorException
                ? "raise the limit of open files (ulimit -n) and restart"
                : isFull() ? "make room on its volume and restart" : "check the disk and restart";
        return "log directory %s is offline: %s failed: %s; %s"
                .formatted(directory, operation, cause.getMessage(), remedy);
    }
}
