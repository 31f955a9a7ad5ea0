package io.moldau.protocol.security.sasl;

import static io.moldau.protocol.security.sasl.SaslFixture.assertRefused;
import static io.moldau.protocol.security.sasl.SaslFixture.bytes;
import static io.moldau.protocol.security.sasl.SaslFixture.fuzz;
import static io.moldau.protocol.security.sasl.SaslFixture.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.config.ConfigException;
import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.ServerMechanism;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jose4j.base64url.Base64Url;
import org.jose4j.json.JsonUtil;
import org.jose4j.keys.HmacKey;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The refusals are the tests of CVE-2026-110985 and CVE-2026-33557. */
@Timeout(240)
class OAuthServerTest {
    private final SaslFixture sasl = new SaslFixture();
    private final Map<String, Object> claims = TestIssuer.claims(sasl.clock);
    private final Identity alice =
            new Identity(Principal.user("alice"), false, sasl.clock.wallMs() + TestIssuer.LIFETIME_MS);
    private final TestIssuer issuer = new TestIssuer("one");
    private final Path keySet;
    private ServerMechanism server;

    OAuthServerTest(@TempDir Path directory) throws Exception {
        keySet = Files.writeString(directory.resolve("keys.json"), issuer.keySet());
        server = TestIssuer.server(sasl, keySet.toUri());
    }

    @Test
    void readsTheExampleOfRfc7628() throws Exception {
        String token = "vF9dft4qmTc2Nvb3RlckBhbHRhdmlzdGEuY29tCg==";
        Gs2Message message = Gs2Message.parse(
                "n,a=user@example.com,\1host=server.example.com\1port=143\1auth=Bearer " + token + "\1\1");

        assertThat(message.authorizationId()).isEqualTo("user@example.com");
        assertThat(OAuthMessage.token(message.body())).isEqualTo(token);
        assertRefused(() -> OAuthMessage.token("\1auth=Bearer a\1auth=Bearer b\1\1"));
    }

    @Test
    void aTokenIsValidUntilItsExpiryAndTheClockSkew() throws Exception {
        String token = issuer.token(claims);

        sasl.clock.advance(TestIssuer.LIFETIME_MS + 29_000);
        assertThat(identityOf(token)).isEqualTo(alice);
        sasl.clock.advance(1_000);
        assertInvalid(token, "no longer valid");
    }

    @Test
    void anotherClaimMayNameTheUser() throws Exception {
        server = TestIssuer.server(sasl, keySet.toUri(), "sasl.oauthbearer.sub.claim.name", "name");
        claims.putAll(Map.of("sub", "4711", "name", "alice"));

        assertThat(identityOf(issuer.token(claims))).isEqualTo(alice);
    }

    @Test
    void wrongAndMissingClaimsAreRefused() throws Exception {
        Map<String, Object> wrong = Map.of("iss", "evil", "aud", "shop", "exp", 1, "sub", " ", "nbf", 4_000_000_000L);
        for (String claim : wrong.keySet()) {
            Map<String, Object> changed = new HashMap<>(claims);
            changed.put(claim, wrong.get(claim));
            assertInvalid(issuer.token(changed), claim);
        }
        for (String claim : claims.keySet()) {
            Map<String, Object> fewer = new HashMap<>(claims);
            fewer.remove(claim);
            assertInvalid(issuer.token(fewer), claim);
        }
    }

    @Test
    void forgedTokensAreRefused() throws Exception {
        String[] parts = issuer.token(claims).split("\\.", -1);
        claims.put("sub", "admin");
        String payload = "." + encoded(JsonUtil.toJson(claims)) + ".";

        assertInvalid(parts[0] + payload + parts[2], "no key verifies");
        assertInvalid(parts[0] + payload + Base64Url.encode(new byte[64]), "no key verifies");
        assertInvalid(new TestIssuer("one").token(claims), "no key verifies");
        assertInvalid(
                issuer.token(claims, "HS256", new HmacKey(issuer.key.getKey().getEncoded())), "no key verifies");
        assertInvalid(encoded("{\"alg\":\"none\"}") + payload, "not a signed JWT");
        assertThat(identityOf(encoded("{\"alg\":\"none\"}") + payload + "=")).isNull();
    }

    /** CVE-2017-12610. */
    @Test
    void aUserActsUnderItsOwnNameOnly() throws Exception {
        String token = issuer.token(claims);

        assertThat(server.begin().evaluate(message("a=alice", token)).identity())
                .isEqualTo(alice);
        assertRefused(() -> server.begin().evaluate(message("a=admin", token)))
                .hasMessageContaining("authorization id");
    }

    @Test
    void aTokenWithANewKeyReplacesTheKeySet() throws Exception {
        TestIssuer next = new TestIssuer("two");
        Files.writeString(keySet, next.keySet());

        while (identityOf(next.token(claims)) == null && !Thread.interrupted()) {
            Thread.onSpinWait(); // on a busy machine the load outlasts the first attempt
        }
        assertInvalid(issuer.token(claims), "the key id is one");
    }

    @Test
    void aBrokerDoesNotStartWithoutUsableKeysAndShowsNoFile() throws Exception {
        for (String content : List.of("root:hunter", "{\"hunter\":1}", "{\"keys\":[]}", "")) {
            Files.writeString(keySet, content);

            assertThatThrownBy(() -> TestIssuer.server(sasl, keySet.toUri()))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("jwks.endpoint.url")
                    .hasMessageNotContaining("hunter");
        }
    }

    @Test
    void damagedMessagesAndHeadersCauseNothingButRefusals() throws Exception {
        fuzz(
                bytes("n,a=a=2Cb,\1auth=Bearer e30.e30.AA\1a=b\1\1"),
                message -> server.begin().evaluate(message));
        fuzz(
                bytes("{\"alg\":\"ES256\",\"kid\":\"one\",\"crit\":[\"b64\"],\"b64\":false,\"n\":1}"),
                header -> assertThat(identityOf(Base64Url.encode(header) + ".e30.AA"))
                        .isNull());
        for (String name : List.of("kid", "crit", "b64", "x5t")) {
            for (int depth : List.of(3_000, 40_000)) {
                String header = "{\"alg\":\"ES256\",\"" + name + "\":" + "[".repeat(depth) + "]".repeat(depth) + "}";
                assertThat(identityOf(encoded(header) + ".e30.AA")).isNull();
            }
        }
    }

    /** The client receives the error of RFC 7628, and then the refusal; only the log has the reason. */
    private void assertInvalid(String token, String reason) throws Exception {
        ServerMechanism.Exchange exchange = server.begin();
        ServerMechanism.Step step = exchange.evaluate(message("", token));

        assertThat(step.identity()).isNull();
        assertThat(text(step.challenge())).isEqualTo("{\"status\":\"invalid_token\"}");
        assertRefused(() -> exchange.evaluate(new byte[] {1}))
                .hasMessage("Authentication failed: invalid_token")
                .cause()
                .hasMessageContaining(reason);
    }

    private @Nullable Identity identityOf(String token) throws AuthenticationException {
        return server.begin().evaluate(message("", token)).identity();
    }

    private static byte[] message(String authorization, String token) {
        return bytes("n," + authorization + ",\1auth=Bearer " + token + "\1\1");
    }

    private static String encoded(String json) {
        return Base64Url.encode(bytes(json));
    }
}
