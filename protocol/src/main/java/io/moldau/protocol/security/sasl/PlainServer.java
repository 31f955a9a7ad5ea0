package io.moldau.protocol.security.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.ScramMechanism;
import io.moldau.protocol.security.ServerMechanism;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.Map;

/** The broker's end of PLAIN (RFC 4616). Each JAAS option {@code user_<name>} has the password of a user. */
final class PlainServer implements ServerMechanism {
    private static final int MAX_MESSAGE_BYTES = 64 * 1024;
    private static final byte[] NO_DIGEST = new byte[32];

    private final Map<String, byte[]> digests = new HashMap<>();

    PlainServer(Jaas jaas) {
        jaas.prefixed("user_", Jaas.PLAIN).forEach((user, password) -> digests.put(user, digest(password)));
    }

    @Override
    public Exchange begin() {
        return this::evaluate;
    }

    private Step evaluate(byte[] response) throws AuthenticationException {
        String[] fields = SaslText.decode(response, MAX_MESSAGE_BYTES).split("\0", 4);
        if (fields.length != 3 || fields[1].isEmpty() || fields[2].isEmpty()) {
            throw SaslText.failure("the message does not consist of authorization id, username and password");
        }
        String user = fields[1];
        SaslText.checkAuthorizationId(fields[0], user);
        if (!MessageDigest.isEqual(digest(fields[2]), digests.getOrDefault(user, NO_DIGEST))) {
            throw SaslText.wrongCredentials(user, digests.containsKey(user));
        }
        return new Step(new byte[0], Identity.of(Principal.user(user)));
    }

    /** Digests have one length, so a comparison takes the same time for every user, known or not (CVE-2021-38153). */
    private static byte[] digest(String password) {
        return ScramMechanism.SCRAM_SHA_256.hash(password.getBytes(UTF_8));
    }
}
