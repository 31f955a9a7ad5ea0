package io.moldau.broker.control.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.disk.DirectoryLock;
import io.moldau.broker.log.disk.DirectoryLockedException;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.file.FileDisk;
import io.moldau.config.HostPort;
import io.moldau.controller.store.ClusterIdNode;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.raft.QuorumImage;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuorumFilesTest {
    private static final Map<String, StoredNode> NODES = Map.of(
            StorePaths.CLUSTER_ID,
            new StoredNode(ClusterIdNode.encode("ours"), 0, 1, 0, 0),
            "/a/b",
            new StoredNode(new byte[100_000], 7, 40, 5, 0),
            "/controller",
            new StoredNode(new byte[1], 0, 50, 0, 9));

    @Test
    void aFoundedFileHasThePersistentNodesWithTheirVersions(@TempDir Path directory) throws IOException {
        Disk disk = FileDisk.at(directory);
        assertThat(QuorumFiles.read(List.of(disk))).isEmpty();
        assertThat(found(disk, 1_000)).isEmpty();
        Object file = Files.getAttribute(directory.resolve(QuorumLog.NAME), "fileKey");

        QuorumImage image = image(disk);

        assertThat(Files.getAttribute(directory.resolve(QuorumLog.NAME), "fileKey"))
                .isEqualTo(file);
        assertThat(image.nodes()).containsOnlyKeys("/a", "/a/b", "/cluster", "/cluster/id");
        assertThat(image.nodes().get("/a/b")).usingRecursiveComparison().isEqualTo(NODES.get("/a/b"));
        assertThat(image.clusterId()).contains("ours");
        assertThat(image.czxid()).isGreaterThan(50);
    }

    @Test
    void theFormerFileIsKeptAndSucceededWhateverTheClockSays(@TempDir Path directory) throws IOException {
        Disk disk = FileDisk.at(directory);
        found(disk, 2_000);
        byte[] bytes = Files.readAllBytes(directory.resolve(QuorumLog.NAME));
        QuorumImage former = image(disk);

        assertThat(found(disk, 1_000)).contains("quorum.log.former.1");

        assertThat(image(disk).foundedMs()).isGreaterThan(former.foundedMs());
        assertThat(image(disk).czxid()).isGreaterThan(former.czxid());
        Files.write(directory.resolve(QuorumLog.NAME), new byte[] {1, 2});
        assertThat(found(disk, 3_000)).contains("quorum.log.former.2");
        assertThat(directory.resolve("quorum.log.former.1")).hasBinaryContent(bytes);
        assertThat(directory.resolve("quorum.log.former.2")).hasBinaryContent(new byte[] {1, 2});
    }

    @Test
    void theFileOfARunningBrokerIsNotReplaced(@TempDir Path directory) throws IOException {
        Disk disk = FileDisk.at(directory);
        DirectoryLock lock = disk.lock(QuorumLog.LOCK_NAME);
        try (lock) {
            assertThatThrownBy(() -> found(disk, 1_000)).isInstanceOf(DirectoryLockedException.class);
        }
    }

    @Test
    void aPowerLossLeavesTheFormerFileOrTheNewOneBesideIt() throws IOException {
        boolean done = false;
        for (int steps = 0; !done; steps++) {
            SimDisk disk = new SimDisk("logs");
            found(disk, 1_000);
            disk.failAfter(steps);
            try {
                done = found(disk, 2_000).isPresent();
            } catch (IOException e) {
                // the power fails here
            }
            disk.heal();
            disk.crash(new SplittableRandom(steps));

            assertThat(image(disk).foundedMs() == 1_000 || disk.exists("quorum.log.former.1"))
                    .isTrue();
        }
    }

    private static Optional<String> found(Disk disk, long nowMs) throws IOException {
        return QuorumFiles.found(List.of(disk), 1, new HostPort("one", 9092), NODES, 0, nowMs);
    }

    private static QuorumImage image(Disk disk) throws IOException {
        return QuorumFiles.read(List.of(disk)).orElseThrow();
    }
}
