package io.moldau.broker.log.file;

import io.moldau.broker.log.disk.DiskFullException;
import io.moldau.broker.log.disk.WritesLostException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;

/** Translates the platform's I/O errors into the exceptions of {@code log.disk}. */
final class DiskErrors {
    /**
     * The messages of errno for a device or file system that has failed, in the words of glibc, musl and the BSDs: its
     * unwritten pages may be lost.
     */
    private static final List<String> GONE = List.of(
            "Input/output error",
            "I/O error",
            "Read-only file system",
            "No such device",
            "Device not configured",
            "Stale file handle",
            "Stale NFS file handle",
            "Structure needs cleaning");

    private static final List<String> FULL =
            List.of("No space left on device", "Disk quota exceeded", "Quota exceeded", "Disc quota exceeded");

    private DiskErrors() {}

    /** Whether the process or the machine has no descriptor left, in the words of glibc and the BSDs, or of musl. */
    static boolean lacksDescriptor(IOException error) {
        String text = String.valueOf(error.getMessage());
        return text.contains("Too many open files") || text.contains("No file descriptors available");
    }

    /** The kernel reports a failed write only once, and drops its pages, even if the volume was just full. */
    static IOException syncFailed(String path, IOException error) {
        return new WritesLostException(path + ": " + error.getMessage(), error);
    }

    /** The JDK has no exception for a full volume, only the message of errno. */
    static IOException translate(String path, IOException error) {
        if (error instanceof NoSuchFileException) {
            var missing = new FileNotFoundException(path + " does not exist");
            missing.initCause(error);
            return missing;
        }
        String text = String.valueOf(error.getMessage());
        if (FULL.stream().anyMatch(text::contains)) {
            return new DiskFullException(path + ": " + text, error);
        }
        if (GONE.stream().anyMatch(text::contains)) {
            return new WritesLostException(path + ": " + text, error);
        }
        return error;
    }
}
