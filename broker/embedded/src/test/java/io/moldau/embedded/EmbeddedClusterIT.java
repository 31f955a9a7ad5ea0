package io.moldau.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class EmbeddedClusterIT {

    private static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));

    @AfterEach
    void noThreadOrFileIsLeft() throws IOException {
        assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getContextClassLoader() instanceof RuntimeLoader);
        assertThat(directories()).isEmpty();
        Path descriptors = Path.of("/proc/self/fd");
        for (Path open : Files.isDirectory(descriptors) ? list(descriptors) : List.<Path>of()) {
            try {
                assertThat(Files.readSymbolicLink(open).toString()).doesNotContainPattern("/moldau-\\d+/");
            } catch (NoSuchFileException closedMeanwhile) {
                // Another thread may have opened a file under this number since.
            }
        }
    }

    private static List<Path> directories() throws IOException {
        return list(TEMPORARY).stream()
                .filter(file -> file.getFileName().toString().matches("moldau-\\d+"))
                .toList();
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    @Test
    void recordsOutliveTheKillOfEachLeader() throws Exception {
        try (EmbeddedCluster cluster =
                EmbeddedCluster.builder().brokers(3).topic("orders", 1).start()) {
            for (String value : List.of("a", "b", "c")) {
                Clients.write(cluster.clientProperties(), "orders", value);
                int leader = cluster.leader("orders", 0);
                cluster.kill(leader);
                assertThat(cluster.leader("orders", 0)).isNotIn(leader, -1);
                cluster.restart(leader);
            }
            cluster.stop(0);
            cluster.kill(1);
            cluster.createTopic("later", 1);
            assertThat(cluster.leader("later", 0)).isEqualTo(2);

            assertThat(Clients.read(cluster.clientProperties(), "orders")).containsExactly("a", "b", "c");
        }
    }

    @Test
    void theOnlyBrokerReturnsOnItsPortWithItsRecords() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.builder().start()) {
            Map<String, Object> properties = cluster.clientProperties();
            cluster.createTopic("state", 1, Map.of("cleanup.policy", "compact"));
            for (String codec : List.of("gzip", "snappy", "lz4", "zstd")) {
                properties.put("compression.type", codec);
                Clients.write(properties, "state", codec);
            }
            cluster.kill(0);
            assertThat(cluster.leader("state", 0)).isEqualTo(-1);
            cluster.restart(0);
            assertThat(cluster.leader("state", 0)).isZero();
            cluster.restart(0);

            assertThat(Clients.read(properties, "state")).containsExactly("gzip", "snappy", "lz4", "zstd");
        }
    }

    @Test
    void aDirectoryIsTheBucket(@TempDir Path bucket) throws Exception {
        TopicPartition old = new TopicPartition("old", 0);
        try (EmbeddedCluster cluster = EmbeddedCluster.builder()
                        .setting("remote.log.storage.system.enable", "true")
                        .setting("moldau.remote.url", bucket.toUri().toString())
                        .setting("remote.log.manager.task.interval.ms", "20")
                        .topic("old", 1, Map.of("remote.storage.enable", "true", "local.retention.ms", "1"))
                        .start();
                Admin admin = Admin.create(cluster.clientProperties())) {
            Clients.write(cluster.clientProperties(), "old", "a");
            long endNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            while (admin.listOffsets(Map.of(old, OffsetSpec.earliestLocal()))
                            .partitionResult(old)
                            .get()
                            .offset()
                    == 0) {
                assertThat(endNs - System.nanoTime())
                        .as("time left for the upload")
                        .isPositive();
            }

            assertThat(Clients.read(cluster.clientProperties(), "old")).containsExactly("a");
        }
    }

    @Test
    void usersLogInOverTlsAndNeedAcls() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.builder()
                .security(Security.SASL_SSL)
                .user("alice", "a \"quoted\\\" secret")
                .setting("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer")
                .topic("orders", 1)
                .start()) {
            Clients.write(cluster.clientProperties(), "orders", "admitted");
            assertThatThrownBy(() -> Clients.read(cluster.clientProperties("alice"), "orders"))
                    .isInstanceOf(TopicAuthorizationException.class);
            Map<String, Object> guessed = cluster.clientProperties("alice");
            guessed.compute("sasl.jaas.config", (key, login) -> login.toString().replace("secret", "guess"));
            assertThatThrownBy(() -> Clients.read(guessed, "orders")).isInstanceOf(SaslAuthenticationException.class);
        }
    }

    @Test
    void aFailedStartSaysWhy() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(EmbeddedCluster.builder().ports(0, taken.getLocalPort())::start)
                    .hasMessageContaining(Integer.toString(taken.getLocalPort()));
        }
        assertThatThrownBy(EmbeddedCluster.builder().topic("no blanks", 1)::start)
                .hasMessageContaining("no blanks");
        assertThatThrownBy(EmbeddedCluster.builder().setting("num.partitions", "many")::start)
                .hasMessageContaining("num.partitions");
        assertThatThrownBy(EmbeddedCluster.builder().setting("create.topic.policy.class.name", "a.Policy")::start)
                .hasMessageContaining("a.Policy: an embedded broker runs no plug-ins");
        assertThatThrownBy(EmbeddedCluster.builder().setting("log.dirs", "mine")::start)
                .hasMessageContaining("sets log.dirs itself");
    }

    @Test
    void aBrokerThatLosesItsDiskFailsTheTestAndNotTheJvm() throws Exception {
        EmbeddedCluster cluster = EmbeddedCluster.builder().start();
        Path logs = directories().get(0).resolve("broker-0");
        Files.move(logs, logs.resolveSibling("moved"));
        Files.createFile(logs);

        assertThatThrownBy(() -> {
                    try (cluster) {
                        for (int i = 0; i < 1_000; i++) {
                            cluster.createTopic("topic-" + i, 1);
                        }
                    }
                })
                .hasStackTraceContaining("broker 0 has failed");
    }

    @Test
    void clustersRunInParallel() throws Exception {
        ExecutorService tests = Executors.newFixedThreadPool(4);
        List<Future<List<String>>> read = new ArrayList<>();
        for (String value : List.of("0", "1", "2", "3")) {
            read.add(tests.submit(() -> {
                try (EmbeddedCluster cluster =
                        EmbeddedCluster.builder().topic("same", 1).start()) {
                    Clients.write(cluster.clientProperties(), "same", value);
                    return Clients.read(cluster.clientProperties(), "same");
                }
            }));
        }
        tests.shutdown();

        for (int i = 0; i < read.size(); i++) {
            assertThat(read.get(i).get()).containsExactly(Integer.toString(i));
        }
    }

    @Test
    void theBrokersSeeNoneOfTheTestsLibraries() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.builder().start()) {
            ClassLoader theirs = cluster.getClass().getClassLoader();

            assertThat(theirs.loadClass("org.slf4j.Logger")).isNotEqualTo(org.slf4j.Logger.class);
            assertThatThrownBy(() -> theirs.loadClass(Test.class.getName())).isInstanceOf(ClassNotFoundException.class);
        }
    }
}
