package io.moldau.broker.network;

import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.plugin.PrincipalPort;
import io.moldau.config.SecurityProtocol;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.transport.Connection;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.FrameBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stands between one connection and the handlers: authenticates the client, and before that passes on only ApiVersions.
 * Until then the connection has a deadline, and reads only small frames, one at a time. On the connection's loop only,
 * except for {@link #identity}.
 */
final class Authenticator implements RequestHandler {
    /** Kerberos needs the most frames: six. */
    private static final int MAX_UNAUTHENTICATED_FRAMES = 16;

    private static final Logger LOG = LoggerFactory.getLogger(Authenticator.class);

    /**
     * What the connections of one listener on one loop share.
     *
     * @param options of authenticated connections
     */
    record Listener(
            ListenerSecurity security,
            ConnectionOptions options,
            UnauthenticatedConnections unauthenticated,
            UnreadResponses unread,
            ConnectionLogLimit logLimit,
            ListenerMetrics metrics,
            RequestHandler handler,
            Clock clock) {}

    private final Listener listener;
    private final InetSocketAddress peer;
    private final Runnable displace = this::onDisplaced;
    private @Nullable Connection connection;
    private @Nullable SaslSession sasl;
    private Loop.Timer deadline = () -> {};
    private Runnable resume = () -> {};
    private int frames;

    /** Set while the principal builder names a client without SASL, whose frames wait. */
    private boolean isBeingNamed;

    private volatile @Nullable Identity identity;

    Authenticator(Listener listener, InetSocketAddress peer) {
        this.listener = listener;
        this.peer = peer;
    }

    /** @param resume makes the connection check {@link #acceptsFrame} again */
    void onOpen(Connection opened, Runnable resume) {
        connection = opened;
        this.resume = resume;
        LOG.debug("{} connected to {}", peer, listener.metrics().listener());
        ListenerSecurity security = listener.security();
        if (security.protocol() == SecurityProtocol.PLAINTEXT) {
            if (security.builder() == null) {
                onAuthenticated(Identity.ANONYMOUS);
            } else {
                name(security.builder(), opened, null, null);
            }
            return;
        }
        if (security.protocol().hasSasl()) {
            sasl = new SaslSession(
                    security,
                    opened,
                    peer.getAddress(),
                    this::budget,
                    listener.clock(),
                    this::onAuthenticated,
                    this::onRefused,
                    resume);
        }
        opened.limitFrames(security.limits().maxFrameBytes(), listener.unauthenticated());
        listener.unauthenticated().add(peer.getAddress(), displace);
        long timeoutMs = security.limits().timeoutMs();
        deadline =
                opened.loop().schedule(timeoutMs, () -> close("it has not authenticated within " + timeoutMs + " ms"));
    }

    /** The TLS handshake is complete. With SASL, the certificate does not name the user. */
    void onHandshake(@Nullable X500Principal subject, SSLSession session) {
        if (sasl != null) {
            sasl.onTlsHandshake(session);
        }
        if (sasl != null || connection == null) {
            return;
        }
        Plugin<PrincipalPort> builder = listener.security().builder();
        if (builder != null) {
            name(builder, connection, subject, session);
            return;
        }
        Optional<Principal> user = subject == null
                ? Optional.of(Principal.ANONYMOUS)
                : listener.security().principalRules().map(subject);
        if (user.isPresent()) {
            onAuthenticated(Identity.of(user.get()));
        } else {
            onRefused(new AuthenticationException("none of ssl.principal.mapping.rules matches " + subject));
            connection.close();
        }
    }

    /** The client has passed all checks, so the plug-in's deadline replaces the limits on those who have not. */
    private void name(
            Plugin<PrincipalPort> builder,
            Connection named,
            @Nullable X500Principal subject,
            @Nullable SSLSession tls) {
        isBeingNamed = true;
        liftLimits(named);
        resume.run();
        var client = new PrincipalPort.Client(peer.getAddress(), tls, null);
        String lane = subject == null ? peer.getAddress().getHostAddress() : subject.getName();
        builder.call(lane, port -> port.build(client), named.loop(), (built, failure) -> {
            if (connection == null) {
                return;
            }
            if (built == null) {
                onRefused(new AuthenticationException(builder + " has not named the client", failure));
                named.close();
            } else {
                identity = built;
                isBeingNamed = false;
                count(ConnectionMetric.AUTHENTICATED);
                resume.run();
            }
        });
    }

    private void liftLimits(Connection limited) {
        stopWaiting();
        limited.limitFrames(
                listener.options().maxFrameBytes(), listener.options().budget());
    }

    private void onAuthenticated(Identity authenticated) {
        boolean isFirst = identity == null;
        identity = authenticated;
        count(isFirst ? ConnectionMetric.AUTHENTICATED : ConnectionMetric.REAUTHENTICATED);
        if (isFirst && connection != null) {
            liftLimits(connection);
        }
    }

    private void onRefused(AuthenticationException refusal) {
        count(identity == null ? ConnectionMetric.AUTHENTICATION_FAILED : ConnectionMetric.REAUTHENTICATION_FAILED);
        if (!admitLogLine()) {
            return;
        }
        Throwable cause = refusal.getCause();
        LOG.info(
                "failed authentication of {} on {}: {}{}",
                peer,
                listener.metrics().listener(),
                LogSafe.safe(String.valueOf(refusal.getMessage())),
                cause == null ? "" : " (" + LogSafe.safe(String.valueOf(cause.getMessage())) + ")");
    }

    /** Who the client is; anonymous before it has authenticated. Any thread. */
    Identity identity() {
        return Objects.requireNonNullElse(identity, Identity.ANONYMOUS);
    }

    boolean isAuthenticated() {
        return identity != null;
    }

    SecurityProtocol protocol() {
        return listener.security().protocol();
    }

    /** The budget of the connection's frames; it changes only while the connection holds none. */
    FrameBudget budget() {
        return identity == null && !isBeingNamed
                ? listener.unauthenticated()
                : listener.options().budget();
    }

    /** Whether the connection may read a frame while it has this many requests without a sent response. */
    boolean acceptsFrame(int unanswered) {
        return identity != null || (unanswered == 0 && !isBeingNamed && (sasl == null || !sasl.isEvaluating()));
    }

    /** Consumes and releases a frame that is a raw SASL message or exceeds the frame count; otherwise returns false. */
    boolean takes(ByteBuf frame) {
        if (identity != null) {
            return false;
        }
        if (frames == 0 && sasl != null) {
            sasl.onFirstFrame(frame);
        }
        boolean isTooMany = ++frames > MAX_UNAUTHENTICATED_FRAMES;
        if (!isTooMany && (sasl == null || !sasl.expectsRawMessage())) {
            return false;
        }
        byte[] message = ByteBufUtil.getBytes(frame);
        frame.release();
        budget().release(message.length);
        if (isTooMany) {
            close("it sends requests without authenticating");
        } else if (sasl != null) {
            sasl.onRawMessage(message);
        }
        return true;
    }

    @Override
    public void handle(Request request) {
        ApiKey api = request.header().apiKey();
        if (sasl != null && api == ApiKey.API_VERSIONS && sasl.refusesVersions(request)) {
            return;
        }
        if (sasl != null && (api == ApiKey.SASL_HANDSHAKE || api == ApiKey.SASL_AUTHENTICATE)) {
            if (listener.handler().canAuthenticate(request.header())) {
                sasl.handle(request);
            } else {
                request.disconnect("its credentials are not known yet");
            }
        } else if (identity == null && api != ApiKey.API_VERSIONS) {
            count(ConnectionMetric.AUTHENTICATION_FAILED);
            request.disconnect(
                    "it sends " + api.apiName() + " without authenticating, and this listener uses " + protocol());
        } else if (identity != null && sasl != null && !sasl.isValid()) {
            count(ConnectionMetric.EXPIRED);
            request.disconnect("its SASL session has ended, and it has not authenticated again");
        } else {
            listener.handler().handle(request);
        }
    }

    @Override
    public boolean isPipelined(ApiKey api) {
        return api != ApiKey.SASL_HANDSHAKE
                && api != ApiKey.SASL_AUTHENTICATE
                && listener.handler().isPipelined(api);
    }

    /** The connection has ended: logs why. */
    void onClosed(@Nullable Throwable cause) {
        connection = null;
        stopWaiting();
        if (sasl != null) {
            sasl.close();
        }
        if (cause == null) {
            LOG.debug("{} disconnected", peer);
        } else if (cause instanceof AuthenticationException refusal) {
            onRefused(refusal);
        } else if (admitLogLine()) {
            LOG.info(
                    "lost the connection of {}: {}",
                    peer,
                    LogSafe.safe(Objects.requireNonNullElse(cause.getMessage(), cause.toString())));
        }
    }

    private void onDisplaced() {
        close("too many connections wait for their authentication");
    }

    private void stopWaiting() {
        deadline.cancel();
        listener.unauthenticated().remove(peer.getAddress(), displace);
    }

    /** Closes the connection at once, and logs why. */
    void close(String reason) {
        if (connection != null) {
            logClosing(reason);
            connection.close();
        }
    }

    /** Logs why the broker closes the connection. */
    void logClosing(String reason) {
        if (admitLogLine()) {
            LOG.info("closing the connection of {}: {}", peer, reason);
        }
    }

    /** A flood must not hide the lines about known users. */
    private boolean admitLogLine() {
        return !identity().principal().equals(Principal.ANONYMOUS)
                || listener.logLimit().admitLine();
    }

    private void count(ConnectionMetric metric) {
        listener.metrics().connections().increment(metric);
    }
}
