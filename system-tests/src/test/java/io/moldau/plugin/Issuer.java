package io.moldau.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.NumericDate;
import org.jose4j.lang.JoseException;

/**
 * An OAuth server on loopback. The secret of a client is its id and {@code -secret}. It also answers for the grants of a
 * token, as Keycloak's authorization services do.
 */
final class Issuer implements AutoCloseable {
    static final String NAME = "https://issuer.test";
    static final String AUDIENCE = "brokers";
    private static final long HOUR_MS = 3_600_000;

    private final RsaJsonWebKey key = RsaJwkGenerator.generateJwk(2048);
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Map<String, String> subjects = new ConcurrentHashMap<>();
    private final Map<String, String> grants = new ConcurrentHashMap<>();

    Issuer() throws IOException, JoseException {
        key.setKeyId("first");
        key.setUse("sig");
        server.createContext("/keys", exchange -> respond(exchange, 200, new JsonWebKeySet(key).toJson()));
        server.createContext("/token", this::onToken);
        server.start();
    }

    private void onToken(HttpExchange exchange) throws IOException {
        String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        String[] authorization = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"))
                .split(" ", -1);
        if (form.contains("uma-ticket")) {
            String granted = grants.get(subjects.getOrDefault(authorization[1], ""));
            respond(exchange, granted == null ? 403 : 200, granted == null ? "{\"error\":\"access_denied\"}" : granted);
            return;
        }
        String[] client = new String(Base64.getDecoder().decode(authorization[1]), UTF_8).split(":", 2);
        if (form.contains("grant_type=client_credentials") && client[1].equals(client[0] + "-secret")) {
            respond(exchange, 200, "{\"expires_in\":3600,\"access_token\":\"" + token(client[0]) + "\"}");
        } else {
            respond(exchange, 401, "{\"error\":\"invalid_client\"}");
        }
    }

    private static void respond(HttpExchange exchange, int status, String json) throws IOException {
        try (exchange) {
            byte[] body = json.getBytes(UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    /** Replaces the permissions of a subject, a JSON array in Keycloak's form. */
    void grant(String subject, String permissions) {
        grants.put(subject, permissions);
    }

    String token(String subject) {
        return token(subject, HOUR_MS);
    }

    /** A token that was issued an hour before the end of its life, which may be past. */
    String token(String subject, long remainingMs) {
        long expiresMs = System.currentTimeMillis() + remainingMs;
        JwtClaims claims = new JwtClaims();
        claims.setIssuer(NAME);
        claims.setAudience(AUDIENCE);
        claims.setSubject(subject);
        claims.setJwtId(UUID.randomUUID().toString());
        claims.setClaim("typ", "Bearer");
        claims.setClaim("scope", "read write");
        claims.setIssuedAt(NumericDate.fromMilliseconds(expiresMs - HOUR_MS));
        claims.setExpirationTime(NumericDate.fromMilliseconds(expiresMs));
        JsonWebSignature signature = new JsonWebSignature();
        signature.setPayload(claims.toJson());
        signature.setKey(key.getPrivateKey());
        signature.setKeyIdHeaderValue(key.getKeyId());
        signature.setAlgorithmHeaderValue("RS256");
        try {
            String token = signature.getCompactSerialization();
            subjects.put(token, subject);
            return token;
        } catch (JoseException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Of {@code keys} or {@code token}. */
    String url(String path) {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/" + path;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
