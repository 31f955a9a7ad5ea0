package io.moldau.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.HttpConfig;
import io.moldau.config.HttpConfig.Protection;
import io.moldau.http.FakeLogin.FakeAccount;
import io.moldau.http.Site.Route;
import io.moldau.protocol.runtime.Loop;
import io.moldau.sim.runtime.Timeline;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Logins, sessions and the checks of browsers, in virtual time. */
class GateTest {

    private static final long IDLE_MS = 600_000;
    private static final long MAX_MS = 3_600_000;
    private static final Protection TLS = new Protection(true, false, true, false, IDLE_MS, MAX_MS);
    private static final String JSON = "content-type: application/json";

    private final Timeline time = new Timeline();
    private final Loop loop = time.loop("http");
    private final FakeLogin login = new FakeLogin();
    private Dispatcher port = port(TLS);
    private String address = "10.0.0.1";
    private boolean isTls = true;

    private Dispatcher port(Protection protection) {
        Route who = new Route(
                        List.of("who"),
                        false,
                        1,
                        query -> Reply.json(query.visitor().name()))
                .allowing("POST");
        Site site = new Site(List.of(
                who,
                new Route(List.of("health"), true, 0, query -> Reply.json("live")),
                new Route(List.of(), false, 0, query -> Reply.json("page"))));
        Sessions.Ports ports =
                new Sessions.Ports(loop, time.clock(), time.chance(), time.background(), time.background());
        Gate gate = new Gate(
                new HttpConfig(null, List.of(), true, null, true, protection),
                new FakeAccount(""),
                "shared",
                protection.hasLogin() ? new Sessions(login, protection, ports) : null);
        return new Dispatcher(
                site,
                new BrowserRules(new HostCheck(() -> Set.of("console.example")), protection),
                gate,
                Map.of(who, new RouteThreads(time.background(), 1, loop)));
    }

    private record Answer(int status, String body, Map<String, String> headers) {
        static Answer of(Reply reply) {
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            try {
                reply.body().writeTo(body);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return new Answer(reply.status().code(), body.toString(UTF_8).strip(), reply.headers());
        }

        String cookie() {
            return "cookie: "
                    + Objects.requireNonNull(headers.get("set-cookie")).replaceFirst(";.*", "");
        }

        String csrf() {
            return "moldau-csrf: " + body.replaceFirst(".*\"csrf\":\"([^\"]+)\".*", "$1");
        }
    }

    private Sender sender(String... lines) {
        HttpHeaders headers = new DefaultHttpHeaders().set("host", "localhost:9644");
        for (String line : lines) {
            headers.set(line.split(": ", 2)[0], line.split(": ", 2)[1]);
        }
        return new Sender(headers, address, isTls);
    }

    private CompletableFuture<Answer> begin(String method, String target, String body, String... headers) {
        Sender sender = sender(headers);
        return CompletableFuture.completedFuture(Query.parse(target).with(method, body))
                .thenComposeAsync(query -> port.answer(query, sender, Answer::of), loop)
                .exceptionally(
                        failure -> Answer.of(((HttpException) Objects.requireNonNull(failure.getCause())).reply()));
    }

    private Answer send(String method, String target, String body, String... headers) {
        CompletableFuture<Answer> answer = begin(method, target, body, headers);
        time.runReady();
        assertThat(answer).isCompleted();
        return answer.join();
    }

    private int who(String... headers) {
        return send("GET", "/who", "", headers).status();
    }

    private static String credentials(String user, String password) {
        return "{\"user\":\"%s\",\"password\":\"%s\"}".formatted(user, password);
    }

    private Answer logIn(String user, String password) {
        return send("POST", "/api/v1/session", credentials(user, password), JSON);
    }

    private static String basic(String user, String password) {
        return "authorization: Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
    }

    @Test
    void onlyThePagesTheProbesAndTheSessionNeedNoLogin() {
        assertThat(who()).isEqualTo(401);
        assertThat(who("cookie: __Host-moldau-9644=guess")).isEqualTo(401);
        assertThat(send("GET", "/", "").status()).isEqualTo(200);
        assertThat(send("GET", "/health", "").status()).isEqualTo(200);
        assertThat(send("GET", "/api/v1/session", "").body()).contains("\"login\":true", "\"user\":null,\"csrf\":null");
    }

    @Test
    void eachVisitorActsUnderTheirOwnNameUntilTheyLogOut() {
        Answer alice = logIn("alice", "right");
        Answer bob = logIn("bob", "right");

        assertThat(alice.headers().get("set-cookie"))
                .matches("__Host-moldau-9644=[\\w-]{43}; Path=/; HttpOnly; SameSite=Strict; Secure");
        assertThat(send("GET", "/who", "", alice.cookie()).body()).isEqualTo("\"alice\"");
        assertThat(send("DELETE", "/api/v1/session", "", alice.cookie()).status())
                .isEqualTo(403);
        assertThat(send("DELETE", "/api/v1/session", "", alice.cookie(), alice.csrf())
                        .headers()
                        .get("set-cookie"))
                .contains("Max-Age=0");
        assertThat(who(alice.cookie())).isEqualTo(401);
        assertThat(send("GET", "/who", "", bob.cookie()).body()).isEqualTo("\"bob\"");
        assertThat(login.accounts).extracting(account -> account.isClosed).containsExactly(true, false);
    }

    @Test
    void aLoginEndsTheSessionThatItsBrowserHad() {
        Answer first = logIn("alice", "right");
        Answer second = send("POST", "/api/v1/session", credentials("alice", "right"), JSON, first.cookie());

        assertThat(who(first.cookie())).isEqualTo(401);
        assertThat(who(second.cookie())).isEqualTo(200);
    }

    @Test
    void aChangeNeedsTheTokenOfItsSessionAndItsOwnOrigin() {
        Answer alice = logIn("alice", "right");
        Answer bob = logIn("bob", "right");

        assertThat(send("POST", "/who", "", alice.cookie()).status()).isEqualTo(403);
        assertThat(send("POST", "/who", "", alice.cookie(), bob.csrf()).status())
                .isEqualTo(403);
        for (String from : List.of("origin: https://localhost:8080", "origin: null", "sec-fetch-site: same-site")) {
            assertThat(send("POST", "/who", "", alice.cookie(), alice.csrf(), from)
                            .status())
                    .as(from)
                    .isEqualTo(403);
            assertThat(send("POST", "/api/v1/session", credentials("eve", "right"), JSON, from)
                            .status())
                    .isEqualTo(403);
        }
        for (String from : List.of("origin: https://localhost:9644", "sec-fetch-site: same-origin")) {
            assertThat(send("POST", "/who", "", alice.cookie(), alice.csrf(), from)
                            .status())
                    .as(from)
                    .isEqualTo(200);
        }
        assertThat(send("POST", "/api/v1/session", credentials("eve", "right"), "content-type: text/plain")
                        .status())
                .isEqualTo(415);
    }

    @Test
    void withoutALoginAChangeNeedsThePortsToken() {
        port = port(Protection.NONE);

        assertThat(who()).isEqualTo(200);
        assertThat(send("POST", "/who", "", JSON).status()).isEqualTo(403);
        assertThat(send("POST", "/who", "", send("GET", "/api/v1/session", "").csrf())
                        .status())
                .isEqualTo(200);
    }

    @Test
    void refreshesOfAnOpenPageDoNotKeepASessionAlive() {
        Answer alice = logIn("alice", "right");

        time.advance(IDLE_MS - 1);
        assertThat(who(alice.cookie(), "moldau-background: true")).isEqualTo(200);
        time.advance(1);
        assertThat(who(alice.cookie())).isEqualTo(401);
        time.advance(60_000);
        assertThat(login.accounts.get(0).isClosed).isTrue();
    }

    @Test
    void aSessionInUseEndsAtItsLimit() {
        Answer alice = logIn("alice", "right");

        for (long ms = 0; ms < MAX_MS; ms += IDLE_MS / 2) {
            assertThat(who(alice.cookie())).isEqualTo(200);
            time.advance(IDLE_MS / 2);
        }
        assertThat(who(alice.cookie())).isEqualTo(401);
    }

    @Test
    void aSessionEndsWhenTheClusterRefusesItsUserButNotWhenTheClusterIsSilent() {
        Answer alice = logIn("alice", "right");
        FakeAccount account = login.accounts.get(0);
        time.advance(Sessions.VERIFY_MS);

        account.problem = new HttpException(HttpResponseStatus.SERVICE_UNAVAILABLE, "no answer");
        assertThat(who(alice.cookie())).isEqualTo(503);
        account.problem = null;
        assertThat(who(alice.cookie())).isEqualTo(200);

        account.problem = new HttpException(HttpResponseStatus.UNAUTHORIZED, "deleted");
        time.advance(Sessions.VERIFY_MS);
        assertThat(send("GET", "/api/v1/session", "", alice.cookie()).body()).contains("\"user\":null");
        assertThat(who(alice.cookie())).isEqualTo(401);
        assertThat(account.isClosed).isTrue();
    }

    /** A closed client would leave the thread of the request waiting for ever. */
    @Test
    void aClientStaysOpenForTheRequestsInProgress() {
        Answer alice = logIn("alice", "right");
        time.delayBackground(1_000);
        CompletableFuture<Answer> slow = begin("GET", "/who", "", alice.cookie());
        time.runReady();
        time.delayBackground(0);

        send("DELETE", "/api/v1/session", "", alice.cookie(), alice.csrf());
        assertThat(login.accounts.get(0).isClosed).isFalse();
        time.advance(1_000);
        assertThat(slow).isCompleted();
        assertThat(login.accounts.get(0).isClosed).isTrue();
    }

    @Test
    void aSlowVisitorHoldsUpOnlyTheirOwnRequests() {
        Answer alice = logIn("alice", "right");
        Answer bob = logIn("bob", "right");
        time.delayBackground(1_000);
        CompletableFuture<Answer> slow = begin("GET", "/who", "", alice.cookie());
        time.runReady();
        time.delayBackground(0);
        CompletableFuture<Answer> behind = begin("GET", "/who", "", alice.cookie());

        assertThat(who(bob.cookie())).isEqualTo(200);
        assertThat(behind).isNotDone();
        time.advance(1_000);
        assertThat(slow).isCompleted();
        assertThat(behind).isCompleted();
    }

    @Test
    void failedLoginsSlowDownTheirAddressAndNotTheUserElsewhere() {
        for (int i = 0; i < 5; i++) {
            assertThat(logIn("alice", "guess").status()).isEqualTo(401);
        }
        Answer refused = logIn("alice", "right");

        assertThat(refused.status()).isEqualTo(429);
        assertThat(refused.headers()).containsEntry("retry-after", "30");
        assertThat(who(basic("alice", "right"), "x-forwarded-for: 10.0.0.9")).isEqualTo(429);
        assertThat(login.attempts).isEqualTo(5);
        address = "10.0.0.2";
        assertThat(who(basic("alice", "right"))).isEqualTo(200);
        address = "10.0.0.1";
        assertThat(who(basic("alice", "right"))).isEqualTo(429);
        time.advance(30_000);
        assertThat(logIn("alice", "right").status()).isEqualTo(200);
    }

    @Test
    void guessesCountAcrossUsersAcrossAddressesAndBeforeTheirAnswers() {
        for (int i = 0; i < 100; i++) {
            CompletableFuture<Answer> unused = begin("GET", "/who", "", basic("user" + i, "guess"));
        }
        time.runReady();
        assertThat(login.attempts).isEqualTo(30);

        for (int i = 0; i < 100; i++) {
            address = "10.0.1." + i;
            logIn("alice", "guess");
        }
        assertThat(login.attempts).isEqualTo(60);
    }

    @Test
    void behindAProxyTheAddressIsTheLastOneThatItNames() {
        port = port(new Protection(false, true, true, false, IDLE_MS, MAX_MS));
        isTls = false;
        for (int i = 0; i < 5; i++) {
            who(basic("alice", "guess"), "x-forwarded-for: 1.1.1." + i + ", 10.0.0.7");
        }

        assertThat(who(basic("alice", "right"), "x-forwarded-for: 10.0.0.7")).isEqualTo(429);
        assertThat(who(basic("alice", "right"), "x-forwarded-for: 10.0.0.8")).isEqualTo(200);
        assertThat(logIn("alice", "right").headers().get("set-cookie")).endsWith("; Secure");
    }

    @Test
    void theRequestsOfAProgramShareOneClient() {
        List<CompletableFuture<Answer>> answers = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            answers.add(begin("GET", "/who", "", basic("alice", "right")));
        }
        time.runReady();

        assertThat(answers)
                .allSatisfy(answer -> assertThat(answer.join().status()).isEqualTo(200));
        assertThat(send("POST", "/who", "", basic("alice", "right"), JSON).status())
                .isEqualTo(200);
        assertThat(send("POST", "/who", "", basic("alice", "right")).status()).isEqualTo(415);
        assertThat(login.attempts).isEqualTo(1);
        assertThat(who(basic("alice", "wrong"))).isEqualTo(401);
    }

    @Test
    void sessionsAreBoundedAndAUserDisplacesOnlyTheirOwn() {
        Answer bob = logIn("bob", "right");
        for (int i = 0; i < 2 * Sessions.MAX_SESSIONS; i++) {
            assertThat(logIn("alice", "right").status()).isEqualTo(200);
        }
        assertThat(login.accounts).filteredOn(account -> !account.isClosed).hasSize(Sessions.MAX_SESSIONS_OF_USER + 1);

        for (int i = 0; i < Sessions.MAX_SESSIONS; i++) {
            logIn("user" + i, "right");
        }
        assertThat(logIn("carol", "right").status()).isEqualTo(503);
        assertThat(login.accounts).filteredOn(account -> !account.isClosed).hasSize(Sessions.MAX_SESSIONS);
        assertThat(who(bob.cookie())).isEqualTo(200);
    }

    @Test
    void malformedCredentialsAreRefusedWithoutBeingQuoted() {
        for (String body : List.of(
                "{\"user\":\"a\",\"password\":secret}",
                "[\"secret\"]",
                "",
                "[".repeat(5_000),
                credentials("", "secret"),
                credentials("a", "secret".repeat(200)))) {
            Answer answer = send("POST", "/api/v1/session", body, JSON);
            assertThat(answer.status()).isEqualTo(400);
            assertThat(answer.body()).doesNotContain("secret");
        }
        assertThat(who("authorization: Basic ***")).isEqualTo(400);
        assertThat(login.attempts).isZero();
    }

    @Test
    void withoutTlsOnlyProbesAreAnswered() {
        isTls = false;

        assertThat(send("GET", "/health", "").status()).isEqualTo(200);
        assertThat(send("GET", "/", "").headers()).containsEntry("location", "https://localhost:9644/");
        assertThat(logIn("alice", "right").status()).isEqualTo(403);
        assertThat(who(basic("alice", "right"))).isEqualTo(403);
        assertThat(login.attempts).isZero();
    }

    @Test
    void headersDependOnTheNameAndOnTheKindOfClient() {
        assertThat(protecting("host: console.example:9644")).contains("strict-transport-security", "www-authenticate");
        for (String host : List.of("localhost:9644", "a.localhost", "10.0.0.1:9644", "[::1]:9644")) {
            assertThat(protecting("host: " + host)).doesNotContain("strict-transport-security");
        }
        assertThat(protecting("sec-fetch-mode: cors")).doesNotContain("www-authenticate");
    }

    private Set<String> protecting(String header) {
        HttpHeaders response = new DefaultHttpHeaders();
        port.rules().protect(response, HttpResponseStatus.UNAUTHORIZED, sender(header));
        return response.names();
    }
}
