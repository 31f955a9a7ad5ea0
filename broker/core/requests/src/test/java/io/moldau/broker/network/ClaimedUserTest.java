package io.moldau.broker.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClaimedUserTest {

    private static Optional<String> of(String mechanism, String message) {
        return ClaimedUser.of(mechanism, message.getBytes(UTF_8));
    }

    private static String bearer(String token) {
        return "n,,\1auth=Bearer " + token + "\1\1";
    }

    @Test
    void findsTheNameOfEachMechanismThatShowsOne() {
        String claims = Base64.getUrlEncoder().encodeToString("{\"iss\":\"x\",\"sub\":\"alice\"}".getBytes(UTF_8));

        assertThat(of("PLAIN", "other\0alice\0secret")).contains("alice");
        assertThat(of("SCRAM-SHA-512", "n,a=other,n=alice,r=nonce")).contains("alice");
        assertThat(of("OAUTHBEARER", bearer("e30." + claims + ".c2ln"))).contains("alice");
        assertThat(of("GSSAPI", "\0alice\0")).isEmpty();
    }

    @Test
    void findsNoneInOtherBytes() {
        for (String mechanism : List.of("PLAIN", "SCRAM-SHA-256", "OAUTHBEARER")) {
            for (String message : List.of("", "\0\0", "n,,", bearer("opaque"), bearer("a.b.c"), bearer("a.bcdef.g"))) {
                assertThat(of(mechanism, message)).isEmpty();
            }
            assertThat(of(mechanism, bearer("a." + "b".repeat(100_000)))).isEmpty();
        }
    }
}
