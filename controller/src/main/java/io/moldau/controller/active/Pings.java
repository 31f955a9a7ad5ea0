package io.moldau.controller.active;

import io.moldau.config.HostPort;
import io.moldau.protocol.api.ClientSoftware;
import io.moldau.protocol.message.ApiVersionsRequest;
import io.moldau.protocol.message.ApiVersionsResponse;
import io.moldau.protocol.transport.ConnectionRefusedException;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.ReconnectingChannel;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Pings one broker, one ping at a time, on a connection that carries nothing else. A ping is an ApiVersions request,
 * which a network loop answers by itself. On the dialer's loop.
 */
final class Pings implements ReconnectingChannel.Listener, RpcCallback<ApiVersionsResponse> {
    private static final ApiVersionsRequest PING = ApiVersionsRequest.builder()
            .clientSoftwareName(ClientSoftware.NAME)
            .clientSoftwareVersion(ClientSoftware.VERSION)
            .build();

    private final Dialer dialer;
    private final ReconnectingChannel channel;
    private final LongConsumer onAnswered;
    private final Runnable onRefused;
    private boolean inFlight;
    private long sentMs;

    /**
     * Starts to connect, and sends the first ping on each new connection.
     *
     * @param onAnswered receives the monotonic time at which the ping was sent
     * @param onRefused runs for each connection that the broker's machine refuses
     */
    Pings(int brokerId, HostPort address, Dialer dialer, long retryMs, LongConsumer onAnswered, Runnable onRefused) {
        this.dialer = dialer;
        this.onAnswered = onAnswered;
        this.onRefused = onRefused;
        this.channel = new ReconnectingChannel(
                "broker " + brokerId + " for pings",
                () -> address,
                dialer,
                failures -> failures == 0 ? 0 : retryMs,
                this);
        channel.open();
    }

    /** Does nothing while the last ping is unanswered, or without a connection. */
    void send() {
        if (!inFlight && channel.canSend()) {
            inFlight = true;
            sentMs = dialer.clock().monotonicMs();
            channel.send(
                    Call.of(PING, ApiVersionsResponse.class, dialer.options().requestTimeoutMs(), this));
        }
    }

    void close() {
        channel.close();
    }

    @Override
    public void onReady() {
        send();
    }

    @Override
    public void onUnreachable(@Nullable Throwable cause) {
        if (cause instanceof ConnectionRefusedException) {
            onRefused.run();
        }
    }

    @Override
    public void onResponse(ApiVersionsResponse response, int version) {
        inFlight = false;
        onAnswered.accept(sentMs);
    }

    @Override
    public void onFailure(RpcFailure failure) {
        inFlight = false;
    }
}
