package io.moldau.broker.log;

import io.moldau.broker.log.disk.Disk;
import java.io.IOException;

/** Work on the files in the directory of one partition, off the loop. */
@FunctionalInterface
public interface DirectoryWork<T> {

    /**
     * Does the work; may block.
     *
     * @param directory of the partition, relative to the disk
     * @throws IOException takes the log directory offline
     */
    T run(Disk disk, String directory) throws IOException;
}
