package io.moldau.protocol.security.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.config.Settings;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.ClientMechanism;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The client's end of OAUTHBEARER (RFC 7628). Each JAAS option {@code extension_<name>} is an extension. */
final class OAuthClient implements ClientMechanism {
    static final String NAME = "OAUTHBEARER";

    private static final String URL = "sasl.oauthbearer.token.endpoint.url";
    private static final Pattern JWT = Pattern.compile("e[wy][\\w=-]++\\.[\\w=-]++\\.[\\w=-]*+");

    private final List<String> extensions = new ArrayList<>();
    private final Refreshed.Source<String> tokens;

    OAuthClient(Settings settings, Jaas jaas, Clock clock) {
        jaas.prefixed("extension_", Jaas.OAUTH).forEach((name, value) -> extensions.add(name + "=" + value));
        if (!extensions.stream().allMatch(OAuthMessage::isExtension)) {
            throw jaas.problem("an extension must have a name of letters other than auth, and a value in ASCII");
        }
        ProviderUrl url = new ProviderUrl(settings, URL, jaas);
        tokens = url.isFile()
                ? () -> readToken(url)
                : new Refreshed<>(
                        "the access token",
                        new TokenEndpoint(url, settings, jaas, clock),
                        Refreshed.Retries.of(settings, "sasl.login."),
                        clock)::get;
    }

    /** Reads the file each time, since another program renews it. Sends no other kind of file (CVE-2025-27817). */
    private static String readToken(ProviderUrl file) throws AuthenticationException {
        try {
            String token = file.read().strip();
            if (!JWT.matcher(token).matches()) {
                throw SaslText.failure(URL + ": the file does not contain a JWT");
            }
            return token;
        } catch (IOException e) {
            throw SaslText.failure(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Exchange begin(String host) {
        return new OAuthExchange();
    }

    private final class OAuthExchange implements Exchange {
        private boolean isTokenSent;
        private @Nullable String error;

        @Override
        public byte @Nullable [] evaluate(byte[] challenge) throws AuthenticationException, IOException {
            if (!isTokenSent) {
                String body = OAuthMessage.body(tokens.load(), extensions);
                isTokenSent = true;
                return (Gs2Message.DEFAULT_HEADER + body).getBytes(UTF_8);
            }
            if (error != null) {
                throw SaslText.failure("the broker reports " + error);
            }
            if (challenge.length == 0) {
                return null;
            }
            error = LogSafe.safe(new String(challenge, UTF_8));
            return OAuthMessage.SEPARATOR.getBytes(UTF_8);
        }
    }
}
