package io.moldau.broker.api.control;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreReads;
import io.moldau.controller.store.StoreTree;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ReadMetadataRequest;
import io.moldau.protocol.message.ReadMetadataResponse;
import io.moldau.protocol.message.ReadMetadataResponse.MetadataNode;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;

/**
 * Returns the persistent nodes of the store, for a backup. They include credentials, so this is an inter-broker API. An
 * API of Moldau's own.
 *
 * @param loop the store's
 */
public record ReadMetadataHandler(StoreReads store, Loop loop) implements ApiHandler<ReadMetadataRequest> {

    @Override
    public void handle(Request request, ReadMetadataRequest message) {
        loop.execute(() -> StoreTree.readCluster(store, read -> request.respond(response(message, read))));
    }

    private ApiMessage response(ReadMetadataRequest message, Outcome<NavigableMap<String, StoredNode>> read) {
        if (read instanceof Outcome.Refused<?> refused) {
            return failure(
                    message,
                    new ApiException(
                            ErrorCode.UNKNOWN_SERVER_ERROR,
                            "the broker cannot read the metadata store: " + refused.reason() + ", "
                                    + refused.detail()));
        }
        List<MetadataNode> nodes = new ArrayList<>();
        StoreTree.portable(read.value())
                .forEach((path, node) -> nodes.add(new MetadataNode(path, node.data(), node.version())));
        return new ReadMetadataResponse(ErrorCode.NONE.code(), null, nodes);
    }

    @Override
    public ApiMessage failure(ReadMetadataRequest message, ApiException error) {
        return new ReadMetadataResponse(error.error().code(), error.getMessage(), List.of());
    }
}
