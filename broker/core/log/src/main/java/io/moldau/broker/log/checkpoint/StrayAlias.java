package io.moldau.broker.log.checkpoint;

import io.moldau.broker.log.disk.Disk;
import java.io.FileNotFoundException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code .moldau_alias} in a partition directory: the name by which an operator has chosen the log. An adoption
 * renames the directory, and a command that was interrupted finds it again by this name. Kafka ignores the file. Blocks.
 */
public final class StrayAlias {

    public static final String NAME = ".moldau_alias";

    private static final String PREFIX = "version: 0\nalias: ";

    private StrayAlias() {}

    /** The alias; null if there is none, or the file is damaged or of a later version. */
    public static @Nullable String read(Disk disk, String directory) throws IOException {
        try {
            String text = WholeFile.readText(disk, directory + "/" + NAME);
            return text.startsWith(PREFIX) ? text.substring(PREFIX.length()).strip() : null;
        } catch (FileNotFoundException | MalformedFileException e) {
            return null;
        }
    }

    /** Replaces the file; durable when this returns. */
    public static void write(Disk disk, String directory, String alias) throws IOException {
        WholeFile.replaceText(disk, directory + "/" + NAME, PREFIX + alias + "\n");
    }

    /** Removes the file, if there is one; durable when this returns. */
    public static void remove(Disk disk, String directory) throws IOException {
        disk.delete(directory + "/" + NAME);
        disk.syncDirectory(directory);
    }
}
