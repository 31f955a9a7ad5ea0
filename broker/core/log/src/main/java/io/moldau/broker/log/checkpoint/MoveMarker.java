package io.moldau.broker.log.checkpoint;

import io.moldau.broker.log.disk.Disk;
import java.io.IOException;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The file that says that a log may have continued in another log directory. It lies beside the log from just before
 * the switch of a move until the old log is marked for deletion. Its name alone counts; the content is for the operator.
 * Kafka ignores it. The methods block.
 */
public final class MoveMarker {

    private static final String PREFIX = ".moldau_move-";

    private MoveMarker() {}

    /** The directory of the log to which a file belongs, or null if this is not the name of a marker. */
    public static @Nullable String directoryOf(String name) {
        return name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : null;
    }

    /**
     * Marks the log in a directory; durable on return.
     *
     * @param target the log directory to which it moves
     */
    public static void write(Disk disk, String directory, String target) throws IOException {
        var values = new Properties();
        values.setProperty("target", target);
        PropertiesFile.write(disk, PREFIX + directory, values);
    }

    /** Removes the marker, if there is one. A crash of the machine may bring it back. */
    public static void remove(Disk disk, String directory) throws IOException {
        disk.delete(PREFIX + directory);
    }
}
