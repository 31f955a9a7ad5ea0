package io.moldau.protocol.security.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.ScramCredential;
import io.moldau.protocol.security.ScramCredentials;
import io.moldau.protocol.security.ScramMechanism;
import io.moldau.protocol.security.ServerMechanism;
import java.math.BigInteger;
import java.security.MessageDigest;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The broker's end of SCRAM (RFC 5802), for users and delegation tokens. An unknown name receives a salt like a known
 * one and fails at the proof, so the answers of one broker process do not reveal which users exist.
 */
final class ScramServer implements ServerMechanism {
    private static final int MAX_CACHED_TOKENS = 10_000;

    private final ScramMechanism mechanism;
    private final ScramCredentials credentials;
    private final Supplier<String> nonces;
    private final byte[] secret;

    /** Without the cache, each guess at the password of a token would cost the broker a key derivation. */
    private final Map<ScramCredentials.Token, ScramCredential> derived = new ConcurrentHashMap<>();

    /** The secret determines the salts of tokens and of unknown users. */
    ScramServer(ScramMechanism mechanism, ScramCredentials credentials, Supplier<String> nonces, String secret) {
        this.mechanism = mechanism;
        this.credentials = credentials;
        this.nonces = nonces;
        this.secret = secret.getBytes(UTF_8);
    }

    @Override
    public Exchange begin() {
        return new Exchange() {
            private @Nullable Challenge challenge;

            @Override
            public Step evaluate(byte[] response) throws AuthenticationException {
                String message = SaslText.decode(response, ScramMessage.MAX_BYTES);
                if (challenge != null) {
                    return challenge.verify(message);
                }
                challenge = new Challenge(Gs2Message.parse(message));
                return new Step(challenge.serverFirst.getBytes(UTF_8), null);
            }
        };
    }

    /** A credential that matches no password. Its salt looks like those of Kafka's tools: 130 bits in base 36. */
    private ScramCredential placeholder(String name, boolean isToken) {
        byte[] digest = mechanism.hmac(secret, isToken + ":" + name);
        String salt = new BigInteger(1, digest)
                .shiftRight(digest.length * Byte.SIZE - 130)
                .toString(36);
        byte[] noKey = new byte[digest.length];
        return new ScramCredential(salt.getBytes(UTF_8), noKey, noKey, ScramMechanism.MIN_ITERATIONS);
    }

    private @Nullable ScramCredential ofUser(String user) {
        ScramCredential stored = credentials.ofUser(mechanism, user);
        boolean isUsable = stored != null
                && stored.iterations() >= ScramMechanism.MIN_ITERATIONS
                && stored.storedKey().length > 0
                && stored.serverKey().length > 0;
        return isUsable ? stored : null;
    }

    private ScramCredential ofToken(ScramCredentials.Token token, byte[] salt, int iterations) {
        if (derived.size() >= MAX_CACHED_TOKENS) {
            derived.clear();
        }
        return derived.computeIfAbsent(
                token,
                key -> mechanism.credential(
                        mechanism.saltedPassword(key.password(), salt, iterations), salt, iterations));
    }

    /** The first message of each end. */
    private final class Challenge {
        private final Gs2Message clientFirst;
        private final String name;
        private final boolean isToken;
        private final String clientNonce;
        private final String nonce;
        private final ScramCredential placeholder;
        private final String serverFirst;

        Challenge(Gs2Message clientFirst) throws AuthenticationException {
            this.clientFirst = clientFirst;
            ScramMessage message = new ScramMessage(clientFirst.body());
            name = SaslText.unescapeName(message.text(0, 'n'));
            SaslText.checkAuthorizationId(clientFirst.authorizationId(), name);
            isToken = message.presentsToken();
            clientNonce = message.nonce(1);
            nonce = clientNonce + nonces.get();
            placeholder = placeholder(name, isToken);
            ScramCredential shown = isToken ? placeholder : Objects.requireNonNullElse(ofUser(name), placeholder);
            serverFirst = "r=" + nonce + ",s=" + ScramMessage.base64(shown.salt()) + ",i=" + shown.iterations();
        }

        /** Looks the credential up again, so that a client cannot delay its proof beyond a deletion. */
        Step verify(String clientFinal) throws AuthenticationException {
            ScramCredentials.Token token = isToken ? credentials.ofToken(name) : null;
            if (token == null) {
                return new Step(
                        serverFinal(clientFinal, isToken ? null : ofUser(name)), Identity.of(Principal.user(name)));
            }
            ScramCredential credential = ofToken(token, placeholder.salt(), placeholder.iterations());
            return new Step(serverFinal(clientFinal, credential), new Identity(token.owner(), true, token.expiresMs()));
        }

        private byte[] serverFinal(String clientFinal, @Nullable ScramCredential known) throws AuthenticationException {
            ScramMessage message = new ScramMessage(clientFinal);
            checkBinding(new String(message.bytes(0, 'c'), UTF_8));
            checkNonce(message.nonce(1));
            byte[] proof = message.bytes(message.size() - 1, 'p');
            String signed = clientFirst.body() + "," + serverFirst + ","
                    + clientFinal.substring(0, clientFinal.lastIndexOf(','));
            byte[] storedKey = (known == null ? placeholder : known).storedKey();
            byte[] signature = mechanism.hmac(storedKey, signed);
            boolean matches = proof.length == signature.length
                    && MessageDigest.isEqual(mechanism.hash(ScramMessage.xor(proof, signature)), storedKey);
            if (!matches || known == null) {
                throw SaslText.wrongCredentials(name, known != null);
            }
            return ("v=" + ScramMessage.base64(mechanism.hmac(known.serverKey(), signed))).getBytes(UTF_8);
        }

        /** Kafka admits a client that omits its authorization id here. That is safe: the id equals the signed name. */
        private void checkBinding(String header) throws AuthenticationException {
            if (!header.equals(clientFirst.header())
                    && !header.equals(clientFirst.header().charAt(0) + ",,")) {
                throw SaslText.failure("the channel binding differs from the first message");
            }
        }

        /** CVE-2024-56128. librdkafka before 2.6.1 sends its own part twice. */
        private void checkNonce(String repeated) throws AuthenticationException {
            if (!repeated.equals(nonce) && !repeated.equals(clientNonce + nonce)) {
                throw SaslText.failure("the nonce differs from the broker's");
            }
        }
    }
}
