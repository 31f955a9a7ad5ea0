package io.moldau.broker.api.control;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.config.AuthorizerConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.QuorumSendRequest;
import io.moldau.protocol.message.QuorumSendResponse;
import io.moldau.protocol.runtime.Loop;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles QuorumSend: a message of another broker's part in the quorum. With an authorizer only super users may send
 * one: the quorum has to run before the ACLs are known, and its messages can change them.
 */
public final class QuorumSendHandler implements ApiHandler<QuorumSendRequest> {
    private final Function<byte[], ErrorCode> quorum;
    private final Loop loop;
    private final AuthorizerConfig authorizer;
    private final Supplier<@Nullable String> clusterId;
    private final @Nullable String listener;

    /**
     * @param quorum receives the messages, on {@code loop}
     * @param clusterId null while it is unknown; any thread
     * @param listener the only one that may carry the messages; null for each listener between brokers
     */
    public QuorumSendHandler(
            Function<byte[], ErrorCode> quorum,
            Loop loop,
            AuthorizerConfig authorizer,
            Supplier<@Nullable String> clusterId,
            @Nullable String listener) {
        this.quorum = quorum;
        this.loop = loop;
        this.authorizer = authorizer;
        this.clusterId = clusterId;
        this.listener = listener;
    }

    @Override
    public boolean isPipelined() {
        return true;
    }

    /** So that a message counts as request memory while it waits for the store's loop. */
    @Override
    public boolean keepsFrame() {
        return true;
    }

    @Override
    public void handle(Request request, QuorumSendRequest message) {
        if (listener != null && !listener.equals(request.listener())) {
            throw new ApiException(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
        }
        if (authorizer.enabled()
                && !authorizer
                        .superUsers()
                        .contains(request.identity().principal().toString())) {
            throw new ApiException(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
        }
        String own = clusterId.get();
        if (own != null && message.clusterId() != null && !own.equals(message.clusterId())) {
            throw new ApiException(ErrorCode.INCONSISTENT_CLUSTER_ID);
        }
        request.on(loop).execute(() -> {
            if (message.preface() != null) {
                var unused = quorum.apply(message.preface()); // a later version may send what this one does not know
            }
            request.respond(
                    new QuorumSendResponse(quorum.apply(message.message()).code()));
        });
    }

    @Override
    public ApiMessage failure(QuorumSendRequest message, ApiException error) {
        return new QuorumSendResponse(error.error().code());
    }
}
