package io.moldau.cli.process;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.config.BrokerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContainerSettingsTest {

    private final Map<String, String> environment = new HashMap<>(Map.of(
            "KAFKA_NODE_ID", "7",
            "KAFKA_PROCESS_ROLES", "broker,controller",
            "KAFKA_CONTROLLER_QUORUM_VOTERS", "7@localhost:9094",
            "KAFKA_CONTROLLER_LISTENER_NAMES", "CONTROLLER",
            "KAFKA_LISTENERS", "PLAINTEXT://0.0.0.0:9092,BROKER://0.0.0.0:9093, CONTROLLER://0.0.0.0:9094",
            "KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://localhost:32768,BROKER://box:9093",
            "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
            "KAFKA_INTER_BROKER_LISTENER_NAME", "BROKER"));

    private BrokerConfig config() {
        return BrokerConfig.of(ContainerSettings.of(ContainerVariables.settings(environment)));
    }

    @Test
    void aSingleKraftNodeIsABrokerWithItsOwnZooKeeper() {
        BrokerConfig config = config();

        assertThat(config.brokerId()).isEqualTo(7);
        assertThat(config.network().listeners()).hasToString("[PLAINTEXT://0.0.0.0:9092, BROKER://0.0.0.0:9093]");
        assertThat(config.zooKeeper().embedded()).isTrue();
        assertThat(config.storage().directories()).containsExactly("/var/lib/kafka/data");
        assertThat(config.topicCreation().autoCreate()).isTrue();
        assertThat(config.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:9094", "box:9094"})
    void aNodeMayBeItsOwnBootstrapServer(String server) {
        environment.put("KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS", server);

        assertThat(config().zooKeeper().embedded()).isTrue();
    }

    @Test
    void withoutVariablesClientsConnectToLocalhost() {
        environment.clear();

        assertThat(config().network().listeners()).hasToString("[PLAINTEXT://0.0.0.0:9092]");
        assertThat(config().network().advertised()).hasToString("[PLAINTEXT://localhost:9092]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_PROCESS_ROLES=broker",
                "KAFKA_CONTROLLER_QUORUM_VOTERS=7@a:9094,8@b:9094",
                "KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9094",
                "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=other:9094",
                "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=localhost:19094",
                "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=a:9094,b:9094"
            })
    void oneOfSeveralNodesDoesNotBecomeAClusterOfItsOwn(String variable) {
        String[] pair = variable.split("=", 2);
        environment.put(pair[0], pair[1]);
        environment.put("KAFKA_QUORUM_VOTERS", "");

        assertThatThrownBy(this::config).hasMessageContainingAll(pair[1], "KAFKA_QUORUM_VOTERS");
    }

    @Test
    void variablesBecomeKeys(@TempDir Path secrets) throws IOException {
        Path password = Files.writeString(secrets.resolve("password"), "grün \r\n");

        assertThat(ContainerVariables.settings(Map.of(
                        "KAFKA_LISTENER_NAME_SASL__SSL_SCRAM___SHA___512_SASL_JAAS_CONFIG", "login",
                        "KAFKA_SSL_KEYSTORE_FILENAME", "broker.jks",
                        "KAFKA_SSL_KEY_CREDENTIALS", password.toString(),
                        "KAFKA_HEAP_OPTS", "-Xmx1G",
                        "KAFKA_PORT", "tcp://10.0.0.1:9092",
                        "KAFKA_PORT_9092_TCP_PORT", "9092",
                        "KAFKA_UI_SERVICE_HOST", "10.0.0.2",
                        "HOME", "/")))
                .containsOnly(
                        entry("listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config", "login"),
                        entry("ssl.keystore.location", "/etc/kafka/secrets/broker.jks"),
                        entry("ssl.key.password", "grün "));
    }
}
