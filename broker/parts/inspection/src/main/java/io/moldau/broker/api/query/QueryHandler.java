package io.moldau.broker.api.query;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.inspect.query.Queries;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.QueryRequest;
import io.moldau.protocol.message.QueryResponse;
import java.util.concurrent.CompletableFuture;

/** Answers an SQL query over the relations of the whole cluster. An API of Moldau's own. */
public final class QueryHandler implements ApiHandler<QueryRequest> {
    private final Queries queries;

    public QueryHandler(Queries queries) {
        this.queries = queries;
    }

    @Override
    public void handle(Request request, QueryRequest message) {
        request.parked();
        CompletableFuture<QueryResponse> response = queries.answer(message, request.access());
        request.onAbandoned(() -> {
            if (response.cancel(false)) {
                request.respondNothing();
            }
        });
        var unused = response.thenAccept(request::respond);
    }

    @Override
    public ApiMessage failure(QueryRequest message, ApiException error) {
        return Queries.failure(error);
    }
}
