package io.moldau.config.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigProvidersTest {

    private static final String PACKAGE = "org.apache.kafka.common.config.provider.";

    @TempDir
    Path directory = Path.of("");

    private final Map<String, String> properties = new HashMap<>(Map.of(
            "config.providers", "file,dir, env,vault,unset",
            "config.providers.file.class", PACKAGE + "FileConfigProvider",
            "config.providers.dir.class", PACKAGE + "DirectoryConfigProvider",
            "config.providers.env.class", PACKAGE + "EnvVarConfigProvider",
            "config.providers.vault.class", "com.example.Vault"));

    @BeforeEach
    void writeSecrets() throws IOException {
        Files.writeString(directory.resolve("secrets.properties"), "partitions = 5\nhost=k$1\\\\a\n");
        Files.writeString(directory.resolve("password"), "hunter2\n");
        Files.createDirectory(directory.resolve("sub"));
    }

    private String resolved(String value) {
        properties.put("key", value);
        Map<String, String> resolved = ConfigProviders.resolve(properties, Map.of("HOST", "h1", "SECRET", "s"));
        assertThat(resolved).containsOnlyKeys("key");
        return Objects.requireNonNull(resolved.get("key"));
    }

    @Test
    void aForeignProviderIsAskedOnceForAllItsVariables() {
        properties.put("config.providers.vault.param.url", "u");
        properties.put("moldau.plugin.timeout.ms", "77");
        properties.put("a", "${vault:p:x}/${vault:p:absent}");
        properties.put("b", "${vault:y}${env:HOST}");
        List<ForeignProviders.Question> asked = new ArrayList<>();

        Map<String, String> resolved = ConfigProviders.resolve(properties, Map.of("HOST", "h"), question -> {
            asked.add(question);
            return Map.of("p", Map.of("x", "$1"), "", Map.of("y", "${env:HOST}"));
        });

        assertThat(resolved).containsEntry("a", "$1/${vault:p:absent}").containsEntry("b", "${env:HOST}h");
        assertThat(asked)
                .containsExactly(new ForeignProviders.Question(
                        "config.providers.vault.class",
                        "com.example.Vault",
                        Map.of("url", "u"),
                        Map.of("p", Set.of("x", "absent"), "", Set.of("y")),
                        77));
    }

    @Test
    void resolvesVariablesFromFilesAndTheEnvironment() {
        assertThat(resolved("${file:" + directory + "/secrets.properties:partitions}"))
                .isEqualTo("5");
        assertThat(resolved("x://${file:" + directory + "/secrets.properties:host}:1,${env:HOST}:2"))
                .isEqualTo("x://k$1\\a:1,h1:2");
        assertThat(resolved("${dir:" + directory + ":password}")).isEqualTo("hunter2\n");
    }

    @Test
    void unknownVariablesAreKept() {
        for (String value : new String[] {
            "plain",
            "$HOST ${HOST} ${}",
            "${none:HOST}",
            "${unset:HOST}",
            "${env:NONE}",
            "${file:x}",
            "${file:" + directory + "/secrets.properties:none}",
            "${dir:" + directory + ":sub}",
            "${dir:" + directory + "/sub:../password}"
        }) {
            assertThat(resolved(value)).isEqualTo(value);
        }
    }

    @Test
    void onlyAllowedPathsAreRead() {
        properties.put("config.providers.file.param.allowed.paths", directory + "/sub");
        properties.put("config.providers.dir.param.allowed.paths", directory.toString());
        properties.put("config.providers.env.param.allowlist.pattern", "HO.*|CRE");
        String inFile = "${file:" + directory + "/sub/../secrets.properties:partitions}";
        assertThat(resolved(inFile)).isEqualTo(inFile);
        assertThat(resolved("${dir:" + directory + ":password}")).isEqualTo("hunter2\n");
        assertThat(resolved("${env:HOST} ${env:SECRET}")).isEqualTo("h1 ${env:SECRET}");
    }

    @Test
    void anUnreadableFileOrUnknownProviderIsAFailure() {
        assertThatThrownBy(() -> resolved("${file:/no/such:key}"))
                .isInstanceOf(ConfigException.class)
                .hasMessage("key=${file:/no/such:key}: cannot read /no/such");
        assertThatThrownBy(() -> resolved("${vault:a:b}"))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("config.providers.vault.class=com.example.Vault: this process has only");
        assertThatThrownBy(() -> resolved("${env:a:b}")).isInstanceOf(ConfigException.class);
    }
}
