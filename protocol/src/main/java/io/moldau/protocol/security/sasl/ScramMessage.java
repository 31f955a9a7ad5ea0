package io.moldau.protocol.security.sasl;

import io.moldau.protocol.security.AuthenticationException;
import java.util.Base64;
import java.util.List;

/** The attributes of a SCRAM message, whose order RFC 5802, section 7, prescribes. */
final class ScramMessage {
    /** Bounds what an exchange retains for a peer that has not authenticated. */
    static final int MAX_BYTES = 4096;

    /** The extension by which a client presents a delegation token (KIP-48). */
    static final String TOKEN_EXTENSION = "tokenauth=true";

    private final List<String> attributes;

    ScramMessage(String text) {
        attributes = List.of(text.split(",", -1));
    }

    int size() {
        return attributes.size();
    }

    /** The value at a position, which must have that name. This also refuses mandatory extensions ({@code m=}). */
    String text(int position, char name) throws AuthenticationException {
        String attribute = position < size() ? attributes.get(position) : "";
        if (attribute.length() < 3 || !attribute.startsWith(name + "=")) {
            throw SaslText.failure("the SCRAM message lacks the attribute " + name);
        }
        return attribute.substring(2);
    }

    /** Like {@link #text}, but decodes the value from Base64; not empty. */
    byte[] bytes(int position, char name) throws AuthenticationException {
        try {
            return Base64.getDecoder().decode(text(position, name));
        } catch (IllegalArgumentException e) {
            throw SaslText.failure("the SCRAM attribute " + name + " is not Base64");
        }
    }

    String nonce(int position) throws AuthenticationException {
        String nonce = text(position, 'r');
        if (nonce.chars().anyMatch(letter -> letter < '!' || letter > '~')) {
            throw SaslText.failure("the SCRAM nonce is not printable");
        }
        return nonce;
    }

    boolean presentsToken() {
        return attributes.stream().anyMatch(TOKEN_EXTENSION::equalsIgnoreCase);
    }

    static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    /** Turns ClientKey into ClientProof, and back. The arrays have the same length. */
    static byte[] xor(byte[] value, byte[] signature) {
        byte[] result = value.clone();
        for (int i = 0; i < result.length; i++) {
            result[i] ^= signature[i];
        }
        return result;
    }
}
