package io.moldau.broker.log.directory;

import io.moldau.broker.log.disk.Disk;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files in which a log directory caches records from the bucket. They are of no use to a later run. */
public final class ChunkFiles {
    /** The one name beside those of partitions that Kafka tolerates in a log directory, from 3.5 on. */
    public static final String DIRECTORY = "remote-log-index-cache";

    /** Kafka with tiered storage deletes files with this ending, and would fail at other names than its own. */
    private static final String SUFFIX = ".chunk.tmp";

    private static final Logger LOG = LoggerFactory.getLogger(ChunkFiles.class);

    private ChunkFiles() {}

    public static String path(long number) {
        return DIRECTORY + "/" + number + SUFFIX;
    }

    /** Deletes the chunks of an earlier run, as far as the disk permits, and their directory unless it has other files. Blocks. */
    public static void clear(Disk disk) {
        try {
            for (String name : disk.list(DIRECTORY)) {
                if (name.endsWith(SUFFIX)) {
                    disk.delete(DIRECTORY + "/" + name);
                }
            }
            if (disk.list(DIRECTORY).isEmpty()) {
                disk.delete(DIRECTORY);
            }
        } catch (IOException e) {
            LOG.warn("Cannot empty {} in {}: {}", DIRECTORY, disk.name(), e.getMessage());
        }
    }
}
