package io.moldau.protocol.transport.client;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.FindCoordinatorRequest;
import io.moldau.protocol.message.FindCoordinatorResponse;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The broker that coordinates a group, or the transactions of a producer. Requests wait, in their order, while the
 * coordinator is unknown. A caller that receives an error in a response passes it to {@link #onError}, which may start
 * a new search. On the loop only.
 *
 * <p>Requests go over a connection of their own: a broker answers the requests of one connection in turn, and
 * heartbeats must not wait for a fetch, nor fetches for a rebalance.
 */
public final class CoordinatorClient {

    /** The type of coordinator. */
    public enum Kind {
        GROUP(0, "group"),
        TRANSACTION(1, "transactional id");

        private final byte type;
        private final String words;

        Kind(int type, String words) {
            this.type = (byte) type;
            this.words = words;
        }

        /** The type of a key in FindCoordinator. */
        public byte type() {
            return type;
        }
    }

    /** Receives the result of a request: one of the methods is called, once, on the loop. */
    public interface Reply<R> {

        /** The coordinator responded; the response may hold errors. */
        void onResponse(R response, int version);

        /** There is no response; {@code error} says whether retrying the request may help. */
        void onFailure(ErrorCode error);
    }

    /** A request that can be sent once the coordinator is known. */
    public record Request<R extends ApiMessage>(
            ApiKey api,
            int minVersion,
            int maxVersion,
            IntFunction<? extends ApiMessage> message,
            Class<R> responseType,
            int timeoutMs,
            Reply<R> reply) {

        /** A request in the highest version that this client and the coordinator support. */
        public Request(
                ApiKey api,
                int minVersion,
                IntFunction<? extends ApiMessage> message,
                Class<R> responseType,
                int timeoutMs,
                Reply<R> reply) {
            this(api, minVersion, api.highestVersion(), message, responseType, timeoutMs, reply);
        }
    }

    /** The first version that supports transaction coordinators. */
    private static final int KINDS_FROM = 1;

    /** The first version that names any number of keys. */
    private static final int BATCHED_FROM = 4;

    /** Bounds the commits that wait while no broker answers. */
    public static final int MAX_WAITING = 1_000;

    private static final int UNKNOWN = -1;
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorClient.class);

    private final Kind kind;
    private final String key;
    private final ClusterClient client;
    private final Backoff backoff;
    private final int requestTimeoutMs;
    private final Queue<Request<?>> waiting = new ArrayDeque<>();
    private int node = UNKNOWN;
    private boolean searching;
    private int attempts;
    private boolean closed;

    /** @param key the group id or the transactional id */
    public CoordinatorClient(Kind kind, String key, ClusterClient client, Backoff backoff, int requestTimeoutMs) {
        this.kind = kind;
        this.key = key;
        this.client = client;
        this.backoff = backoff;
        this.requestTimeoutMs = requestTimeoutMs;
    }

    /** Whether the coordinator is known, so that a request is sent at once. */
    public boolean isKnown() {
        return node != UNKNOWN;
    }

    /** Sends a request, once the coordinator is known. */
    public <R extends ApiMessage> void send(Request<R> request) {
        if (closed || waiting.size() >= MAX_WAITING) {
            client.loop().execute(() -> request.reply().onFailure(ErrorCode.COORDINATOR_NOT_AVAILABLE));
        } else if (node == UNKNOWN) {
            waiting.add(request);
            search();
        } else {
            client.sendOnSecondConnection(node, call(request));
        }
    }

    /**
     * Sends a request over the connection for fetches, so that it overtakes those already sent. Only if
     * {@link #isKnown}.
     */
    public <R extends ApiMessage> void sendAhead(Request<R> request) {
        client.send(node, call(request));
    }

    private <R extends ApiMessage> Call<R> call(Request<R> request) {
        return new Call<>(
                request.api(),
                request.minVersion(),
                request.maxVersion(),
                request.message(),
                request.responseType(),
                request.timeoutMs(),
                true,
                new RpcCallback<R>() {
                    @Override
                    public void onResponse(R response, int version) {
                        request.reply().onResponse(response, version);
                    }

                    @Override
                    public void onFailure(RpcFailure failure) {
                        LOG.debug("{} {}: {} failed: {}", kind.words, key, request.api(), failure);
                        if (failure.retriable()) {
                            forget();
                        }
                        request.reply().onFailure(error(failure));
                    }
                });
    }

    private static ErrorCode error(RpcFailure failure) {
        return switch (failure.kind()) {
            case UNSUPPORTED_VERSION -> ErrorCode.UNSUPPORTED_VERSION;
            case INVALID_REQUEST -> ErrorCode.INVALID_REQUEST;
            case TIMEOUT -> ErrorCode.REQUEST_TIMED_OUT;
            default -> ErrorCode.NETWORK_EXCEPTION;
        };
    }

    /** Takes an error from a response: some mean that another broker is the coordinator. */
    public void onError(ErrorCode error) {
        if (error == ErrorCode.NOT_COORDINATOR || error == ErrorCode.COORDINATOR_NOT_AVAILABLE) {
            forget();
        }
    }

    private void forget() {
        if (node != UNKNOWN) {
            LOG.info("{} {}: coordinator {} is gone or has moved", kind.words, key, node);
            node = UNKNOWN;
            attempts = 0;
        }
    }

    private void search() {
        if (searching || closed) {
            return;
        }
        searching = true;
        client.sendToAny(new Call<>(
                ApiKey.FIND_COORDINATOR,
                Math.max(ApiKey.FIND_COORDINATOR.lowestVersion(), kind == Kind.GROUP ? 0 : KINDS_FROM),
                ApiKey.FIND_COORDINATOR.highestVersion(),
                this::findRequest,
                FindCoordinatorResponse.class,
                requestTimeoutMs,
                true,
                new RpcCallback<FindCoordinatorResponse>() {
                    @Override
                    public void onResponse(FindCoordinatorResponse response, int version) {
                        receive(response, version);
                    }

                    @Override
                    public void onFailure(RpcFailure failure) {
                        // A member keeps searching: its consumer reports the failure, and the member stays in its
                        // group.
                        onNotFound(
                                kind == Kind.TRANSACTION && failure.isAuthenticationFailure()
                                        ? ErrorCode.SASL_AUTHENTICATION_FAILED
                                        : error(failure));
                    }
                }));
    }

    private FindCoordinatorRequest findRequest(int version) {
        FindCoordinatorRequest.Builder request =
                FindCoordinatorRequest.builder().keyType(kind.type());
        return version < BATCHED_FROM
                ? request.key(key).build()
                : request.coordinatorKeys(List.of(key)).build();
    }

    private void receive(FindCoordinatorResponse response, int version) {
        if (version < BATCHED_FROM) {
            receive(ErrorCode.of(response.errorCode()), response.nodeId());
        } else if (response.coordinators().isEmpty()) {
            onNotFound(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        } else {
            FindCoordinatorResponse.Coordinator found = response.coordinators().get(0);
            receive(ErrorCode.of(found.errorCode()), found.nodeId());
        }
    }

    private void receive(ErrorCode error, int found) {
        if (error != ErrorCode.NONE) {
            onNotFound(error);
        } else if (!client.metadata().brokers().containsKey(found)) {
            client.refreshMetadata();
            onNotFound(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        } else {
            searching = false;
            attempts = 0;
            node = found;
            LOG.info("{} {}: coordinator {}", kind.words, key, found);
            for (Request<?> next = waiting.poll(); next != null; next = waiting.poll()) {
                client.sendOnSecondConnection(node, call(next));
            }
        }
    }

    private void onNotFound(ErrorCode error) {
        if (error.isRetriable()) {
            client.loop().schedule(Math.max(1, backoff.delayMs(++attempts)), () -> {
                searching = false;
                search();
            });
            return;
        }
        searching = false;
        failWaiting(error);
    }

    private void failWaiting(ErrorCode error) {
        for (Request<?> next = waiting.poll(); next != null; next = waiting.poll()) {
            next.reply().onFailure(error);
        }
    }

    /** Ends the search and fails the requests that wait for it. */
    public void close() {
        closed = true;
        failWaiting(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }
}
