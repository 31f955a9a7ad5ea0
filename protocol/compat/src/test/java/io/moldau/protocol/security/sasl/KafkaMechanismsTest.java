package io.moldau.protocol.security.sasl;

import static io.moldau.protocol.security.sasl.SaslFixture.assertRefused;
import static io.moldau.protocol.security.sasl.SaslFixture.authenticate;
import static io.moldau.protocol.security.sasl.SaslFixture.login;
import static io.moldau.protocol.security.sasl.SaslFixture.text;
import static org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.protocol.security.ClientMechanism;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.ScramCredential;
import io.moldau.protocol.security.ScramCredentials;
import io.moldau.protocol.security.ScramMechanism;
import io.moldau.protocol.security.ServerMechanism;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.SaslExtensions;
import org.apache.kafka.common.security.auth.SaslExtensionsCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerExtensionsValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslClient;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslServer;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.ScramExtensionsCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCredentialCallback;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each of our ends authenticates with the other end from kafka-clients. */
class KafkaMechanismsTest {
    private static final String USER = "a=2C,b c";
    private static final String PASSWORD = "pä,ß=密";

    private final SaslFixture sasl = new SaslFixture();

    private interface Handler extends AuthenticateCallbackHandler {
        void answer(Callback callback);

        @Override
        default void handle(Callback[] callbacks) {
            Stream.of(callbacks).forEach(this::answer);
        }

        @Override
        default void configure(Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> modules) {}

        @Override
        default void close() {}
    }

    @Test
    void plain() throws Exception {
        SaslClient client =
                Sasl.createSaslClient(new String[] {"PLAIN"}, USER, "kafka", "host", null, credentials(false));
        String users = "%s required 'user_%s'='%s';".formatted(Jaas.PLAIN, USER, PASSWORD);
        Handler checker = callback -> {
            if (callback instanceof PlainAuthenticateCallback check) {
                check.authenticated(PASSWORD.equals(new String(check.password())));
            }
        };

        assertThat(userOf(client, sasl.server("PLAIN", "sasl.jaas.config", users)))
                .isEqualTo(USER);
        assertThat(userOf(sasl.client("PLAIN", login(Jaas.PLAIN, USER, PASSWORD)), new PlainSaslServer(checker)))
                .isEqualTo(USER);
    }

    @ParameterizedTest
    @CsvSource({"SCRAM_SHA_256, false", "SCRAM_SHA_256, true", "SCRAM_SHA_512, false", "SCRAM_SHA_512, true"})
    void scram(ScramMechanism mechanism, boolean isToken) throws Exception {
        String name = mechanism.mechanismName();
        var stored = new ScramFormatter(forMechanismName(name)).generateCredential(PASSWORD, 4096);
        sasl.users.put(USER, new ScramCredential(stored.salt(), stored.storedKey(), stored.serverKey(), 4096));
        sasl.tokens.put(USER, new ScramCredentials.Token(Principal.user("owner"), PASSWORD, Identity.NEVER));
        Handler store = callback -> {
            if (callback instanceof ScramCredentialCallback lookup) {
                lookup.scramCredential(stored);
            }
            if (callback instanceof DelegationTokenCredentialCallback lookup) {
                lookup.tokenOwner("owner");
            }
        };
        String jaas = login(Jaas.SCRAM, USER, PASSWORD).replace(";", " tokenauth=" + isToken + ";");

        assertThat(List.of(
                        userOf(new ScramSaslClient(forMechanismName(name), credentials(isToken)), sasl.server(name)),
                        userOf(sasl.client(name, jaas), new ScramSaslServer(forMechanismName(name), Map.of(), store))))
                .containsOnly(isToken ? "owner" : USER);
    }

    @Test
    void kafkasOAuthClient(@TempDir Path directory) throws Exception {
        TestIssuer issuer = new TestIssuer("one");
        ServerMechanism server = TestIssuer.server(
                sasl,
                Files.writeString(directory.resolve("keys"), issuer.keySet()).toUri());

        assertThat(userOf(new OAuthBearerSaslClient(bearer(issuer.token(TestIssuer.claims(sasl.clock)))), server))
                .isEqualTo("alice");
        assertRefused(() -> userOf(new OAuthBearerSaslClient(bearer("forged")), server))
                .hasMessageContaining("invalid_token");
    }

    @Test
    void kafkasOAuthServer(@TempDir Path directory) throws Exception {
        String token = "eyJ9.e30.AA";
        ClientMechanism client = sasl.client(
                "OAUTHBEARER",
                Jaas.OAUTH + " required extension_cluster='a b';",
                "sasl.oauthbearer.token.endpoint.url",
                Files.writeString(directory.resolve("token"), token).toUri().toString());
        SaslServer server = new OAuthBearerSaslServer(bearer(token));

        assertThat(userOf(client, server)).isEqualTo("alice");
        assertThat(server.getNegotiatedProperty("cluster")).isEqualTo("a b");
        assertThatThrownBy(() -> userOf(client, new OAuthBearerSaslServer(bearer("other"))))
                .hasMessage("{\"status\":\"invalid_token\"}");
    }

    private static Handler credentials(boolean isToken) {
        return callback -> {
            if (callback instanceof NameCallback name) {
                name.setName(USER);
            } else if (callback instanceof PasswordCallback password) {
                password.setPassword(PASSWORD.toCharArray());
            } else if (callback instanceof ScramExtensionsCallback scram && isToken) {
                scram.extensions(Map.of("tokenauth", "true"));
            }
        };
    }

    /** Presents this token as a client, and accepts only this token as a server. */
    private static Handler bearer(String text) {
        BasicOAuthBearerToken token = new BasicOAuthBearerToken(text, Set.of(), Long.MAX_VALUE, "alice", 0L);
        return callback -> {
            if (callback instanceof OAuthBearerTokenCallback request) {
                request.token(token);
            } else if (callback instanceof SaslExtensionsCallback request) {
                request.extensions(new SaslExtensions(Map.of("cluster", "a b")));
            } else if (callback instanceof OAuthBearerExtensionsValidatorCallback check) {
                check.valid("cluster");
            } else if (callback instanceof OAuthBearerValidatorCallback check) {
                if (check.tokenValue().equals(text)) {
                    check.token(token);
                } else {
                    check.error("invalid_token", null, null);
                }
            }
        };
    }

    private static String userOf(SaslClient kafka, ServerMechanism ours) throws Exception {
        Identity identity =
                authenticate(challenge -> kafka.isComplete() ? null : kafka.evaluateChallenge(challenge), ours.begin());
        assertThat(kafka.isComplete()).isTrue();
        return identity.principal().name();
    }

    private static String userOf(ClientMechanism ours, SaslServer kafka) throws Exception {
        ClientMechanism.Exchange exchange = ours.begin("host");
        byte[] message = exchange.evaluate(new byte[0]);
        while (message != null) {
            message = exchange.evaluate(kafka.evaluateResponse(message));
        }
        return kafka.getAuthorizationID();
    }
}
