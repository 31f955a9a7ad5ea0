package io.moldau.protocol.security.sasl;

import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.security.ServerMechanism;
import java.net.URI;
import java.security.Key;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jose4j.json.JsonUtil;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;

/** Signs access tokens with a key of its own. */
final class TestIssuer {
    static final long LIFETIME_MS = 3_600_000;

    final PublicJsonWebKey key;

    TestIssuer(String keyId) throws JoseException {
        key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
        key.setKeyId(keyId);
    }

    /** A broker that accepts the {@link #claims} under the key set at that URL. */
    static ServerMechanism server(SaslFixture sasl, URI keySet, String... pairs) {
        Stream<String> required = Stream.of(
                "sasl.server.callback.handler.class",
                        "org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerValidatorCallbackHandler",
                "sasl.oauthbearer.jwks.endpoint.url", keySet.toString(),
                "sasl.oauthbearer.expected.issuer", "issuer",
                "sasl.oauthbearer.expected.audience", "other,kafka");
        return sasl.server(
                "OAUTHBEARER", Stream.concat(required, Stream.of(pairs)).toArray(String[]::new));
    }

    static Map<String, Object> claims(Clock clock) {
        return new HashMap<>(Map.of(
                "sub",
                "alice",
                "iss",
                "issuer",
                "aud",
                "kafka",
                "iat",
                clock.wallMs() / 1000,
                "exp",
                (clock.wallMs() + LIFETIME_MS) / 1000));
    }

    String keySet() {
        return new JsonWebKeySet(key).toJson();
    }

    String token(Map<String, Object> claims) throws JoseException {
        return token(claims, "ES256", key.getPrivateKey());
    }

    String token(Map<String, Object> claims, String algorithm, Key signingKey) throws JoseException {
        JsonWebSignature signature = new JsonWebSignature();
        signature.setPayload(JsonUtil.toJson(claims));
        signature.setAlgorithmHeaderValue(algorithm);
        signature.setKeyIdHeaderValue(key.getKeyId());
        signature.setJwkHeader(key); // the broker must not trust a key that the token brings
        signature.setKey(signingKey);
        return signature.getCompactSerialization();
    }
}
