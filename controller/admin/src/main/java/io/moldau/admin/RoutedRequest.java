package io.moldau.admin;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.ClusterMetadata;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A request for one broker, retried until that broker answers or the deadline passes. On the client's loop. */
final class RoutedRequest<R extends ApiMessage, T> implements RpcCallback<R> {

    private final RequestRouter router;
    private final Route route;
    private final ApiMessage request;
    private final int maxVersion;
    private final Class<R> type;
    private final Function<R, T> read;
    private final long deadlineMs;
    private final CompletableFuture<T> answer = new CompletableFuture<>();

    RoutedRequest(
            RequestRouter router,
            Route route,
            ApiMessage request,
            int maxVersion,
            Class<R> type,
            Function<R, T> read,
            long deadlineMs) {
        this.router = router;
        this.route = route;
        this.request = request;
        this.maxVersion = maxVersion;
        this.type = type;
        this.read = read;
        this.deadlineMs = deadlineMs;
    }

    CompletableFuture<T> answer() {
        return answer;
    }

    long deadlineMs() {
        return deadlineMs;
    }

    Route route() {
        return route;
    }

    boolean canBeSent(ClusterMetadata metadata) {
        return route.isKnown(metadata);
    }

    void send(ClusterClient client) {
        route.send(
                client,
                Call.of(request, type, router.timeoutMs(), this)
                        .withVersions(request.apiKey().lowestVersion(), maxVersion));
    }

    void fail(Throwable reason) {
        answer.completeExceptionally(reason);
    }

    @Override
    public void onResponse(R response, int version) {
        try {
            answer.complete(read.apply(response));
        } catch (ApiException e) {
            // After a throttled request the broker mutes the connection, which delays the next attempt (KIP-599).
            boolean retriable = route.hasMoved(e.error()) || e.error() == ErrorCode.THROTTLING_QUOTA_EXCEEDED;
            if (retriable && !router.isPast(deadlineMs)) {
                router.await(this);
            } else {
                fail(e);
            }
        } catch (RuntimeException e) { // the response cannot be read: the user sees why
            fail(e);
        }
    }

    @Override
    public void onFailure(RpcFailure failure) {
        fail(router.exception(route, failure));
    }
}
