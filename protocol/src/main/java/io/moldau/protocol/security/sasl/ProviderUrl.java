package io.moldau.protocol.security.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.config.ClientConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.Settings;
import io.moldau.config.SslConfig;
import io.moldau.config.file.TextFile;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.TlsContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jose4j.json.JsonUtil;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/**
 * Where an identity provider offers keys or access tokens: a file, or an HTTP endpoint. Every answer is bounded in size
 * and time. Messages name the key, since a URL may contain a secret. Safe from any thread.
 */
final class ProviderUrl {
    /** A system property: the comma-separated URLs that settings may name (CVE-2025-27817). Unset, it allows all. */
    static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    private static final int MAX_BYTES = 1024 * 1024;
    private static final int DEFAULT_TIMEOUT_MS = 10_000;

    private final String key;
    private final URI url;
    private final long timeoutMs;
    private final @Nullable HttpClient http;

    /** As in Kafka, the {@code ssl.*} options of the login module configure TLS towards the provider. */
    ProviderUrl(Settings settings, String key, Jaas jaas) {
        this.key = key;
        url = parse(key, settings.findString(key), System.getProperty(ALLOWED_URLS));
        long connectMs = timeoutMs(settings, "sasl.login.connect.timeout.ms");
        timeoutMs = connectMs + timeoutMs(settings, "sasl.login.read.timeout.ms");
        http = "file".equalsIgnoreCase(url.getScheme()) ? null : client(connectMs, jaas);
    }

    static URI parse(String key, @Nullable String text, @Nullable String allowed) {
        if (text == null) {
            throw new ConfigException(key + ": must be set; Moldau neither creates nor accepts unsigned tokens");
        }
        if (allowed != null && Stream.of(allowed.split(",")).map(String::trim).noneMatch(text::equals)) {
            throw new ConfigException(key + ": the system property " + ALLOWED_URLS + " does not list this URL");
        }
        try {
            URI url = URI.create(text);
            return "file".equalsIgnoreCase(url.getScheme())
                    ? Path.of(url).toUri()
                    : HttpRequest.newBuilder(url).build().uri();
        } catch (IllegalArgumentException e) {
            throw new ConfigException(key + ": must be a URL such as https://host/path or file:/path");
        }
    }

    private static long timeoutMs(Settings settings, String key) {
        return settings.isSet(key) && settings.getInt(key) > 0 ? settings.getInt(key) : DEFAULT_TIMEOUT_MS;
    }

    /** Follows no redirect, which would bypass the list of allowed URLs. */
    private static HttpClient client(long connectMs, Jaas jaas) {
        HttpClient.Builder client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofMillis(connectMs));
        Map<String, String> options = new HashMap<>(jaas.has(Jaas.OAUTH) ? jaas.options(Jaas.OAUTH) : Map.of());
        options.keySet().removeIf(name -> !name.startsWith("ssl."));
        if (!options.isEmpty()) {
            SslConfig tls = SslConfig.ofClient(ClientConfig.settingsOf(options));
            client.sslContext(TlsContext.load(tls, store -> Files.readAllBytes(Path.of(store)))
                    .sslContext());
        }
        return client.build();
    }

    boolean isFile() {
        return http == null;
    }

    /** The content of the file, or the answer to a GET. */
    String read() throws AuthenticationException, IOException {
        if (!isFile()) {
            return send(HttpRequest.newBuilder(url));
        }
        try (InputStream in = Files.newInputStream(Path.of(url))) {
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            append(in.readNBytes(MAX_BYTES + 1), content);
            return TextFile.decode(url.getPath(), content.toByteArray());
        } catch (IOException | IllegalStateException | ConfigException e) {
            throw new IOException(key + ": " + e, e);
        }
    }

    /** Posts a form and returns the response; not for files. */
    String post(String form, String authorization) throws AuthenticationException, IOException {
        return send(HttpRequest.newBuilder(url)
                .header("Authorization", authorization)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(form)));
    }

    private String send(HttpRequest.Builder request) throws AuthenticationException, IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        int status = status(Objects.requireNonNull(http)
                .sendAsync(
                        request.header("Accept", "application/json").build(),
                        HttpResponse.BodyHandlers.ofByteArrayConsumer(
                                part -> part.ifPresent(bytes -> append(bytes, body)))));
        if (status / 100 == 2) {
            return body.toString(UTF_8);
        }
        String problem = key + ": HTTP status " + status + errorCode(body.toString(UTF_8));
        if (status >= 500 || status == 408 || status == 429) {
            throw new IOException(problem);
        }
        throw new AuthenticationException(problem);
    }

    private int status(Future<HttpResponse<Void>> response) throws IOException {
        try {
            return response.get(timeoutMs, TimeUnit.MILLISECONDS).statusCode();
        } catch (ExecutionException e) {
            throw new IOException(key + ": " + LogSafe.safe(String.valueOf(e.getCause())), e);
        } catch (TimeoutException e) {
            throw new IOException(key + ": no complete answer within " + timeoutMs + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(key + ": interrupted", e);
        } finally {
            response.cancel(true);
        }
    }

    private static void append(byte[] bytes, ByteArrayOutputStream to) {
        if (to.size() + bytes.length > MAX_BYTES) {
            throw new IllegalStateException("longer than " + MAX_BYTES + " bytes");
        }
        to.writeBytes(bytes);
    }

    /** RFC 6749, section 5.2. The rest of the body may repeat the request with its secret. */
    private static String errorCode(String body) {
        return members(body).get("error") instanceof String code ? ", " + LogSafe.safe(code) : "";
    }

    /** The members of a JSON object; none for any other text. */
    static Map<String, Object> members(String json) {
        try {
            return JsonUtil.parseJson(json);
        } catch (JoseException | RuntimeException e) {
            return Map.of();
        }
    }
}
