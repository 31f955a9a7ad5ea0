package io.moldau.http;

import io.moldau.config.HttpConfig;
import io.moldau.http.Login.Account;
import io.moldau.http.Login.Credentials;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The visitors who are logged in. Each session has a client of the cluster, with one thread and a connection to each
 * broker, so their number is bounded. On the port's loop, where its futures complete as well.
 */
final class Sessions {

    private static final Logger LOG = LoggerFactory.getLogger(Sessions.class);

    static final int MAX_SESSIONS = 100;
    static final int MAX_SESSIONS_OF_USER = 10;

    /** No request is served with credentials that the cluster has not accepted within this time. */
    static final long VERIFY_MS = 30_000;

    /** A program loses nothing with its session: its next request opens another. */
    private static final long PROGRAM_IDLE_MS = 120_000;

    private static final long SWEEP_MS = 10_000;
    private static final int SECRET_BYTES = 32;

    /**
     * What sessions need of the machine.
     *
     * @param random makes ids, so it must be unpredictable
     * @param logins checks the credentials of strangers
     * @param upkeep verifies and closes sessions, which a flood of logins must not delay
     */
    record Ports(Loop loop, Clock clock, RandomGenerator random, Background logins, Background upkeep) {}

    /** One login. Its client stays open until the session has ended and its last request is answered. */
    final class Session {
        private final String id = newSecret(ports.random());
        private final String csrf = newSecret(ports.random());
        private final long openedMs = ports.clock().monotonicMs();
        private final Account account;
        private final long idleMs;
        private long usedMs = openedMs;
        private long verifiedMs = openedMs;
        private @Nullable CompletableFuture<Session> verifying;

        /** The requests in progress, and one more until the session ends. */
        private int holders = 1;

        private Session(Account account, long idleMs) {
            this.account = account;
            this.idleMs = idleMs;
        }

        String id() {
            return id;
        }

        String csrf() {
            return csrf;
        }

        Visitor visitor() {
            return account;
        }

        /** Restarts the idle timeout. */
        void touch() {
            usedMs = ports.clock().monotonicMs();
        }

        /** Keeps the client open until {@link #release}. */
        void hold() {
            holders++;
        }

        void release() {
            if (--holders == 0) {
                close(account);
            }
        }

        private boolean isOver() {
            long nowMs = ports.clock().monotonicMs();
            return nowMs - usedMs >= idleMs || nowMs - openedMs >= config.sessionMaxMs();
        }
    }

    /** With the address, or else a throttled guesser elsewhere could try passwords against the open sessions. */
    private record Program(Credentials credentials, String address) {}

    private final Login login;
    private final HttpConfig.Protection config;
    private final Ports ports;
    private final LoginThrottle throttle;
    private final Map<String, Session> byId = new HashMap<>();

    /** The sessions of HTTP Basic, also those that are being opened. */
    private final Map<Program, CompletableFuture<Session>> ofPrograms = new HashMap<>();

    private boolean isSweeping;

    Sessions(Login login, HttpConfig.Protection config, Ports ports) {
        this.login = login;
        this.config = config;
        this.ports = ports;
        this.throttle = new LoginThrottle(ports.clock());
    }

    /** 256 random bits as text. */
    static String newSecret(RandomGenerator random) {
        byte[] bytes = new byte[SECRET_BYTES];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    List<String> mechanisms() {
        return login.mechanisms();
    }

    /** The session with an id, unless it has ended. */
    Optional<Session> find(String id) {
        return Optional.ofNullable(byId.get(id)).filter(session -> !session.isOver());
    }

    /**
     * Opens the session of a browser; fails like {@link Login#open}, or with 503 if there are too many.
     *
     * @throws HttpException 429 after too many failures
     */
    CompletableFuture<Session> open(Credentials credentials, String address) {
        return open(credentials, address, config.sessionIdleMs());
    }

    /** The session of a program that sends its credentials with each request; fails and throws like {@link #open}. */
    CompletableFuture<Session> ofProgram(Credentials credentials, String address) {
        sweep();
        Program program = new Program(credentials, address);
        CompletableFuture<Session> session = ofPrograms.get(program);
        if (session == null) {
            session = open(credentials, address, PROGRAM_IDLE_MS);
            ofPrograms.put(program, session);
        }
        return session;
    }

    private CompletableFuture<Session> open(Credentials credentials, String address, long idleMs) {
        throttle.begin(credentials.user(), address);
        CompletableFuture<Session> opened = new CompletableFuture<>();
        ports.logins().run(() -> login.open(credentials), ports.loop(), (account, error) -> {
            if (hasStatus(error, HttpResponseStatus.UNAUTHORIZED)) {
                // Without the name, in whose place people type passwords.
                LOG.info("a login from {} has failed", address);
            } else {
                throttle.forgive(credentials.user(), address);
            }
            if (account == null) {
                opened.completeExceptionally(Objects.requireNonNull(error));
            } else if (makeRoom(account.name())) {
                Session session = new Session(account, idleMs);
                byId.put(session.id, session);
                sweepLater();
                LOG.info("{} has logged in from {}", LogSafe.safe(account.name()), address);
                opened.complete(session);
            } else {
                close(account);
                opened.completeExceptionally(new HttpException(
                        HttpResponseStatus.SERVICE_UNAVAILABLE,
                        "this broker has " + MAX_SESSIONS + " sessions already; use the console of another"));
            }
        });
        return opened;
    }

    /** A user's login displaces only that user's sessions. */
    private boolean makeRoom(String user) {
        sweep();
        List<Session> own = byId.values().stream()
                .filter(session -> session.account.name().equals(user))
                .toList();
        if (own.size() >= MAX_SESSIONS_OF_USER || byId.size() >= MAX_SESSIONS) {
            own.stream()
                    .min(Comparator.comparingLong(session -> session.usedMs))
                    .ifPresent(oldest -> end(oldest, "a newer one takes its place"));
        }
        return byId.size() < MAX_SESSIONS;
    }

    /** The session once the cluster has accepted its credentials lately; fails with 401 if it does not any more. */
    CompletableFuture<Session> verified(Session session) {
        long nowMs = ports.clock().monotonicMs();
        if (nowMs - session.verifiedMs < VERIFY_MS) {
            return CompletableFuture.completedFuture(session);
        }
        if (session.verifying != null) {
            return session.verifying;
        }
        CompletableFuture<Session> result = new CompletableFuture<>();
        session.verifying = result;
        ports.upkeep().run(callable(session.account::verify), ports.loop(), (done, error) -> {
            session.verifying = null;
            if (hasStatus(error, HttpResponseStatus.UNAUTHORIZED) || hasStatus(error, HttpResponseStatus.FORBIDDEN)) {
                end(session, "the cluster does not accept the user any more");
            }
            if (!byId.containsKey(session.id)) {
                result.completeExceptionally(
                        new HttpException(HttpResponseStatus.UNAUTHORIZED, "the session has ended; log in again"));
            } else if (error != null) {
                result.completeExceptionally(error);
            } else {
                session.verifiedMs = nowMs;
                result.complete(session);
            }
        });
        return result;
    }

    void end(Session session, String reason) {
        if (byId.remove(session.id) != null) {
            LOG.info("a session of {} ends: {}", LogSafe.safe(session.account.name()), reason);
            session.release();
        }
    }

    /** Ends all sessions, when the port closes. */
    void endAll() {
        List.copyOf(byId.values()).forEach(session -> end(session, "the broker stops"));
    }

    private void sweep() {
        byId.values().stream().filter(Session::isOver).toList().forEach(session -> end(session, "its time is over"));
        ofPrograms
                .values()
                .removeIf(session -> session.isCompletedExceptionally()
                        || (session.isDone() && !byId.containsKey(session.join().id)));
    }

    private void sweepLater() {
        if (!isSweeping && !byId.isEmpty()) {
            isSweeping = true;
            ports.loop().schedule(SWEEP_MS, () -> {
                isSweeping = false;
                sweep();
                sweepLater();
            });
        }
    }

    private void close(Account account) {
        ports.upkeep().run(callable(account::close), ports.loop(), (done, error) -> {
            if (error != null) {
                LOG.warn("cannot close the client of a session: {}", error.toString());
            }
        });
    }

    private static Callable<Boolean> callable(Runnable work) {
        return () -> {
            work.run();
            return true;
        };
    }

    private static boolean hasStatus(@Nullable Throwable error, HttpResponseStatus status) {
        return error instanceof HttpException refusal && refusal.status().equals(status);
    }
}
