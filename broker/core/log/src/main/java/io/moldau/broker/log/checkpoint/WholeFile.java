package io.moldau.broker.log.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Reads and replaces files as a whole: a reader finds the old content or the new one, never a mixture. Blocks. */
public final class WholeFile {
    /** The suffix of a new file until it replaces the old one. */
    public static final String TEMPORARY = ".tmp";

    /** Far more than any checkpoint needs: a damaged file size must not cause an allocation without limit. */
    private static final int MAX_BYTES = 64 << 20;

    private static final int WRITE_CHARS = 64 << 10;

    private WholeFile() {}

    /**
     * The content of a file.
     *
     * @throws java.io.FileNotFoundException if there is none
     * @throws MalformedFileException if the file is too large
     */
    public static ByteBuffer read(Disk disk, String path) throws IOException, MalformedFileException {
        try (DiskFile file = disk.open(path, Access.READ)) {
            long size = file.size();
            if (size > MAX_BYTES) {
                throw new MalformedFileException(path, size + " bytes are too many");
            }
            ByteBuffer content = ByteBuffer.allocate((int) size);
            file.read(content, 0);
            return content.flip();
        }
    }

    /** The content of a text file. */
    public static String readText(Disk disk, String path) throws IOException, MalformedFileException {
        ByteBuffer content = read(disk, path);
        return new String(content.array(), content.arrayOffset(), content.limit(), UTF_8);
    }

    /** Replaces a text file; durable on return. */
    public static void replaceText(Disk disk, String path, String content) throws IOException {
        replaceText(disk, path, List.of(content));
    }

    /** The same for a long text in parts, which are never joined in the heap. */
    static void replaceText(Disk disk, String path, List<String> parts) throws IOException {
        writeTemporary(disk, path, parts, true);
        disk.rename(path + TEMPORARY, path);
        disk.syncDirectory(directoryOf(path));
    }

    /** Replaces a text file without forcing it: the new content survives a kill, not a machine crash. */
    public static void replaceTextLazily(Disk disk, String path, String content) throws IOException {
        writeTemporary(disk, path, List.of(content), false);
        disk.rename(path + TEMPORARY, path);
    }

    /** Like {@link #replaceTextLazily}, in a directory that the caller has just created. */
    static void createTextLazily(Disk disk, String path, String content) throws IOException {
        write(disk, path + TEMPORARY, List.of(content), false);
        disk.rename(path + TEMPORARY, path);
    }

    private static void writeTemporary(Disk disk, String path, List<String> parts, boolean durable) throws IOException {
        disk.delete(path + TEMPORARY);
        write(disk, path + TEMPORARY, parts, durable);
    }

    private static void write(Disk disk, String path, List<String> parts, boolean durable) throws IOException {
        try (DiskFile file = disk.open(path, Access.WRITE)) {
            long position = 0;
            var pending = new StringBuilder();
            for (int i = 0; i < parts.size(); i++) {
                pending.append(parts.get(i));
                if (pending.length() >= WRITE_CHARS || i == parts.size() - 1) {
                    byte[] bytes = pending.toString().getBytes(UTF_8);
                    file.write(ByteBuffer.wrap(bytes), position);
                    position += bytes.length;
                    pending.setLength(0);
                }
            }
            if (durable) {
                file.force();
            }
        }
    }

    private static String directoryOf(String path) {
        int slash = path.lastIndexOf('/');
        return slash < 0 ? "" : path.substring(0, slash);
    }
}
