package io.moldau.broker.api.rules;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.inspect.rules.LocalChanges;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.FetchChangesRequest;
import io.moldau.protocol.message.FetchChangesResponse;

/** Answers the controller with the rows that have changed since its last sample. An API of Moldau's own. */
public record FetchChangesHandler(LocalChanges changes) implements ApiHandler<FetchChangesRequest> {
    @Override
    public ApiKey api() {
        return ApiKey.FETCH_CHANGES;
    }

    @Override
    public void handle(Request request, FetchChangesRequest message) {
        changes.fetch(message, request::respond);
    }

    @Override
    public ApiMessage failure(FetchChangesRequest message, ApiException error) {
        return FetchChangesResponse.builder().errorCode(error.error().code()).build();
    }
}
