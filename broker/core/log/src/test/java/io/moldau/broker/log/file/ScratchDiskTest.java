package io.moldau.broker.log.file;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskContract;
import io.moldau.broker.log.disk.DiskFile;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Its tables are those of a JVM that denies Unsafe. */
class ScratchDiskTest extends DiskContract {

    @TempDir
    private Path directory;

    @Override
    protected Disk emptyDisk() {
        return FileDisk.scratch(directory);
    }

    @Test
    void anAbandonedDiskHoldsNoFileAndNoLock() throws IOException {
        FileDisk disk = FileDisk.scratch(directory);
        DiskFile file = disk.open("x", Access.WRITE);
        disk.lock(".lock");

        disk.abandon();

        assertThatThrownBy(file::size).isInstanceOf(ClosedChannelException.class);
        emptyDisk().lock(".lock").close();
    }
}
