package io.moldau.broker.quota;

import io.moldau.config.QuotaType;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ScanResponse;
import java.util.Map;
import java.util.stream.Stream;

/** One request on a broker that has quotas. */
final class LimitedRequest implements RequestQuotas {

    /** The first versions whose clients know THROTTLING_QUOTA_EXCEEDED (KIP-599). */
    private static final Map<ApiKey, Integer> STRICT_SINCE =
            Map.of(ApiKey.CREATE_TOPICS, 6, ApiKey.CREATE_PARTITIONS, 3, ApiKey.DELETE_TOPICS, 5);

    /** Whether the time of this thread counts already: a step of a request calls the next if both are on one loop. */
    private static final ThreadLocal<Boolean> WORKING = ThreadLocal.withInitial(() -> false);

    private final ClientQuotas quotas;
    private final ClientQuotas.Applied applied;
    private final ConnectionThrottle connection;
    private final RequestHeader header;

    private volatile boolean exempt;
    private volatile boolean mutates;
    private int throttleTimeMs;

    /** The delay of a fetch that returns no partitions because of it, or 0. */
    private int fetchRefusedMs;

    LimitedRequest(
            ClientQuotas quotas, ClientQuotas.Applied applied, ConnectionThrottle connection, RequestHeader header) {
        this.quotas = quotas;
        this.applied = applied;
        this.connection = connection;
        this.header = header;
    }

    /** Called before the append: until the response, the connection would begin further pipelined requests. */
    void countProduce(int bytes) {
        Quota produce = applied.produce();
        if (produce != null) {
            delay(produce, produce.take(bytes));
        }
    }

    @Override
    public boolean mayBeExempt() {
        return connection.isBetweenBrokers() && (applied.fetch() != null || applied.request() != null);
    }

    @Override
    public void exempt() {
        exempt = true;
    }

    @Override
    public long startWork() {
        if (applied.request() == null || WORKING.get()) {
            return UNTIMED;
        }
        WORKING.set(true);
        return quotas.clock().nanos();
    }

    @Override
    public void endWork(long started) {
        Quota request = applied.request();
        if (started != UNTIMED && request != null) {
            WORKING.set(false);
            long nanos = quotas.clock().nanos() - started;
            if (exempt) {
                quotas.addExemptNs(nanos);
            } else {
                request.take(nanos);
            }
        }
    }

    /**
     * {@inheritDoc}
     *
     * <p>While the bucket is in debt, a connection gets records only after it has waited. A client thus gains nothing
     * from a new connection, and consumers that share a quota take turns of one time window each.
     */
    @Override
    public int admitFetch() {
        Quota fetch = applied.fetch();
        if (fetch == null || exempt) {
            return Integer.MAX_VALUE;
        }
        double tokens = fetch.bucket().tokens(fetch.limit());
        if (tokens < 0 && !connection.hasWaitedFor(fetch)) {
            fetchRefusedMs = fetch.limit().delayMs(tokens);
            return 0;
        }
        return (int) Math.max(tokens, fetch.limit().perSecond() * quotas.windowMs() / 1_000);
    }

    @Override
    public void addWork(long nanos) {
        Quota request = applied.request();
        if (request != null) {
            request.take(nanos);
        }
    }

    @Override
    public boolean admitScan() {
        return Stream.of(applied.fetch(), applied.request()).allMatch(quota -> quota == null || quota.delayMs() == 0);
    }

    @Override
    public boolean isLimitedMutation() {
        return STRICT_SINCE.containsKey(header.apiKey()) && quotas.has(QuotaType.CONTROLLER_MUTATION);
    }

    @Override
    public boolean admitMutations(int partitions) {
        Quota mutation = applied.mutation();
        if (mutation == null || partitions <= 0) {
            return true;
        }
        Integer strictSince = STRICT_SINCE.get(header.apiKey());
        // Auto-creation counts, but does not delay the producer whose Metadata request causes it.
        mutates = strictSince != null;
        double required = strictSince != null && header.apiVersion() >= strictSince ? 0 : Double.NEGATIVE_INFINITY;
        return mutation.bucket().takeIfHolds(mutation.limit(), partitions, required) >= required;
    }

    @Override
    public void refundMutations(int partitions) {
        Quota mutation = applied.mutation();
        if (mutation != null && partitions > 0) {
            mutation.take(-partitions);
        }
    }

    @Override
    public ApiMessage throttle(ApiMessage response, int version) {
        if (exempt) {
            return response;
        }
        Quota fetch = applied.fetch();
        if (fetch != null && (header.apiKey() == ApiKey.FETCH || header.apiKey() == ApiKey.SHARE_FETCH)) {
            int delayMs = fetchRefusedMs > 0 ? fetchRefusedMs : fetch.take(response.size(version));
            connection.onFetchResponse(fetch, delayMs);
            delay(fetch, delayMs);
        } else if (fetch != null && response instanceof ScanResponse scan) {
            // Short delays let the client keep its scan alive; admitScan holds the results back until the debt is paid.
            int bytes = scan.results().stream()
                    .mapToInt(result -> result.matches().length)
                    .sum();
            delay(fetch, Math.min(fetch.take(bytes), quotas.windowMs()));
        }
        Quota mutation = applied.mutation();
        if (mutation != null && mutates) {
            delay(mutation, mutation.delayMs());
        }
        Quota request = applied.request();
        if (request != null) {
            // A longer delay of heartbeats would remove members from their groups (KIP-124).
            delay(request, Math.min(request.delayMs(), quotas.windowMs()));
        }
        return connection.isMuted() ? response.withThrottleTimeMs(connection.remainingMs()) : response;
    }

    private void delay(Quota quota, int delayMs) {
        if (delayMs > 0) {
            throttleTimeMs = Math.max(throttleTimeMs, delayMs);
            connection.mute(quota, delayMs);
        }
    }

    @Override
    public int throttleTimeMs() {
        return throttleTimeMs;
    }
}
