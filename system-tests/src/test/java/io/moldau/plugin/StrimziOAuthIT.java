package io.moldau.plugin;

import static io.moldau.plugin.Logins.ADMITTED;
import static io.moldau.plugin.Logins.attempt;
import static io.moldau.process.AccessRules.eventually;
import static io.moldau.process.SecuredListeners.login;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.ClassPaths;
import io.moldau.process.SecuredListeners;
import io.moldau.process.SecuredListeners.Listener;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Strimzi's OAuth, from its unchanged jars. */
@Tag("chaos")
class StrimziOAuthIT {
    private static final String STRIMZI = "io.strimzi.kafka.oauth.";
    private static final String PLAIN_MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule required ";

    private final SecuredListeners listeners = new SecuredListeners();

    private BrokerProcess configure(BrokerProcess broker, Issuer issuer) {
        listeners.configure(broker);
        String options = ("oauth.jwks.endpoint.uri=\"%s\" oauth.valid.issuer.uri=\"%s\" oauth.token.endpoint.uri=\"%s\""
                        + " oauth.client.id=broker oauth.client.secret=broker-secret;")
                .formatted(issuer.url("keys"), Issuer.NAME, issuer.url("token"));
        Map.of(
                        "oauthbearer.sasl.jaas.config",
                        Logins.OAUTH_MODULE + options,
                        "oauthbearer.sasl.server.callback.handler.class",
                        STRIMZI + "server.JaasServerOauthValidatorCallbackHandler",
                        "oauthbearer.sasl.login.callback.handler.class",
                        STRIMZI + "client.JaasClientOauthLoginCallbackHandler",
                        "plain.sasl.jaas.config",
                        PLAIN_MODULE + options,
                        "plain.sasl.server.callback.handler.class",
                        STRIMZI + "server.plain.JaasServerOauthOverPlainValidatorCallbackHandler")
                .forEach((key, value) -> SecuredListeners.withSasl(broker, key, value));
        return broker.withPlugins(ClassPaths.plugin("strimzi"))
                .with("principal.builder.class", STRIMZI + "server.OAuthKafkaPrincipalBuilder")
                .with("sasl.enabled.mechanisms", "OAUTHBEARER,PLAIN")
                .with("sasl.mechanism.inter.broker.protocol", "OAUTHBEARER");
    }

    private static Map<String, String> bearer(String token) {
        return Logins.oauth("user=any token=\"" + token + "\"");
    }

    private Map<String, Object> client(BrokerProcess broker, Map<String, String> credentials) {
        return listeners.client(broker, Listener.SASL_PLAINTEXT, credentials);
    }

    @ParameterizedTest
    @EnumSource(names = {"KAFKA", "MOLDAU"})
    void admitsTheTokensAndClientsOfItsIssuerAlone(BrokerKind kind) throws Exception {
        try (Issuer issuer = new Issuer();
                Issuer foreign = new Issuer();
                BrokerProcess broker = new BrokerProcess(kind, BrokerFixture.freshDirectory("StrimziOAuthIT"))) {
            configure(broker, issuer).start();

            assertThat(attempt(client(broker, bearer(issuer.token("admin"))))).isEqualTo(ADMITTED);
            assertThat(attempt(client(broker, bearer(issuer.token("guest"))))).isEqualTo("without rights");
            assertThat(attempt(client(broker, bearer(issuer.token("admin", -600_000)))))
                    .startsWith("refused: Token expired");
            assertThat(attempt(client(broker, bearer(foreign.token("admin")))))
                    .startsWith("refused: Signature check failed");
            assertThat(attempt(client(broker, login("PLAIN", "admin")))).isEqualTo(ADMITTED);
            assertThat(attempt(client(broker, login("PLAIN", "admin", "$accessToken:" + issuer.token("admin")))))
                    .isEqualTo(ADMITTED);
            assertThat(attempt(client(broker, login("PLAIN", "admin", "$accessToken:" + issuer.token("guest")))))
                    .startsWith("refused");
            assertThat(attempt(client(broker, login("PLAIN", "admin", "wrong"))))
                    .startsWith("refused");
        }
    }

    @Test
    void brokersAuthenticateToEachOtherAndKeycloaksGrantsDecide() throws Exception {
        try (Issuer issuer = new Issuer();
                TwoBrokers both = new TwoBrokers(
                        "StrimziOAuthIT",
                        listeners,
                        broker -> configure(broker, issuer)
                                .withPlugins(ClassPaths.plugin("strimzi"), ClassPaths.plugin("keycloak"))
                                .with("authorizer.class.name", STRIMZI + "server.authorizer.KeycloakAuthorizer")
                                .with("strimzi.authorization.client.id", "kafka")
                                .with("strimzi.authorization.grants.refresh.period.seconds", "1")
                                .with("strimzi.authorization.token.endpoint.uri", issuer.url("token")))) {
            both.replicate("replicated", bearer(issuer.token("admin")));

            for (String user : List.of("bearer", "plain")) {
                issuer.grant(user, "[{\"rsname\":\"Topic:" + user + "-*\",\"scopes\":[\"Create\",\"Describe\"]}]");
                var credentials = user.equals("plain") ? login("PLAIN", user) : bearer(issuer.token(user));
                try (Admin admin = Logins.admin(client(both.first(), credentials))) {
                    create(admin, user + "-own");
                    assertDenied(admin, "other");

                    issuer.grant(user, "[]");
                    eventually(() -> assertDenied(admin, user + "-own"));
                }
            }
        }
    }

    private static void create(Admin admin, String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    }

    private static void assertDenied(Admin admin, String topic) {
        assertThatThrownBy(() -> create(admin, topic)).hasCauseInstanceOf(TopicAuthorizationException.class);
    }
}
