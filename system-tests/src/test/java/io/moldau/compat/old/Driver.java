package io.moldau.compat.old;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.process.ClassPaths;
import io.moldau.process.JavaProcess;
import io.moldau.process.Limits;
import io.moldau.process.Log4j;
import io.moldau.process.NativeCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * A program that runs steps with one client library. Its arguments are the file of the steps, the broker's address, and
 * what selects the client. For each line of the file it prints {@code =} and the results, separated by blanks. All steps
 * use partition 0, and an error of the client is the last result of its step.
 *
 * <ul>
 *   <li>{@code write TOPIC CODEC KEY,VALUE,TIMESTAMP...} sends the records together, and prints their offsets.
 *   <li>{@code read TOPIC FIRST LAST} prints the records from one offset to another.
 *   <li>{@code offsets TOPIC TIMESTAMP} prints the first offset, the end offset, and the offset for the time.
 *   <li>{@code group TOPIC GROUP LAST} prints the records from the group's offset, or else from the first, and commits
 *       the offset after {@code LAST}.
 * </ul>
 */
interface Driver {
    String INSTALL = " is not installed: run system-tests/clients/install.sh";

    /** Runs the steps of a file, and returns the output. Other files go beside that file. */
    String run(Path steps, String bootstrap) throws Exception;

    /** A class of {@code oracle/old-clients}, which only compiles with the jars of its version. */
    static Driver java(String version, String mainClass, String... arguments) {
        return (steps, bootstrap) -> {
            Path directory = steps.resolveSibling("classes");
            Path sources = ClassPaths.oracleSource("old-clients");
            String jars = jars(ClassPaths.oracleSource("target").resolve("clients-" + version));
            String[] options = {
                "-proc:none",
                "-nowarn",
                "-d",
                directory.toString(),
                "-cp",
                jars,
                "-sourcepath",
                sources.toString(),
                sources.resolve(mainClass + ".java").toString()
            };
            assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options))
                    .as("the status of the compiler")
                    .isZero();
            List<String> command = new ArrayList<>(List.of(mainClass, steps.toString(), bootstrap));
            command.addAll(List.of(arguments));
            try (JavaProcess process = JavaProcess.start(
                    "kafka-clients " + version,
                    steps.resolveSibling("driver.out"),
                    List.of("-Xmx128m", Log4j.warnings(directory)),
                    directory + File.pathSeparator + jars,
                    command)) {
                assertThat(process.awaitExit(Limits.HANG)).as(process::tail).isZero();
                return process.output();
            }
        };
    }

    static Driver kafkaPython(String apiVersion) {
        return (steps, bootstrap) -> {
            assumeTrue(
                    Files.isDirectory(Path.of("/usr/lib/python3/dist-packages/kafka"))
                            && Files.isDirectory(Path.of("/usr/lib/python3/dist-packages/xxhash")),
                    "kafka-python with its codecs" + INSTALL);
            return NativeCommand.output(
                    Map.of("PYTHONDONTWRITEBYTECODE", "1"),
                    script("kafka_python_steps.py"),
                    steps.toString(),
                    bootstrap,
                    apiVersion);
        };
    }

    static Driver kafkaNode() {
        return (steps, bootstrap) -> {
            assumeTrue(Files.isDirectory(Path.of(script("node_modules/kafka-node"))), "kafka-node" + INSTALL);
            return NativeCommand.output(Map.of(), script("kafka_node_steps.js"), steps.toString(), bootstrap);
        };
    }

    /** Sarama or kafka-go, as Debian packages them. */
    static Driver go(String... arguments) {
        return (steps, bootstrap) -> {
            requireGo();
            List<String> command =
                    new ArrayList<>(List.of("go", "run", script("go_steps.go"), steps.toString(), bootstrap));
            command.addAll(List.of(arguments));
            return NativeCommand.output(
                    Map.of("GO111MODULE", "off", "GOPATH", "/usr/share/gocode"), command.toArray(String[]::new));
        };
    }

    /** Installs the programs in Go if this process is root; skips the test if they are missing. */
    static void requireGo() {
        synchronized (Driver.class) {
            if (!hasGo() && System.getProperty("user.name").equals("root")) {
                NativeCommand.output(Map.of(), script("install.sh"), "--go");
            }
        }
        assumeTrue(hasGo(), "Go with Sarama, kafka-go and Burrow" + INSTALL + " --go");
    }

    private static boolean hasGo() {
        return Stream.of(
                        "/usr/bin/go",
                        "/usr/bin/Burrow",
                        "/usr/share/gocode/src/github.com/Shopify/sarama",
                        "/usr/share/gocode/src/github.com/segmentio/kafka-go")
                .allMatch(file -> Files.exists(Path.of(file)));
    }

    private static String script(String name) {
        return ClassPaths.oracleSource("../clients/" + name).normalize().toString();
    }

    private static String jars(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(Path::toString).sorted().collect(Collectors.joining(File.pathSeparator));
        }
    }
}
