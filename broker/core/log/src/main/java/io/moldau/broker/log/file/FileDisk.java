package io.moldau.broker.log.file;

import io.moldau.broker.log.disk.DescriptorShare;
import io.moldau.broker.log.disk.DirectoryLock;
import io.moldau.broker.log.disk.DirectoryLockedException;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.disk.OpenLogs;
import io.moldau.broker.log.disk.Table;
import io.moldau.broker.log.disk.WritableTable;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A log directory of the file system. */
public final class FileDisk implements Disk {
    /** Java 23 and later can deny the access to memory that Chronicle needs. */
    private static final boolean ALLOWS_UNSAFE = !"deny".equals(System.getProperty("sun.misc.unsafe.memory.access"));

    private final Path root;
    private final FileOpener opener = new FileOpener();

    /** Of a scratch disk, the channels that may still be open; otherwise null. */
    private final @Nullable Set<FileChannel> opened;

    private FileDisk(Path directory, @Nullable Set<FileChannel> opened) {
        this.root = directory.toAbsolutePath().normalize();
        this.opened = opened;
    }

    /** The disk in a directory, which need not exist yet: see {@link #createDirectory}. */
    public static FileDisk at(Path directory) {
        if (ALLOWS_UNSAFE) {
            ChronicleMapping.prepare();
        }
        return new FileDisk(directory, null);
    }

    /**
     * A disk whose files need not outlive this process. It syncs nothing, needs no options of the JVM, and can be
     * {@link #abandon abandoned}.
     */
    public static FileDisk scratch(Path directory) {
        return new FileDisk(directory, ConcurrentHashMap.newKeySet());
    }

    /** Closes the files and the lock of a scratch disk, as the end of a process would. Nothing may use it any more. */
    public void abandon() throws IOException {
        for (FileChannel channel : Objects.requireNonNull(opened, "not a scratch disk")) {
            channel.close();
        }
    }

    @Override
    public String name() {
        return root.toString();
    }

    @Override
    public DiskFile open(String path, Access access) throws IOException {
        Path file = resolve(path);
        return new ChannelFile(file.toString(), channel(file, access), opened == null);
    }

    @Override
    public Table openTable(String path) throws IOException {
        Path file = resolve(path);
        return ChannelTable.over(channel(file, Access.READ));
    }

    @Override
    public WritableTable openTable(String path, long capacityBytes) throws IOException {
        Path file = resolve(path);
        try {
            return MappedTable.open(
                    file,
                    capacityBytes,
                    opener,
                    () -> ALLOWS_UNSAFE && opened == null
                            ? opener.open(() -> new ChronicleMapping(file, capacityBytes))
                            : new BufferMapping(channel(file, Access.WRITE), capacityBytes, opened == null));
        } catch (IOException e) {
            throw DiskErrors.translate(file.toString(), e);
        }
    }

    @Override
    @SuppressWarnings("StreamResourceLeak") // the opener hands the stream to the try statement
    public List<String> list(String directory) throws IOException {
        try (DirectoryStream<Path> entries = opener.open(() -> Files.newDirectoryStream(resolve(directory)))) {
            List<String> names = new ArrayList<>();
            for (Path entry : entries) {
                String path = entry.toString();
                names.add(path.substring(path.lastIndexOf(File.separatorChar) + 1));
            }
            return names;
        } catch (DirectoryIteratorException e) {
            throw DiskErrors.translate(directory, Objects.requireNonNull(e.getCause()));
        } catch (IOException e) {
            throw DiskErrors.translate(directory, e);
        }
    }

    @Override
    public boolean exists(String path) {
        return Files.exists(resolve(path));
    }

    @Override
    public boolean isDirectory(String path) {
        return Files.isDirectory(resolve(path));
    }

    @Override
    public long size(String path) throws IOException {
        try {
            return Files.size(resolve(path));
        } catch (IOException e) {
            throw DiskErrors.translate(path, e);
        }
    }

    @Override
    public long lastModifiedMs(String path) throws IOException {
        try {
            return Files.getLastModifiedTime(resolve(path)).toMillis();
        } catch (IOException e) {
            throw DiskErrors.translate(path, e);
        }
    }

    @Override
    public void setLastModifiedMs(String path, long timeMs) throws IOException {
        try {
            Files.setLastModifiedTime(resolve(path), FileTime.fromMillis(timeMs));
        } catch (IOException e) {
            throw DiskErrors.translate(path, e);
        }
    }

    @Override
    public void createDirectory(String path) throws IOException {
        try {
            Files.createDirectories(resolve(path));
        } catch (IOException e) {
            throw DiskErrors.translate(path, e);
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        try {
            Files.move(resolve(from), resolve(to), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw DiskErrors.translate(from, e);
        }
    }

    @Override
    public void delete(String path) throws IOException {
        try {
            Files.deleteIfExists(resolve(path));
        } catch (IOException e) {
            throw DiskErrors.translate(path, e);
        }
    }

    @Override
    public void syncDirectory(String directory) throws IOException {
        Path path = resolve(directory);
        try (FileChannel channel = channel(path, Access.READ)) {
            if (opened == null) {
                force(path, channel);
            }
        }
    }

    private static void force(Path path, FileChannel channel) throws IOException {
        try {
            channel.force(true);
        } catch (IOException e) {
            throw DiskErrors.syncFailed(path.toString(), e);
        }
    }

    @Override
    public long usableBytes() throws IOException {
        return store().getUsableSpace();
    }

    @Override
    public long totalBytes() throws IOException {
        return store().getTotalSpace();
    }

    @Override
    public DirectoryLock lock(String path) throws IOException {
        Path file = resolve(path);
        FileChannel channel = channel(file, Access.WRITE);
        boolean locked = false;
        try {
            FileLock lock = channel.tryLock();
            locked = lock != null;
        } catch (OverlappingFileLockException e) {
            throw new DirectoryLockedException(root + " is in use by this process already");
        } finally {
            if (!locked) {
                channel.close();
            }
        }
        if (!locked) {
            throw new DirectoryLockedException(root + " is in use by another process, which holds " + file);
        }
        return channel::close;
    }

    @Override
    public OpenLogs openLogs() {
        return ProcessLimits.OPEN_LOGS;
    }

    @Override
    public DescriptorShare descriptors() {
        return opener;
    }

    private FileStore store() throws IOException {
        return Files.getFileStore(root);
    }

    private FileChannel channel(Path file, Access access) throws IOException {
        FileChannel channel = openChannel(file, access);
        if (opened != null) {
            // Now and then, so that many open files do not make each opening slow.
            if (Integer.bitCount(opened.size()) == 1) {
                opened.removeIf(earlier -> !earlier.isOpen());
            }
            opened.add(channel);
        }
        return channel;
    }

    private FileChannel openChannel(Path file, Access access) throws IOException {
        try {
            return opener.open(() -> access == Access.READ
                    ? FileChannel.open(file, StandardOpenOption.READ)
                    : FileChannel.open(
                            file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE));
        } catch (IOException e) {
            throw DiskErrors.translate(file.toString(), e);
        }
    }

    private Path resolve(String path) {
        if (!path.startsWith("/") && !path.startsWith(".") && !path.contains("/.")) {
            return root.resolve(path);
        }
        Path resolved = root.resolve(path).normalize();
        if (!resolved.startsWith(root)) {
            throw new IllegalArgumentException(path + " leaves the log directory " + root);
        }
        return resolved;
    }

    @Override
    public String toString() {
        return name();
    }
}
