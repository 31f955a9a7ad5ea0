package io.moldau.process;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The class paths of the programs under test. The build writes them to files; see the module's pom. */
public final class ClassPaths {

    private ClassPaths() {}

    /** The class path of {@code bin/moldau}: Moldau's modules and their runtime dependencies, without the tests. */
    public static String moldau() {
        try {
            return Files.readString(Path.of(property("moldau.classpath.file"))).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Moldau together with this module's test classes: for programs on its clients. */
    public static String moldauWithTests() {
        return moldau() + File.pathSeparator + testClasses();
    }

    /** Apache Kafka 3.9.2, with its tools, Connect, Streams and the ZooKeeper it ships. */
    public static String kafka() {
        return oracle("kafka-3.9.2");
    }

    /** The broker of one release: 3.9.2, 2.8.2 or 2.7.2. */
    static String kafka(String release) {
        return release.equals("3.9.2") ? kafka() : withLibraries("kafka-" + release, "(kafka|connect)[-_].*");
    }

    /** The ZooKeeper server of an older release: 3.4.14 or 3.3.6. */
    static String zooKeeper(String release) {
        return withLibraries("zookeeper-" + release, "(kafka|connect|zookeeper|netty|reload4j)[-_].*");
    }

    /** A directory of the oracle with the jars of Kafka 3.9.2, except those whose names match. */
    private static String withLibraries(String name, String except) {
        try (Stream<Path> jars = Files.list(oracleDirectory("kafka-3.9.2"))) {
            return jars.filter(jar -> !String.valueOf(jar.getFileName()).matches(except))
                    .map(Path::toString)
                    .sorted()
                    .collect(Collectors.joining(File.pathSeparator, oracle(name) + File.pathSeparator, ""));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kafka 3.9.2 together with this module's test classes: for programs on its libraries. */
    public static String kafkaWithTests() {
        return kafka() + File.pathSeparator + testClasses();
    }

    /** The tools of one version, 3.9.2 or 4.3.1, together with this module's test classes. */
    public static String kafkaTools(String version) {
        return version.equals("3.9.2")
                ? kafkaWithTests()
                : oracle("tools-" + version) + File.pathSeparator + testClasses();
    }

    /** kafka-clients of one version together with this module's test classes, and nothing else. */
    public static String kafkaClients(String version) {
        return oracle("clients-" + version) + File.pathSeparator + testClasses();
    }

    /** Jackson and jose4j, which an application adds to kafka-clients to get tokens from an OAuth endpoint. */
    public static String oauthLibraries() {
        return kafkaJars("(jackson-(core|databind|annotations)|jose4j)-.*");
    }

    /** The jars of Kafka 3.9.2 whose names match. */
    public static String kafkaJars(String names) {
        try (Stream<Path> jars = Files.list(oracleDirectory("kafka-3.9.2"))) {
            return jars.filter(jar -> String.valueOf(jar.getFileName()).matches(names))
                    .map(Path::toString)
                    .sorted()
                    .collect(Collectors.joining(File.pathSeparator));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A program of {@code system-tests/oracle} that Java runs from its source, on the class path of {@link #kafka}. */
    public static Path oracleSource(String name) {
        return Path.of(property("moldau.oracle.directory")).resolveSibling(name);
    }

    /** The agent that shows the MBeans of its JVM to Prometheus. */
    public static Path jmxExporter() {
        Path directory = oracleDirectory("jmx-exporter");
        try (Stream<Path> files = Files.list(directory)) {
            return files.findFirst().orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The unchanged jars of another project's plug-in, which the build downloads with {@code -Pchaos}. */
    public static String plugin(String name) {
        return oracle("plugin-" + name);
    }

    static Path runs() {
        return Path.of(property("moldau.runs.directory"));
    }

    private static String oracle(String name) {
        return oracleDirectory(name) + "/*";
    }

    private static Path oracleDirectory(String name) {
        Path directory = Path.of(property("moldau.oracle.directory"), name);
        if (!Files.isDirectory(directory)) {
            throw new IllegalStateException(directory + " is missing: build system-tests/oracle first (mvn -am does)");
        }
        return directory;
    }

    private static String testClasses() {
        URL location = ClassPaths.class.getProtectionDomain().getCodeSource().getLocation();
        return Path.of(URI.create(location.toString())).toString();
    }

    private static String property(String name) {
        String value = System.getProperty(name);
        if (value == null) {
            throw new IllegalStateException(name + " is not set: run these tests through Maven");
        }
        return value;
    }
}
