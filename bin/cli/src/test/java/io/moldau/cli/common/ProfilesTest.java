package io.moldau.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.FakeConsole;
import io.moldau.cli.kafka.KafkaCluster;
import io.moldau.cli.kafka.KafkaLeaderElection;
import io.moldau.cli.kafka.KafkaReplicaVerification;
import io.moldau.report.FakeAdmin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

class ProfilesTest {

    @TempDir
    Path home;

    private final FakeConsole console = new FakeConsole();
    private final Map<String, String> used = new LinkedHashMap<>();

    @BeforeEach
    void writeProfile() throws IOException {
        Path directory = Files.createDirectories(home.resolve(".config/moldau"));
        Files.writeString(directory.resolve("staging.properties"), "bootstrap.servers=there:1\nclient.id=me\n");
        console.environment.put("HOME", home.toString());
    }

    @Test
    void aProfileNamesAClusterAndTheSettingsOfItsClients() {
        assertThat(run("--profile", "staging")).isZero();
        assertThat(used).containsEntry("bootstrap.servers", "there:1").containsEntry("client.id", "me");

        console.environment.put("MOLDAU_PROFILE", "staging");
        run();
        assertThat(used).containsEntry("bootstrap.servers", "there:1");
    }

    @Test
    void theMoreSpecificValueWins() throws IOException {
        console.environment.put("MOLDAU_PROFILE", "staging");
        console.environment.put("MOLDAU_BOOTSTRAP", "variable:2");
        run();
        assertThat(used).containsEntry("bootstrap.servers", "variable:2").containsEntry("client.id", "me");

        Path file = Files.writeString(home.resolve("client.properties"), "bootstrap.servers=file:3\n");
        run("--command-config", file.toString());
        assertThat(used).containsEntry("bootstrap.servers", "file:3");

        run("--command-config", file.toString(), "--bootstrap", "option:4");
        assertThat(used).containsEntry("bootstrap.servers", "option:4");
    }

    @Test
    void everyToolTakesAFileThatRefersToSecretsElsewhere() throws IOException {
        String file = Files.writeString(home.resolve("client.properties"), """
                config.providers=env
                config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
                ssl.key.password=${env:SECRET}
                """).toString();
        console.environment.put("SECRET", "hunter2");
        List<Map<String, String>> clients = new ArrayList<>();
        ClusterOptions.AdminFactory admins = settings -> {
            clients.add(settings);
            throw new Failure("there is no cluster");
        };

        console.run(c -> new KafkaCluster(c, admins), "cluster-id", "--command-config", file);
        console.run(c -> new KafkaCluster(c, admins), "cluster-id", "--config", file);
        console.run(c -> new KafkaLeaderElection(c, admins), "--election-type", "PREFERRED", "--admin.config", file);
        console.run(c -> new KafkaReplicaVerification(c, admins), "--broker-list", "a:1", "--command-config", file);

        assertThat(clients).hasSize(4).allMatch(settings -> "hunter2".equals(settings.get("ssl.key.password")));
    }

    @Test
    void configNamesAFileUnlessItIsASettingOfATopic() {
        CommandSpec list = CommandSpec.forAnnotatedObject(new ClusterOptions());
        CommandSpec create = CommandSpec.forAnnotatedObject(new ClusterOptions())
                .addOption(OptionSpec.builder("--config").build());

        assertThat(ClusterOptions.expanded(List.of("--config=a=b", "--", "--config"), list))
                .containsExactly("--command-config=a=b", "--", "--config");
        assertThat(ClusterOptions.expanded(List.of("--config", "a=b", "--config", "file"), create))
                .containsExactly("--config", "a=b", "--command-config", "file");
    }

    @Test
    void aMissingProfileIsExplained() {
        assertThat(run("--profile", "stagign")).isOne();
        assertThat(console.err()).contains("there is no profile stagign; did you mean staging?");
        assertThat(run("--command-config", home.resolve("none").toString())).isOne();
        assertThat(console.err()).contains("there is no file");
    }

    private int run(String... arguments) {
        used.clear();
        return console.run(
                c ->
                        new AdminCommand(c, settings -> {
                            used.putAll(settings);
                            return new FakeAdmin();
                        }) {
                            @Override
                            protected void run(io.moldau.admin.Admin admin, Console to) {}
                        },
                arguments);
    }
}
