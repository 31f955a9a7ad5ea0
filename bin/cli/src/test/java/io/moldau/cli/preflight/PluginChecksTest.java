package io.moldau.cli.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.PluginConfig.Named;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Login modules stand for all kinds of plug-ins, since the JDK has their interface. */
class PluginChecksTest {

    /** A class on each line; its first package says in which jar it is. */
    private static final String SOURCES = """
            kafka.server class Broker { public static void ask() {} }
            scala.util class Try { public static void run() { com.yammer.Gauge.read(); } }
            com.yammer class Gauge { public static void read() {} }
            gone.lib class Extra { public static void run() {} }
            lib.json class Json { public static void plain() {} public static void rich() { scala.util.Try.run(); } }
            my.own class Base implements javax.security.auth.spi.LoginModule { \
            public void initialize(javax.security.auth.Subject s, javax.security.auth.callback.CallbackHandler h, \
            java.util.Map<String, ?> a, java.util.Map<String, ?> b) {} public boolean login() { work(); return true; } \
            public boolean commit() { return true; } public boolean abort() { return true; } \
            public boolean logout() { return true; } void work() {} }
            my.own class Plain extends Base { void work() { lib.json.Json.plain(); } }
            my.own class Hangs extends Base { static { if (true) throw new Error("has run"); } }
            my.own class Core extends Base { void work() { new Thread(() -> kafka.server.Broker.ask()).start(); } }
            my.own class Scala extends Base { void work() { scala.util.Try.run(); } }
            my.own class Rich extends Base { void work() { lib.json.Json.rich(); } }
            my.own class Lacks extends Base { void work() { gone.lib.Extra.run(); } }
            my.own class Guards extends Base { void work() { try { scala.util.Try.run(); } catch (LinkageError e) {} } }
            my.own class Probes extends Base { void work() { \
            try { Class.forName("scala.util.Try"); } catch (Exception e) { return; } scala.util.Try.run(); } }
            my.own class Takes extends Base { public Takes(int argument) {} }
            my.own class Other {}
            """;

    private static Path home;
    private static List<Path> kafka;

    @BeforeAll
    static void compile(@TempDir Path directory) throws IOException {
        home = directory;
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", "", "-d", home.toString()));
        Matcher line = Pattern.compile("(?m)^(\\S+) (class (\\w+).*)").matcher(SOURCES);
        while (line.find()) {
            String source = "package " + line.group(1) + "; public " + line.group(2);
            arguments.add(Files.writeString(home.resolve(line.group(3) + ".java"), source)
                    .toString());
        }
        run("javac", arguments);
        Files.createDirectories(home.resolve("libs"));
        kafka = List.of(
                jar("kafka_2.13", "kafka"),
                jar("scala", "scala"),
                jar("yammer", "com"),
                jar("own", "my"),
                jar("json", "lib"));
    }

    private static Path jar(String name, String directory) {
        Path jar = home.resolve("libs/" + name + ".jar");
        run("jar", List.of("--create", "--file", jar.toString(), "-C", home.toString(), directory));
        return jar;
    }

    private static void run(String tool, List<String> arguments) {
        assertThat(ToolProvider.findFirst(tool)
                        .orElseThrow()
                        .run(System.out, System.err, arguments.toArray(String[]::new)))
                .isZero();
    }

    private static Map<String, Object> examine(String key, String name, List<Path> ofKafka, Path... ofMoldau)
            throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path jar : ofMoldau) {
            urls.add(jar.toUri().toURL());
        }
        Report report = new Report();
        try (var loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            new PluginChecks(() -> loader, () -> ofKafka, report).examine(List.of(new Named(key, key, name)));
        }
        return report.document();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            my.own.Plain        | true  | examined  | Plain loads
            my.own.Hangs        | true  | examined  | Hangs loads
            my.own.Guards       | true  | examined  | Guards loads
            my.own.Probes       | true  | examined  | Probes loads
            my.own.Lacks        | true  | examined  | Lacks loads
            my.own.Lacks        | false | warnings  | may come to use gone.lib.Extra
            my.own.Rich         | true  | warnings  | may come to use com.yammer.Gauge, scala.util.Try
            my.own.Core         | true  | obstacles | needs Kafka's core, which Moldau does not have: kafka.server.Broker
            my.own.Core         | false | obstacles | kafka.server.Broker
            kafka.server.Broker | true  | obstacles | needs Kafka's core
            my.own.Scala        | true  | obstacles | it needs scala.util.Try,
            my.own.Scala        | false | obstacles | with KAFKA_HOME set
            my.own.Takes        | true  | obstacles | no constructor without arguments
            my.own.Other        | true  | obstacles | does not implement javax.security.auth.spi.LoginModule
            my.own.Typo         | true  | obstacles | Kafka lacks it, too
            """)
    void aPlugInGetsItsVerdict(String name, boolean knowsKafka, String part, String text) throws IOException {
        Map<String, Object> report =
                examine(PluginChecks.JAAS, name, knowsKafka ? kafka : List.of(), kafka.get(3), kafka.get(4));

        assertThat(String.valueOf(report.get(part))).contains(text);
        assertThat(report).containsEntry("verdict", part.equals("obstacles") ? "no go" : "go");
    }

    @Test
    void oneRunNamesAllJarsToCopy() throws IOException {
        assertThat(examine(PluginChecks.JAAS, "my.own.Scala", kafka).toString())
                .contains(
                        "the class is not in",
                        "CLASSPATH: " + kafka.get(1) + " " + kafka.get(2) + " " + kafka.get(3) + "}");
    }

    @Test
    void aReporterThatCannotWorkIsAWarning() throws IOException {
        Map<String, Object> report = examine("metric.reporters", "my.own.Core", kafka, kafka.get(3));

        assertThat(report).containsEntry("verdict", "go");
        assertThat(String.valueOf(report.get("warnings"))).contains("check=reporter", "kafka.server.Broker");
    }

    @Test
    void kafkasJarsAreThoseOfItsProcessOrOfItsInstallation(@TempDir Path processes) throws IOException {
        Path file =
                Files.createFile(Files.createDirectory(home.resolve("config")).resolve("server.properties"));
        Path elsewhere = Files.createFile(processes.resolve("server.properties"));
        assertThat(KafkaClassPath.of(file, Map.of(), processes)).containsExactlyInAnyOrderElementsOf(kafka);
        assertThat(KafkaClassPath.of(elsewhere, Map.of("KAFKA_HOME", home.toString()), processes))
                .containsExactlyInAnyOrderElementsOf(kafka);

        Path process = Files.createDirectory(processes.resolve("17"));
        Files.createSymbolicLink(process.resolve("cwd"), home);
        Files.writeString(
                process.resolve("cmdline"),
                String.join("\0", "java", "-cp", ":/opt/opa.jar:libs/*", "kafka.Kafka", "config/server.properties"));
        assertThat(KafkaClassPath.of(file, Map.of(), processes))
                .startsWith(Path.of("/opt/opa.jar"))
                .hasSize(kafka.size() + 1);
        assertThat(KafkaClassPath.of(elsewhere, Map.of(), processes)).isEmpty();
    }
}
