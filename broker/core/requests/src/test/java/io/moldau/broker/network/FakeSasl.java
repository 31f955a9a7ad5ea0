package io.moldau.broker.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.config.SecurityProtocol;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.ClientMechanism;
import io.moldau.protocol.security.ClientSecurity;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.ScramCredential;
import io.moldau.protocol.security.ScramCredentials;
import io.moldau.protocol.security.ScramMechanism;
import io.moldau.protocol.security.ServerMechanism;
import io.moldau.protocol.security.SslPrincipalRules;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Both ends of a SASL mechanism whose only message is the name of a user. */
public final class FakeSasl {
    /** The name of the mechanism. */
    public static final String NAME = "FAKE";

    /** The settings of a broker with one such listener. */
    public static final Map<String, String> SETTINGS =
            Map.of("listeners", "SASL_PLAINTEXT://localhost:0", "security.inter.broker.protocol", "SASL_PLAINTEXT");

    /** Of a broker without SCRAM users. */
    public static final ScramCredentials NO_CREDENTIALS = new ScramCredentials() {
        @Override
        public @Nullable ScramCredential ofUser(ScramMechanism mechanism, String user) {
            return null;
        }

        @Override
        public @Nullable Token ofToken(String id) {
            return null;
        }
    };

    static final ListenerSecurity.Limits LIMITS = new ListenerSecurity.Limits(100_000, 10_000, 100);

    private FakeSasl() {}

    /** A listener that knows these users. */
    public static ListenerSecurity listener(Map<String, Identity> users, long maxSessionMs, Background threads) {
        ServerMechanism server = () -> message -> {
            Identity identity = users.get(new String(message, UTF_8));
            if (identity == null) {
                throw new AuthenticationException("no such user");
            }
            return new ServerMechanism.Step(new byte[0], identity);
        };
        return new ListenerSecurity(
                SecurityProtocol.SASL_PLAINTEXT,
                null,
                new SslPrincipalRules(""),
                Map.of(NAME, new ListenerSecurity.Mechanism(server, threads, maxSessionMs)),
                LIMITS);
    }

    /** A client that authenticates as this user. */
    public static ClientSecurity client(String user, Background threads) {
        ClientMechanism mechanism = new ClientMechanism() {
            @Override
            public String name() {
                return NAME;
            }

            @Override
            public Exchange begin(String host) {
                Queue<byte[]> messages = new ArrayDeque<>(List.of(user.getBytes(UTF_8)));
                return challenge -> messages.poll();
            }
        };
        return new ClientSecurity(null, new ClientSecurity.Sasl(mechanism, threads));
    }
}
