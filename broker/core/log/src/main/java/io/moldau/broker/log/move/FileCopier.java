package io.moldau.broker.log.move;

import static io.moldau.broker.log.move.SourceException.onSource;

import io.moldau.broker.log.checkpoint.WholeFile;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskFile;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Copies files, by their plain names, from the directory of a log to its future directory, and knows which copies are
 * not durable yet. Blocks; for one thread at a time.
 */
final class FileCopier {

    private static final int BUFFER_BYTES = 256 << 10;

    private final Disk source;
    private final String directory;
    private final Disk target;
    private final Set<String> unforced = new LinkedHashSet<>();
    private String copy;
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    FileCopier(Disk source, String directory, Disk target, String future) {
        this.source = source;
        this.directory = directory;
        this.target = target;
        this.copy = future;
    }

    /** What shows that a file has changed. */
    record Stamp(long bytes, long modifiedMs) {}

    List<String> originals() throws IOException {
        return onSource(() -> source.list(directory));
    }

    List<String> copies() throws IOException {
        return target.list(copy);
    }

    long usableBytes() throws IOException {
        return target.usableBytes();
    }

    boolean isDirectory(String name) throws IOException {
        return onSource(() -> source.isDirectory(directory + "/" + name));
    }

    Stamp ofOriginal(String name) throws SourceException {
        return onSource(() -> stamp(source, directory + "/" + name));
    }

    Stamp ofCopy(String name) throws IOException {
        return stamp(target, path(name));
    }

    private static Stamp stamp(Disk disk, String path) throws IOException {
        return new Stamp(disk.size(path), disk.lastModifiedMs(path));
    }

    void setModifiedMs(String name, long timeMs) throws IOException {
        target.setLastModifiedMs(path(name), timeMs);
    }

    /** Copies the bytes between two positions, and creates the copy if there is none. */
    void append(String name, long from, long to) throws IOException {
        unforced.add(name);
        transfer(name, path(name), from, to, false);
    }

    /** Replaces a copy as a whole: Kafka does not start with half a file of epochs. */
    void replace(String name, long bytes, boolean durable) throws IOException {
        String temporary = path(name) + WholeFile.TEMPORARY;
        target.delete(temporary);
        transfer(name, temporary, 0, bytes, durable);
        target.rename(temporary, path(name));
        if (!durable) {
            unforced.add(name);
        }
    }

    private void transfer(String name, String path, long from, long to, boolean durable) throws IOException {
        if (buffer.capacity() < Math.min(BUFFER_BYTES, to - from)) {
            buffer = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, to - from));
        }
        String original = directory + "/" + name;
        try (DiskFile in = onSource(() -> source.open(original, Access.READ));
                DiskFile out = target.open(path, Access.WRITE)) {
            for (long position = from; position < to; position += buffer.limit()) {
                long at = position;
                buffer.clear().limit((int) Math.min(buffer.capacity(), to - at));
                if (onSource(() -> in.read(buffer, at)) < buffer.limit()) {
                    throw new SourceException(new EOFException(original + " has less than " + to + " bytes"));
                }
                out.write(buffer.flip(), at);
            }
            if (durable) {
                out.force();
            }
        }
    }

    void delete(String name) throws IOException {
        target.delete(path(name));
        unforced.remove(name);
    }

    /** Makes the content of one copy durable. */
    void force(String name) throws IOException {
        if (unforced.remove(name)) {
            try (DiskFile file = target.open(path(name), Access.READ)) {
                file.force();
            } catch (FileNotFoundException e) {
                return; // The log uses the copy by now, and has deleted this file.
            }
        }
    }

    /** Makes all copies and their names durable. */
    void force() throws IOException {
        for (String name : List.copyOf(unforced)) {
            force(name);
        }
        syncNames();
    }

    void syncNames() throws IOException {
        target.syncDirectory(copy);
    }

    /** Gives the future directory the name of the log's own. */
    void putInPlace() throws IOException {
        target.rename(copy, directory);
        copy = directory;
    }

    private String path(String name) {
        return copy + "/" + name;
    }
}
