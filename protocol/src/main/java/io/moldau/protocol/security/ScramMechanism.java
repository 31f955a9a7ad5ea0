package io.moldau.protocol.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** The variants of SCRAM that Kafka has, with the functions of RFC 5802, section 3. Safe from any thread. */
public enum ScramMechanism {
    SCRAM_SHA_256(1, 256),
    SCRAM_SHA_512(2, 512);

    /** The fewest iterations of a credential, and the default. */
    public static final int MIN_ITERATIONS = 4096;

    /** The most iterations of a credential that a request may store. */
    public static final int MAX_ITERATIONS = 16_384;

    private final byte id;
    private final int bits;

    ScramMechanism(int id, int bits) {
        this.id = (byte) id;
        this.bits = bits;
    }

    /** The mechanism with that {@link #mechanismName}. */
    public static Optional<ScramMechanism> named(String name) {
        return Arrays.stream(values())
                .filter(mechanism -> mechanism.mechanismName().equals(name))
                .findFirst();
    }

    /** The mechanism with that {@link #id}. */
    public static Optional<ScramMechanism> withId(byte id) {
        return Arrays.stream(values()).filter(mechanism -> mechanism.id == id).findFirst();
    }

    /** Throws an {@link ApiException} unless a new credential may have this many iterations. */
    public static void checkIterations(int iterations) {
        if (iterations < MIN_ITERATIONS || iterations > MAX_ITERATIONS) {
            throw new ApiException(
                    ErrorCode.UNACCEPTABLE_CREDENTIAL,
                    "a credential needs " + MIN_ITERATIONS + " to " + MAX_ITERATIONS + " iterations");
        }
    }

    /** The number in requests (KIP-554). */
    public byte id() {
        return id;
    }

    /** The name in SaslHandshake, and the key among the settings of a user. */
    public String mechanismName() {
        return "SCRAM-SHA-" + bits;
    }

    /**
     * Derives the SaltedPassword of the RFC; takes milliseconds. Like Kafka, it does not normalise the password. The
     * salt is not empty.
     */
    public byte[] saltedPassword(String password, byte[] salt, int iterations) {
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits)
                    .generateSecret(new PBEKeySpec(password.toCharArray(), salt, iterations, bits))
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw missing(e);
        }
    }

    /** What a broker stores of a salted password, which is not empty. */
    public ScramCredential credential(byte[] saltedPassword, byte[] salt, int iterations) {
        return new ScramCredential(
                salt, hash(clientKey(saltedPassword)), hmac(saltedPassword, "Server Key"), iterations);
    }

    /** Derives the ClientKey of the RFC. */
    public byte[] clientKey(byte[] saltedPassword) {
        return hmac(saltedPassword, "Client Key");
    }

    /** HMAC of a text, under a key that is not empty. */
    public byte[] hmac(byte[] key, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA" + bits);
            mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
            return mac.doFinal(text.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw missing(e);
        }
    }

    /** The hash function H of the RFC. */
    public byte[] hash(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-" + bits).digest(bytes);
        } catch (GeneralSecurityException e) {
            throw missing(e);
        }
    }

    private IllegalStateException missing(GeneralSecurityException cause) {
        return new IllegalStateException("this JDK lacks an algorithm of " + mechanismName(), cause);
    }
}
