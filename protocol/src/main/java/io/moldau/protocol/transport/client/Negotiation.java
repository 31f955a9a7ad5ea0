package io.moldau.protocol.transport.client;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ClientSoftware;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ApiVersionsRequest;
import io.moldau.protocol.message.ApiVersionsResponse;
import io.moldau.protocol.message.SaslAuthenticateRequest;
import io.moldau.protocol.message.SaslAuthenticateResponse;
import io.moldau.protocol.message.SaslHandshakeRequest;
import io.moldau.protocol.message.SaslHandshakeResponse;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.ClientMechanism;
import io.moldau.protocol.security.ClientSecurity;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Prepares a connection for calls: the client requests the versions that the broker supports, then it
 * authenticates, and does that again before its session ends (KIP-368). On the connection's loop only.
 *
 * <p>The version of the first request is unknown, too: the client starts with its highest, and repeats the request in a
 * version that the broker's error response lists (KIP-35, KIP-511).
 */
final class Negotiation {
    private static final int ERROR_OFFSET = 4;

    /** From this version of SaslHandshake on, the messages of a mechanism travel in requests (KIP-152). */
    private static final int HANDSHAKE_VERSION = 1;

    /**
     * The client re-authenticates after this share of its session, which leaves time for a request that waits at the
     * broker behind a slow one.
     */
    private static final double USED_SHARE_OF_SESSION = 0.75;

    /** Kafka refuses more than one re-authentication in a second. */
    private static final long MIN_SESSION_MS = 1_000;

    /** The channel that negotiates. */
    interface Channel {
        /** Sends a call although the channel accepts no others. */
        void transmit(Call<?> call, int version);

        /** The channel may send calls, for the first time or again. */
        void onNegotiated(PeerVersions versions);

        /** The channel has to hold its calls back, and to {@link #authenticate} when none is in flight. */
        void onSessionEnding();

        /** The connection cannot be used. */
        void onFailed(Throwable cause);
    }

    private final Dialer dialer;
    private final String host;
    private final Channel channel;
    private PeerVersions versions = new PeerVersions(List.of());
    private Loop.Timer session = () -> {};
    private boolean closed;

    Negotiation(Dialer dialer, String host, Channel channel) {
        this.dialer = dialer;
        this.host = host;
        this.channel = channel;
    }

    /** An UNSUPPORTED_VERSION response is always encoded in version 0, with the error after the correlation id. */
    static int responseVersion(ByteBuf frame, int requestVersion) {
        int errorAt = frame.readerIndex() + ERROR_OFFSET;
        boolean refused = frame.writerIndex() >= errorAt + Short.BYTES
                && frame.getShort(errorAt) == ErrorCode.UNSUPPORTED_VERSION.code();
        return refused ? 0 : requestVersion;
    }

    /** Sends the first request of an open connection. */
    void begin() {
        requestVersions(ApiKey.API_VERSIONS.highestOlderVersion());
    }

    /** The connection has ended. */
    void close() {
        closed = true;
        session.cancel();
    }

    private void requestVersions(int version) {
        ApiVersionsRequest request = ApiVersionsRequest.builder()
                .clientSoftwareName(ClientSoftware.NAME)
                .clientSoftwareVersion(ClientSoftware.VERSION)
                .build();
        send(request, version, ApiVersionsResponse.class, response -> {
            versions = new PeerVersions(response.apiKeys());
            ErrorCode error = ErrorCode.of(response.errorCode());
            if (error == ErrorCode.NONE) {
                dialer.features().learn(response);
                authenticate();
            } else if (error == ErrorCode.UNSUPPORTED_VERSION && version > 0) {
                int common = versions.highestCommon(ApiKey.API_VERSIONS, 0, version - 1);
                requestVersions(common == PeerVersions.NONE ? 0 : common);
            } else {
                channel.onFailed(new IOException("the broker refuses ApiVersions with " + error));
            }
        });
    }

    /** Begins a session, or the next one. */
    void authenticate() {
        ClientSecurity.Sasl sasl = dialer.options().security().sasl();
        if (sasl == null) {
            channel.onNegotiated(versions);
        } else if (authenticateVersion() == PeerVersions.NONE) {
            refuse("the broker does not know SaslAuthenticate");
        } else {
            String name = sasl.mechanism().name();
            send(new SaslHandshakeRequest(name), HANDSHAKE_VERSION, SaslHandshakeResponse.class, response -> {
                switch (ErrorCode.of(response.errorCode())) {
                    case NONE -> evaluate(sasl, sasl.mechanism().begin(host), new byte[0], 0);
                    case UNSUPPORTED_SASL_MECHANISM ->
                        refuse("sasl.mechanism=" + name + ": the broker offers only " + response.mechanisms());
                    default -> refuse("the broker's listener does not use SASL; check security.protocol");
                }
            });
        }
    }

    /** @param sessionMs the session lifetime in the broker's last response; 0 for unlimited */
    private void evaluate(
            ClientSecurity.Sasl sasl, ClientMechanism.Exchange exchange, byte[] challenge, long sessionMs) {
        sasl.logins().run(() -> exchange.evaluate(challenge), dialer.loop(), (message, error) -> {
            if (closed) {
                return;
            }
            if (error != null) {
                channel.onFailed(error);
            } else if (message == null) {
                onAuthenticated(sessionMs);
            } else {
                send(
                        new SaslAuthenticateRequest(message),
                        authenticateVersion(),
                        SaslAuthenticateResponse.class,
                        response -> {
                            ErrorCode refusal = ErrorCode.of(response.errorCode());
                            if (refusal == ErrorCode.NONE) {
                                evaluate(sasl, exchange, response.authBytes(), response.sessionLifetimeMs());
                            } else {
                                refuse(Objects.requireNonNullElse(response.errorMessage(), refusal.message()));
                            }
                        });
            }
        });
    }

    private void onAuthenticated(long sessionMs) {
        if (sessionMs > 0) {
            session = dialer.loop()
                    .schedule(
                            Math.max(MIN_SESSION_MS, (long) (sessionMs * USED_SHARE_OF_SESSION)),
                            channel::onSessionEnding);
        }
        channel.onNegotiated(versions);
    }

    private int authenticateVersion() {
        return versions.highestCommon(ApiKey.SASL_AUTHENTICATE, 0, ApiKey.SASL_AUTHENTICATE.highestVersion());
    }

    private void refuse(String reason) {
        channel.onFailed(new AuthenticationException(reason));
    }

    private <R extends ApiMessage> void send(ApiMessage request, int version, Class<R> type, Consumer<R> next) {
        RpcCallback<R> callback = new RpcCallback<>() {
            @Override
            public void onResponse(R response, int answeredVersion) {
                next.accept(response);
            }

            @Override
            public void onFailure(RpcFailure failure) {
                // A call fails only with its connection, whose end the channel reports.
            }
        };
        channel.transmit(Call.of(request, type, dialer.options().requestTimeoutMs(), callback), version);
    }
}
