package io.moldau.protocol.security.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.security.AuthenticationException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;

/** Text decoding and error messages that the mechanisms share. */
final class SaslText {
    private SaslText() {}

    static void checkLength(byte[] message, int maxBytes) throws AuthenticationException {
        if (message.length > maxBytes) {
            throw failure("the message is longer than " + maxBytes + " bytes");
        }
    }

    /** Decodes strictly, so that different bytes never give the same name or password. */
    static String decode(byte[] message, int maxBytes) throws AuthenticationException {
        checkLength(message, maxBytes);
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(message)).toString();
        } catch (CharacterCodingException e) {
            throw failure("the message is not UTF-8");
        }
    }

    /** The saslname of RFC 5801, section 4. */
    static String escapeName(String name) {
        return name.replace("=", "=3D").replace(",", "=2C");
    }

    static String unescapeName(String escaped) throws AuthenticationException {
        String name = escaped.replace("=2C", ",").replace("=3D", "=");
        if (name.indexOf('\0') >= 0 || !escapeName(name).equals(escaped)) {
            throw failure("a name is not escaped as RFC 5801 requires");
        }
        return name;
    }

    /** A client may act under its own name only (CVE-2017-12610). An empty id stands for that name. */
    static void checkAuthorizationId(String id, String user) throws AuthenticationException {
        if (!id.isEmpty() && !id.equals(user)) {
            throw failure("the authorization id differs from the user name");
        }
    }

    /** A refusal whose reason the peer may read. */
    static AuthenticationException failure(String reason) {
        return new AuthenticationException("Authentication failed: " + reason);
    }

    /** A refusal with a detail for the log alone, which may contain the peer's text. */
    static AuthenticationException failure(String reason, String detail) {
        return new AuthenticationException(
                "Authentication failed: " + reason, new AuthenticationException(LogSafe.safe(detail)));
    }

    /** The log names known users only: an unknown name may be a password in the wrong field. */
    static AuthenticationException wrongCredentials(String user, boolean isKnown) {
        return failure("invalid username or password", isKnown ? "wrong password of " + user : "unknown user or token");
    }
}
