package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.ContainerNode;
import io.moldau.process.JavaProcess;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.process.MetadataProbe;
import io.moldau.process.MoldauCommand;
import io.moldau.process.Ports;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.security.TestAuthority;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clusters that are described as for Apache's image, used with Apache's client. */
@Tag("chaos")
class ContainerClusterIT {
    private final Path directory =
            BrokerFixture.freshDirectory("ContainerCluster").toAbsolutePath();
    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<Integer, JavaProcess> nodes = new TreeMap<>();
    private final Map<String, String> common = new HashMap<>(Map.of(
            "controller.listener.names", "CONTROLLER",
            "inter.broker.listener.name", "INNER",
            "offsets.topic.replication.factor", "2",
            "offsets.topic.num.partitions", "1",
            "group.initial.rebalance.delay.ms", "0",
            "moldau.broker.hang.timeout.ms", "0",
            "moldau.quorum.session.timeout.ms", "45000"));
    private final Map<String, String> tls = new HashMap<>();
    private List<Integer> controllers = List.of();
    private List<Integer> brokers = List.of();
    private int starts;

    @AfterEach
    void stop() {
        nodes.values().forEach(JavaProcess::close);
    }

    @Test
    void controllersWithoutCertificatesKeepTheMetadataOfBrokersWithTls() throws Exception {
        describe(List.of(1, 2, 3), List.of(4, 5), "SSL", "PLAINTEXT");
        start(List.of(1, 2, 3, 4, 5));
        int leader = use("before");

        Objects.requireNonNull(nodes.get(leader)).kill9();
        Objects.requireNonNull(nodes.get(4)).terminate(Limits.HANG);
        start(List.of(4));

        assertThat(use("after")).isNotEqualTo(leader);
        controllers.forEach(
                id -> assertThat(directory.resolve("data-" + id).toFile().list())
                        .isNotEmpty()
                        .allMatch(name -> name.contains("quorum")));
    }

    @Test
    void aWeakerListenerOfControllersServesOnlyTheQuorum() throws Exception {
        describe(List.of(1, 2), List.of(1, 2), "SSL", "PLAINTEXT");
        start(brokers);

        use("orders");
        assertThat(MetadataProbe.ask(new InetSocketAddress("localhost", port("CONTROLLER", 1))))
                .isEmpty();
    }

    @Test
    void controllersHaveALoginOfTheirOwn() throws Exception {
        describe(List.of(1), List.of(2, 3), "PLAINTEXT", "SASL_PLAINTEXT");
        common.put("sasl.enabled.mechanisms", "PLAIN");
        common.put("sasl.mechanism.controller.protocol", "PLAIN");
        common.put(
                "listener.name.controller.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=a password=b user_a=b;");
        start(List.of(1, 2, 3));

        assertThat(use("orders")).isEqualTo(1);
        assertThat(sendToQuorum(port("INNER", 2))).isEqualTo(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    }

    @Test
    void nodesOfEachRoleFindEachOtherByBootstrapServers() throws Exception {
        describe(List.of(1, 2), List.of(2, 3), "PLAINTEXT", "PLAINTEXT");
        common.remove("controller.quorum.voters");
        common.put("controller.quorum.bootstrap.servers", each(controllers, id -> address("CONTROLLER", id)));
        start(List.of(1, 2, 3));
        use("before");
        assertThat(sendToQuorum(port("INNER", 2))).isEqualTo(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);

        JavaProcess voter = Objects.requireNonNull(nodes.get(1));
        voter.terminate(Limits.HANG);
        assertThat(voter.output()).contains("voter 1 stopped cleanly");
        start(List.of(1));

        use("after");
        eventually(() -> MoldauCommand.run(address("OUTER", 3), 0, "cluster", "health"));
    }

    private void describe(
            List<Integer> controllerIds, List<Integer> brokerIds, String ofBrokers, String ofControllers) {
        controllers = controllerIds;
        brokers = brokerIds;
        common.put("controller.quorum.voters", each(controllers, id -> id + "@" + address("CONTROLLER", id)));
        common.put(
                "listener.security.protocol.map",
                "INNER:%s,OUTER:%<s,CONTROLLER:%s".formatted(ofBrokers, ofControllers));
        if (ofBrokers.equals("SSL")) {
            TestAuthority authority = new TestAuthority("containers");
            tls.putAll(authority.trust());
            tls.putAll(TestAuthority.key(authority.issue("CN=node")));
            tls.putAll(Map.of("security.protocol", "SSL", "ssl.client.auth", "required"));
        }
    }

    private void start(List<Integer> ids) {
        for (int id : ids) {
            Map<String, String> settings = new HashMap<>(common);
            List<String> roles = new ArrayList<>();
            List<String> listeners = new ArrayList<>();
            if (brokers.contains(id)) {
                roles.add("broker");
                listeners.addAll(List.of("INNER", "OUTER"));
                settings.putAll(tls);
                settings.put("advertised.listeners", each(listeners, name -> name + "://" + address(name, id)));
            }
            if (controllers.contains(id)) {
                roles.add("controller");
                listeners.add("CONTROLLER");
            }
            settings.put("node.id", Integer.toString(id));
            settings.put("process.roles", String.join(",", roles));
            settings.put("listeners", each(listeners, name -> name + "://127.0.0.1:" + port(name, id)));
            settings.put("log.dirs", directory.resolve("data-" + id).toString());
            nodes.put(id, ContainerNode.launch(directory.resolve("node-" + id + "." + starts++ + ".out"), settings));
        }
        ids.stream().map(nodes::get).map(Objects::requireNonNull).forEach(ContainerNode::awaitStarted);
    }

    /** Passes a record through two replicas and a group, and returns the leader of the quorum. */
    private int use(String topic) throws Exception {
        Map<String, Object> client = new HashMap<>(tls);
        client.put("bootstrap.servers", each(brokers, id -> address("OUTER", id)));
        client.putAll(Map.of("group.id", topic, "auto.offset.reset", "earliest"));
        try (Admin admin = Admin.create(client);
                var producer = KafkaClients.of(client).producer();
                var consumer = KafkaClients.of(client).consumer()) {
            eventually(() -> assertThat(admin.describeCluster().nodes().get())
                    .extracting(Node::id)
                    .containsExactlyInAnyOrderElementsOf(brokers));
            admin.createTopics(List.of(new NewTopic(topic, 3, (short) 2).configs(Map.of("min.insync.replicas", "2"))))
                    .all()
                    .get();
            producer.send(new ProducerRecord<>(topic, "tea")).get();
            consumer.subscribe(List.of(topic));
            eventually(() -> assertThat(consumer.poll(Duration.ofSeconds(1)))
                    .extracting(record -> record.value())
                    .containsExactly("tea"));
            QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
            assertThat(quorum.voters())
                    .extracting(QuorumInfo.ReplicaState::replicaId)
                    .containsExactlyInAnyOrderElementsOf(controllers);
            return quorum.leaderId();
        }
    }

    /** The answer to an empty message from a client without a login. */
    private static ErrorCode sendToQuorum(int port) throws IOException {
        try (Socket socket = new Socket("localhost", port)) {
            socket.setSoTimeout((int) Limits.HANG.toMillis());
            var out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(14); // size
            out.writeShort(ApiKey.QUORUM_SEND.id());
            out.write(new byte[9]); // version, correlation id, client id, tags
            out.write(new byte[] {0, 1, 0}); // cluster id, message, tags
            var in = new DataInputStream(socket.getInputStream());
            in.skipNBytes(9); // size, correlation id, tags
            return ErrorCode.of(in.readShort());
        }
    }

    private int port(String listener, int id) {
        return ports.computeIfAbsent(listener + id, any -> Ports.free());
    }

    private String address(String listener, int id) {
        return "localhost:" + port(listener, id);
    }

    private static <T> String each(List<T> items, Function<T, String> text) {
        return items.stream().map(text).collect(Collectors.joining(","));
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await().atMost(Limits.HANG).pollInSameThread().untilAsserted(assertion);
    }
}
