package io.moldau.cli.process;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.config.BrokerConfig;
import io.moldau.config.Feature;
import io.moldau.config.NetworkConfig;
import io.moldau.config.QuorumListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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

    private final List<String> warnings = new ArrayList<>();

    private BrokerConfig config() {
        return BrokerConfig.of(ContainerSettings.of(settings(environment), warnings::add));
    }

    private Map<String, String> settings(Map<String, String> variables) {
        return ContainerVariables.settings(variables, Set.of(), warnings::add);
    }

    private void set(String variables) {
        for (String variable : variables.split(" ", -1)) {
            String[] pair = variable.split("=", 2);
            environment.put(pair[0], pair[1]);
        }
    }

    private List<Integer> levels() {
        return List.of(Feature.GROUPS, Feature.SHARE, Feature.TRANSACTIONS).stream()
                .map(feature -> feature.allowedBy(config().settings()))
                .toList();
    }

    @Test
    void onlyANodeWithoutAKafkaToGoBackToHasTheFeaturesOfKafka4() {
        assertThat(levels()).containsExactly(1, 1, 2);
        set("KAFKA_MOLDAU_SHARE_VERSION=0 KAFKA_GROUP_COORDINATOR_REBALANCE_PROTOCOLS=classic");
        assertThat(levels()).containsExactly(0, 0, 2);

        environment.clear();
        set("KAFKA_NODE_ID=1 KAFKA_ZOOKEEPER_CONNECT=zk:2181");
        assertThat(levels()).containsExactly(0, 0, 0);
        set("KAFKA_ZOOKEEPER_CONNECT= KAFKA_QUORUM_VOTERS=1@a:9092");
        assertThat(levels()).containsExactly(0, 0, 0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_GROUP_COORDINATOR_REBALANCE_PROTOCOLS=classic,consumer,streams",
                "KAFKA_ZOOKEEPER_CONNECT=",
                "KAFKA_NODE_ID=1001 KAFKA_CONTROLLER_QUORUM_VOTERS=1001@localhost:9094",
                "KAFKA_INTER_BROKER_PROTOCOL_VERSION=latest",
                "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS= KAFKA_SSL_KEY_CREDENTIALS=",
                "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT"
            })
    void startsAsKafkaDoesWith(String variables) {
        set(variables);

        assertThat(config().zooKeeper().embedded()).isTrue();
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_AUTO_CREATE_TOPIC_ENABLE=false",
                "KAFKA_NUM_IO_THREADS=0",
                "KAFKA_SSL_KEY_CREDENTIALS=absent",
                "KAFKA_CFG_AUTO_CREATE_TOPICS_ENABLE=false"
            })
    void warnsOf(String variable) {
        set(variable);

        assertThat(config().topicCreation().autoCreate()).isTrue();
        assertThat(warnings).singleElement().asString().startsWith("ignored: ");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "KAFKA_AUTHORIZER_CLASS_NAM=a | did you mean authorizer.class.name",
                "KAFKA_SSL_CLIENT_AUT=required | did you mean ssl.client.auth",
                "KAFKA_ADVERTISED_LISTENER=SSL://box:9093 | did you mean advertised.listeners",
                "KAFKA_ZOOKEEPER_CONECT=zk:2181 | did you mean zookeeper.connect",
                "KAFKA_CFG_AUTHORIZER_CLASS_NAME=a | without that protection",
                "KAFKA_CFG_SASL_ENABLED_MECHANISMS=PLAIN | without that protection",
                "KAFKA_CFG_LISTENERS=SASL_PLAINTEXT://:9092 | without that protection",
                "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CLIENT:SSL | without that protection",
                "KAFKA_TLS_CLIENT_AUTH=required | KAFKA_SSL_CLIENT_AUTH",
                "KAFKA_CFG_PROCESS_ROLES=broker | one role"
            })
    void dropsNoProtectionAndFoundsNoClusterByMistake(String variable, String error) {
        environment.clear();
        set(variable);

        assertThatThrownBy(this::config).hasMessageContaining(error);
    }

    @Test
    void bitnamisVariablesCountWhereThereAreNoOthers() {
        environment.clear();
        set("KAFKA_CFG_ZOOKEEPER_CONNECT=zk:2181 KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=PLAINTEXT:PLAINTEXT,SSL:SSL");

        assertThat(config().zooKeeper().servers()).isEqualTo("zk:2181");
    }

    @Test
    void severalNodesFormAQuorumOnTheControllersListenerAndKeepTheirRecordsOffIt() {
        set("KAFKA_CONTROLLER_QUORUM_VOTERS=7@a:9094,8@b:9094,9@c:9094");

        assertThat(config().quorum().voters()).hasToString("{7=a:9094, 8=b:9094, 9=c:9094}");
        assertThat(config().network().interBrokerListener()).isEqualTo("BROKER");
        assertThat(config().network().advertised()).last().hasToString("CONTROLLER://a:9094");
        assertThat(levels()).containsExactly(1, 1, 2);

        set("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=BROKER:SSL,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
        assertThat(config().network().interBrokerListener()).isEqualTo("BROKER");
        assertThat(config().network().listeners().toString()).doesNotContain("9094");
        assertThat(ofQuorum().advertised()).hasToString("[CONTROLLER://a:9094]");
    }

    private NetworkConfig ofQuorum() {
        return QuorumListener.viewOf(config()).network();
    }

    @Test
    void aBrokerAloneMapsTheControllersListenerAsTheVotersDo() {
        set("KAFKA_PROCESS_ROLES=broker KAFKA_NODE_ID=4 KAFKA_LISTENERS=PLAINTEXT://:9092,BROKER://inner:9093");
        set("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT");

        assertThat(config().settings().written().get("listener.security.protocol.map"))
                .endsWith(",CONTROLLER:PLAINTEXT");
    }

    @Test
    void aControllerAloneOnlyVotes() {
        set("KAFKA_PROCESS_ROLES=controller KAFKA_LISTENERS=CONTROLLER://:9094 KAFKA_DELETE_TOPIC_ENABLE=false");

        assertThat(config().isQuorumOnly()).isTrue();
        assertThat(warnings).singleElement().asString().contains("delete.topic.enable", "if the brokers have it");
        assertThat(ofQuorum().advertised()).hasToString("[CONTROLLER://localhost:9094]");
    }

    @Test
    void aBrokerAloneOpensAPortForTheVotersOnlyIfTheyCannotUseItsOwn() {
        set("KAFKA_PROCESS_ROLES=broker KAFKA_NODE_ID=4 KAFKA_LISTENERS=PLAINTEXT://:9092,BROKER://inner:9093");
        assertThat(ofQuorum().interBrokerListener()).isEqualTo("BROKER");

        set("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=BROKER:SSL,PLAINTEXT:SSL,CONTROLLER:PLAINTEXT");
        assertThat(ofQuorum().listeners()).hasToString("[CONTROLLER://inner:0]");
        assertThat(ofQuorum().advertised()).hasToString("[CONTROLLER://box:0]");

        set("KAFKA_MOLDAU_QUORUM_LISTENER=CONTROLLER://:9099");
        assertThat(ofQuorum().listeners()).hasToString("[CONTROLLER://:9099]");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "192.0.2.1:9094 | {-1=192.0.2.1:9094}",
                "localhost:19094 | {-1=localhost:19094}",
                "box:19094,box:9094 | {-1=box:19094, 7=box:9094}",
                "192.0.2.1:9094,127.0.0.1:9094 | {-1=192.0.2.1:9094, 7=127.0.0.1:9094}"
            })
    void bootstrapServersAreVotersWhoseIdsAreOpen(String servers, String voters) {
        set("KAFKA_CONTROLLER_QUORUM_VOTERS= KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=" + servers);

        assertThat(config().quorum().voters()).hasToString(voters);
    }

    @ParameterizedTest
    @CsvSource({
        "9094, must be NAME://host:port",
        "CONTROLLER://:0, a voter needs a port",
        "PLAINTEXT://0.0.0.0:9092, a name that listeners lacks"
    })
    void refusesAsTheListenerOfTheQuorum(String listener, String error) {
        set("KAFKA_MOLDAU_QUORUM_LISTENER=" + listener);

        assertThatThrownBy(this::config).hasMessageContaining(error);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=BROKER:SSL,PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT",
                "KAFKA_AUTHORIZER_CLASS_NAME=org.apache.kafka.metadata.authorizer.StandardAuthorizer"
            })
    void theControllersPortIsNoWayAround(String protection) {
        set(protection);

        assertThat(config().network().listeners().toString()).doesNotContain("9094");
    }

    @Test
    void aValueHasTheEscapesOfAPropertiesFile() {
        assertThat(settings(Map.of("KAFKA_SASL_JAAS_CONFIG", "module \\\n   user=a\\\\b\\,c\\nd")))
                .containsOnly(entry("sasl.jaas.config", "module user=a\\b\\,c\nd"));
    }

    @Test
    void theFilesOfSecretsWinWhereApachesImageReadsThem() {
        set("KAFKA_SSL_KEYSTORE_FILENAME=a.jks KAFKA_SSL_KEYSTORE_LOCATION=/b.jks");
        assertThat(settings(environment)).containsEntry("ssl.keystore.location", "/b.jks");

        set("KAFKA_ADVERTISED_LISTENERS=SSL://box:9093");
        assertThat(settings(environment)).containsEntry("ssl.keystore.location", "/etc/kafka/secrets/a.jks");
    }

    @Test
    void aSingleKraftNodeIsABrokerWithItsOwnZooKeeper() {
        BrokerConfig config = config();

        assertThat(config.brokerId()).isEqualTo(7);
        assertThat(config.network().listeners())
                .hasToString("[PLAINTEXT://0.0.0.0:9092, BROKER://0.0.0.0:9093, CONTROLLER://0.0.0.0:9094]");
        assertThat(config.zooKeeper().embedded()).isTrue();
        assertThat(config.storage().directories()).containsExactly("/var/lib/kafka/data");
        assertThat(config.topicCreation().autoCreate()).isTrue();
        assertThat(config.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:9094", "box:9094"})
    void aNodeMayBeItsOwnBootstrapServer(String server) {
        environment.put("KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS", server);
        environment.remove("KAFKA_CONTROLLER_QUORUM_VOTERS");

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
                "KAFKA_CONTROLLER_QUORUM_VOTERS=8@a:9094,9@b:9094",
                "KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9094"
            })
    void oneOfSeveralNodesDoesNotBecomeAClusterOfItsOwn(String variable) {
        String[] pair = variable.split("=", 2);
        environment.put(pair[0], pair[1]);
        environment.put("KAFKA_QUORUM_VOTERS", "");

        assertThatThrownBy(this::config)
                .hasMessageContainingAll("controller.quorum.voters=", "node 7 must be among them if");
    }

    @Test
    void variablesBecomeKeys(@TempDir Path secrets) throws IOException {
        Path password = Files.writeString(secrets.resolve("password"), "grün \r\n");

        assertThat(settings(Map.of(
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
