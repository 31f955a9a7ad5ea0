package io.moldau.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.config.HttpConfig;
import io.moldau.http.Login.Credentials;
import io.moldau.http.Sessions.Session;
import io.moldau.http.Site.Route;
import io.moldau.report.Json;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds out who sends a request, and answers at {@link #SESSION_PATH}, where visitors log in and out. On the port's
 * loop, where its futures complete as well.
 */
final class Gate {

    static final List<String> SESSION_PATH = List.of("api", "v1", "session");
    static final List<String> SESSION_METHODS = List.of("GET", "HEAD", "POST", "DELETE");

    private static final String CSRF = "Moldau-CSRF";

    /** Marks what a page asks by a timer: an open page alone must not keep a session alive. */
    private static final String BACKGROUND = "Moldau-Background";

    private static final String BASIC = "Basic ";
    private static final int MAX_USER_CHARS = 256;
    private static final int MAX_PASSWORD_CHARS = 1_024;

    /** The longest body of a login, in which each character may be an escape. */
    private static final int MAX_LOGIN_CHARS = 8 << 10;

    private final HttpConfig config;
    private final Visitor shared;
    private final String sharedCsrf;
    private final @Nullable Sessions sessions;
    private final SessionCookie cookie;

    /**
     * @param shared the visitor of a port without a login
     * @param sessions null without a login
     */
    Gate(HttpConfig config, Visitor shared, String sharedCsrf, @Nullable Sessions sessions) {
        this.config = config;
        this.shared = shared;
        this.sharedCsrf = sharedCsrf;
        this.sessions = sessions;
        this.cookie = new SessionCookie(config.protection().isEncrypted());
    }

    /**
     * Lets a request pass to its route as the visitor who sends it.
     *
     * @param answer completes on the loop; the visitor's client stays open until then
     * @throws HttpException for a refusal, with which the result may fail as well
     */
    <T> CompletableFuture<T> admit(
            Route route, Query query, Sender sender, Function<Query, CompletableFuture<T>> answer) {
        if (!route.needsVisitor()) {
            return answer.apply(query);
        }
        if (sessions == null) {
            checkCsrf(query, sender, sharedCsrf);
            return answer.apply(query.from(shared));
        }
        return identify(sessions, query, sender).orElseThrow(Visitor::unknown).thenCompose(session -> {
            if (sender.header(BACKGROUND) == null) {
                session.touch();
            }
            session.hold();
            return completedFuture(query.from(session.visitor()))
                    .thenCompose(answer)
                    .whenComplete((reply, failure) -> session.release());
        });
    }

    private Optional<CompletableFuture<Session>> identify(Sessions open, Query query, Sender sender) {
        String authorization = sender.header(HttpHeaderNames.AUTHORIZATION);
        Optional<Session> ofBrowser = cookie.read(sender).flatMap(open::find);
        // The cookie comes first: a proxy may have a Basic login of its own.
        if (ofBrowser.isPresent()) {
            checkCsrf(query, sender, ofBrowser.get().csrf());
            return ofBrowser.map(open::verified);
        }
        if (authorization == null || !authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            return Optional.empty();
        }
        requireJson(query, sender);
        return Optional.of(open.ofProgram(basic(authorization), address(sender)).thenCompose(open::verified));
    }

    /** Answers at {@link #SESSION_PATH}; throws and fails like {@link #admit}. */
    CompletableFuture<Reply> session(Query query, Sender sender) {
        if (sessions == null) {
            if (!query.method().equals("GET")) {
                throw HttpException.badRequest("this port has no login: moldau.http.login.enable is false");
            }
            return completedFuture(describe(null));
        }
        Sessions open = sessions;
        Optional<Session> present = cookie.read(sender).flatMap(open::find);
        return switch (query.method()) {
            case "POST" -> {
                requireJson(query, sender);
                yield open.open(credentials(query.body()), address(sender)).thenApply(session -> {
                    present.ifPresent(former -> open.end(former, "its browser has logged in again"));
                    return describe(session).with("set-cookie", cookie.set(sender, session.id()));
                });
            }
            case "DELETE" -> {
                present.ifPresent(session -> {
                    checkCsrf(query, sender, session.csrf());
                    open.end(session, "the visitor has logged out");
                });
                yield completedFuture(describe(null).with("set-cookie", cookie.clear(sender)));
            }
            default ->
                identify(open, query, sender)
                        .map(found -> found.thenApply(this::describe)
                                .exceptionallyCompose(failure -> present.isPresent()
                                                && open.find(present.get().id()).isEmpty()
                                        ? completedFuture(describe(null))
                                        : CompletableFuture.failedFuture(failure)))
                        .orElseGet(() -> completedFuture(describe(null)));
        };
    }

    private Reply describe(@Nullable Session session) {
        Map<String, @Nullable Object> document = new LinkedHashMap<>();
        document.put("login", sessions != null);
        document.put("mechanisms", sessions == null ? List.of() : sessions.mechanisms());
        document.put("user", session == null ? null : session.visitor().name());
        document.put("csrf", sessions == null ? sharedCsrf : session == null ? null : session.csrf());
        document.put("actions", config.allowsActions());
        document.put("messages", config.showsMessages());
        return Reply.json(document);
    }

    private static void checkCsrf(Query query, Sender sender, String token) {
        String sent = Objects.requireNonNullElse(sender.header(CSRF), "");
        if (!query.method().equals("GET") && !MessageDigest.isEqual(token.getBytes(UTF_8), sent.getBytes(UTF_8))) {
            throw new HttpException(
                    HttpResponseStatus.FORBIDDEN,
                    "the header " + CSRF + " must hold the field csrf of /api/v1/session");
        }
    }

    /** Takes the place of the token where there is none: no form can have this type, nor another site's script. */
    private static void requireJson(Query query, Sender sender) {
        String type = Objects.requireNonNullElse(sender.header(HttpHeaderNames.CONTENT_TYPE), "");
        if (query.method().equals("POST") && !type.toLowerCase(Locale.ROOT).matches("application/json\\s*(;.*)?")) {
            throw new HttpException(
                    HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE, "the header Content-Type must be application/json");
        }
    }

    /** A proxy appends the address of its client; what stands before that is the client's own claim. */
    private String address(Sender sender) {
        String forwarded = String.join(",", sender.headers().getAll("x-forwarded-for"));
        String last = forwarded.substring(forwarded.lastIndexOf(',') + 1).strip();
        return config.protection().isBehindTlsProxy()
                        && last.matches("[0-9a-fA-F:.]{2,45}")
                        && (NetUtil.isValidIpV4Address(last) || NetUtil.isValidIpV6Address(last))
                ? last
                : sender.address();
    }

    private static Credentials basic(String authorization) {
        String[] parts;
        try {
            byte[] decoded = Base64.getDecoder()
                    .decode(authorization.substring(BASIC.length()).strip());
            parts = new String(decoded, UTF_8).split(":", 2);
        } catch (IllegalArgumentException e) {
            throw HttpException.badRequest("the header Authorization is not Base64");
        }
        return checked("", parts[0], parts.length == 2 ? parts[1] : "");
    }

    /** The parser's message is not passed on, since it quotes the text. */
    private static Credentials credentials(String body) {
        String form = "the body must be {\"user\": text, \"password\": text}, perhaps with a \"mechanism\"";
        try {
            if (body.length() <= MAX_LOGIN_CHARS
                    && Json.read(body) instanceof Map<?, ?> fields
                    && fields.get("user") instanceof String user
                    && fields.get("password") instanceof String password) {
                return checked(Objects.toString(fields.get("mechanism"), ""), user, password);
            }
        } catch (IOException e) {
            throw HttpException.badRequest(form);
        }
        throw HttpException.badRequest(form);
    }

    private static Credentials checked(String mechanism, String user, String password) {
        if (user.isEmpty()
                || password.isEmpty()
                || user.length() > MAX_USER_CHARS
                || password.length() > MAX_PASSWORD_CHARS) {
            throw HttpException.badRequest(
                    "a user has 1 to " + MAX_USER_CHARS + " characters, and a password 1 to " + MAX_PASSWORD_CHARS);
        }
        return new Credentials(mechanism, user, password);
    }

    /** Ends all sessions. */
    void close() {
        if (sessions != null) {
            sessions.endAll();
        }
    }
}
