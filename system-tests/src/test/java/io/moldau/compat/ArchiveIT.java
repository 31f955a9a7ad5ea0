package io.moldau.compat;

import static io.moldau.protocol.api.ClientSoftware.VERSION;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.report.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive, unpacked read-only in a path with a blank, for a user without a home. */
class ArchiveIT {

    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    @TempDir
    private Path directory;

    private Path home;
    private Path temporary;

    @BeforeEach
    void unpack() throws Exception {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        home = Files.createDirectory(directory.resolve("my programs"));
        temporary = Files.createDirectory(directory.resolve("tmp"));
        Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rwxrwxrwx"));
        String archive = "../bin/dist/target/moldau-" + VERSION + ".tar.gz";
        output(new ProcessBuilder("tar", "-xzf", archive, "--strip-components=1", "-C", home.toString()));
        output(new ProcessBuilder("chmod", "-R", "a-w", home.toString()));
    }

    @AfterEach
    void allowDeletion() throws Exception {
        output(new ProcessBuilder("chmod", "-R", "u+w", home.toString()));
    }

    @Test
    void servesARecordAndSaysWhereItWrites() throws Exception {
        Path printed = directory.resolve("dev.out");
        Process dev = user("bin/moldau", "dev", "--port", "0")
                .redirectErrorStream(true)
                .redirectOutput(printed.toFile())
                .start();
        try {
            await().atMost(Duration.ofMinutes(5))
                    .until(() -> !dev.isAlive() || Files.readString(printed).contains("Ctrl-C"));
            String announcement = Files.readString(printed);
            assertThat(announcement).contains("data in " + temporary, "log files are in " + temporary);
            String address = Pattern.compile("localhost:\\d+")
                    .matcher(announcement)
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group();

            output(user(
                    "sh", "-c", "echo hello | bin/kafka-console-producer.sh --topic t --bootstrap-server " + address));

            assertThat(output(user("bin/moldau", "consume", "t", "--from", "beginning", "--exit", "-b", address)))
                    .startsWith("hello\n");
            assertThat(output(user("bin/moldau", "cluster", "status", "-b", address)))
                    .endsWith(
                            "Moldau " + VERSION
                                    + " runs on 0\nFeature group.version has level 1\nFeature partition.version has level 1\nFeature share.version has level 1\n");
            assertThat(output(user("bin/kafka-server-stop.sh", "--version"))).startsWith(VERSION);
            assertThat(output(user("bin/moldau", "broker", "stop"))).isEqualTo("Stopped broker 0.\n");
        } finally {
            dev.destroyForcibly().waitFor();
        }
    }

    @Test
    void namesEachLibraryWithALicence() throws IOException {
        Map<?, ?> sbom = (Map<?, ?>) requireNonNull(Json.read(Files.readString(home.resolve("sbom.json"))));
        String notices = Files.readString(home.resolve("licenses/THIRD-PARTY.txt"));
        List<String> described = new ArrayList<>();
        for (Object each : (List<?>) requireNonNull(sbom.get("components"))) {
            Map<?, ?> component = (Map<?, ?>) each;
            described.add(component.get("name") + "-" + component.get("version"));
        }

        try (Stream<Path> files = Files.walk(home.resolve("lib"))) {
            assertThat(files.filter(Files::isRegularFile)
                            .map(jar -> jar.getFileName().toString()))
                    .isNotEmpty()
                    .allMatch(jar -> described.stream().anyMatch(jar::startsWith));
        }
        assertThat(home.resolve("lib/plugins").toFile().list())
                .containsExactlyInAnyOrder("kafka-clients-3.9.2.jar", "moldau-plugins-" + VERSION + ".jar");
        assertThat(home.resolve("lib/s3").toFile().list())
                .contains("moldau-s3-" + VERSION + ".jar")
                .containsExactlyInAnyOrder(
                        Path.of("../bin/target/lib/s3").toFile().list());
        assertThat(home.resolve("libs")).isEmptyDirectory();
        assertThat(notices)
                .contains("io.netty:netty-buffer", "org.apache.kafka:kafka-clients", "software.amazon.awssdk:s3")
                .doesNotContainIgnoringCase("unknown license");
    }

    /** Root may write anywhere, so it runs the command as nobody. */
    private ProcessBuilder user(String... command) {
        List<String> line = new ArrayList<>(
                IS_ROOT ? List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups") : List.of("env"));
        line.addAll(List.of(command));
        ProcessBuilder process = new ProcessBuilder(line).directory(home.toFile());
        process.environment().clear();
        process.environment()
                .putAll(Map.of(
                        "PATH", "/usr/bin:/bin",
                        "HOME", home.toString(),
                        "TMPDIR", temporary.toString(),
                        "JAVA_HOME", System.getProperty("java.home")));
        return process;
    }

    private static String output(ProcessBuilder command) throws Exception {
        Process process = command.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
