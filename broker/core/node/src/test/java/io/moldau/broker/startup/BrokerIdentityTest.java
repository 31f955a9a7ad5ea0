package io.moldau.broker.startup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.file.FileDisk;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BrokerIdentityTest {
    private final SimDisk disk = new SimDisk("/disk1");
    private final SimDisk unreadable = new SimDisk("/disk2");

    private static void put(SimDisk disk, int brokerId, String clusterId) {
        String text = "broker.id=%d\ncluster.id=%s\nversion=0\n".formatted(brokerId, clusterId);
        disk.put("meta.properties", text.getBytes(UTF_8));
    }

    private static String text(SimDisk disk) throws IOException {
        return new String(disk.bytes("meta.properties"), UTF_8);
    }

    @Test
    void readsTheIdFromOneDirectoryAndWritesItToTheOthers() throws IOException {
        put(disk, 7, "c");
        BrokerIdentity identity = BrokerIdentity.read(List.of(disk, unreadable), -1, "c");
        assertThat(identity.brokerId()).isEqualTo(7);
        identity.claim(7, "c");
        assertThat(text(unreadable)).isEqualTo(text(disk)).contains("broker.id=7");
    }

    @Test
    void refusesDirectoriesOfAnotherBrokerOrCluster() {
        put(disk, 7, "c");
        assertThatThrownBy(() -> BrokerIdentity.read(List.of(disk), 8, "c")).hasMessageContaining("broker 7");
        assertThatThrownBy(() -> BrokerIdentity.read(List.of(disk), 7, "d")).hasMessageContaining("cluster c");
    }

    @Test
    void startsWithoutAnUnreadableDirectory() throws IOException {
        put(disk, 7, "c");
        put(unreadable, 7, "c");
        String before = text(unreadable);
        unreadable.fail("open", new IOException("EIO"));
        BrokerIdentity identity = BrokerIdentity.read(List.of(disk, unreadable), -1, "c");
        identity.claim(7, "c");
        assertThat(identity.brokerId()).isEqualTo(7);
        assertThat(text(unreadable)).isEqualTo(before);
    }

    /** Otherwise the broker would take any cluster for its own. */
    @Test
    void refusesToStartWhileNoDirectoryCanBeRead() {
        put(unreadable, 7, "c");
        unreadable.fail("open", new IOException("EIO"));
        assertThatThrownBy(() -> BrokerIdentity.read(List.of(unreadable), 7, "another"))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll("/disk2", "EIO");
    }

    /** Otherwise the broker would get a new id, and the cluster would lose its replicas in that directory. */
    @Test
    void requiresBrokerIdIfItsDirectoryIsUnreadable() {
        unreadable.fail("open", new IOException("EIO"));
        List<Disk> disks = List.of(disk, unreadable);
        assertThatThrownBy(() -> BrokerIdentity.read(disks, -1, "c"))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("/disk2")
                .hasMessageContaining("set broker.id");
        assertThat(BrokerIdentity.read(disks, 3, "c").brokerId()).isEqualTo(3);
    }

    @Test
    void aDirectoryThatCannotBeCreatedCountsAsUnreadable(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        Disk working = FileDisk.at(directory.resolve("new/logs"));
        Disk impossible = FileDisk.at(file.resolve("logs"));
        BrokerIdentity identity = BrokerIdentity.read(List.of(working, impossible), 3, "c");
        identity.claim(3, "c");
        assertThat(identity.directories()).containsOnlyKeys(working);
        assertThat(directory.resolve("new/logs/meta.properties")).exists();
    }
}
