package io.moldau.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.plugins.RecordingProvider;
import com.sun.net.httpserver.HttpServer;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.ClassPaths;
import io.moldau.process.JavaProcess;
import io.moldau.process.Limits;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Config providers that are not built in. */
@Tag("chaos")
class ConfigProviderIT {

    @Test
    void aProviderSeesWhatItSeesOnKafka() throws Exception {
        List<String> kafka = callsOn(BrokerKind.KAFKA);
        List<String> moldau = callsOn(BrokerKind.MOLDAU);

        // Kafka goes on to resolve the same properties three more times.
        assertThat(moldau)
                .isEqualTo(kafka.subList(0, kafka.indexOf("close") + 1))
                .hasSize(4);
    }

    private static List<String> callsOn(BrokerKind kind) throws Exception {
        try (BrokerProcess broker = recording(kind, "${own:p:a}/${own:p:b}/${own:c}/${own:p:absent}")
                .start()) {
            assertThat(rackOf(broker)).isEqualTo("p-a/p-b/-c/${own:p:absent}");
            return OwnPlugins.calls(broker, "provider");
        }
    }

    @Test
    void aProviderThatHangsEndsTheStart() {
        try (BrokerProcess broker =
                recording(BrokerKind.MOLDAU, "${own:hang:a}").with("moldau.plugin.timeout.ms", "1000")) {
            JavaProcess process = broker.launch();

            assertThat(process.awaitExit(Duration.ofMillis(Limits.HANG_MS))).isNotZero();
            assertThat(broker.output()).contains("config.providers.own.class=", "get('hang')");
            assertThat(OwnPlugins.calls(broker, "provider")).endsWith("close");
        }
    }

    @Test
    void strimzisProvidersReadTheEnvironmentAndASecret() throws Exception {
        List<String> requests = new CopyOnWriteArrayList<>();
        HttpServer api =
                HttpServer.create(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 0);
        api.createContext("/", exchange -> {
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
            byte[] secret = ("{\"apiVersion\":\"v1\",\"kind\":\"Secret\",\"metadata\":{\"name\":\"site\"},"
                            + "\"data\":{\"rack\":\"" + Base64.getEncoder().encodeToString("north".getBytes(UTF_8))
                            + "\"}}")
                    .getBytes(UTF_8);
            exchange.sendResponseHeaders(200, secret.length);
            exchange.getResponseBody().write(secret);
            exchange.close();
        });
        api.start();
        try (BrokerProcess broker = new BrokerProcess(
                        BrokerKind.MOLDAU, BrokerFixture.freshDirectory("ConfigProviderIT"))
                .withPlugins(ClassPaths.plugin("providers"))
                // Each lookup is turned off by itself: kubernetes.disable.autoConfig would ignore the address too.
                .withJvmOptions(
                        "-Xmx256m",
                        "-Dkubernetes.master=http://127.0.0.1:"
                                + api.getAddress().getPort(),
                        "-Dkubernetes.disable.autoConfig=false",
                        "-Dkubernetes.auth.tryKubeConfig=false",
                        "-Dkubernetes.auth.tryServiceAccount=false",
                        "-Dkubernetes.tryNamespacePath=false",
                        "-Dno.proxy=127.0.0.1")
                .with("config.providers", "env,secrets")
                .with("config.providers.env.class", "io.strimzi.kafka.EnvVarConfigProvider")
                .with("config.providers.secrets.class", "io.strimzi.kafka.KubernetesSecretConfigProvider")
                .with("broker.rack", "${secrets:kafka/site:rack} ${env:LOG_DIR}")
                .start()) {
            assertThat(rackOf(broker)).isEqualTo("north " + broker.directory());
            assertThat(requests).containsExactly("GET /api/v1/namespaces/kafka/secrets/site");
            // The provider's logger is the first of the process, and must not turn off the broker's log.
            assertThat(broker.directory().resolve("server.log")).exists();
        } finally {
            api.stop(0);
        }
    }

    private static BrokerProcess recording(BrokerKind kind, String rack) {
        return new BrokerProcess(kind, BrokerFixture.freshDirectory("ConfigProviderIT"))
                .withPlugins(OwnPlugins.jar())
                .with("config.providers", "own")
                .with("config.providers.own.class", RecordingProvider.class.getName())
                .with("config.providers.own.param.token", "t")
                .with("broker.rack", rack);
    }

    private static String rackOf(BrokerProcess broker) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) {
            return admin.describeCluster().nodes().get().iterator().next().rack();
        }
    }
}
