package io.moldau.protocol.security.sasl;

import io.moldau.config.ConfigException;
import io.moldau.config.Settings;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.security.AccessToken;
import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jose4j.base64url.Base64Url;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jwk.VerificationJwkSelector;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.jwt.consumer.JwtContext;
import org.jose4j.lang.JoseException;

/**
 * Checks access tokens against the key set of an identity provider (RFC 7519, KIP-768). It has no mode without a
 * signature, an issuer and an audience (CVE-2026-110985, CVE-2026-33557). Safe from any thread.
 */
final class JwtValidator {
    private static final String KEY_SET = "sasl.oauthbearer.jwks.endpoint.url";
    private static final String ISSUER = "sasl.oauthbearer.expected.issuer";
    private static final String AUDIENCE = "sasl.oauthbearer.expected.audience";

    /** The header is the only JSON that the broker parses before it has verified the signature, hence its bound. */
    private static final Pattern SIGNED = Pattern.compile("[\\w=-]{1,8192}+\\.[\\w=-]++\\.[\\w=-]++");

    private final String issuer;
    private final String[] audiences;
    private final String subjectClaim;
    private final String scopeClaim;
    private final int skewSeconds;
    private final Clock clock;
    private final Refreshed<List<JsonWebKey>> keys;

    /** Blocks until it has the key set. */
    JwtValidator(Settings settings, Jaas jaas, Clock clock) {
        List<String> problems = Stream.of(KEY_SET, ISSUER, AUDIENCE)
                .filter(key ->
                        !settings.isSet(key) || settings.getList(key).stream().allMatch(String::isEmpty))
                .map(key -> key + ": must be set; Moldau checks the signature, issuer and audience of every token")
                .toList();
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        this.clock = clock;
        issuer = settings.getString(ISSUER);
        audiences = settings.getList(AUDIENCE).stream()
                .filter(audience -> !audience.isEmpty())
                .toArray(String[]::new);
        subjectClaim = settings.getString("sasl.oauthbearer.sub.claim.name");
        scopeClaim = settings.getString("sasl.oauthbearer.scope.claim.name");
        skewSeconds = settings.getInt("sasl.oauthbearer.clock.skew.seconds");
        keys = keys(settings, new ProviderUrl(settings, KEY_SET, jaas), clock);
    }

    private static Refreshed<List<JsonWebKey>> keys(Settings settings, ProviderUrl url, Clock clock) {
        long intervalMs = Math.min(settings.getLong("sasl.oauthbearer.jwks.endpoint.refresh.ms"), Identity.NEVER / 2);
        Refreshed<List<JsonWebKey>> keys = new Refreshed<>(
                "the key set",
                () -> new Refreshed.Expiring<>(read(url), clock.wallMs() + intervalMs, Identity.NEVER),
                Refreshed.Retries.of(settings, "sasl.oauthbearer.jwks.endpoint."),
                clock);
        try {
            if (keys.get().isEmpty()) {
                throw new ConfigException(KEY_SET + ": the key set has no usable key");
            }
            return keys;
        } catch (AuthenticationException | IOException e) {
            throw new ConfigException(String.valueOf(e.getMessage()));
        }
    }

    /** Ignores symmetric keys from HTTP: every reader of that URL could sign with them. */
    private static List<JsonWebKey> read(ProviderUrl url) throws IOException {
        try {
            return new JsonWebKeySet(url.read())
                    .getJsonWebKeys().stream()
                            .filter(key -> url.isFile() || key instanceof PublicJsonWebKey)
                            .toList();
        } catch (AuthenticationException e) {
            throw new IOException(e.getMessage(), e);
        } catch (JoseException | RuntimeException e) {
            // The parser's message quotes the content, which may be that of any file (CVE-2025-27817).
            throw new IOException(KEY_SET + ": the content is not a JSON Web Key Set");
        }
    }

    /** The subject of a valid token. May wait a second for a new key set. */
    Identity validate(String token) throws AuthenticationException {
        try {
            JwtClaims claims = JwtClaims.parse(verifiedPayload(token));
            new JwtConsumerBuilder()
                    .setDisableRequireSignature() // verifiedPayload has checked it
                    .setEvaluationTime(NumericDate.fromMilliseconds(clock.wallMs()))
                    .setAllowedClockSkewInSeconds(skewSeconds)
                    .setRequireIssuedAt()
                    .setRequireExpirationTime()
                    .setExpectedIssuer(issuer)
                    .setExpectedAudience(audiences)
                    .build()
                    .processContext(new JwtContext(claims, List.of()));
            // Kafka trims the subject, and both brokers must apply the same ACLs.
            String subject = claims.getClaimValue(subjectClaim) instanceof String text ? text.trim() : "";
            if (subject.isEmpty()) {
                throw invalid("the token has no text in the claim " + subjectClaim);
            }
            return new Identity(
                    Principal.user(subject), false, claims.getExpirationTime().getValueInMillis());
        } catch (InvalidJwtException e) {
            throw invalid(e.getErrorDetails().toString());
        } catch (JoseException | MalformedClaimException | IOException | RuntimeException e) {
            throw invalid(e.toString());
        }
    }

    /** Only for a token that {@link #validate} has accepted. As in Kafka, a scope claim that is text is one scope. */
    AccessToken describe(String token) {
        try {
            JwtClaims claims = JwtClaims.parse(Base64Url.decodeToUtf8String(token.split("\\.", -1)[1]));
            Set<String> scopes = claims.getClaimValueAsString(scopeClaim) == null
                    ? Set.of()
                    : (claims.getClaimValue(scopeClaim) instanceof List<?> list
                                    ? list.stream()
                                    : Stream.of(claims.getClaimValue(scopeClaim)))
                            .map(scope -> String.valueOf(scope).trim())
                            .collect(Collectors.toUnmodifiableSet());
            return new AccessToken(token, scopes, claims.getIssuedAt().getValueInMillis());
        } catch (InvalidJwtException | MalformedClaimException e) {
            throw new IllegalArgumentException("the token has not been validated", e);
        }
    }

    private String verifiedPayload(String token) throws AuthenticationException, IOException, JoseException {
        if (!SIGNED.matcher(token).matches()) {
            throw invalid("the token is not a signed JWT");
        }
        JsonWebSignature signature = new JsonWebSignature();
        signature.setAlgorithmConstraints(AlgorithmConstraints.DISALLOW_NONE);
        signature.setCompactSerialization(token);
        List<JsonWebKey> cached = keys.get();
        if (!isVerified(signature, cached)) {
            // The provider may have rotated its keys.
            List<JsonWebKey> latest = keys.get(true);
            if (latest.equals(cached) || !isVerified(signature, latest)) {
                throw invalid("no key verifies the signature; the key id is " + signature.getKeyIdHeaderValue());
            }
        }
        return signature.getPayload();
    }

    /** The selector matches the type of a key with the algorithm, so a public key never serves as an HMAC secret. */
    private static boolean isVerified(JsonWebSignature signature, List<JsonWebKey> keys) throws JoseException {
        for (JsonWebKey key : new VerificationJwkSelector().selectList(signature, keys)) {
            signature.setKey(key.getKey());
            if (signature.verifySignature()) {
                return true;
            }
        }
        return false;
    }

    private static AuthenticationException invalid(String detail) {
        return SaslText.failure("invalid_token", detail);
    }
}
