package io.moldau.plugins;

import io.moldau.config.AuthenticationClasses;
import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.ServerMechanism;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.internals.SecurityManagerCompatibility;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.common.security.authenticator.SaslClientAuthenticator;
import org.apache.kafka.common.security.authenticator.SaslInternalConfigs;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.jspecify.annotations.Nullable;

/** The broker's end of a mechanism, by the {@link SaslServer} that Kafka would use, with a plug-in's handler. Any thread. */
final class KafkaSaslServer implements ServerMechanism {

    private final String mechanism;
    private final Map<String, @Nullable Object> values;
    private final AuthenticateCallbackHandler handler;
    private final Subject subject;
    private final String service;
    private final @Nullable String host;

    /** Null unless the names are of Kerberos and no principal builder maps them. */
    private final @Nullable KerberosShortNamer shortNames;

    /** @throws SaslException if nothing serves the mechanism, which shows now instead of at the first client */
    KafkaSaslServer(
            String mechanism,
            Map<String, @Nullable Object> values,
            AuthenticateCallbackHandler handler,
            Subject subject)
            throws SaslException {
        this.mechanism = mechanism;
        this.values = values;
        this.handler = handler;
        this.subject = subject;
        KerberosName own = mechanism.equals(SaslPlugins.GSSAPI)
                ? KerberosName.parse(SaslClientAuthenticator.firstPrincipal(subject))
                : null;
        this.service = own == null ? "kafka" : own.serviceName();
        this.host = own == null ? null : own.hostName();
        this.shortNames =
                own != null && DefaultKafkaPrincipalBuilder.class.equals(values.get(AuthenticationClasses.BUILDER))
                        ? shortNamer(values)
                        : null;
        newServer().dispose();
    }

    private static KerberosShortNamer shortNamer(Map<String, @Nullable Object> values) {
        String realm;
        try {
            realm = new KerberosPrincipal("any").getRealm();
        } catch (IllegalArgumentException e) {
            realm = "";
        }
        List<?> rules = (List<?>) Objects.requireNonNull(values.get("sasl.kerberos.principal.to.local.rules"));
        return KerberosShortNamer.fromUnparsedRules(
                realm, rules.stream().map(String::valueOf).toList());
    }

    private SaslServer newServer() throws SaslException {
        SaslServer server;
        try {
            server = SecurityManagerCompatibility.get()
                    .callAs(subject, () -> Sasl.createSaslServer(mechanism, service, host, values, handler));
        } catch (CompletionException e) {
            throw new SaslException("cannot create a server of " + mechanism, e.getCause());
        }
        if (server == null) {
            throw new SaslException("no login module in its JAAS provides " + mechanism);
        }
        return server;
    }

    @Override
    public Exchange begin() {
        return new KafkaExchange();
    }

    private final class KafkaExchange implements Exchange {
        private @Nullable SaslServer started;

        @Override
        public @Nullable Object evidence() {
            return started;
        }

        @Override
        public Step evaluate(byte[] response) throws AuthenticationException {
            try {
                SaslServer server = started == null ? newServer() : started;
                started = server;
                byte[] challenge = Objects.requireNonNullElse(server.evaluateResponse(response), new byte[0]);
                return new Step(challenge, server.isComplete() ? identityOf(server) : null);
            } catch (SaslAuthenticationException e) {
                // Its message is meant for the client. Kafka's PLAIN wraps whatever the handler throws in one.
                if (e.getCause() != null
                        && !(e.getCause() instanceof SaslAuthenticationException)
                        && mechanism.equals("PLAIN")) {
                    throw new IllegalStateException(e.getCause());
                }
                throw new AuthenticationException(String.valueOf(e.getMessage()), asText(e.getCause()));
            } catch (IOException e) {
                if (e.getCause() != null && !mechanism.equals(SaslPlugins.GSSAPI)) {
                    throw new IllegalStateException(e);
                }
                throw new AuthenticationException(
                        "Authentication failed: invalid credentials for " + mechanism, asText(e));
            }
        }
    }

    private Identity identityOf(SaslServer server) throws IOException {
        String id = Objects.requireNonNull(server.getAuthorizationID(), "the client has no name");
        Object expiry =
                server.getNegotiatedProperty(SaslInternalConfigs.CREDENTIAL_LIFETIME_MS_SASL_NEGOTIATED_PROPERTY_KEY);
        boolean isToken = mechanism.startsWith("SCRAM-")
                && Boolean.parseBoolean((String) server.getNegotiatedProperty(ScramLoginModule.TOKEN_AUTH_CONFIG));
        return new Identity(
                Principal.user(shortNames == null ? id : shortNames.shortName(KerberosName.parse(id))),
                isToken,
                expiry instanceof Long expiresMs ? expiresMs : Identity.NEVER);
    }

    /** A loop logs the cause, and may not call a plug-in's exception. */
    private static @Nullable Throwable asText(@Nullable Throwable cause) {
        if (cause == null) {
            return null;
        }
        return new AuthenticationException(cause + (cause.getCause() == null ? "" : ", from " + cause.getCause()));
    }
}
