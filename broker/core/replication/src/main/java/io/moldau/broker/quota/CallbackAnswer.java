package io.moldau.broker.quota;

import io.moldau.broker.plugin.Plugin;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.Identity;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a quota callback has last answered for one connection, and when to ask it again. On the connection's loop only. */
final class CallbackAnswer {

    /** A request that finds an answer this old asks again, and goes on with the old one. */
    static final int REFRESH_MS = 1_000;

    /** From this age on it waits for the new one: a limit that is lifted by now could mute it for long. */
    static final int STALE_MS = 5_000;

    static final int MAX_WAIT_MS = 1_000;

    /** The others use only request time, and among them are the pings by which brokers find out that one hangs. */
    private static final Set<ApiKey> WAITING = EnumSet.of(
            ApiKey.PRODUCE, ApiKey.FETCH, ApiKey.CREATE_TOPICS, ApiKey.CREATE_PARTITIONS, ApiKey.DELETE_TOPICS);

    private final Plugin<QuotaCallbackPort> callback;
    private final ClientQuotas quotas;
    private final Loop loop;
    private final Runnable resume;

    private ClientQuotas.@Nullable Applied answer;

    /** The client of the last call. */
    private @Nullable Identity identity;

    private String clientId = "";
    private boolean isCalling;
    private boolean hasFailed;
    private long endedMs;

    /** Set while requests wait for the call. */
    private Loop.@Nullable Timer patience;

    private boolean isAwaited;

    /** @param resume runs when a request that was not {@link #isReady ready} may be */
    CallbackAnswer(Plugin<QuotaCallbackPort> callback, ClientQuotas quotas, Loop loop, Runnable resume) {
        this.callback = callback;
        this.quotas = quotas;
        this.loop = loop;
        this.resume = resume;
    }

    /** The quotas by the last answer, or null before the first. */
    ClientQuotas.@Nullable Applied last() {
        return answer;
    }

    /** Asks the callback if that is due; false if the request has to wait for it. */
    boolean isReady(Identity client, RequestHeader header) {
        if (!isCalling) {
            String id = Objects.requireNonNullElse(header.clientId(), "");
            boolean isOther = !client.equals(identity) || !id.equals(clientId);
            long ageMs = quotas.clock().monotonicMs() - endedMs;
            if (isOther || ageMs >= REFRESH_MS) {
                ask(client, id, !hasFailed && (isOther || ageMs >= STALE_MS));
            }
        }
        boolean waits = patience != null && WAITING.contains(header.apiKey());
        isAwaited |= waits;
        return !waits;
    }

    private void ask(Identity client, String id, boolean mustWait) {
        identity = client;
        clientId = id;
        isCalling = true;
        patience = mustWait ? loop.schedule(MAX_WAIT_MS, this::endWait) : null;
        callback.call(
                client.principal().toString(),
                port -> quotas.appliedBy(port.quotasOf(client, id)),
                loop,
                (applied, failure) -> {
                    isCalling = false;
                    hasFailed = applied == null;
                    endedMs = quotas.clock().monotonicMs();
                    answer = applied == null ? answer : applied;
                    endWait();
                });
    }

    private void endWait() {
        if (patience != null) {
            patience.cancel();
            patience = null;
        }
        if (isAwaited) {
            isAwaited = false;
            resume.run();
        }
    }
}
