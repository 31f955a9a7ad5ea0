package io.moldau.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.plugin.Plugin;
import io.moldau.protocol.security.ClientMechanism;
import io.moldau.protocol.security.ScramCredential;
import io.moldau.protocol.security.ScramMechanism;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import javax.security.auth.Subject;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.internals.SecurityManagerCompatibility;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.authenticator.LoginManager;
import org.apache.kafka.common.security.authenticator.SaslClientAuthenticator;
import org.jspecify.annotations.Nullable;

/** A broker's end of its connections to other brokers, by the {@link SaslClient} that Kafka would use. Any thread. */
final class KafkaSaslClient implements ClientMechanism {

    /** What the exchanges take their credentials from. */
    record Source(
            String mechanism,
            Map<String, @Nullable Object> values,
            AuthenticateCallbackHandler handler,
            LoginManager login,
            JaasContext jaas) {}

    private final Source source;
    private final Plugin<?> plugin;

    KafkaSaslClient(Source source, Plugin<?> plugin) {
        this.source = source;
        this.plugin = plugin;
    }

    @Override
    public String name() {
        return source.mechanism();
    }

    /** The login's own user, as Kafka's handler finds it in the subject, and the JAAS options {@code user_NAME}. */
    @Override
    public Map<String, ScramCredential> configuredUsers() {
        Map<String, ScramCredential> users = new TreeMap<>();
        ScramMechanism.named(name())
                .ifPresent(scram -> passwords().forEach((user, password) -> {
                    byte[] salt = UUID.randomUUID().toString().getBytes(UTF_8);
                    int iterations = ScramMechanism.MIN_ITERATIONS;
                    users.put(
                            user, scram.credential(scram.saltedPassword(password, salt, iterations), salt, iterations));
                }));
        return users;
    }

    private Map<String, String> passwords() {
        Map<String, String> passwords = new TreeMap<>();
        source.jaas()
                .configurationEntries()
                .forEach(entry -> entry.getOptions().forEach((option, value) -> {
                    if (option.startsWith("user_")) {
                        passwords.putIfAbsent(option.substring("user_".length()), value.toString());
                    }
                }));
        Subject subject = source.login().subject();
        subject.getPublicCredentials(String.class).stream()
                .findFirst()
                .ifPresent(user -> subject.getPrivateCredentials(String.class).stream()
                        .findFirst()
                        .ifPresent(password -> passwords.put(user, password)));
        passwords.values().removeIf(String::isEmpty);
        return passwords;
    }

    @Override
    public Exchange begin(String host) {
        return new Exchange() {
            private @Nullable SaslClient started;

            /** Whatever fails, a later attempt may find a renewed token. */
            @Override
            public byte @Nullable [] evaluate(byte[] challenge) throws IOException {
                try {
                    return plugin.measure(() -> SecurityManagerCompatibility.get()
                            .callAs(source.login().subject(), () -> next(challenge)));
                } catch (Throwable e) {
                    Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
                    throw new IOException(plugin + " has not authenticated this broker: " + cause);
                }
            }

            private byte @Nullable [] next(byte[] challenge) throws SaslException {
                if (started == null) {
                    started = newClient(host);
                    if (!started.hasInitialResponse()) {
                        return new byte[0];
                    }
                } else if (started.isComplete()) {
                    return null;
                }
                byte[] response = started.evaluateChallenge(challenge);
                return response != null || started.isComplete() ? response : new byte[0];
            }
        };
    }

    private SaslClient newClient(String host) throws SaslException {
        LoginManager login = source.login();
        String user =
                name().equals(SaslPlugins.GSSAPI) ? SaslClientAuthenticator.firstPrincipal(login.subject()) : null;
        SaslClient client = Sasl.createSaslClient(
                new String[] {name()}, user, login.serviceName(), host, source.values(), source.handler());
        if (client == null) {
            throw new SaslException("no login module in its JAAS provides " + name());
        }
        return client;
    }
}
