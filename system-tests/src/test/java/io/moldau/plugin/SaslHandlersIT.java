package io.moldau.plugin;

import static io.moldau.plugin.Logins.ADMITTED;
import static io.moldau.plugin.Logins.attempt;
import static io.moldau.plugin.Logins.oauth;
import static io.moldau.process.AccessRules.eventually;
import static io.moldau.process.SecuredListeners.login;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.example.plugins.DirectoryLogin;
import com.example.plugins.RecordingHandler;
import com.example.plugins.RecordingPrincipals;
import com.example.plugins.RecordingTokens;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Kdc;
import io.moldau.process.Ports;
import io.moldau.process.SecuredListeners;
import io.moldau.process.SecuredListeners.Listener;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Handlers and logins of the test's own, on Kafka and on Moldau. */
@Tag("chaos")
class SaslHandlersIT {
    private static final String HANDLER = ".sasl.server.callback.handler.class";

    private final SecuredListeners listeners = new SecuredListeners();

    private record Seen(Map<String, String> outcomes, Set<String> calls) {}

    private BrokerProcess configure(BrokerProcess broker) {
        for (String mechanism : List.of("plain", "scram-sha-512", "oauthbearer")) {
            SecuredListeners.withSasl(broker, mechanism + HANDLER, RecordingHandler.class.getName());
        }
        broker.with(Listener.SASL_PLAINTEXT.key("oauthbearer.sasl.jaas.config"), Logins.OAUTH_MODULE + ";")
                .with(Listener.SASL_SSL.key("oauthbearer.sasl.jaas.config"), brokerJaas(3_600_000))
                .with(
                        Listener.SASL_SSL.key("oauthbearer.sasl.login.callback.handler.class"),
                        RecordingTokens.class.getName());
        return listeners
                .configure(broker)
                .withPlugins(OwnPlugins.jar())
                .with("directory.url", "ldap://directory.test")
                .with("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-512,OAUTHBEARER")
                .with("sasl.mechanism.inter.broker.protocol", "OAUTHBEARER");
    }

    private static String brokerJaas(int lifetimeMs) {
        return Logins.OAUTH_MODULE + "user=broker lifetime=\"" + lifetimeMs + "\";";
    }

    private static BrokerProcess broker(BrokerKind kind) {
        return new BrokerProcess(kind, BrokerFixture.freshDirectory("SaslHandlersIT"));
    }

    private Map<String, Object> client(BrokerProcess broker, Map<String, String> credentials) {
        return listeners.client(broker, Listener.SASL_PLAINTEXT, credentials);
    }

    private static Map<String, String> admin() {
        return login("PLAIN", "admin", "admin-directory");
    }

    @Test
    void aHandlerSeesWhatItSeesInKafka() throws Exception {
        Seen kafka = seen(BrokerKind.KAFKA);
        Seen moldau = seen(BrokerKind.MOLDAU);

        assertThat(moldau.calls()).containsExactlyElementsOf(kafka.calls());
        assertThat(kafka.calls())
                .contains("close PLAIN", "extensions admin {other=x, tenant=open}", "token")
                .anyMatch(call -> call.endsWith("OAUTHBEARER admin [all] open null unencrypted"));
        assertThat(moldau.outcomes().values()).noneMatch(outcome -> outcome.contains("hunter2"));
        assertThat(moldau.outcomes()).containsEntry("PLAIN", ADMITTED).containsEntry("token", ADMITTED);
        kafka.outcomes().forEach((attempt, outcome) -> {
            // Where Kafka words a refusal itself, only the refusal is the same.
            boolean isKafkas = attempt.endsWith("broken") || attempt.equals("SCRAM-SHA-512 wrong");
            assertThat(moldau.outcomes().get(attempt)).as(attempt).startsWith(isKafkas ? "refused" : outcome);
        });
    }

    private Seen seen(BrokerKind kind) throws Exception {
        try (BrokerProcess broker = configure(broker(kind))) {
            broker.with(Listener.SASL_PLAINTEXT.key("principal.builder.class"), RecordingPrincipals.class.getName())
                    .with("principals.prefix", "")
                    .start();
            Map<String, Map<String, String>> credentials = new TreeMap<>();
            for (String mechanism : List.of("PLAIN", "SCRAM-SHA-512")) {
                credentials.put(mechanism, login(mechanism, "admin", "admin-directory"));
                credentials.put(mechanism + " guest", login(mechanism, "guest", "guest-directory"));
                credentials.put(mechanism + " wrong", login(mechanism, "admin"));
                credentials.put(mechanism + " broken", login(mechanism, "broken"));
            }
            credentials.put("token", oauth("user=admin tenant=open other=x"));
            credentials.put("token expired", oauth("user=admin token=\"admin.1\""));
            credentials.put("token of a closed tenant", oauth("user=admin tenant=closed"));
            credentials.put("token broken", oauth("user=broken"));
            Map<String, String> outcomes = new TreeMap<>();
            for (var each : credentials.entrySet()) {
                outcomes.put(each.getKey(), attempt(client(broker, each.getValue())));
            }
            broker.stop();
            Set<String> calls = new TreeSet<>();
            for (String name : List.of("handler", "tokens", "principals")) {
                calls.addAll(OwnPlugins.calls(broker, name));
            }
            // Only Kafka's single broker connects to itself.
            calls.removeIf(call -> call.matches("(handle OAUTHBEARER|extensions) broker.*"));
            return new Seen(outcomes, calls);
        }
    }

    @Test
    void aHandlerThatHangsForOneUserLetsOthersInAlsoThroughTheConsole() throws Exception {
        List<Admin> stuck = new ArrayList<>();
        try (BrokerProcess broker = configure(broker(BrokerKind.MOLDAU))) {
            int http = Ports.free();
            Path own = Files.writeString(
                    Files.createDirectories(broker.directory()).resolve("console.properties"),
                    "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config="
                            + admin().get("sasl.jaas.config"));
            broker.with("moldau.plugin.threads", "16")
                    .with("moldau.plugin.timeout.ms", "600000")
                    .with("moldau.http.port", Integer.toString(http))
                    .with("moldau.http.client.config", own.toString())
                    .with("moldau.http.login.enable", "true")
                    .start();
            for (int i = 0; i < 20; i++) {
                stuck.add(Logins.admin(client(broker, login("PLAIN", "stuck"))));
            }
            eventually(() -> assertThat(OwnPlugins.calls(broker, "handler")).contains("handle PLAIN stuck"));

            assertThat(attempt(client(broker, admin()))).isEqualTo(ADMITTED);
            assertThat(get(http, "topics", "admin:admin-directory").statusCode())
                    .isEqualTo(200);
            assertThat(get(http, "topics", "admin:admin-secret").statusCode()).isEqualTo(401);
            assertThat(Collections.frequency(OwnPlugins.calls(broker, "handler"), "handle PLAIN stuck"))
                    .isLessThanOrEqualTo(2);
        } finally {
            stuck.forEach(admin -> admin.close(Duration.ZERO));
        }
    }

    private static HttpResponse<String> get(int port, String path, String credentials) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1/" + path))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8)))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void brokersRenewTheirTokensAndSessions() throws Exception {
        int http = Ports.free();
        try (TwoBrokers both = new TwoBrokers(
                "SaslHandlersIT",
                listeners,
                broker -> configure(broker)
                        .with(Listener.SASL_SSL.key("oauthbearer.sasl.jaas.config"), brokerJaas(32_000))
                        .with(
                                "moldau.http.port",
                                Integer.toString(broker.directory().endsWith("broker-1") ? http : Ports.free()))
                        .with("super.users", "User:admin;User:broker;User:ANONYMOUS")
                        .with("sasl.login.refresh.window.factor", "0.5")
                        .with("sasl.login.refresh.min.period.seconds", "0")
                        .with("sasl.login.refresh.buffer.seconds", "0"))) {
            both.replicate("first", admin());
            int before = Collections.frequency(OwnPlugins.calls(both.first(), "tokens"), "token");

            // By then each token and session of the beginning has ended.
            eventually(() -> assertThat(Collections.frequency(OwnPlugins.calls(both.first(), "tokens"), "token"))
                    .isGreaterThan(before + 2));

            both.replicate("second", admin());
            // The history of the first broker has asked the second.
            eventually(() ->
                    assertThat(get(http, "history?broker=2", "").body()).containsPattern("disk_bytes[^\\]]*[1-9]"));
            assertThat(OwnPlugins.calls(both.first(), "tokens")).containsOnlyOnce("configure OAUTHBEARER");
            assertThat(both.first().output()).doesNotContain("failed authentication", "SASL session has ended");
        }
    }

    @Test
    void brokersLogInWithAModuleALoginAndAHandlerOfTheirOwn() throws Exception {
        String module = DirectoryLogin.Module.class.getName();
        try (TwoBrokers both = new TwoBrokers(
                "SaslHandlersIT",
                listeners,
                broker -> configure(broker)
                        .with("sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-512")
                        .without(Listener.SASL_SSL.key("scram-sha-512" + HANDLER))
                        .with(
                                Listener.SASL_SSL.key("scram-sha-512.sasl.jaas.config"),
                                module + " required user=broker;")
                        .with(Listener.SASL_SSL.key("scram-sha-512.sasl.login.class"), DirectoryLogin.class.getName())
                        .with("sasl.client.callback.handler.class", DirectoryLogin.Handler.class.getName()))) {
            both.replicate("topic", admin());
            both.first().stop();

            assertThat(OwnPlugins.calls(both.first(), "login"))
                    .containsExactly("client SCRAM-SHA-512 " + module, "login", "module broker", "close");
        }
    }

    /** The second broker has no handler, so its builder sees the server of the built-in mechanism. */
    @Test
    void kerberosWorksWithHandlersAndABuilder() throws Exception {
        assumeTrue(Kdc.isInstalled(), "MIT Kerberos is not installed");
        try (Kdc kdc = new Kdc(
                        BrokerFixture.freshDirectory("SaslHandlersIT").resolve("kdc"), "any", "kafka/localhost");
                TwoBrokers both = new TwoBrokers("SaslHandlersIT", listeners, broker -> {
                    configure(broker)
                            .with(Listener.SASL_SSL.key("sasl.enabled.mechanisms"), "GSSAPI")
                            .with(Listener.SASL_SSL.key("gssapi.sasl.jaas.config"), kdc.jaas("kafka/localhost"))
                            .with("sasl.mechanism.inter.broker.protocol", "GSSAPI")
                            .with("sasl.kerberos.service.name", "kafka")
                            .with("super.users", "User:admin;User:kafka;User:kafka/localhost@MOLDAU.TEST")
                            .withJvmOptions("-Xmx256m", kdc.jvmOption());
                    if (broker.directory().endsWith("broker-1")) {
                        broker.with(Listener.SASL_SSL.key("gssapi" + HANDLER), RecordingHandler.class.getName())
                                .with("sasl.client.callback.handler.class", DirectoryLogin.Handler.class.getName());
                    } else {
                        broker.with(
                                        Listener.SASL_SSL.key("principal.builder.class"),
                                        RecordingPrincipals.class.getName())
                                .with("principals.prefix", "")
                                .with("sasl.kerberos.principal.to.local.rules", "RULE:[1:$1](nobody)");
                    }
                })) {
            both.replicate("topic", admin());

            assertThat(OwnPlugins.calls(both.first(), "handler")).contains("handle GSSAPI kafka/localhost@MOLDAU.TEST");
            assertThat(OwnPlugins.calls(both.second(), "principals"))
                    .anyMatch(call -> call.contains("kafka/localhost@MOLDAU.TEST GSSAPI"));
        }
    }
}
