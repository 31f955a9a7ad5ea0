package io.moldau.protocol.security.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.ClientMechanism;
import io.moldau.protocol.security.ScramCredential;
import io.moldau.protocol.security.ScramMechanism;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The client's end of SCRAM (RFC 5802). It completes only with a broker that proves that it has the user's credential.
 */
final class ScramClient implements ClientMechanism {
    /** Bounds the work that a broker can demand. Credentials written directly to ZooKeeper may exceed 16,384. */
    private static final int MAX_ITERATIONS = 100_000;

    private static final String USER_PREFIX = "user_";

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Keys(byte[] clientKey, ScramCredential credential) {}

    private final ScramMechanism mechanism;
    private final Supplier<String> nonces;
    private final String user;
    private final String password;
    private final boolean isToken;
    private final Map<String, String> options;

    /** Every broker sends the same salt for a user, so one derivation serves all connections. */
    private volatile @Nullable Keys lastKeys;

    ScramClient(ScramMechanism mechanism, Jaas jaas, Supplier<String> nonces) {
        this.mechanism = mechanism;
        this.nonces = nonces;
        // Kafka takes the credentials from either module.
        user = jaas.required("username", Jaas.SCRAM, Jaas.PLAIN);
        password = jaas.required("password", Jaas.SCRAM, Jaas.PLAIN);
        options = jaas.options(Jaas.SCRAM, Jaas.PLAIN);
        isToken = Boolean.parseBoolean(options.get("tokenauth"));
    }

    @Override
    public String name() {
        return mechanism.mechanismName();
    }

    @Override
    public Exchange begin(String host) {
        return new ScramExchange();
    }

    @Override
    public Map<String, ScramCredential> configuredUsers() {
        Map<String, ScramCredential> users = new TreeMap<>();
        options.forEach((name, value) -> {
            if (name.startsWith(USER_PREFIX) && !value.isEmpty()) {
                users.put(name.substring(USER_PREFIX.length()), newCredential(value));
            }
        });
        if (!isToken) {
            users.put(user, newCredential(password));
        }
        return users;
    }

    private ScramCredential newCredential(String ofPassword) {
        byte[] salt = nonces.get().getBytes(StandardCharsets.UTF_8);
        int iterations = ScramMechanism.MIN_ITERATIONS;
        return mechanism.credential(mechanism.saltedPassword(ofPassword, salt, iterations), salt, iterations);
    }

    private Keys keys(byte[] salt, int iterations) {
        Keys keys = lastKeys;
        if (keys == null
                || keys.credential().iterations() != iterations
                || !MessageDigest.isEqual(keys.credential().salt(), salt)) {
            byte[] salted = mechanism.saltedPassword(password, salt, iterations);
            keys = new Keys(mechanism.clientKey(salted), mechanism.credential(salted, salt, iterations));
            lastKeys = keys;
        }
        return keys;
    }

    private static int iterations(String text) throws AuthenticationException {
        int iterations = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
        if (iterations < ScramMechanism.MIN_ITERATIONS || iterations > MAX_ITERATIONS) {
            throw SaslText.failure("the broker demands " + LogSafe.safe(text) + " iterations; the client accepts "
                    + ScramMechanism.MIN_ITERATIONS + " to " + MAX_ITERATIONS);
        }
        return iterations;
    }

    private final class ScramExchange implements Exchange {
        private String clientNonce = "";
        private byte @Nullable [] serverSignature;

        @Override
        public byte @Nullable [] evaluate(byte[] challenge) throws AuthenticationException {
            if (clientNonce.isEmpty()) {
                clientNonce = nonces.get();
                return (Gs2Message.DEFAULT_HEADER + clientFirst()).getBytes(UTF_8);
            }
            String message = SaslText.decode(challenge, ScramMessage.MAX_BYTES);
            if (message.startsWith("e=")) {
                throw SaslText.failure("the broker reports " + LogSafe.safe(message.substring(2)));
            }
            if (serverSignature == null) {
                return clientFinal(message).getBytes(UTF_8);
            }
            if (!MessageDigest.isEqual(serverSignature, new ScramMessage(message).bytes(0, 'v'))) {
                throw SaslText.failure("the broker's signature is wrong: it does not have the user's credential");
            }
            return null;
        }

        private String clientFirst() {
            return "n=" + SaslText.escapeName(user) + ",r=" + clientNonce
                    + (isToken ? "," + ScramMessage.TOKEN_EXTENSION : "");
        }

        private String clientFinal(String serverFirst) throws AuthenticationException {
            ScramMessage message = new ScramMessage(serverFirst);
            String nonce = message.nonce(0);
            if (!nonce.startsWith(clientNonce) || nonce.equals(clientNonce)) {
                throw SaslText.failure("the broker's nonce does not extend the client's");
            }
            Keys keys = keys(message.bytes(1, 's'), iterations(message.text(2, 'i')));
            String withoutProof = "c=" + ScramMessage.base64(Gs2Message.DEFAULT_HEADER.getBytes(UTF_8)) + ",r=" + nonce;
            String signed = clientFirst() + "," + serverFirst + "," + withoutProof;
            serverSignature = mechanism.hmac(keys.credential().serverKey(), signed);
            byte[] proof = ScramMessage.xor(
                    keys.clientKey(), mechanism.hmac(keys.credential().storedKey(), signed));
            return withoutProof + ",p=" + ScramMessage.base64(proof);
        }
    }
}
