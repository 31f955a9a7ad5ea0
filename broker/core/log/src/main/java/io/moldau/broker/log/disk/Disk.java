package io.moldau.broker.log.disk;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.List;

/**
 * One log directory. Paths are relative to it, use {@code /}, and never leave it; the empty path is the directory
 * itself.
 *
 * <p>A write is durable after the next {@link DiskFile#force()} of its file. A creation, rename or deletion is durable
 * after the next {@link #syncDirectory} of its directory.
 *
 * <p>A write without enough space throws {@link DiskFullException}, an access to a missing file {@link
 * FileNotFoundException}, a failed sync {@link WritesLostException}, and every other failure another {@link
 * IOException}. Safe from any thread; the handles are not, unless they say so.
 */
public interface Disk {

    /** How a file is opened. */
    enum Access {
        /** The file must exist. */
        READ,
        /** The file is created if it is missing, and may be read as well. */
        WRITE
    }

    /** The directory as configured, for log lines and error messages. */
    String name();

    /** Opens a file. The caller closes it. */
    DiskFile open(String path, Access access) throws IOException;

    /** Opens a table for reading. The caller closes it. The file must exist. */
    Table openTable(String path) throws IOException;

    /**
     * Opens a table for writing. Creates the file if it is missing, and extends it to {@code capacityBytes} with zeros.
     * The caller closes it and chooses the file's final size.
     */
    WritableTable openTable(String path, long capacityBytes) throws IOException;

    /** The plain names in a directory, in no particular order. */
    List<String> list(String directory) throws IOException;

    boolean exists(String path) throws IOException;

    boolean isDirectory(String path) throws IOException;

    /** Bytes in a file. */
    long size(String path) throws IOException;

    /** When a file's content or the names in the log directory last changed, in milliseconds since the epoch. */
    long lastModifiedMs(String path) throws IOException;

    /** Sets the time that {@link #lastModifiedMs} returns. */
    void setLastModifiedMs(String path, long timeMs) throws IOException;

    /** Creates a directory unless it exists; for the empty path, with its parents. */
    void createDirectory(String path) throws IOException;

    /** Renames a file or directory atomically. A file replaces the one that has the new name. */
    void rename(String from, String to) throws IOException;

    /** Deletes a file or an empty directory, if it exists. */
    void delete(String path) throws IOException;

    /** Makes the names in a directory durable. Blocks; never call it on a loop. */
    void syncDirectory(String directory) throws IOException;

    /** Bytes that may still be written. */
    long usableBytes() throws IOException;

    /** The size of the whole volume. */
    long totalBytes() throws IOException;

    /**
     * Locks the directory for this process through a lock file.
     *
     * @return the lock, which the caller closes
     * @throws DirectoryLockedException if another process, or another part of this one, has the lock
     */
    DirectoryLock lock(String path) throws IOException;

    /** The limit that the logs of this disk share with all others of the process. */
    default OpenLogs openLogs() {
        return OpenLogs.UNLIMITED;
    }

    /** What is left for connections. */
    default DescriptorShare descriptors() {
        return DescriptorShare.UNLIMITED;
    }
}
