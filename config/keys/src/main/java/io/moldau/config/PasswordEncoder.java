package io.moldau.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts the passwords among a broker's dynamic settings under {@code password.encoder.secret}, in the form in which
 * Kafka stores them (KIP-226). Each password takes milliseconds, so no loop calls this. Immutable.
 */
public final class PasswordEncoder {
    private static final String SECRET = "password.encoder.secret";
    private static final String OLD_SECRET = "password.encoder.old.secret";
    private static final int SALT_BYTES = 256;
    private static final int GCM_TAG_BITS = 128;

    private final Settings broker;

    public PasswordEncoder(Settings broker) {
        this.broker = broker;
    }

    /** Whether a dynamic setting of this name is stored encrypted. */
    public static boolean isPassword(String name) {
        return KeyTable.broker().findOrUnknown(name).type() == ConfigType.PASSWORD;
    }

    /**
     * The broker's settings with their passwords in clear text.
     *
     * @param ignored receives a line for each password that no secret decrypts; like Kafka, the broker ignores it
     */
    public Settings decrypted(Consumer<String> ignored) {
        return broker.withOwn(stored -> {
            Map<String, String> clear = new HashMap<>();
            stored.forEach((name, value) -> (isPassword(name)
                            ? decode(value, SECRET).or(() -> decode(value, OLD_SECRET))
                            : Optional.of(value))
                    .ifPresentOrElse(
                            text -> clear.put(name, text),
                            () -> ignored.accept(name + ": " + SECRET + " does not decrypt it")));
            return clear;
        });
    }

    /** Re-encrypts the passwords that still use the old secret; maps each old stored value to the new one. */
    public Map<String, String> reencoded(Map<String, String> stored, RandomGenerator random) {
        Map<String, String> replacements = new HashMap<>();
        stored.forEach((name, value) -> {
            if (isPassword(name)) {
                decode(value, OLD_SECRET).ifPresent(password -> replacements.put(value, encode(password, random)));
            }
        });
        return replacements;
    }

    /**
     * The stored form of a password.
     *
     * @throws ConfigException without a secret, or with an algorithm that the JDK lacks
     */
    public String encode(String password, RandomGenerator random) {
        String secret = broker.findString(SECRET);
        if (secret == null) {
            throw new ConfigException(
                    List.of("passwords are stored encrypted: set " + SECRET + " in the broker's properties file"));
        }
        String algorithm = broker.getString("password.encoder.cipher.algorithm");
        Map<String, String> fields = new TreeMap<>();
        fields.put(
                "keyFactoryAlgorithm",
                Objects.requireNonNullElse(
                        broker.findString("password.encoder.keyfactory.algorithm"), "PBKDF2WithHmacSHA512"));
        fields.put("cipherAlgorithm", algorithm);
        fields.put("keyLength", broker.getString("password.encoder.key.length"));
        fields.put("iterations", broker.getString("password.encoder.iterations"));
        fields.put("passwordLength", Integer.toString(password.length()));
        fields.put("salt", randomBase64(SALT_BYTES, random));
        if (algorithm.startsWith("AES/GCM/")) {
            fields.put("authenticationTagLength", Integer.toString(GCM_TAG_BITS));
        }
        try {
            fields.put(
                    "initializationVector",
                    randomBase64(Cipher.getInstance(algorithm).getBlockSize(), random));
            byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, secret, fields).doFinal(password.getBytes(UTF_8));
            fields.put("encryptedPassword", Base64.getEncoder().encodeToString(encrypted));
        } catch (GeneralSecurityException e) {
            throw new ConfigException(List.of("password.encoder.*: " + e.getMessage()));
        }
        return fields.entrySet().stream()
                .map(field -> field.getKey() + ":" + field.getValue())
                .collect(Collectors.joining(","));
    }

    private Optional<String> decode(String stored, String secretKey) {
        String secret = broker.findString(secretKey);
        if (secret == null) {
            return Optional.empty();
        }
        Map<String, String> fields = new HashMap<>();
        for (String field : stored.split(",", -1)) {
            int colon = field.indexOf(':');
            fields.put(field.substring(0, Math.max(0, colon)), field.substring(colon + 1));
        }
        try {
            String password = new String(
                    cipher(Cipher.DECRYPT_MODE, secret, fields).doFinal(bytes(fields, "encryptedPassword")), UTF_8);
            return password.length() == number(fields, "passwordLength") ? Optional.of(password) : Optional.empty();
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            return Optional.empty(); // another secret, or not this form
        }
    }

    private static Cipher cipher(int mode, String secret, Map<String, String> fields) throws GeneralSecurityException {
        String algorithm = fields.getOrDefault("cipherAlgorithm", "");
        byte[] key = SecretKeyFactory.getInstance(fields.getOrDefault("keyFactoryAlgorithm", ""))
                .generateSecret(new PBEKeySpec(
                        secret.toCharArray(),
                        bytes(fields, "salt"),
                        number(fields, "iterations"),
                        number(fields, "keyLength")))
                .getEncoded();
        byte[] vector = bytes(fields, "initializationVector");
        Cipher cipher = Cipher.getInstance(algorithm);
        cipher.init(
                mode,
                new SecretKeySpec(key, algorithm.split("/", -1)[0]),
                fields.containsKey("authenticationTagLength")
                        ? new GCMParameterSpec(number(fields, "authenticationTagLength"), vector)
                        : new IvParameterSpec(vector));
        return cipher;
    }

    private static byte[] bytes(Map<String, String> fields, String name) {
        return Base64.getDecoder().decode(fields.getOrDefault(name, ""));
    }

    private static int number(Map<String, String> fields, String name) {
        return Integer.parseInt(fields.getOrDefault(name, ""));
    }

    private static String randomBase64(int length, RandomGenerator random) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }
}
