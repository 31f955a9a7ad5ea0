package io.moldau.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.config.HostPort;
import io.moldau.config.HttpConfig;
import io.moldau.config.HttpConfig.Protection;
import io.moldau.config.SecurityProtocol;
import io.moldau.http.Site.Route;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.BindException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HttpPortTest {

    private final CompletableFuture<Void> slow = new CompletableFuture<>();
    private HttpPort port;
    private Wire wire;

    @BeforeEach
    void open() throws IOException {
        port = open(
                new HostPort("localhost", 0),
                new HostCheck(() -> Set.of("console.example")),
                new Site(List.of(
                        new Route(List.of("echo"), false, 1, query -> Reply.json(Map.of("path", query.path()))),
                        new Route(
                                List.of("part"),
                                false,
                                1,
                                query -> Reply.json(List.of()).without(Set.of(3))),
                        new Route(List.of("slow", Site.ANY, "part"), false, 1, query -> {
                            slow.join();
                            return Reply.json(Map.of());
                        }),
                        new Route(List.of("unknown"), true, 1, query -> {
                            throw new ApiException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no topic x");
                        }),
                        new Route(List.of("broken"), false, 0, query -> {
                            throw new IllegalStateException("a secret");
                        }))));
        wire = new Wire(port.address().port());
    }

    private static HttpPort open(HostPort address, HostCheck hosts, Site site) throws IOException {
        return HttpPort.open(address, new BrowserRules(hosts, Protection.NONE), site, loop -> withoutLogin(), null);
    }

    private static Gate withoutLogin() {
        return new Gate(new HttpConfig(null, List.of(), true, null), new FakeLogin.FakeAccount(""), "token", null);
    }

    @AfterEach
    void close() {
        slow.complete(null);
        port.close();
    }

    @Test
    void answersWithHeadersThatKeepABrowserFromRunningOrGuessingAnything() {
        assertThat(wire.get("/echo/a%2Fb/c+d"))
                .startsWith("HTTP/1.1 200 OK\r\n")
                .contains("content-security-policy: default-src 'none'; script-src 'self';", "nosniff")
                .doesNotContain("unsafe-inline")
                .endsWith("\r\n\r\n{\"path\":[\"echo\",\"a/b\",\"c+d\"]}\n");
    }

    @Test
    void errorsAreJsonWithAStatus() {
        assertThat(wire.get("/")).startsWith("HTTP/1.1 404 ").endsWith("{\"error\":\"there is nothing at /\"}\n");
        assertThat(wire.get("/unknown")).startsWith("HTTP/1.1 404 ").contains("there is no topic x");
        assertThat(wire.get("/broken")).startsWith("HTTP/1.1 500 ").doesNotContain("secret");
        assertThat(wire.get("/echo/%zz")).startsWith("HTTP/1.1 400 ").contains("malformed");
    }

    @Test
    void aHeaderNamesTheBrokersWhosePartIsMissing() {
        assertThat(wire.get("/part"))
                .contains("\r\nmoldau-missing-brokers: 3\r\n")
                .endsWith("[]\n");
        assertThat(wire.get("/echo")).doesNotContain("missing");
    }

    @Test
    void slowAnswersHoldUpNoOtherPlace() throws IOException {
        List<Socket> waiting = new ArrayList<>();
        try {
            for (int i = 0; i < 10; i++) {
                Socket socket = new Socket("localhost", port.address().port());
                waiting.add(socket);
                socket.getOutputStream()
                        .write("GET /slow/x/part HTTP/1.1\r\nHost: localhost\r\n\r\n"
                                .getBytes(StandardCharsets.US_ASCII));
            }

            assertThat(wire.get("/echo")).startsWith("HTTP/1.1 200 ");
            assertThat(wire.get("/slow/x")).startsWith("HTTP/1.1 404 ");
        } finally {
            for (Socket socket : waiting) {
                socket.close();
            }
        }
    }

    @Test
    void onlyReads() {
        assertThat(wire.send("POST /echo HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 405 ")
                .contains("allow: GET, HEAD");
        assertThat(wire.send("HEAD /echo HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 200 OK\r\n")
                .endsWith("\r\n\r\n");
    }

    /** A page elsewhere whose name resolves to the broker has the browser send that name. */
    @Test
    void answersUnderNamesThatNoOtherSiteCanHave() {
        String request = "GET %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n";

        for (String host : List.of("localhost:9644", "[::1]:9644", "10.0.0.1", "Console.example")) {
            assertThat(wire.send(request.formatted("/echo", host))).as(host).startsWith("HTTP/1.1 200 ");
        }
        for (String host :
                List.of("attacker.example:9644", "10.0.0.1.attacker.example", "localhost.attacker.example")) {
            assertThat(wire.send(request.formatted("/echo", host)))
                    .as(host)
                    .startsWith("HTTP/1.1 421 ")
                    .contains("moldau.http.names");
        }
        assertThat(wire.send(request.formatted("/unknown", "any.example"))).startsWith("HTTP/1.1 404 ");
    }

    /** Recovery may take long, and the console shows how far it is. */
    @Test
    void aDirectoryAsTheClientFileIsRefusedWithItsKey() {
        HttpConfig config = new HttpConfig(new HostPort("localhost", 0), List.of(), true, ".");

        assertThatThrownBy(() -> BrokerHttp.open(
                        config, List.of(), BrokerConfig.of(Map.of()).settings()))
                .hasMessageStartingWith("moldau.http.client.config: cannot read .: ");
    }

    @Test
    void aBrokerThatStartsIsKnownUnderItsAdvertisedNames() throws IOException {
        HttpConfig config = new HttpConfig(new HostPort("localhost", 0), List.of("proxy.example"), true, null);
        List<Endpoint> advertised =
                List.of(new Endpoint("PLAINTEXT", SecurityProtocol.PLAINTEXT, "Broker.example", 9092));

        try (BrokerHttp http = Objects.requireNonNull(
                BrokerHttp.open(config, advertised, BrokerConfig.of(Map.of()).settings()))) {
            for (String host : List.of("broker.example:9644", "proxy.example")) {
                assertThat(new Wire(http.address().port())
                                .send("GET /api/v1 HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n"))
                        .as(host)
                        .startsWith("HTTP/1.1 200 ");
            }
        }
    }

    @Test
    void aPlainHealthCheckSendsNoHost() {
        assertThat(wire.send("GET /echo HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void requestsThatDoNotWaitForAnswersAreAnsweredInTheirOrder() {
        String request = "GET /echo/%s HTTP/1.1\r\nHost: localhost\r\n%s\r\n";

        assertThat(wire.send(request.formatted("a", "")
                        + request.formatted("b", "")
                        + request.formatted("c", "Connection: close\r\n")))
                .containsSubsequence("\"a\"]}\nHTTP/1.1 200 OK", "\"b\"]}\nHTTP/1.1 200 OK", "\"c\"]}\n");
    }

    @Test
    void longAndMalformedRequestsEndTheirConnection() {
        assertThat(wire.send("GET /" + "a".repeat(5_000) + " HTTP/1.1\r\nHost: localhost\r\n\r\n"))
                .startsWith("HTTP/1.1 431 ");
        assertThat(wire.send("GET / HTTP/1.1\r\nHost: localhost\r\nA: " + "a".repeat(20_000) + "\r\n\r\n"))
                .startsWith("HTTP/1.1 431 ");
        assertThat(wire.send("no HTTP at all\r\n\r\n")).startsWith("HTTP/1.1 400 ");
    }

    @Test
    void aLargeBodyIsRefusedUnread() {
        assertThat(wire.send("POST /echo HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
                        + "Content-Length: 1000000000\r\n\r\nx"))
                .startsWith("HTTP/1.1 413 ")
                .contains("{\"error\":\"the body has more than 1048576 bytes\"}");
    }

    @Test
    void aLargeBodyThatIsOnlyAnnouncedIsRefusedWithTheLimit() {
        assertThat(wire.send("""
                        POST /echo HTTP/1.1\r
                        Host: localhost\r
                        Expect: 100-continue\r
                        Content-Length: 1000000000\r
                        \r
                        """)).startsWith("HTTP/1.1 413 ").contains("more than 1048576 bytes");
    }

    /** Such a page could not read the answer, but make the broker work for it. */
    @Test
    void pagesOfOtherSitesMayLinkHereButLoadNothing() {
        String request = "GET /echo HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nSec-Fetch-Site: cross-site\r\n";

        assertThat(wire.send(request + "Sec-Fetch-Mode: no-cors\r\n\r\n")).startsWith("HTTP/1.1 403 ");
        assertThat(wire.send(request + "Sec-Fetch-Mode: navigate\r\n\r\n")).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void silentConnectionsDoNotKeepOutOthers() throws IOException {
        List<Socket> silent = new ArrayList<>();
        try {
            for (int i = 0; i < 300; i++) {
                silent.add(new Socket("localhost", port.address().port()));
            }
            assertThat(wire.get("/echo")).startsWith("HTTP/1.1 200 ");
            assertThat(silent.get(0).getInputStream().read())
                    .as("the oldest is closed")
                    .isEqualTo(-1);
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    /** The time is virtual. */
    @Test
    void aRequestThatTricklesInEndsItsConnectionAndHoldsUpNoOther() {
        PortLimits limits = new PortLimits();
        EmbeddedChannel slow = connection(limits);
        slow.freezeTime();
        slow.writeInbound(Unpooled.copiedBuffer("GET /health HTTP/1.1\r\nA: ", StandardCharsets.US_ASCII));
        int seconds = 0;
        while (slow.isOpen() && seconds < 3_600) {
            slow.writeInbound(Unpooled.copiedBuffer("a", StandardCharsets.US_ASCII));
            slow.advanceTimeBy(1, TimeUnit.SECONDS);
            slow.runScheduledPendingTasks();
            seconds++;
        }
        assertThat(seconds).isBetween(10, 120);

        EmbeddedChannel other = connection(limits);
        other.writeInbound(Unpooled.copiedBuffer("GET /health HTTP/1.1\r\n\r\n", StandardCharsets.US_ASCII));
        ByteBuf answer = other.readOutbound();
        assertThat(answer.toString(StandardCharsets.US_ASCII)).startsWith("HTTP/1.1 200 OK");
        answer.release();
        other.finishAndReleaseAll();
    }

    @Test
    void onlyAFewConnectionsHoldLargeBodiesAtOnce() {
        PortLimits limits = new PortLimits();
        String begun = "POST /health HTTP/1.1\r\nContent-Length: 100000\r\n\r\n" + "x".repeat(99_999);
        List<EmbeddedChannel> all = new ArrayList<>();
        for (int i = 0; i < 18; i++) {
            if (i == 17) {
                all.get(0).writeInbound(Unpooled.copiedBuffer("x", StandardCharsets.US_ASCII));
            }
            all.add(connection(limits));
            all.get(i).writeInbound(Unpooled.copiedBuffer(begun, StandardCharsets.US_ASCII));
        }

        assertThat(all).filteredOn(channel -> !channel.isOpen()).containsExactly(all.get(16));
        all.forEach(EmbeddedChannel::finishAndReleaseAll);
    }

    private static EmbeddedChannel connection(PortLimits limits) {
        Site site = new Site(List.of(new Route(List.of("health"), true, 0, query -> Reply.json(Map.of()))));
        return new EmbeddedChannel(new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel channel) {
                BrowserRules rules = new BrowserRules(new HostCheck(Set::of), Protection.NONE);
                HttpPort.serve(channel.pipeline(), new Dispatcher(site, rules, withoutLogin(), Map.of()), limits);
            }
        });
    }

    @Test
    void anAddressInUseIsNamed() {
        assertThatThrownBy(() ->
                        open(new HostPort("no-such-host.invalid", 0), new HostCheck(Set::of), new Site(List.of())))
                .hasMessage("moldau.http.host=no-such-host.invalid: there is no such host");
        assertThatThrownBy(() -> open(port.address(), new HostCheck(Set::of), new Site(List.of())))
                .isInstanceOf(BindException.class)
                .hasMessageContaining(
                        "moldau.http.port at localhost:" + port.address().port());
    }
}
