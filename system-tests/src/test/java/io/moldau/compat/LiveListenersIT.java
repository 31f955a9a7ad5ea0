package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.Limits;
import io.moldau.process.MoldauCommand;
import io.moldau.process.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An administrator adds, changes and removes a listener of a running broker. */
class LiveListenersIT {

    private static final String MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final String JAAS = "listener.name.outside.plain.sasl.jaas.config";

    @Test
    void aListenerWithSaslIsAddedChangedAndRemoved() throws Exception {
        try (Cluster cluster = Cluster.start("LiveListenersIT", LiveListenersIT::configure, 1);
                Admin admin = cluster.admin()) {
            BrokerProcess broker = cluster.broker(1);
            int port = Ports.free();
            try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                assertThatThrownBy(() -> set(admin, 1, outside(broker, taken.getLocalPort())))
                        .hasMessageContaining("cannot listen on 127.0.0.1:" + port);
            }
            assertThatThrownBy(() -> set(admin, 1, Map.of("listeners", "PLAINTEXT://127.0.0.1:" + port)))
                    .hasMessageContaining("brokers use listener PLAINTEXT");
            assertThat(described(admin, "listeners").source()).isEqualTo(ConfigEntry.ConfigSource.STATIC_BROKER_CONFIG);

            set(admin, 1, outside(broker, port));
            assertThat(nodes(port, "first")).containsExactly(new Node(1, "127.0.0.1", port));

            String advertised = "PLAINTEXT://" + broker.bootstrap() + ",OUTSIDE://localhost:" + port;
            set(admin, 1, Map.of(JAAS, MODULE + "user_alice=\"second\";", "advertised.listeners", advertised));
            assertThat(nodes(port, "second")).containsExactly(new Node(1, "localhost", port));
            assertThatThrownBy(() -> nodes(port, "first")).hasMessageContaining("Authentication");
            assertThat(described(admin, "advertised.listeners").value()).isEqualTo(advertised);

            try (Admin outside = client(port, "second")) {
                String alone = "PLAINTEXT://" + broker.bootstrap();
                set(outside, 1, Map.of("listeners", alone, "advertised.listeners", alone));
            }
            assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close())
                    .isInstanceOf(IOException.class);
            broker.assertNoDefect();
        }
    }

    @Test
    void aMistypedAdvertisedAddressIsTakenBackThroughTheBootstrapServer() throws Exception {
        try (Cluster cluster = Cluster.start("LiveListenersIT-typo", broker -> {}, 1)) {
            String address = cluster.broker(1).bootstrap();
            String wrong = "advertised.listeners=PLAINTEXT://127.0.0.1:" + Ports.free();
            MoldauCommand.run(address, 0, "config", "set", "--broker", "1", wrong);

            MoldauCommand.run(address, 0, "config", "set", "--broker", "1", "--unset", "advertised.listeners");

            try (Admin admin = cluster.admin()) {
                assertThat(admin.describeCluster().nodes().get())
                        .containsExactly(
                                new Node(1, "127.0.0.1", cluster.broker(1).port()));
            }
        }
    }

    @Test
    @Tag("chaos")
    void eachKindOfControllerTellsClientsOfTheOtherKindsNewAddress() throws Exception {
        for (List<BrokerKind> kinds :
                List.of(List.of(BrokerKind.KAFKA, BrokerKind.MOLDAU), List.of(BrokerKind.MOLDAU, BrokerKind.KAFKA))) {
            try (Cluster cluster = Cluster.start("LiveListenersIT-" + kinds.get(0), broker -> {})) {
                cluster.add(kinds.get(0), 1, LiveListenersIT::configure);
                int port =
                        cluster.add(kinds.get(1), 2, LiveListenersIT::configure).port();
                try (Admin admin = cluster.admin()) {
                    assertThat(admin.describeCluster().controller().get().id()).isEqualTo(1);

                    set(admin, 2, Map.of("advertised.listeners", "PLAINTEXT://localhost:" + port));

                    Awaitility.await()
                            .atMost(Limits.HANG)
                            .until(() ->
                                    admin.describeCluster().nodes().get().contains(new Node(2, "localhost", port)));
                }
            }
        }
    }

    private static void configure(BrokerProcess broker) {
        broker.with("password.encoder.secret", "secret").with("password.encoder.iterations", "1024");
    }

    private static Map<String, String> outside(BrokerProcess broker, int port) {
        return Map.of(
                "listeners",
                "PLAINTEXT://" + broker.bootstrap() + ",OUTSIDE://127.0.0.1:" + port,
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,OUTSIDE:SASL_PLAINTEXT",
                "listener.name.outside.sasl.enabled.mechanisms",
                "PLAIN",
                "listener.name.outside.plain.connections.max.reauth.ms",
                "3600000",
                JAAS,
                MODULE + "user_alice=\"first\";");
    }

    private static Admin client(int port, String password) {
        return Admin.create(Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + port,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                MODULE + "username=alice password=" + password + ";"));
    }

    private static List<Node> nodes(int port, String password) throws Exception {
        try (Admin admin = client(port, password)) {
            return List.copyOf(admin.describeCluster().nodes().get());
        }
    }

    private static ConfigEntry described(Admin admin, String key) throws Exception {
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        return admin.describeConfigs(List.of(broker))
                .all()
                .get()
                .values()
                .iterator()
                .next()
                .get(key);
    }

    private static void set(Admin admin, int broker, Map<String, String> settings) throws Exception {
        List<AlterConfigOp> changes = settings.entrySet().stream()
                .map(each ->
                        new AlterConfigOp(new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, "" + broker), changes))
                .all()
                .get();
    }
}
