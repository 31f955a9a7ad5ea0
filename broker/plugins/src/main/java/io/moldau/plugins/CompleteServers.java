package io.moldau.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.plugin.PrincipalPort;
import io.moldau.protocol.security.AccessToken;
import io.moldau.protocol.security.Identity;
import java.util.List;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.authenticator.SaslInternalConfigs;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerClientInitialResponse;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslServer;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.jspecify.annotations.Nullable;

/**
 * The {@link SaslServer} that a principal builder sees. Builders test for Kafka's classes of PLAIN and OAUTHBEARER, so
 * after a built-in mechanism one of those is led to the same result.
 */
final class CompleteServers {

    private CompleteServers() {}

    static SaslServer of(PrincipalPort.Sasl sasl) {
        Object evidence = sasl.exchange().evidence();
        Identity identity = sasl.identity();
        String name = identity.principal().name();
        try {
            if (evidence instanceof SaslServer server) {
                return server;
            } else if (evidence instanceof AccessToken token) {
                var verified = new BasicOAuthBearerToken(
                        token.value(), token.scopes(), identity.expiresMs(), name, token.issuedMs());
                SaslServer server = new OAuthBearerSaslServer(new Accepting(verified));
                server.evaluateResponse(new OAuthBearerClientInitialResponse(token.value(), null).toBytes());
                return server;
            } else if (sasl.mechanism().equals(PlainSaslServer.PLAIN_MECHANISM)) {
                SaslServer server = new PlainSaslServer(new Accepting(null));
                server.evaluateResponse(("\0" + name + "\0checked").getBytes(UTF_8));
                return server;
            }
            return new Scram(sasl.mechanism(), identity);
        } catch (SaslException e) {
            throw new IllegalStateException("Kafka's class of " + sasl.mechanism() + " refuses the client", e);
        }
    }

    /** Confirms what the built-in mechanism has checked. No client's message reaches it. */
    private record Accepting(@Nullable OAuthBearerToken token) implements AuthenticateCallbackHandler {
        @Override
        public void handle(Callback[] callbacks) {
            for (Callback callback : callbacks) {
                if (callback instanceof PlainAuthenticateCallback plain) {
                    plain.authenticated(true);
                } else if (callback instanceof OAuthBearerValidatorCallback validation) {
                    validation.token(token);
                }
            }
        }

        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {}

        @Override
        public void close() {}
    }

    private record Scram(String mechanism, Identity identity) implements SaslServer {
        @Override
        public String getMechanismName() {
            return mechanism;
        }

        @Override
        public boolean isComplete() {
            return true;
        }

        @Override
        public String getAuthorizationID() {
            return identity.principal().name();
        }

        @Override
        public @Nullable Object getNegotiatedProperty(String name) {
            if (!identity.isToken()) {
                return null;
            }
            return switch (name) {
                case ScramLoginModule.TOKEN_AUTH_CONFIG -> "true";
                case SaslInternalConfigs.CREDENTIAL_LIFETIME_MS_SASL_NEGOTIATED_PROPERTY_KEY -> identity.expiresMs();
                default -> null;
            };
        }

        @Override
        public byte[] evaluateResponse(byte[] response) {
            throw new IllegalStateException("the exchange is complete");
        }

        @Override
        public byte[] unwrap(byte[] incoming, int offset, int length) {
            throw new IllegalStateException("SCRAM has no security layer");
        }

        @Override
        public byte[] wrap(byte[] outgoing, int offset, int length) {
            throw new IllegalStateException("SCRAM has no security layer");
        }

        @Override
        public void dispose() {}
    }
}
