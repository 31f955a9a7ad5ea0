package io.moldau.broker.log.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.log.disk.Disk;
import java.io.FileNotFoundException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * How the last run on a log directory ended, and under which boot of the machine. The marker of a clean shutdown is
 * written when everything else is on disk, and removed durably before the first append of the next run. Without it, the
 * boot id distinguishes a killed process, whose writes the kernel still has, from a crashed machine, whose writes are
 * lost.
 *
 * @param clean whether the marker exists
 * @param bootId of the kernel under which the directory was used last; null if unknown
 */
public record ShutdownMarker(boolean clean, @Nullable String bootId) {
    public static final String CLEAN_NAME = ".kafka_cleanshutdown";

    /** A Moldau-specific file; Kafka ignores names that it does not know. */
    public static final String BOOT_NAME = ".moldau_boot";

    private static final String CLEAN_CONTENT = "{\"version\":0,\"brokerEpoch\":-1}";
    private static final int MAX_BOOT_ID_LENGTH = 100;

    /** Reads the state that the last run left. */
    public static ShutdownMarker read(Disk disk) throws IOException {
        return new ShutdownMarker(disk.exists(CLEAN_NAME), readBootId(disk));
    }

    private static @Nullable String readBootId(Disk disk) throws IOException {
        try {
            String text =
                    UTF_8.decode(WholeFile.read(disk, BOOT_NAME)).toString().strip();
            boolean plausible = !text.isEmpty() && text.length() <= MAX_BOOT_ID_LENGTH;
            return plausible ? text : null;
        } catch (FileNotFoundException | MalformedFileException e) {
            return null;
        }
    }

    /** Starts a run: removes the marker and writes the boot id. Durable on return. */
    public static void start(Disk disk, String bootId) throws IOException {
        disk.delete(CLEAN_NAME);
        writeBootId(disk, bootId);
    }

    /**
     * Marks that writes may be lost: every restart finds the directory as after a machine crash, until the
     * controller knows of it and {@link #writeBootId} is called. Durable on return.
     */
    public static void markLostWrites(Disk disk) throws IOException {
        disk.delete(CLEAN_NAME);
        disk.delete(BOOT_NAME);
        disk.syncDirectory("");
    }

    /** Declares that the page cache of this boot has every write that is not on disk. Durable on return. */
    public static void writeBootId(Disk disk, String bootId) throws IOException {
        WholeFile.replaceText(disk, BOOT_NAME, bootId + "\n");
    }

    /** Writes the marker. All other files of the directory must be on disk. */
    public static void stopCleanly(Disk disk) throws IOException {
        WholeFile.replaceText(disk, CLEAN_NAME, CLEAN_CONTENT);
    }

    /** How the last run ended, seen from the current boot. */
    public LastShutdown endOfLastRun(String currentBootId) {
        if (clean) {
            return LastShutdown.CLEAN;
        }
        return currentBootId.equals(bootId) ? LastShutdown.KILLED : LastShutdown.CRASHED;
    }
}
