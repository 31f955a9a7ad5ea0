package io.moldau.broker.quota;

import io.moldau.broker.plugin.Plugin;
import io.moldau.config.QuotaEntity;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Mutes one connection while its client is above a quota. The broker responds at once, names the delay in the response,
 * and begins no further request of the connection until the delay is over (KIP-219). That also slows a client that
 * ignores the delay, or that receives no response because of {@code acks=0}. On the connection's loop only.
 */
public final class ConnectionThrottle {

    private final ClientQuotas quotas;
    private final Loop loop;
    private final boolean betweenBrokers;
    private final Runnable onUnmuted;
    private final @Nullable CallbackAnswer answer;

    private ClientQuotas.@Nullable Applied applied;
    private @Nullable Mute mute;

    /** The bucket in which the last fetch of this connection found debt, or null. */
    private @Nullable QuotaEntity awaitedFetchQuota;

    private record Mute(TokenBuckets cause, long untilMs, Loop.Timer timer) {}

    /**
     * A throttle that does not mute yet.
     *
     * @param listener that accepted the connection
     * @param onUnmuted runs when a delay is over
     */
    public ConnectionThrottle(ClientQuotas quotas, Loop loop, String listener, Runnable onUnmuted) {
        this.quotas = quotas;
        this.loop = loop;
        this.betweenBrokers = quotas.network().isBetweenBrokers(listener);
        this.onUnmuted = onUnmuted;
        Plugin<QuotaCallbackPort> callback = quotas.callback();
        this.answer = callback == null ? null : new CallbackAnswer(callback, quotas, loop, onUnmuted);
    }

    /** Whether a plug-in decides on the quotas, so that {@link #isReady} has to precede {@link #begin}. */
    public boolean hasCallback() {
        return answer != null;
    }

    /** Whether a request of an authenticated client may begin; if not, it waits for a quota callback as if muted. */
    public boolean isReady(Identity client, RequestHeader header) {
        return answer == null || answer.isReady(client, header);
    }

    /** Begins a request of an authenticated client, which may mute the connection at once. */
    public RequestQuotas begin(Principal principal, RequestHeader header, int frameBytes) {
        ClientQuotas.Applied answered = answer == null ? null : answer.last();
        if (answer == null && quotas.isEmpty()) {
            return RequestQuotas.NONE;
        }
        applied = answered != null
                ? answered
                : quotas.appliedTo(principal.name(), Objects.requireNonNullElse(header.clientId(), ""), applied);
        LimitedRequest request = new LimitedRequest(quotas, applied, this, header);
        if (header.apiKey() == ApiKey.PRODUCE) {
            request.countProduce(frameBytes);
        }
        return request;
    }

    /** Whether no request may begin. */
    public boolean isMuted() {
        return mute != null;
    }

    /** Mutes the connection for {@code delayMs} from now, unless it is muted for longer already. */
    void mute(Quota exceeded, int delayMs) {
        exceeded.bucket().throttles().record(delayMs);
        if (delayMs > remainingMs()) {
            cancel();
            exceeded.buckets().addMuted(1);
            mute = new Mute(exceeded.buckets(), quotas.clock().monotonicMs() + delayMs, loop.schedule(delayMs, () -> {
                cancel();
                onUnmuted.run();
            }));
        }
    }

    /** How long the connection stays muted: at least 1 while it is muted. */
    int remainingMs() {
        return mute == null
                ? 0
                : (int) Math.max(1, mute.untilMs() - quotas.clock().monotonicMs());
    }

    /** Ends the delay without running the callback; to be called when the connection has ended. */
    public void cancel() {
        if (mute != null) {
            mute.timer().cancel();
            mute.cause().addMuted(-1);
            mute = null;
        }
    }

    /** Whether brokers use the listener that accepted the connection. */
    public boolean isBetweenBrokers() {
        return betweenBrokers;
    }

    /** Whether this quota has delayed the connection after its last fetch. */
    boolean hasWaitedFor(Quota fetch) {
        return fetch.sharing().equals(awaitedFetchQuota);
    }

    void onFetchResponse(Quota fetch, int delayMs) {
        awaitedFetchQuota = delayMs > 0 ? fetch.sharing() : null;
    }
}
