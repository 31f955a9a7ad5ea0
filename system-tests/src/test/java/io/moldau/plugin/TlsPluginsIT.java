package io.moldau.plugin;

import static io.moldau.process.AccessRules.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.plugins.VaultEngines;
import com.example.plugins.VaultProvider;
import io.moldau.config.ClientConfig;
import io.moldau.config.SslConfig;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.process.Ports;
import io.moldau.protocol.security.TestAuthority;
import io.moldau.protocol.security.TlsContext;
import io.moldau.protocol.security.system.SystemSecurity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Listeners without key stores, whose keys come from an engine factory or from a security provider. */
@Tag("chaos")
class TlsPluginsIT {
    private static final TestAuthority AUTHORITY = new TestAuthority("authority");

    private final Map<BrokerProcess, Integer> ports = new HashMap<>();

    @TempDir
    Path vault;

    @BeforeEach
    void fillVault() {
        AUTHORITY.trustStore("PKCS12", vault.resolve("trust"));
        for (String name : List.of("first", "second")) {
            TestAuthority.keyStore(AUTHORITY.issue("CN=" + name), "PKCS12", vault.resolve(name));
        }
    }

    private BrokerProcess withTls(BrokerProcess broker) {
        ports.put(broker, Ports.free());
        return broker.withPlugins(OwnPlugins.jar())
                .with("listeners", "PLAINTEXT://" + broker.bootstrap() + ",SSL://127.0.0.1:" + port(broker))
                .with("ssl.client.auth", "required")
                .with("vault.path", vault.toString());
    }

    private BrokerProcess withEngines(BrokerProcess broker) {
        return withTls(broker)
                .with("ssl.keystore.type", "first")
                .with("listener.name.ssl.ssl.engine.factory.class", VaultEngines.class.getName());
    }

    private int port(BrokerProcess broker) {
        return Objects.requireNonNull(ports.get(broker));
    }

    @Test
    void kafkaAndMoldauReplicateThroughAFactoryThatSeesTheSameCalls() throws Exception {
        try (Cluster cluster = Cluster.start("TlsPluginsIT", any -> {})) {
            List<BrokerProcess> brokers = List.of(
                    cluster.add(
                            BrokerKind.KAFKA, 1, each -> withEngines(each).with("inter.broker.listener.name", "SSL")),
                    cluster.add(
                            BrokerKind.MOLDAU, 2, each -> withEngines(each).with("inter.broker.listener.name", "SSL")));
            try (Admin admin = cluster.admin()) {
                replicate(admin, brokers.get(0));
                for (int id = 1; id <= 2; id++) {
                    int changed = id;
                    BrokerProcess broker = cluster.broker(id);
                    assertThatThrownBy(() -> setKey(admin, changed, "missing")).hasMessageContaining("InvalidRequest");
                    assertThat(ask(broker, "alice")).isEqualTo("CN=first");
                    setKey(admin, id, "second");
                    eventually(() -> assertThat(ask(broker, "alice")).isEqualTo("CN=second"));
                }
            }
            brokers.forEach(BrokerProcess::stop);

            assertThat(calls(brokers.get(1), "engines"))
                    .contains("server 127.0.0.1", "client 127.0.0.1 https", "close first", "close second")
                    .isEqualTo(calls(brokers.get(0), "engines"));
        }
    }

    @Test
    void providersAreInstalledAsInKafka() throws Exception {
        Map<BrokerKind, Set<String>> seen = new HashMap<>();
        for (BrokerKind kind : List.of(BrokerKind.KAFKA, BrokerKind.MOLDAU)) {
            try (BrokerProcess broker =
                    withTls(new BrokerProcess(kind, BrokerFixture.freshDirectory("TlsPluginsIT")))) {
                AUTHORITY.trustStore("PKCS12", vault.resolve("trust")).forEach(broker::with);
                broker.with("ssl.keymanager.algorithm", "Vault")
                        .with(
                                "security.providers",
                                VaultProvider.Second.class.getName() + ", " + VaultProvider.class.getName())
                        .start();

                assertThat(ask(broker, "alice")).isEqualTo("CN=first");
                seen.put(kind, calls(broker, "providers"));
            }
        }
        assertThat(seen.get(BrokerKind.MOLDAU))
                .contains("init null [Second, VaultProvider, SUN]")
                .isEqualTo(seen.get(BrokerKind.KAFKA));
    }

    /** On one loop, and with a quorum, whose listener opens before the broker knows its settings. */
    @Test
    void aTrustManagerThatHangsDelaysOnlyItsClient() throws Exception {
        try (BrokerProcess broker =
                withEngines(new BrokerProcess(BrokerKind.MOLDAU, BrokerFixture.freshDirectory("TlsPluginsIT")))) {
            broker.with("inter.broker.listener.name", "SSL")
                    .with("quorum.voters", "1@127.0.0.1:" + port(broker))
                    .with("num.network.threads", "1")
                    .with("moldau.plugin.timeout.ms", "15000")
                    .with("moldau.authentication.timeout.ms", Integer.toString(Limits.HANG_MS))
                    .start();
            FutureTask<String> hanging = new FutureTask<>(() -> ask(broker, "hanging"));
            new Thread(hanging).start();
            eventually(() -> assertThat(OwnPlugins.calls(broker, "hanging")).containsExactly("plugin-VaultEngines"));

            assertThat(ask(broker, "alice")).isEqualTo("CN=first");
            assertThatThrownBy(hanging::get).hasCauseInstanceOf(IOException.class);
            assertThat(ask(broker, "alice")).isEqualTo("CN=first");
            broker.stop();
            broker.assertNoDefect();
        }
    }

    private void replicate(Admin admin, BrokerProcess first) throws Exception {
        admin.createTopics(List.of(new NewTopic("t", Map.of(0, List.of(1, 2), 1, List.of(2, 1)))
                        .configs(Map.of("min.insync.replicas", "2"))))
                .all()
                .get();
        Map<String, Object> settings = new HashMap<>(client("alice"));
        settings.putAll(Map.of("bootstrap.servers", "127.0.0.1:" + port(first), "security.protocol", "SSL"));
        try (var producer = KafkaClients.of(settings).byteProducer()) {
            for (int i = 0; i < 10; i++) {
                assertThat(producer.send(new ProducerRecord<>("t", i % 2, null, new byte[900_000]))
                                .get()
                                .offset())
                        .isEqualTo(i / 2);
            }
        }
    }

    private void setKey(Admin admin, int broker, String name) throws Exception {
        ConfigEntry entry = new ConfigEntry("listener.name.ssl.ssl.keystore.type", name);
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker)),
                        List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    private static Map<String, String> client(String user) {
        Map<String, String> settings = new HashMap<>(AUTHORITY.trust());
        settings.putAll(TestAuthority.key(AUTHORITY.issue("CN=" + user)));
        return settings;
    }

    /** The broker's name, once it has answered an ApiVersions request. */
    private String ask(BrokerProcess broker, String user) throws IOException {
        SslConfig ssl = SslConfig.ofClient(ClientConfig.settingsOf(client(user)));
        try (SSLSocket socket = (SSLSocket) TlsContext.load(ssl, SystemSecurity.INSTANCE)
                .sslContext()
                .getSocketFactory()
                .createSocket("127.0.0.1", port(broker))) {
            socket.setSoTimeout(Limits.HANG_MS);
            socket.getOutputStream().write(new byte[] {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0, 0});
            if (socket.getInputStream().read() < 0) {
                throw new IOException("the broker has closed the connection");
            }
            return socket.getSession().getPeerPrincipal().getName();
        }
    }

    /** Kafka has an instance for each thread and each client, so it makes each call more often. */
    private static Set<String> calls(BrokerProcess broker, String plugin) {
        return new TreeSet<>(OwnPlugins.calls(broker, plugin));
    }
}
