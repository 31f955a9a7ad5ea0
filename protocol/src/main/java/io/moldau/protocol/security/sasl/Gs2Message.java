package io.moldau.protocol.security.sasl;

import io.moldau.protocol.security.AuthenticationException;
import java.util.Set;

/**
 * The first message of a SCRAM or OAUTHBEARER client (RFC 5801, section 4).
 *
 * @param header with its last comma
 * @param authorizationId empty without one
 */
record Gs2Message(String header, String authorizationId, String body) {
    /** The header of a client without channel binding and authorization id. */
    static final String DEFAULT_HEADER = "n,,";

    static Gs2Message parse(String message) throws AuthenticationException {
        if (message.startsWith("p=")) {
            throw SaslText.failure("the broker does not support channel binding");
        }
        String[] parts = message.split(",", 3);
        if (parts.length < 3
                || !Set.of("n", "y").contains(parts[0])
                || !(parts[1].isEmpty() || parts[1].startsWith("a="))) {
            throw SaslText.failure("the message does not begin with a GS2 header");
        }
        String id = parts[1].isEmpty() ? "" : SaslText.unescapeName(parts[1].substring(2));
        return new Gs2Message(parts[0] + "," + parts[1] + ",", id, parts[2]);
    }

    /** Omits the body, which may contain an access token. */
    @Override
    public String toString() {
        return header;
    }
}
