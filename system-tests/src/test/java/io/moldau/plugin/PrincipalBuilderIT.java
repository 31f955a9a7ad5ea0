package io.moldau.plugin;

import static io.moldau.plugin.Logins.ADMITTED;
import static io.moldau.plugin.Logins.attempt;
import static io.moldau.process.AccessRules.eventually;
import static io.moldau.process.SecuredListeners.login;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.plugins.RecordingPrincipals;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.SecuredListeners;
import io.moldau.process.SecuredListeners.Listener;
import io.moldau.protocol.security.TestAuthority;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnsupportedByAuthenticationException;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A principal builder sees the same on both brokers, with every protocol and each built-in mechanism. */
@Tag("chaos")
class PrincipalBuilderIT {
    private final SecuredListeners listeners = new SecuredListeners("unnamed", "guest");

    @Test
    void seesWhatItSeesInKafka() throws Exception {
        try (Issuer issuer = new Issuer()) {
            Set<String> kafka = calls(BrokerKind.KAFKA, issuer);

            assertThat(calls(BrokerKind.MOLDAU, issuer)).containsExactlyElementsOf(kafka);
            assertThat(kafka)
                    .contains("close", "configure my- required [DEFAULT]")
                    .anyMatch(call -> call.endsWith("SASL_SSL 127.0.0.1 admin Kafka's PLAIN certified"))
                    .anyMatch(call -> call.contains("Kafka's OAUTHBEARER admin [read write]"))
                    .anyMatch(call -> call.contains("my-admin SCRAM-SHA-256 true"));
        }
    }

    @Test
    void aRunningBrokerTakesOneForAListenerThatBrokersDoNotUse() throws Exception {
        try (BrokerProcess broker = listeners
                        .configure(new BrokerProcess(
                                BrokerKind.MOLDAU, BrokerFixture.freshDirectory("PrincipalBuilderIT")))
                        .withPlugins(OwnPlugins.jar())
                        .with("broker.id", "1")
                        .with("principals.prefix", "my-")
                        .with("super.users", "User:admin;User:broker;User:my-ANONYMOUS")
                        .start();
                Admin admin = listeners.admin(broker)) {
            Map<String, Object> client = listeners.client(broker, Listener.PLAINTEXT, Map.of());
            String builder = RecordingPrincipals.class.getName();
            assertThat(attempt(client)).isEqualTo("without rights");
            assertThatThrownBy(() -> set(admin, Listener.PLAINTEXT, "x.Missing"))
                    .hasMessageContaining("x.Missing");
            assertThatThrownBy(() -> set(admin, Listener.SASL_SSL, builder))
                    .hasMessageContaining("brokers use listener");

            set(admin, Listener.PLAINTEXT, builder);

            eventually(() -> assertThat(attempt(client)).isEqualTo(ADMITTED));
        }
    }

    private static void set(Admin admin, Listener listener, String builder) throws Exception {
        var change = new AlterConfigOp(
                new ConfigEntry(listener.key("principal.builder.class"), builder), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, "1"), List.of(change)))
                .all()
                .get();
    }

    private Set<String> calls(BrokerKind kind, Issuer issuer) throws Exception {
        try (BrokerProcess broker = new BrokerProcess(kind, BrokerFixture.freshDirectory("PrincipalBuilderIT"))) {
            SecuredListeners.withSasl(broker, "oauthbearer.sasl.jaas.config", Logins.OAUTH_MODULE + ";");
            SecuredListeners.withSasl(
                    broker,
                    "oauthbearer.sasl.server.callback.handler.class",
                    "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler");
            listeners
                    .configure(broker)
                    .withPlugins(OwnPlugins.jar())
                    .with("principal.builder.class", RecordingPrincipals.class.getName())
                    .with("principals.prefix", "my-")
                    .with(
                            "super.users",
                            "User:my-admin;User:my-broker;User:my-ANONYMOUS;User:my-uncertified;User:my-certified;"
                                    + "User:my-my-admin")
                    .with(Listener.SASL_SSL.key("ssl.client.auth"), "requested")
                    .with("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,OAUTHBEARER")
                    .with("sasl.oauthbearer.jwks.endpoint.url", issuer.url("keys"))
                    .with("sasl.oauthbearer.expected.issuer", Issuer.NAME)
                    .with("sasl.oauthbearer.expected.audience", Issuer.AUDIENCE)
                    .withJvmOptions(
                            "-Xmx256m", "-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=" + issuer.url("keys"))
                    .start();
            withoutSasl(broker);
            withSasl(broker, issuer);
            withDelegationToken(broker);
            if (kind == BrokerKind.MOLDAU) {
                // Kafka closes the connection at its first request, so that the client tries for ever.
                assertThat(attempt(listeners.client(broker, Listener.SASL_SSL, login("PLAIN", "unnamed"))))
                        .isEqualTo("refused: Authentication failed: the credentials could not be verified");
                assertThat(broker.output()).contains("hunter2");
            }
            broker.stop();
            // How often brokers connect to themselves differs.
            Set<String> calls = new TreeSet<>(OwnPlugins.calls(broker, "principals"));
            calls.removeIf(call -> call.contains(" unnamed ") || call.contains(" broker "));
            return calls;
        }
    }

    private Map<String, String> certificate() {
        return TestAuthority.key(listeners.authority().issue("CN=certified,O=Moldau"));
    }

    private void withoutSasl(BrokerProcess broker) throws Exception {
        assertThat(attempt(listeners.client(broker, Listener.PLAINTEXT, Map.of())))
                .isEqualTo(ADMITTED);
        assertThat(attempt(listeners.client(broker, Listener.SSL, Map.of()))).isEqualTo(ADMITTED);
        // Where there is a native engine, it serves the first of these.
        for (String protocol : List.of("TLSv1.3", "TLSv1.2")) {
            Map<String, Object> client = listeners.client(broker, Listener.MTLS, certificate());
            client.putAll(Map.of("ssl.protocol", protocol, "ssl.enabled.protocols", protocol));
            assertThat(attempt(client)).isEqualTo(ADMITTED);
        }
    }

    private void withSasl(BrokerProcess broker, Issuer issuer) throws Exception {
        Map<String, String> both = new HashMap<>(login("PLAIN", "admin"));
        both.putAll(certificate());
        Map<String, String> oauth = Logins.oauth("user=admin token=\"" + issuer.token("admin") + "\"");
        assertThat(attempt(listeners.client(broker, Listener.SASL_SSL, both))).isEqualTo(ADMITTED);
        assertThat(attempt(listeners.client(broker, Listener.SASL_SSL, oauth))).isEqualTo(ADMITTED);
        assertThat(attempt(listeners.client(broker, Listener.SASL_PLAINTEXT, login("PLAIN", "guest"))))
                .isEqualTo("without rights");
    }

    private void withDelegationToken(BrokerProcess broker) throws Exception {
        DelegationToken token;
        try (Admin admin = listeners.admin(broker)) {
            var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("admin", scram, "admin-secret")))
                    .all()
                    .get();
            token = admin.createDelegationToken().delegationToken().get();
        }
        assertThat(token.tokenInfo().ownerAsString()).isEqualTo("User:my-admin");
        Map<String, Object> user = listeners.client(broker, Listener.SASL_PLAINTEXT, login("SCRAM-SHA-256", "admin"));
        Map<String, Object> holder = listeners.client(
                broker,
                Listener.SASL_PLAINTEXT,
                SecuredListeners.tokenLogin(token.tokenInfo().tokenId(), token.hmac()));
        eventually(() -> assertThat(List.of(attempt(user), attempt(holder))).containsOnly(ADMITTED));
        try (Admin admin = Logins.admin(holder)) {
            assertThatThrownBy(admin.createDelegationToken().delegationToken()::get)
                    .hasCauseInstanceOf(UnsupportedByAuthenticationException.class);
        }
    }
}
