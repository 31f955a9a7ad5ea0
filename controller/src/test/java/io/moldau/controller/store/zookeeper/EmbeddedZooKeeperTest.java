package io.moldau.controller.store.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.DeleteContainerRequest;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.proto.RequestHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("try") // a running server needs no reference
class EmbeddedZooKeeperTest {
    private static final int SESSION_MS = 60_000;

    @TempDir
    Path directory;

    @Test
    void keepsItsDataOverARestart() throws Exception {
        try (EmbeddedZooKeeper server = EmbeddedZooKeeper.start(directory, 0, false);
                CuratorFramework client = connect(server)) {
            client.create().forPath("/kept", new byte[] {42});
        }
        try (EmbeddedZooKeeper server = EmbeddedZooKeeper.start(directory, 0, false);
                CuratorFramework client = connect(server)) {
            assertThat(client.getData().forPath("/kept")).containsExactly(42);
        }
    }

    @Test
    void reportsThatItHasStoppedAfterAFailedWrite() throws Exception {
        try (EmbeddedZooKeeper server = EmbeddedZooKeeper.start(directory, 0, false)) {
            CountDownLatch stopped = new CountDownLatch(1);
            server.watch(stopped::countDown);
            Files.move(directory.resolve("data"), directory.resolve("gone"));

            try (CuratorFramework writesItsSession = connect(server)) {
                assertThat(stopped.await(4, TimeUnit.MINUTES)).isTrue();
            }
        }
    }

    @Test
    void listensOnTheLoopbackInterfaceOnly() throws IOException {
        try (EmbeddedZooKeeper server = EmbeddedZooKeeper.start(directory, 0, false)) {
            assertThat(server.address().servers()).startsWith("127.0.0.1:").doesNotEndWith(":0");
            assertThat(System.getProperty("zookeeper.admin.enableServer"))
                    .as("CVE-2024-51504")
                    .isEqualTo("false");
        }
    }

    @Test
    void leavesNoSettingsBehind() throws IOException {
        Files.writeString(directory.resolve("zookeeper.configuration123.properties"), "of a killed process");
        try (EmbeddedZooKeeper server = EmbeddedZooKeeper.start(directory, 0, false);
                Stream<Path> files = Files.list(directory)) {
            assertThat(files.filter(f -> f.getFileName().toString().startsWith("zookeeper.configuration")))
                    .hasSize(1);
            assertThat(directory.resolve("zookeeper.configuration123.properties"))
                    .doesNotExist();
        }
    }

    @Test
    void reportsThatItsPortIsTaken() throws IOException {
        try (EmbeddedZooKeeper server = EmbeddedZooKeeper.start(directory.resolve("a"), 0, false)) {
            int port = Integer.parseInt(server.address().servers().substring("127.0.0.1:".length()));
            assertThatThrownBy(() -> EmbeddedZooKeeper.start(directory.resolve("b"), port, false))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("127.0.0.1:" + port);
        }
    }

    @Test
    void aSecondServerOnTheSameDataIsRefused() throws Exception {
        try (EmbeddedZooKeeper server = EmbeddedZooKeeper.start(directory, 0, false);
                CuratorFramework client = connect(server)) {
            assertThatThrownBy(() -> EmbeddedZooKeeper.start(directory, 0, false))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("another broker");
            client.create().forPath("/later", new byte[0]);
        }
        try (EmbeddedZooKeeper server = EmbeddedZooKeeper.start(directory, 0, false);
                CuratorFramework client = connect(server)) {
            assertThat(client.checkExists().forPath("/later")).isNotNull();
        }
    }

    @Test
    void aPrivateServerAnswersOnlyClientsWithItsSecret() throws Exception {
        try (EmbeddedZooKeeper server = EmbeddedZooKeeper.start(directory, 0, true);
                ZooKeeper owner = EmbeddedZooKeeper.find(directory).connect(SESSION_MS, event -> {});
                ZooKeeper anonymous = new Intruder(server);
                ZooKeeper guessing = new Intruder(server)) {
            guessing.addAuthInfo(EmbeddedSecret.SCHEME, new byte[0]);
            assertThat(owner.getChildren("/", false)).isNotEmpty();
            assertThatThrownBy(() -> anonymous.getChildren("/", false)).isInstanceOf(KeeperException.class);
            assertThatThrownBy(() -> guessing.getChildren("/", false)).isInstanceOf(KeeperException.class);
            assertThat(Files.getPosixFilePermissions(directory))
                    .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        }
    }

    /** CVE-2026-79993. */
    @Test
    void noClientDeletesAProtectedNodeAsAContainer() throws Exception {
        try (EmbeddedZooKeeper server = EmbeddedZooKeeper.start(directory, 0, false);
                CuratorFramework client = connect(server);
                Intruder intruder = new Intruder(server)) {
            client.create().creatingParentsIfNeeded().forPath("/acls/deny");
            client.setACL().withACL(ZooDefs.Ids.READ_ACL_UNSAFE).forPath("/acls");
            intruder.deleteContainer("/acls/deny");
            assertThat(client.checkExists().forPath("/acls/deny")).isNotNull();
        }
    }

    private static final class Intruder extends ZooKeeper {
        Intruder(EmbeddedZooKeeper server) throws IOException {
            super(server.address().servers(), SESSION_MS, event -> {});
        }

        void deleteContainer(String path) throws InterruptedException {
            cnxn.submitRequest(
                    new RequestHeader(0, ZooDefs.OpCode.deleteContainer), new DeleteContainerRequest(path), null, null);
        }
    }

    private static CuratorFramework connect(EmbeddedZooKeeper server) {
        CuratorFramework client =
                CuratorFrameworkFactory.newClient(server.address().servers(), 60_000, 60_000, new RetryOneTime(100));
        client.start();
        return client;
    }
}
