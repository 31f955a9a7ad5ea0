package io.moldau.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.plugins.NameAuthorizer;
import com.example.plugins.VaultProvider;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.ClassPaths;
import io.moldau.process.Limits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code moldau preflight} as a process, beside a Kafka broker that runs with plug-ins. */
@Tag("chaos")
class PreflightOfPluginsIT {

    @RegisterExtension
    static final BrokerFixture KAFKA = BrokerFixture.of(
            BrokerKind.KAFKA,
            broker -> broker.withPlugins(OwnPlugins.jar()).with("security.providers", VaultProvider.class.getName()));

    @Test
    void itNamesTheJarThatKafkaRunsWith() throws Exception {
        assertThat(preflight(1, "")).contains("VaultProvider: the class is not in", "CLASSPATH: " + OwnPlugins.jar());
    }

    @Test
    void itLoadsAPlugInWithoutRunningIt() throws Exception {
        assertThat(preflight(0, OwnPlugins.jar())).contains("VaultProvider loads");
        assertThat(OwnPlugins.calls(KAFKA.broker(), "providers")).isEmpty();
    }

    @Test
    void itNamesTheWrongInterfaceAndKafkasCore() throws Exception {
        assertThat(preflight(
                        1,
                        OwnPlugins.jar(),
                        "--override=ssl.engine.factory.class=" + NameAuthorizer.class.getName(),
                        "--override=authorizer.class.name=kafka.server.KafkaServer"))
                .contains("does not implement org.apache.kafka.common.security.auth.SslEngineFactory")
                .contains("it needs Kafka's core");
    }

    private static String preflight(int status, String plugins, String... options) throws Exception {
        Path directory = KAFKA.broker().directory();
        Path output = directory.resolve("preflight.out");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                ClassPaths.moldau(),
                "io.moldau.cli.Moldau",
                "preflight",
                directory.resolve("server.properties").toString(),
                "--bootstrap=" + KAFKA.bootstrap()));
        command.addAll(List.of(options));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("CLASSPATH", plugins);
        builder.environment().put("LOG_DIR", directory.toString());
        Process process = builder.start();
        try {
            assertThat(process.waitFor(Limits.HANG_MS, TimeUnit.MILLISECONDS)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        String printed = Files.readString(output);
        assertThat(process.exitValue()).as(printed).isEqualTo(status);
        return printed;
    }
}
