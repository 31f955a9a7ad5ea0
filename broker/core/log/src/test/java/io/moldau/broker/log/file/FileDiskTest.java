package io.moldau.broker.log.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskContract;
import io.moldau.broker.log.disk.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileDiskTest extends DiskContract {
    @TempDir
    private Path directory;

    @Override
    protected Disk emptyDisk() throws IOException {
        Disk disk = FileDisk.at(directory.resolve("logs"));
        disk.createDirectory("");
        return disk;
    }

    @Test
    void aFileCountsAsOpenUntilItsFirstClose() throws IOException {
        Disk disk = emptyDisk();
        int before = ChannelFile.OPEN.get();
        DiskFile file = disk.open("x", Access.WRITE);
        var table = disk.openTable("x");
        assertThat(ChannelFile.OPEN).hasValue(before + 2);

        for (int i = 0; i < 2; i++) {
            file.close();
            table.close();
        }

        assertThat(ChannelFile.OPEN).hasValue(before);
    }

    @Test
    void pathsStayInTheDirectory() throws IOException {
        Disk disk = emptyDisk();
        assertThatThrownBy(() -> disk.open("../x", Access.WRITE)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> disk.delete("/etc/x")).isInstanceOf(IllegalArgumentException.class);
    }

    /** The tests of power loss run on fakes, and no read shows whether a file is durable: the JDK's events do. */
    @Test
    void syncsReachTheOperatingSystem() throws IOException {
        Disk disk = emptyDisk();
        Path events = directory.resolve("events.jfr");
        try (Recording recording = new Recording();
                DiskFile file = disk.open("x", Access.WRITE)) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            file.force();
            disk.syncDirectory("");
            recording.stop();
            recording.dump(events);
        }

        assertThat(RecordingFile.readAllEvents(events))
                .extracting(event -> event.getString("path"))
                .contains(Path.of(disk.name(), "x").toString(), disk.name());
    }

    @Test
    void hasAChannelForSendfile() throws IOException {
        try (DiskFile file = emptyDisk().open("x", Access.WRITE)) {
            assertThat(file.channel()).isNotNull();
        }
    }
}
