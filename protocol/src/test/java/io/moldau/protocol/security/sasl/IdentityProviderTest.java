package io.moldau.protocol.security.sasl;

import static io.moldau.protocol.security.sasl.SaslFixture.assertRefused;
import static io.moldau.protocol.security.sasl.SaslFixture.authenticate;
import static io.moldau.protocol.security.sasl.SaslFixture.bytes;
import static io.moldau.protocol.security.sasl.SaslFixture.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.moldau.config.ClientConfig;
import io.moldau.config.Settings;
import io.moldau.config.SslConfig;
import io.moldau.protocol.security.ClientMechanism;
import io.moldau.protocol.security.ServerMechanism;
import io.moldau.protocol.security.TestAuthority;
import io.moldau.protocol.security.TlsContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jose4j.json.JsonUtil;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.keys.HmacKey;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How OAUTHBEARER obtains tokens and keys, from files and from an HTTP server on loopback. */
@Timeout(240)
class IdentityProviderTest {
    private static final String URL = "sasl.oauthbearer.token.endpoint.url";
    private static final String JAAS = Jaas.OAUTH + " required clientId=app clientSecret='hunter+2' scope='a b';";
    private static final String[] PATIENT = {"sasl.login.connect.timeout.ms", "240000"};

    private final SaslFixture sasl = new SaslFixture();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final HttpServer provider =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final URI url =
            URI.create("http://127.0.0.1:" + provider.getAddress().getPort() + "/");
    private volatile int status = 200;
    private volatile String answer = "{\"access_token\":\"opaque\",\"expires_in\":100}";

    IdentityProviderTest() throws IOException {
        provider.createContext("/", this::answer);
        provider.createContext("/endless", exchange -> exchange.sendResponseHeaders(200, 0));
        provider.start();
    }

    @AfterEach
    void stop() {
        provider.stop(0);
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String header =
                    Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("Authorization"), "");
            requests.add(text(Base64.getDecoder().decode(header.replace("Basic ", ""))) + " "
                    + text(exchange.getRequestBody().readAllBytes()));
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(bytes(answer));
        }
    }

    @Test
    void aClientRequestsATokenAtItsFirstUseAndAfterItsExpiry() throws Exception {
        TestIssuer issuer = new TestIssuer("one");
        answer = issuer.keySet();
        ServerMechanism server = TestIssuer.server(sasl, url, PATIENT);
        requests.clear();
        answer = JsonUtil.toJson(Map.of("access_token", issuer.token(TestIssuer.claims(sasl.clock))));
        ClientMechanism client = client(JAAS, url);
        assertThat(requests).isEmpty();

        assertThat(authenticate(client, server).principal().name()).isEqualTo("alice");
        sasl.clock.advance(TestIssuer.LIFETIME_MS / 2);
        authenticate(client, server);
        assertThat(requests).containsExactly("app:hunter+2 grant_type=client_credentials&scope=a+b");

        sasl.clock.advance(TestIssuer.LIFETIME_MS / 2);
        answer = "{\"access_token\":\"next\"}";
        assertThat(firstMessage(client)).isEqualTo("n,,\1auth=Bearer next\1\1");
    }

    @ParameterizedTest
    @CsvSource({"100, 80", "400, 100", "10000, 8000"})
    void theSettingsDetermineTheRefreshAndTheEncoding(int lifetimeSeconds, int refreshSeconds) throws Exception {
        Settings settings = ClientConfig.settingsOf(Map.of(
                URL,
                url.toString(),
                PATIENT[0],
                PATIENT[1],
                "sasl.login.refresh.window.jitter",
                "0",
                "sasl.oauthbearer.header.urlencode",
                "true"));
        Jaas jaas = Jaas.parse("jaas", JAAS);
        answer = JsonUtil.toJson(Map.of("access_token", "opaque", "expires_in", lifetimeSeconds));
        long nowMs = sasl.clock.wallMs();

        assertThat(new TokenEndpoint(new ProviderUrl(settings, URL, jaas), settings, jaas, sasl.clock).load())
                .isEqualTo(new Refreshed.Expiring<>(
                        "opaque", nowMs + refreshSeconds * 1000L, nowMs + lifetimeSeconds * 1000L));
        assertThat(requests.get(0)).startsWith("app:hunter%2B2 ");
    }

    @Test
    void aRefusalIsFinalAndAnOutageIsNot() {
        answer = "{\"error\":\"invalid_client\",\"error_description\":\"hunter+2 is wrong\"}";
        assertRefused(() -> firstMessage(client(JAAS, url))).hasMessageEndingWith("no access_token");
        status = 401;
        assertRefused(() -> firstMessage(client(JAAS, url))).hasMessageEndingWith("401, invalid_client");
        status = 503;
        assertThatThrownBy(() -> firstMessage(client(JAAS, url))).isInstanceOf(IOException.class);
    }

    @Test
    void answersAreBoundedInSizeAndTime() {
        answer = " ".repeat(1024 * 1024) + "{}";
        ClientMechanism impatient = sasl.client(
                "OAUTHBEARER",
                JAAS,
                URL,
                url + "endless",
                "sasl.login.connect.timeout.ms",
                "50",
                "sasl.login.read.timeout.ms",
                "50");

        assertThatThrownBy(() -> firstMessage(client(JAAS, url))).hasMessageContaining("longer than");
        assertThatThrownBy(() -> firstMessage(impatient)).isInstanceOf(IOException.class);
    }

    @Test
    void aPublishedSymmetricKeyIsNotUsed() throws Exception {
        answer = new JsonWebKeySet(JsonWebKey.Factory.newJwk(new HmacKey(new byte[32]))).toJson();

        assertThatThrownBy(() -> TestIssuer.server(sasl, url, PATIENT)).hasMessageContaining("no usable key");
    }

    /** CVE-2025-27817. */
    @Test
    void aFileIsReadAtEachUseAndSentOnlyIfItHasAJwt(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("token"), "eyJ9.e30.AA\n");
        ClientMechanism client = client(JAAS, file.toUri());

        assertThat(firstMessage(client)).contains("Bearer eyJ9.e30.AA\1");
        Files.writeString(file, "hunter2");
        assertRefused(() -> firstMessage(client)).hasMessageEndingWith("does not contain a JWT");
    }

    @Test
    void theSslOptionsOfTheLoginModuleDecideWhichProviderIsTrusted(@TempDir Path directory) throws Exception {
        TestAuthority authority = new TestAuthority("provider");
        SslConfig keys = SslConfig.ofClient(ClientConfig.settingsOf(TestAuthority.key(authority.issue("CN=provider"))));
        Path trusted = Files.writeString(directory.resolve("authority.pem"), authority.certificatePem());
        String trusting = JAAS.replace(";", " ssl.truststore.type=PEM ssl.truststore.location='" + trusted + "';");
        HttpsServer secured = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        secured.setHttpsConfigurator(new HttpsConfigurator(
                TlsContext.load(keys, store -> new byte[0]).sslContext()));
        secured.createContext("/", this::answer);
        secured.start();
        try {
            URI endpoint =
                    URI.create("https://127.0.0.1:" + secured.getAddress().getPort());
            assertThat(firstMessage(client(trusting, endpoint))).contains("Bearer opaque");
            assertThatThrownBy(() -> firstMessage(client(JAAS, endpoint))).isInstanceOf(IOException.class);
            assertThat(requests).hasSize(1);
        } finally {
            secured.stop(0);
        }
    }

    private ClientMechanism client(String jaas, URI endpoint) {
        return sasl.client("OAUTHBEARER", jaas, URL, endpoint.toString(), PATIENT[0], PATIENT[1]);
    }

    private static String firstMessage(ClientMechanism client) throws Exception {
        return text(client.begin("host").evaluate(new byte[0]));
    }
}
