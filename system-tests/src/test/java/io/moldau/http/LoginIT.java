package io.moldau.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterAdmin;
import io.moldau.admin.TokenAdmin.Issued;
import io.moldau.admin.UserAdmin.Password;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ClientConfig;
import io.moldau.config.SslConfig;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.ScramMechanism;
import io.moldau.protocol.security.TestAuthority;
import io.moldau.protocol.security.TlsContext;
import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.PermissionType;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.security.acl.ResourceType;
import io.moldau.protocol.security.system.SystemSecurity;
import io.moldau.server.BrokerLauncher;
import io.moldau.server.BrokerLauncher.RunningBroker;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP port with TLS and a login, on a broker with PLAIN, SCRAM, delegation tokens and ACLs. */
@NullUnmarked
class LoginIT {

    private static final String SUBJECT = "CN=localhost";
    private static final String ADMIN = "org.apache.kafka.common.security.plain.PlainLoginModule required"
            + " username=\"admin\" password=\"secret\" user_admin=\"secret\";";
    private static final TestAuthority AUTHORITY = new TestAuthority("login");

    @TempDir
    static Path directory;

    private static RunningBroker broker;
    private static Admin admin;
    private static SSLContext trust;
    private static HttpClient http;

    @BeforeAll
    static void start() throws IOException {
        Map<String, String> settings = new HashMap<>(AUTHORITY.trust());
        settings.putAll(TestAuthority.keyStore(AUTHORITY.issue(SUBJECT), "PKCS12", directory.resolve("keys")));
        settings.put("log.dirs", directory.resolve("logs").toString());
        settings.put("listeners", "SASL_SSL://localhost:0");
        settings.put("security.inter.broker.protocol", "SASL_SSL");
        settings.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256");
        settings.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
        settings.put("listener.name.sasl_ssl.plain.sasl.jaas.config", ADMIN);
        settings.put(
                "listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required;");
        settings.put("connection.failed.authentication.delay.ms", "0");
        settings.put("delegation.token.secret.key", "key");
        settings.put("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer");
        settings.put("super.users", "User:admin");
        settings.put("moldau.http.port", "0");
        settings.put("moldau.http.ssl.enable", "true");
        settings.put("moldau.http.login.enable", "true");
        settings.put("moldau.http.actions.enable", "true");
        broker = BrokerLauncher.local().start(BrokerConfig.of(settings));

        Map<String, String> client = new HashMap<>(AUTHORITY.trust());
        client.put("bootstrap.servers", broker.advertised().get(0).hostAndPort());
        client.put("security.protocol", "SASL_SSL");
        client.put("sasl.mechanism", "PLAIN");
        client.put("sasl.jaas.config", ADMIN);
        ClientConfig config = ClientConfig.of(client);
        admin = ClusterAdmin.of(config);
        trust = TlsContext.load(SslConfig.ofClient(config.settings()), SystemSecurity.INSTANCE)
                .sslContext();
        http = HttpClient.newBuilder()
                .sslContext(trust)
                .version(HttpClient.Version.HTTP_1_1)
                .build();
    }

    @AfterAll
    static void stop() {
        admin.close();
        broker.stop();
    }

    private static HttpRequest.Builder as(String user, String password, String path) {
        return HttpRequest.newBuilder(URI.create("https://" + broker.http() + "/api/v1/" + path))
                .header("Content-Type", "application/json")
                .header(
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8)));
    }

    private static String send(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private static String createTopic(String user, String password, String topic) throws Exception {
        return send(as(user, password, "actions/create-topic")
                .POST(BodyPublishers.ofString("{\"topic\":\"" + topic + "\"}")));
    }

    private static void until(String beginning, Callable<String> request) {
        await().atMost(Duration.ofMinutes(4))
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(request.call()).startsWith(beginning));
    }

    private static void setPassword(String user, String password) {
        admin.users()
                .alter(user, List.of(new Password(ScramMechanism.SCRAM_SHA_256, password, 4_096)), Set.of())
                .join();
    }

    private static void allow(String user, String prefix, AclOperation operation, String host) {
        admin.acls()
                .add(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, prefix, PatternType.PREFIXED),
                        new AclEntry("User:" + user, host, operation, PermissionType.ALLOW))))
                .join();
    }

    private static Issued token(String owner) {
        return admin.tokens()
                .create(Principal.user(owner), List.of(Principal.user("admin")), -1)
                .join();
    }

    private static HttpRequest.Builder session(Issued token) {
        return as(token.token().id(), Base64.getEncoder().encodeToString(token.hmac()), "session");
    }

    @Test
    void aVisitorSeesAndDoesWhatTheirAclsAllow() throws Exception {
        String password = " \"; \\ \n ${file:x} : ž😀 ";
        setPassword("alice", password);
        allow("alice", "alice-", AclOperation.ALL, "*");
        until("200", () -> send(as("alice", password, "session")));

        assertThat(createTopic("admin", "secret", "salaries")).startsWith("200");
        assertThat(createTopic("alice", password, "alice-notes")).startsWith("200");
        assertThat(createTopic("alice", password, "other")).startsWith("403");
        until("200 [{\"topic\":\"alice-notes\"", () -> send(as("alice", password, "topics")));
        assertThat(send(as("alice", password, "topics"))).doesNotContain("salaries");
        assertThat(createTopic("admin", "secret", "described")).startsWith("200");
        allow("alice", "described", AclOperation.DESCRIBE, "*");
        assertThat(send(as("admin", "secret", "actions/produce")
                        .POST(BodyPublishers.ofString("{\"topic\":\"described\",\"value\":\"x\"}"))))
                .startsWith("200");
        assertThat(send(as("alice", password, "topics/described/messages"))).startsWith("403");
        assertThat(send(as("alice", "wrong", "topics")))
                .startsWith("401")
                .isEqualTo(send(as("nobody", "wrong", "topics")));
    }

    @Test
    void aTokenStandsForItsOwner() throws Exception {
        Issued token = token("bob");

        until("200", () -> send(session(token)));
        assertThat(send(session(token))).contains("\"user\":\"bob\"");
    }

    @Test
    void aUserWithAnAclForAHostIsRefusedAlsoWithAToken() {
        allow("carol", "carol-", AclOperation.ALL, "127.0.0.1");
        setPassword("carol", "hers");
        Issued token = token("carol");

        until("403 {\"error\":\"an ACL for User:carol names a host", () -> send(as("carol", "hers", "topics")));
        until("403", () -> send(session(token)));
    }

    @Test
    void probesAndScrapersNeedNeitherTlsNorALogin() throws Exception {
        for (String address : List.of("http://%s/health/live", "http://%s/metrics", "https://%s/health/live")) {
            assertThat(send(HttpRequest.newBuilder(URI.create(address.formatted(broker.http())))))
                    .startsWith("200");
        }
    }

    @Test
    @Tag("chaos")
    void aChangedPasswordADeletedUserAndAnExpiredTokenEndTheirSessions() {
        setPassword("dave", "old");
        setPassword("erin", "hers");
        Issued token = token("frank");
        List<HttpRequest.Builder> sessions =
                List.of(as("dave", "old", "topics"), as("erin", "hers", "topics"), session(token));
        sessions.forEach(request -> until("200", () -> send(request)));

        setPassword("dave", "new");
        admin.users()
                .alter("erin", List.of(), Set.of(ScramMechanism.SCRAM_SHA_256))
                .join();
        admin.tokens().expire(token.hmac(), -1).join();

        sessions.forEach(request -> until("401", () -> send(request)));
    }

    @Test
    @Tag("chaos")
    void thePortPresentsARenewedCertificate() {
        X509Bundle renewed = AUTHORITY.issue(SUBJECT);
        Map<String, String> unused = TestAuthority.keyStore(renewed, "PKCS12", directory.resolve("keys"));

        await().atMost(Duration.ofMinutes(4)).untilAsserted(() -> {
            int port = Objects.requireNonNull(broker.http()).port();
            try (SSLSocket socket = (SSLSocket) trust.getSocketFactory().createSocket("localhost", port)) {
                assertThat(socket.getSession().getPeerCertificates()[0]).isEqualTo(renewed.getCertificate());
            }
        });
    }
}
