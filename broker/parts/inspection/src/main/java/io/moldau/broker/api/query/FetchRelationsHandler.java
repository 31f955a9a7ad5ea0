package io.moldau.broker.api.query;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.inspect.relations.LocalFragments;
import io.moldau.broker.network.Request;
import io.moldau.protocol.message.FetchRelationsRequest;

/** Answers another broker with this broker's rows of some relations. An API of Moldau's own. */
public final class FetchRelationsHandler implements ApiHandler<FetchRelationsRequest> {
    private final LocalFragments fragments;

    public FetchRelationsHandler(LocalFragments fragments) {
        this.fragments = fragments;
    }

    @Override
    public void handle(Request request, FetchRelationsRequest message) {
        fragments.answer(message, request::respond);
    }
}
