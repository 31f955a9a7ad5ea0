package io.moldau.protocol.security.sasl;

import static io.moldau.protocol.security.sasl.SaslFixture.authenticate;
import static io.moldau.protocol.security.sasl.SaslFixture.broker;
import static io.moldau.protocol.security.sasl.SaslFixture.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.security.auth.login.ConfigFile;
import io.moldau.config.BrokerOverrides;
import io.moldau.config.ClientConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.Settings;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.ServerMechanism;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.security.auth.login.Configuration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SaslSettingsTest {
    private static final String JAAS = "sasl.jaas.config";
    private static final String ADMIN = Jaas.PLAIN + " required username=admin password=hunter user_admin=hunter;";

    private final SaslFixture sasl = new SaslFixture();

    @TempDir
    Path directory;

    @Test
    void aBrokerAuthenticatesWithTheCredentialsOfItsListener() throws Exception {
        Settings broker = broker(
                "listener.name.x.sasl.enabled.mechanisms",
                "SCRAM-SHA-512,PLAIN",
                "sasl.mechanism.inter.broker.protocol",
                "PLAIN",
                "listener.name.x.plain." + JAAS,
                ADMIN);
        Map<String, ServerMechanism> servers = SaslMechanisms.ofListener(broker, "X", sasl, sasl.clock);

        assertThat(servers.keySet()).containsExactly("SCRAM-SHA-512", "PLAIN");
        assertThat(authenticate(
                        SaslMechanisms.ofBroker(broker, "X", sasl.clock), Objects.requireNonNull(servers.get("PLAIN"))))
                .isEqualTo(Identity.of(Principal.user("admin")));
        assertProblem(() -> SaslMechanisms.ofBroker(broker, "Y", sasl.clock), "must be in sasl.enabled.mechanisms");
    }

    @Test
    void theKeyPrecedesTheSectionOfTheListenerAndThatPrecedesKafkaServer() throws Exception {
        Supplier<Configuration> file = file("""
                KafkaServer { %s required useKeyTab=true; %s };
                x.KafkaServer { %s };
                KafkaClient { %s };
                Client { org.apache.zookeeper.server.auth.DigestLoginModule required; };
                """.formatted(Jaas.KERBEROS, named("all"), named("x"), named("client")));

        assertThat(Stream.of(
                        Jaas.ofListener(broker("listener.name.x.plain." + JAAS, named("key")), "X", "PLAIN", file),
                        Jaas.ofListener(broker("listener.name.x." + JAAS, named("ignored")), "X", "PLAIN", file),
                        Jaas.ofListener(broker(JAAS, named("ignored")), "Y", "PLAIN", file),
                        Jaas.ofClient(ClientConfig.settingsOf(Map.of()), file)))
                .map(jaas -> jaas.required("username", Jaas.PLAIN))
                .containsExactly("key", "x", "all", "client");
    }

    /** CVE-2023-25194, CVE-2025-27818, CVE-2025-27819. */
    @Test
    void onlyListedLoginModulesAreAccepted() throws Exception {
        for (String name : List.of("Jndi", "Ldap", "Unix")) {
            String module = "com.sun.security.auth.module." + name + "LoginModule required user.provider.url=hunter;";
            Supplier<Configuration> file = file("KafkaServer { " + ADMIN + module + " };");

            assertProblem(() -> sasl.client("GSSAPI", module), name + "LoginModule is not one of");
            assertProblem(() -> sasl.server("SCRAM-SHA-256", JAAS, module), "is not one of");
            assertProblem(() -> Jaas.ofListener(broker(), "X", "PLAIN", file).builtIn(), "is not one of");
        }
    }

    /** CVE-2025-27817, CVE-2025-27819. */
    @Test
    void noRequestCanSetJaasOrTheUrlsOfAProvider() {
        for (String key : List.of(JAAS, "sasl.oauthbearer.jwks.endpoint.url", "sasl.oauthbearer.token.endpoint.url")) {
            assertThat(BrokerOverrides.problemOf("listener.name.x.oauthbearer." + key, "file:/x", false))
                    .isPresent();
        }
    }

    /** CVE-2025-27817. */
    @Test
    void urlsAreRestrictedToTheAllowedOnes() {
        assertThat(ProviderUrl.parse("key", "https://b/keys", "https://a, https://b/keys"))
                .hasHost("b");
        assertProblem(() -> ProviderUrl.parse("key", "https://a.hunter", "https://a"), ProviderUrl.ALLOWED_URLS);
        assertProblem(() -> ProviderUrl.parse("key", "file:/hunter", ""), ProviderUrl.ALLOWED_URLS);
        for (String url : List.of("ldap://hunter", "jar:file:/hunter!/", "file://hunter/x", "hunter 2", "")) {
            assertProblem(() -> ProviderUrl.parse("key", url, null), "must be a URL");
        }
    }

    @Test
    void syntaxErrorsQuoteNoSecret() throws Exception {
        for (String rest : List.of(
                " hunter;",
                " required password=a hunter;",
                " required password=\"hunter;",
                " required password=a;hunter;")) {
            Supplier<Configuration> file = file("KafkaServer {\n" + Jaas.PLAIN + rest + "};");

            assertProblem(() -> sasl.client("PLAIN", Jaas.PLAIN + rest), "the form is");
            assertProblem(() -> Jaas.ofListener(broker(), "X", "PLAIN", file), "java.security.auth.login.config");
        }
    }

    @Test
    void onlyKafkasOwnHandlersAreAccepted() {
        String own = "org.apache.kafka.common.security.";
        String key = "sasl.server.callback.handler.class";

        assertThat(sasl.server("PLAIN", JAAS, ADMIN, key, own + "plain.internals.PlainServerCallbackHandler"))
                .isInstanceOf(PlainServer.class);
        assertProblem(() -> sasl.server("PLAIN", JAAS, ADMIN, key, "com.example.Ldap"), key + "=com.example.Ldap");
        assertProblem(() -> sasl.client("PLAIN", ADMIN, "sasl.login.class", "com.example.Login"), "no plug-ins");
        assertProblem(
                () -> sasl.server(
                        "OAUTHBEARER",
                        key,
                        own + "oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler"),
                "no plug-ins");
    }

    /** CVE-2026-110985, CVE-2026-33557. */
    @Test
    void oauthDoesNotStartWithoutKeysIssuerAndAudience() {
        assertProblem(
                () -> sasl.server(
                        "OAUTHBEARER",
                        "sasl.oauthbearer.expected.issuer",
                        " ",
                        "sasl.oauthbearer.expected.audience",
                        ","),
                "jwks.endpoint.url: must be set",
                "issuer: must be set",
                "audience: must be set");
    }

    @Test
    void whatIsMissingIsNamedAtOnce() {
        String kerberos = Jaas.KERBEROS + " required useKeyTab=true keyTab='/missing' principal='kafka/a@B'";

        assertProblem(
                () -> SaslMechanisms.ofListener(broker(), "X", sasl, sasl.clock), "listener.name.x.gssapi." + JAAS);
        assertProblem(() -> sasl.server("CRAM-MD5"), "CRAM-MD5", "must be one of");
        assertProblem(() -> sasl.server("GSSAPI", JAAS, kerberos + ";"), "readable keytab");
        assertProblem(() -> sasl.client("PLAIN", named("alice")), "option password");
        assertProblem(() -> sasl.client("GSSAPI", ADMIN), "sasl.mechanism=GSSAPI", Jaas.KERBEROS);
        assertProblem(() -> sasl.client("GSSAPI", kerberos + ";"), "service.name: must be set");
        assertProblem(
                () -> sasl.client("GSSAPI", kerberos + " serviceName=a;", "sasl.kerberos.service.name", "b"),
                "differs");
        assertProblem(() -> sasl.client("OAUTHBEARER", Jaas.OAUTH + " required;"), "token.endpoint.url: must be set");
        assertProblem(() -> sasl.client("OAUTHBEARER", Jaas.OAUTH + " required extension_auth=hunter;"), "extension");
    }

    private static String named(String user) {
        return Jaas.PLAIN + " required username=" + user + ";";
    }

    private Supplier<Configuration> file(String text) throws IOException {
        URI file = Files.writeString(directory.resolve("jaas.conf"), text).toUri();
        return () -> new ConfigFile(file);
    }

    private static void assertProblem(ThrowingCallable start, String... parts) {
        assertThatThrownBy(start)
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(parts)
                .hasMessageNotContaining("hunter")
                .hasNoCause();
    }
}
