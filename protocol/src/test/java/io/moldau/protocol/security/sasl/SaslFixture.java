package io.moldau.protocol.security.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.config.BrokerConfig;
import io.moldau.config.ClientConfig;
import io.moldau.config.Settings;
import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.ClientMechanism;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.ScramCredential;
import io.moldau.protocol.security.ScramCredentials;
import io.moldau.protocol.security.ScramMechanism;
import io.moldau.protocol.security.ServerMechanism;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.Timeline;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.assertj.core.api.AbstractThrowableAssert;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;

/** Builds mechanisms from properties, and connects two ends without a network. */
public final class SaslFixture implements ScramCredentials {
    public final SimClock clock = new Timeline().clock();
    final Map<String, ScramCredential> users = new HashMap<>();
    final Map<String, Token> tokens = new HashMap<>();

    /** Receives the bytes of a peer. */
    public interface Receiver {
        void receive(byte[] message) throws Exception;
    }

    @Override
    public @Nullable ScramCredential ofUser(ScramMechanism mechanism, String user) {
        return users.get(user);
    }

    @Override
    public @Nullable Token ofToken(String tokenId) {
        return tokens.get(tokenId);
    }

    /** The broker's end, with pairs of key and value that apply to this mechanism of one listener. */
    public ServerMechanism server(String mechanism, String... pairs) {
        Map<String, String> properties =
                properties("listener.name.x." + mechanism.toLowerCase(Locale.ROOT) + ".", pairs);
        properties.put("sasl.enabled.mechanisms", mechanism);
        return Objects.requireNonNull(
                SaslMechanisms.ofListener(BrokerConfig.of(properties).settings(), "X", this, clock)
                        .get(mechanism));
    }

    public ClientMechanism client(String mechanism, String jaas, String... pairs) {
        Map<String, String> properties = properties("", pairs);
        properties.putAll(Map.of("sasl.mechanism", mechanism, "sasl.jaas.config", jaas));
        return SaslMechanisms.ofClient(ClientConfig.settingsOf(properties), clock);
    }

    static Settings broker(String... pairs) {
        return BrokerConfig.of(properties("", pairs)).settings();
    }

    private static Map<String, String> properties(String prefix, String... pairs) {
        Map<String, String> properties = new HashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            properties.put(prefix + pairs[i], pairs[i + 1]);
        }
        return properties;
    }

    static String login(String module, String user, String password) {
        return "%s required username='%s' password='%s';".formatted(module, user, password);
    }

    public static Identity authenticate(ClientMechanism client, ServerMechanism server)
            throws AuthenticationException, IOException {
        return authenticate(client.begin("localhost"), server.begin());
    }

    /** Passes messages on until the broker admits the client, which must then be complete as well. */
    public static Identity authenticate(ClientMechanism.Exchange client, ServerMechanism.Exchange server)
            throws AuthenticationException, IOException {
        ServerMechanism.Step step = new ServerMechanism.Step(new byte[0], null);
        while (step.identity() == null) {
            step = server.evaluate(Objects.requireNonNull(client.evaluate(step.challenge())));
        }
        assertThat(client.evaluate(step.challenge())).isNull();
        return step.identity();
    }

    public static AbstractThrowableAssert<?, ?> assertRefused(ThrowingCallable step) {
        return assertThatThrownBy(step).isInstanceOf(AuthenticationException.class);
    }

    /** Sends damaged forms of a message, up to 512 KiB long. The only allowed failure is a printable refusal. */
    public static void fuzz(byte[] valid, Receiver receiver) throws Exception {
        Random random = new Random(1);
        for (int i = 0; i < Integer.getInteger("sasl.fuzz.messages", 300); i++) {
            byte[] message = damaged(new String(valid, StandardCharsets.ISO_8859_1), random)
                    .getBytes(StandardCharsets.ISO_8859_1);
            try {
                if (!Arrays.equals(message, valid)) {
                    receiver.receive(message);
                }
            } catch (AuthenticationException e) {
                assertThat(e.getMessage() + e.getCause()).matches("[ -~]{1,1000}");
            }
        }
    }

    private static String damaged(String text, Random random) {
        int from = random.nextInt(text.length());
        int to = Math.min(text.length(), from + 1 + random.nextInt(8));
        String before = text.substring(0, from);
        return switch (random.nextInt(5)) {
            case 0 -> before;
            case 1 -> before + text.substring(to);
            case 2 -> before + (char) random.nextInt(256) + text.substring(from + 1);
            case 3 -> before + ",=.\0\1\n".charAt(random.nextInt(6)) + text.substring(from);
            default -> before + text.substring(from, to).repeat(2 << random.nextInt(16)) + text.substring(to);
        };
    }

    static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    static String text(byte @Nullable [] bytes) {
        return new String(Objects.requireNonNull(bytes), UTF_8);
    }
}
