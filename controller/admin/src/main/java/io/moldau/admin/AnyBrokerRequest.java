package io.moldau.admin;

import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.MetadataRequest;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A request that every broker can answer. A cheap read is repeated when a broker is slow or disconnects. Any other request is
 * sent once, because it may have taken effect without a response. On the client's loop.
 */
final class AnyBrokerRequest<R extends ApiMessage> {

    /** After this time without a response, a read goes to a second broker as well. */
    private static final int SECOND_REQUEST_MS = 1_000;

    private final RequestRouter router;
    private final ClusterClient client;
    private final ApiMessage request;
    private final int maxVersion;
    private final Class<R> type;
    private final CompletableFuture<R> answer = new CompletableFuture<>();

    AnyBrokerRequest(RequestRouter router, ClusterClient client, ApiMessage request, int maxVersion, Class<R> type) {
        this.router = router;
        this.client = client;
        this.request = request;
        this.maxVersion = maxVersion;
        this.type = type;
    }

    CompletableFuture<R> answer() {
        return answer;
    }

    /** @param readAttempts after how many disconnects a read fails */
    void send(int readAttempts) {
        if (!request.apiKey().isCheapRead()) {
            sendOnce();
            return;
        }
        attempt(readAttempts, answer::completeExceptionally);
        client.loop().schedule(SECOND_REQUEST_MS, () -> {
            if (!answer.isDone()) {
                attempt(1, ignored -> {});
            }
        });
    }

    /** A read comes first: it leaves an idle connection to a broker that responds, which the client then prefers. */
    private void sendOnce() {
        MetadataRequest probe = MetadataRequest.builder().topics(List.of()).build();
        CompletableFuture<?> unused = router.sendToAny(probe, MetadataResponse.class)
                .whenComplete((response, failure) -> {
                    if (failure == null) {
                        attempt(1, answer::completeExceptionally);
                    } else {
                        answer.completeExceptionally(failure);
                    }
                });
    }

    private void attempt(int attempts, Consumer<RuntimeException> onLastFailure) {
        Call<R> call = Call.of(request, type, router.timeoutMs(), new RpcCallback<>() {
            @Override
            public void onResponse(R response, int version) {
                answer.complete(response);
            }

            @Override
            public void onFailure(RpcFailure failure) {
                // The next attempt goes to another address than the one that has just failed.
                if (failure.kind() == RpcFailure.Kind.DISCONNECTED && attempts > 1) {
                    attempt(attempts - 1, onLastFailure);
                } else {
                    onLastFailure.accept(router.exception(failure));
                }
            }
        });
        client.sendToAny(call.withVersions(request.apiKey().lowestVersion(), maxVersion));
    }
}
