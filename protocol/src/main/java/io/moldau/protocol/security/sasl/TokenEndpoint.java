package io.moldau.protocol.security.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.config.Settings;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.security.AuthenticationException;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jose4j.base64url.Base64Url;

/** Requests access tokens with the grant {@code client_credentials} (RFC 6749, section 4.4). */
final class TokenEndpoint implements Refreshed.Source<Refreshed.Expiring<String>> {
    private static final String URL_ENCODE = "sasl.oauthbearer.header.urlencode";

    /** For a provider that states no lifetime. */
    private static final long DEFAULT_LIFETIME_MS = 60_000;

    private final ProviderUrl url;
    private final Settings settings;
    private final Clock clock;
    private final String authorization;
    private final String form;

    TokenEndpoint(ProviderUrl url, Settings settings, Jaas jaas, Clock clock) {
        this.url = url;
        this.settings = settings;
        this.clock = clock;
        // Brokers do not have this key.
        boolean encodes = Boolean.parseBoolean(
                settings.explicit().getOrDefault(URL_ENCODE, "").trim());
        String credentials = Stream.of("clientId", "clientSecret")
                .map(option -> jaas.required(option, Jaas.OAUTH).trim())
                .map(value -> encodes ? URLEncoder.encode(value, UTF_8) : value)
                .collect(Collectors.joining(":"));
        authorization = "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8));
        String scope = jaas.options(Jaas.OAUTH).getOrDefault("scope", "").trim();
        form = "grant_type=client_credentials" + (scope.isEmpty() ? "" : "&scope=" + URLEncoder.encode(scope, UTF_8));
    }

    @Override
    public Refreshed.Expiring<String> load() throws AuthenticationException, IOException {
        long nowMs = clock.wallMs();
        Map<String, Object> answer = ProviderUrl.members(url.post(form, authorization));
        if (!(answer.get("access_token") instanceof String token)
                || !OAuthMessage.TOKEN.matcher(token).matches()) {
            throw new AuthenticationException("the answer of the token endpoint has no access_token");
        }
        long statedMs =
                answer.get("expires_in") instanceof Number seconds ? seconds.intValue() * 1000L : DEFAULT_LIFETIME_MS;
        long lifetimeMs = expiresMs(token).orElse(nowMs + statedMs) - nowMs;
        return new Refreshed.Expiring<>(token, nowMs + refreshAfterMs(lifetimeMs), nowMs + lifetimeMs);
    }

    /** The expiry that brokers read; empty if the token is not a JWT. */
    private static OptionalLong expiresMs(String token) {
        String[] parts = token.split("\\.", 4);
        String claims = parts.length == 3 ? Base64Url.decodeToUtf8String(parts[1]) : "";
        return ProviderUrl.members(claims).get("exp") instanceof Number seconds
                ? OptionalLong.of(TimeUnit.SECONDS.toMillis(seconds.longValue()))
                : OptionalLong.empty();
    }

    /** The minimum period and the buffer apply only to a lifetime that has room for both (KIP-255). */
    private long refreshAfterMs(long lifetimeMs) {
        double jitter = settings.getDouble("sasl.login.refresh.window.jitter")
                * ThreadLocalRandom.current().nextDouble();
        long afterMs = (long) (lifetimeMs * (settings.getDouble("sasl.login.refresh.window.factor") + jitter));
        long earliestMs = settings.getLong("sasl.login.refresh.min.period.seconds") * 1000;
        long latestMs = lifetimeMs - settings.getLong("sasl.login.refresh.buffer.seconds") * 1000;
        return earliestMs > latestMs ? afterMs : Math.max(earliestMs, Math.min(afterMs, latestMs));
    }
}
