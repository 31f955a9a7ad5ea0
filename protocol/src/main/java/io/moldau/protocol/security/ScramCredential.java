package io.moldau.protocol.security;

import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** What a broker stores of a user's password (RFC 5802, section 3). Callers must not change the arrays. */
@SuppressWarnings("ArrayRecordComponent") // never compared, and toString must not show the keys
public record ScramCredential(byte[] salt, byte[] storedKey, byte[] serverKey, int iterations) {

    /** Reads the form of {@link #encode}, with its fields in any order; empty if the text has another form. */
    public static Optional<ScramCredential> decode(String text) {
        Map<String, String> fields = new HashMap<>();
        for (String field : text.split(",", -1)) {
            int equals = field.indexOf('=');
            fields.put(field.substring(0, Math.max(equals, 0)), field.substring(equals + 1));
        }
        try {
            ScramCredential credential = new ScramCredential(
                    bytes(fields, "salt"),
                    bytes(fields, "stored_key"),
                    bytes(fields, "server_key"),
                    Integer.parseInt(fields.getOrDefault("iterations", "")));
            return fields.size() == 4 ? Optional.of(credential) : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static byte[] bytes(Map<String, String> fields, String name) {
        byte[] bytes = Base64.getDecoder().decode(fields.getOrDefault(name, ""));
        if (bytes.length == 0) {
            throw new IllegalArgumentException("no " + name);
        }
        return bytes;
    }

    /** The value that Kafka keeps among the settings of a user. It is a secret. */
    public String encode() {
        Base64.Encoder base64 = Base64.getEncoder();
        return "salt=" + base64.encodeToString(salt) + ",stored_key=" + base64.encodeToString(storedKey)
                + ",server_key=" + base64.encodeToString(serverKey) + ",iterations=" + iterations;
    }
}
