package io.moldau.broker.network;

import io.moldau.broker.network.ListenerSecurity.Mechanism;
import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.plugin.PrincipalPort;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ApiVersionsResponse;
import io.moldau.protocol.message.Messages;
import io.moldau.protocol.message.SaslAuthenticateRequest;
import io.moldau.protocol.message.SaslAuthenticateResponse;
import io.moldau.protocol.message.SaslHandshakeRequest;
import io.moldau.protocol.message.SaslHandshakeResponse;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.ServerMechanism;
import io.moldau.protocol.security.ServerMechanism.Step;
import io.moldau.protocol.transport.Connection;
import io.moldau.protocol.transport.FrameBudget;
import io.moldau.protocol.wire.InvalidFrameException;
import io.netty.buffer.ByteBuf;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The broker's end of SASL on one connection: SaslHandshake chooses the mechanism (KIP-43), SaslAuthenticate carries
 * its messages (KIP-152), and both are repeated before the session ends (KIP-368). After version 0 of SaslHandshake the
 * messages are frames of their own, and so are those of Kafka 0.9's clients, which begin GSSAPI without a handshake.
 * A client has one attempt for each connection. On the connection's loop only.
 */
final class SaslSession {
    private static final long NEVER = Long.MAX_VALUE;
    private static final String GSSAPI = "GSSAPI";

    /** The first byte of a GSSAPI exchange (RFC 2743, section 3.1); no API has such a key. */
    private static final byte GSSAPI_TAG = 0x60;

    /** Kafka's clients count a session in nanoseconds, which overflow at three times this. */
    private static final long CENTURY_MS = Duration.ofDays(36_500).toMillis();

    private sealed interface State {}

    private record Initial() implements State {}

    private record Exchanging(String name, Mechanism mechanism, ServerMechanism.Exchange exchange, boolean isRaw)
            implements State {}

    /** A message is being evaluated, or its refusal delayed. */
    private record Evaluating() implements State {}

    /** @param endMs by the monotonic clock */
    private record Authenticated(Mechanism mechanism, Identity identity, long endMs) implements State {}

    private record Closed() implements State {}

    /** A step or a refusal; as a value, wrong credentials do not count among the errors of a plug-in. */
    private record Verdict(@Nullable Step step, @Nullable AuthenticationException refusal) {
        static Verdict of(ServerMechanism.Exchange exchange, byte[] message) {
            try {
                return new Verdict(exchange.evaluate(message), null);
            } catch (AuthenticationException e) {
                return new Verdict(null, e);
            }
        }
    }

    private final ListenerSecurity security;
    private final Connection connection;
    private final InetAddress address;
    private final Supplier<FrameBudget> budget;
    private final Clock clock;
    private final Consumer<Identity> onAuthenticated;
    private final Consumer<AuthenticationException> onRefused;
    private final Runnable onRawAnswer;
    private State state = new Initial();
    private boolean knowsVersions;
    private @Nullable SSLSession tls;

    /** Where plug-ins run for the present exchange; null before its first message. */
    private @Nullable String lane;

    /** The session that the client renews; null during its first authentication. */
    private @Nullable Authenticated renewed;

    /** @param onRawAnswer runs when the answer to a message outside of a request is sent */
    SaslSession(
            ListenerSecurity security,
            Connection connection,
            InetAddress address,
            Supplier<FrameBudget> budget,
            Clock clock,
            Consumer<Identity> onAuthenticated,
            Consumer<AuthenticationException> onRefused,
            Runnable onRawAnswer) {
        this.security = security;
        this.connection = connection;
        this.address = address;
        this.budget = budget;
        this.clock = clock;
        this.onAuthenticated = onAuthenticated;
        this.onRefused = onRefused;
        this.onRawAnswer = onRawAnswer;
    }

    void onTlsHandshake(SSLSession session) {
        tls = session;
    }

    /** Whether the client may send other requests now. */
    boolean isValid() {
        return state instanceof Authenticated session
                && (session.endMs() == NEVER || clock.monotonicMs() < session.endMs());
    }

    boolean isEvaluating() {
        return state instanceof Evaluating;
    }

    boolean expectsRawMessage() {
        return state instanceof Exchanging exchanging && exchanging.isRaw();
    }

    /** Begins GSSAPI if it is enabled and the first frame of the connection is its first message. */
    void onFirstFrame(ByteBuf frame) {
        Mechanism mechanism = security.mechanisms().get(GSSAPI);
        if (mechanism != null && frame.isReadable() && frame.getByte(frame.readerIndex()) == GSSAPI_TAG) {
            state = new Exchanging(GSSAPI, mechanism, mechanism.server().begin(), true);
        }
    }

    /**
     * Refuses ApiVersions where Kafka does: within an exchange, and before it once the client has had its answer.
     *
     * @return whether the request is refused
     */
    boolean refusesVersions(Request request) {
        int version = request.header().apiVersion();
        boolean isKnown = version >= 0 && version <= ApiKey.API_VERSIONS.highestVersion();
        if (state instanceof Authenticated) {
            return false;
        } else if (state instanceof Initial && !knowsVersions) {
            knowsVersions = isKnown;
            return false;
        } else if (state instanceof Exchanging && isKnown) {
            request.releaseFrame();
            refuse(
                    ErrorCode.ILLEGAL_SASL_STATE,
                    new AuthenticationException("ApiVersions is not expected within a SASL exchange"),
                    refusal -> answer(
                            request,
                            ApiVersionsResponse.builder()
                                    .errorCode(refusal.errorCode())
                                    .build(),
                            refusal.errorCode()));
        } else {
            request.disconnect("it sends ApiVersions in place of the next step of SASL");
        }
        return true;
    }

    void close() {
        state = new Closed();
    }

    /** Answers SaslHandshake or SaslAuthenticate. */
    void handle(Request request) {
        RequestHeader header = request.header();
        if (request.frameBytes() > security.limits().maxFrameBytes()) {
            request.disconnect("its request is larger than sasl.server.max.receive.size");
            return;
        }
        ApiMessage message;
        try {
            message = Messages.readRequest(header.apiKey(), request.body(), header.apiVersion());
        } catch (InvalidFrameException e) {
            request.disconnect("malformed " + header.apiKey().apiName() + " request: " + e.getMessage());
            return;
        }
        request.releaseFrame();
        if (message instanceof SaslHandshakeRequest handshake) {
            onHandshake(request, handshake.mechanism());
        } else if (state instanceof Exchanging exchanging) {
            evaluate(
                    exchanging,
                    ((SaslAuthenticateRequest) message).authBytes(),
                    response -> answer(request, response, response.errorCode()));
        } else {
            refuse(
                    ErrorCode.ILLEGAL_SASL_STATE,
                    new AuthenticationException("SaslAuthenticate must follow SaslHandshake"),
                    response -> answer(request, response, response.errorCode()));
        }
    }

    private void onHandshake(Request request, String name) {
        Mechanism mechanism = security.mechanisms().get(name);
        boolean isRaw = request.header().apiVersion() == 0;
        Consumer<Short> respond = error -> answer(
                request,
                new SaslHandshakeResponse(
                        error, List.copyOf(security.mechanisms().keySet())),
                error);
        renewed = state instanceof Authenticated session ? session : null;
        if (!(state instanceof Initial) && (renewed == null || isRaw)) {
            refuse(
                    ErrorCode.ILLEGAL_SASL_STATE,
                    new AuthenticationException("SaslHandshake is not expected now"),
                    refusal -> respond.accept(refusal.errorCode()));
        } else if (mechanism == null) {
            refuse(
                    ErrorCode.UNSUPPORTED_SASL_MECHANISM,
                    new AuthenticationException("sasl.enabled.mechanisms lacks " + name),
                    refusal -> respond.accept(refusal.errorCode()));
        } else {
            lane = null;
            state = new Exchanging(name, mechanism, mechanism.server().begin(), isRaw);
            respond.accept(ErrorCode.NONE.code());
        }
    }

    private static void answer(Request request, ApiMessage response, short errorCode) {
        if (errorCode != ErrorCode.NONE.code()) {
            request.endConnection();
        }
        request.respond(response);
    }

    /** Only while {@link #expectsRawMessage}. Such a client learns of a refusal from the end of its connection. */
    void onRawMessage(byte[] message) {
        evaluate((Exchanging) state, message, response -> {
            byte[] challenge = response.authBytes();
            if (response.errorCode() != ErrorCode.NONE.code()) {
                connection.close();
            } else if (state instanceof Authenticated session
                    && session.mechanism().equals(security.mechanisms().get(GSSAPI))) {
                connection.loop().execute(onRawAnswer); // its last message has no answer, not even an empty one
            } else {
                connection.send(
                        List.of(connection
                                .allocator()
                                .buffer()
                                .writeInt(challenge.length)
                                .writeBytes(challenge)),
                        onRawAnswer);
            }
        });
    }

    private void evaluate(Exchanging exchanging, byte[] message, Consumer<SaslAuthenticateResponse> respond) {
        state = new Evaluating();
        // The message waits for a thread after its frame is released, even if its connection ends.
        FrameBudget memory = budget.get();
        if (!memory.reserve(message.length, message.length)) {
            closeUnchecked(new RejectedExecutionException("too many large messages wait"));
            return;
        }
        Plugin<?> plugin = exchanging.mechanism().plugin();
        BiConsumer<@Nullable Step, @Nullable Throwable> done = (step, error) -> {
            memory.release(message.length);
            if (state instanceof Closed) {
                return;
            }
            if (step != null) {
                name(exchanging, step, respond);
            } else if (error instanceof AuthenticationException refusal) {
                refuse(ErrorCode.SASL_AUTHENTICATION_FAILED, refusal, respond);
            } else if (plugin != null) {
                onPluginFailed(error, respond);
            } else {
                closeUnchecked(error);
            }
        };
        if (plugin == null) {
            exchanging
                    .mechanism()
                    .threads()
                    .run(() -> exchanging.exchange().evaluate(message), connection.loop(), done);
            return;
        }
        if (lane == null) {
            lane = ClaimedUser.of(exchanging.name(), message)
                    .map(user -> Principal.user(user).toString())
                    .orElseGet(address::getHostAddress);
        }
        plugin.call(
                lane,
                port -> Verdict.of(exchanging.exchange(), message),
                connection.loop(),
                (verdict, failure) -> done.accept(
                        verdict == null ? null : verdict.step(), verdict == null ? failure : verdict.refusal()));
    }

    /** Lets the principal builder, if there is one, name the client after its last message. */
    private void name(Exchanging exchanging, Step step, Consumer<SaslAuthenticateResponse> respond) {
        Plugin<PrincipalPort> builder = security.builder();
        Identity found = step.identity();
        if (builder == null || found == null) {
            onStep(exchanging, step, respond);
            return;
        }
        var client = new PrincipalPort.Client(
                address, tls, new PrincipalPort.Sasl(exchanging.name(), exchanging.exchange(), found));
        builder.call(found.principal().toString(), port -> port.build(client), connection.loop(), (built, failure) -> {
            if (state instanceof Closed) {
                return;
            }
            if (built == null) {
                onPluginFailed(failure, respond);
            } else {
                onStep(exchanging, new Step(step.challenge(), built), respond);
            }
        });
    }

    /** What a plug-in throws may name its servers and secrets, so only the log has it. */
    private void onPluginFailed(@Nullable Throwable cause, Consumer<SaslAuthenticateResponse> respond) {
        if (cause instanceof TimeoutException || cause instanceof RejectedExecutionException) {
            closeUnchecked(cause);
        } else {
            refuse(
                    ErrorCode.SASL_AUTHENTICATION_FAILED,
                    new AuthenticationException("Authentication failed: the credentials could not be verified", cause),
                    respond);
        }
    }

    /** Not the fault of the credentials: a client gives up after a refusal, but not after a lost connection. */
    private void closeUnchecked(@Nullable Throwable cause) {
        onRefused.accept(new AuthenticationException("the broker cannot check the credentials now", cause));
        connection.close();
    }

    private void onStep(Exchanging exchanging, Step step, Consumer<SaslAuthenticateResponse> respond) {
        Identity identity = step.identity();
        SaslAuthenticateResponse.Builder response =
                SaslAuthenticateResponse.builder().errorMessage(null).authBytes(step.challenge());
        if (identity == null) {
            state = exchanging;
            respond.accept(response.build());
        } else if (renewed != null
                && !(renewed.mechanism().equals(exchanging.mechanism())
                        && renewed.identity().principal().equals(identity.principal()))) {
            refuse(
                    ErrorCode.SASL_AUTHENTICATION_FAILED,
                    new AuthenticationException("a re-authentication cannot change the principal or the mechanism"),
                    respond);
        } else {
            long sessionMs = sessionMs(exchanging.mechanism(), identity);
            state = new Authenticated(
                    exchanging.mechanism(), identity, sessionMs == NEVER ? NEVER : clock.monotonicMs() + sessionMs);
            onAuthenticated.accept(identity);
            respond.accept(response.sessionLifetimeMs(sessionMs == NEVER ? 0 : sessionMs)
                    .build());
        }
    }

    /** A session ends with its credential at the latest. */
    private long sessionMs(Mechanism mechanism, Identity identity) {
        long credentialMs =
                identity.expiresMs() == Identity.NEVER ? NEVER : Math.max(1, identity.expiresMs() - clock.wallMs());
        long sessionMs = mechanism.maxSessionMs() > 0 ? Math.min(mechanism.maxSessionMs(), credentialMs) : credentialMs;
        return sessionMs > CENTURY_MS ? NEVER : sessionMs;
    }

    private void refuse(ErrorCode error, AuthenticationException refusal, Consumer<SaslAuthenticateResponse> respond) {
        state = new Evaluating();
        onRefused.accept(refusal);
        SaslAuthenticateResponse response = SaslAuthenticateResponse.builder()
                .errorCode(error.code())
                .errorMessage(refusal.getMessage())
                .build();
        connection.loop().schedule(security.limits().failureDelayMs(), () -> respond.accept(response));
    }
}
