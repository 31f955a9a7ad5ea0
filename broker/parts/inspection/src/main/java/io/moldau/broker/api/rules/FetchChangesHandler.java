package io.moldau.broker.api.rules;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.inspect.rules.LocalChanges;
import io.moldau.broker.network.Request;
import io.moldau.protocol.message.FetchChangesRequest;

/** Answers the controller with the rows that have changed since its last sample. An API of Moldau's own. */
public record FetchChangesHandler(LocalChanges changes) implements ApiHandler<FetchChangesRequest> {

    @Override
    public void handle(Request request, FetchChangesRequest message) {
        changes.fetch(message, request::respond);
    }
}
