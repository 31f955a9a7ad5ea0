package io.moldau.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs copies of the scripts in {@code bin}, with a java that prints how it is called. */
class LauncherTest {

    private static final String RECORDING = "Preparing fast starts, once";

    private Path home;

    @BeforeEach
    void install(@TempDir Path directory) throws IOException {
        home = directory.resolve("with blank");
        Files.createDirectories(home.resolve("bin/target"));
        for (String script : List.of("moldau", "kafka-server-start.sh")) {
            Files.copy(Path.of("..", script), home.resolve("bin").resolve(script));
        }
        Files.createFile(home.resolve("bin/target/moldau.jar"));
        Files.createFile(home.resolve("bin/target/moldau.jsa"));
        Files.createDirectories(home.resolve("jdk/bin"));
        Files.writeString(home.resolve("jdk/release"), "JAVA_VERSION=\"17.0.1\"\n");
        Path java = home.resolve("jdk/bin/java");
        Files.writeString(java, "#!/bin/sh\necho \"LC_ALL=${LC_ALL:-}\"\necho \"$MOLDAU_HOME\"\necho \"$LOG_DIR\"\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void argumentsAreUtf8WithoutALocale() throws IOException, InterruptedException {
        assertThat(run(Map.of(), "bin/moldau", "topic", "list")).startsWith("LC_ALL=C.UTF-8");
        assertThat(run(Map.of("LC_ALL", "C"), "bin/moldau", "topic", "list")).startsWith("LC_ALL=C.UTF-8");
        assertThat(run(Map.of("LANG", "C.UTF-8"), "bin/moldau", "topic", "list"))
                .startsWith("LC_ALL=");
    }

    @Test
    void theSystemsErrorsAreNotTranslated() throws IOException, InterruptedException {
        Files.writeString(home.resolve("jdk/bin/java"), "#!/bin/sh\necho \"$LANGUAGE\"\n");

        assertThat(run(Map.of("LANGUAGE", "de"), "bin/moldau", "dev")).containsExactly("C");
    }

    @Test
    void eachJavaGetsItsKindOfArchive() throws IOException, InterruptedException {
        installRecordingJava("17.0.1");
        Path archive = Files.writeString(home.resolve("bin/target/moldau.jsa"), "classes");
        assertThat(run(Map.of(), "bin/moldau", "--help"))
                .containsExactly("-XX:SharedArchiveFile=" + archive.toRealPath());
        installRecordingJava("25");
        assertThat(run(Map.of(), "bin/moldau", "--help")).last().asString().startsWith("-XX:AOTCache=");
    }

    @Test
    void aCacheServesOnlyTheJarsThatItWasRecordedFrom() throws IOException, InterruptedException {
        installRecordingJava("25");
        assertThat(run(Map.of(), "bin/moldau", "--help")).contains(RECORDING);
        assertThat(run(Map.of(), "bin/moldau", "--help")).doesNotContain(RECORDING);

        // An unpacked release has the times of its build.
        Files.setLastModifiedTime(home.resolve("bin/target/moldau.jar"), FileTime.fromMillis(1_000));

        assertThat(run(Map.of(), "bin/moldau", "--help")).contains(RECORDING);
        assertThat(home.resolve("bin/target").toFile().list())
                .filteredOn(name -> name.endsWith(".aot"))
                .hasSize(1);
    }

    @Test
    void aLauncherStartsWithoutTheCacheThatAnotherIsRecording() throws IOException, InterruptedException {
        installRecordingJava("25");
        Path java = home.resolve("jdk/bin/java");
        Files.writeString(java, Files.readString(java) + """
                case $* in *rehearse) [ -e second ] || bin/moldau --help >second 2>&1 ;; esac
                """);

        assertThat(run(Map.of(), "bin/moldau", "--help")).contains(RECORDING);
        assertThat(home.resolve("second")).isEmptyFile();
    }

    @Test
    void aLauncherThatWasKilledWhileRecordingHindersNoOther() throws IOException, InterruptedException {
        installRecordingJava("25");
        Files.writeString(home.resolve("jdk/bin/java"), "#!/bin/sh\nkill -9 $PPID\n");
        assertThat(run(Map.of(), "sh", "-c", "! bin/moldau --help")).contains(RECORDING);
        installRecordingJava("25");

        assertThat(run(Map.of(), "bin/moldau", "--help")).contains(RECORDING);
    }

    @Test
    void anOperatorsOwnClassSharingReplacesTheCache() throws IOException, InterruptedException {
        installRecordingJava("25");
        assertThat(run(Map.of("KAFKA_OPTS", "-Xshare:off"), "bin/moldau", "dev"))
                .isEmpty();
        assertThat(run(Map.of("JAVA_TOOL_OPTIONS", "-Xshare:off"), "bin/moldau", "--help"))
                .isEmpty();
        Files.writeString(Files.createDirectory(home.resolve("config")).resolve("jvm.options"), "-Xshare:off");
        assertThat(run(Map.of(), "bin/moldau", "dev")).isEmpty();
        assertThat(run(Map.of("KAFKA_OPTS", "-Xshare:off"), "bin/moldau", "--help"))
                .contains(RECORDING);
    }

    /** This java writes a cache on request, and prints the option that names an archive. */
    private void installRecordingJava(String version) throws IOException {
        Files.writeString(home.resolve("jdk/release"), "JAVA_VERSION=\"" + version + "\"\n");
        Files.writeString(home.resolve("jdk/bin/java"), """
                #!/bin/sh
                for option; do
                  case $option in
                    -XX:AOTCacheOutput=*) echo classes >"${option#*=}" ;;
                    -XX:AOTCache=* | -XX:SharedArchiveFile=* | -Xshare:auto) echo "$option" ;;
                  esac
                done
                """);
    }

    @Test
    void preflightAloneGetsTheSystemPropertiesOfTheBrokerAndNothingThatOpensAPort()
            throws IOException, InterruptedException {
        Files.writeString(home.resolve("jdk/bin/java"), "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
        String jaas = "-Djava.security.auth.login.config=jaas.conf";
        String agent = "-javaagent:exporter.jar=7071";
        String jmx = "-Dcom.sun.management.jmxremote.port=9999";
        Map<String, String> environment = Map.of("KAFKA_OPTS", String.join(" ", agent, jaas, jmx));

        assertThat(run(environment, "bin/moldau", "preflight")).contains(jaas).doesNotContain(agent, jmx);
        assertThat(run(environment, "bin/moldau", "doctor")).contains("doctor").doesNotContain(jaas);
    }

    @Test
    void cdpathDoesNotLeadElsewhere() throws IOException, InterruptedException {
        String real = home.toRealPath().toString();
        Map<String, String> environment = Map.of("CDPATH", "/usr");

        assertThat(run(environment, "bin/moldau", "--help")).endsWith(real, real + "/logs");
        assertThat(run(environment, "bin/kafka-server-start.sh", "server.properties"))
                .endsWith(real, real + "/logs");
    }

    /** Runs a script in the home directory; returns the lines it prints. */
    private List<String> run(Map<String, String> environment, String... command)
            throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(home.toFile()).redirectErrorStream(true);
        builder.environment().keySet().retainAll(Set.of("PATH"));
        builder.environment().put("JAVA_HOME", home.resolve("jdk").toString());
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.lines().toList();
    }
}
