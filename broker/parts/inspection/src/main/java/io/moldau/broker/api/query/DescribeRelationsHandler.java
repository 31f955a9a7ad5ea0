package io.moldau.broker.api.query;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.inspect.relations.Catalog;
import io.moldau.broker.network.Request;
import io.moldau.protocol.message.DescribeRelationsRequest;
import io.moldau.protocol.message.DescribeRelationsResponse;
import io.moldau.protocol.message.DescribeRelationsResponse.DescribedColumn;
import io.moldau.protocol.message.DescribeRelationsResponse.DescribedRelation;
import io.moldau.protocol.relations.Relation;
import io.moldau.protocol.runtime.Loop;

/** Answers which relations there are, with their columns and meanings. An API of Moldau's own. */
public final class DescribeRelationsHandler implements ApiHandler<DescribeRelationsRequest> {
    private final Catalog catalog;
    private final Loop controllerLoop;

    public DescribeRelationsHandler(Catalog catalog, Loop controllerLoop) {
        this.catalog = catalog;
        this.controllerLoop = controllerLoop;
    }

    /** The first lookup loads the definitions, for which records must not wait. */
    @Override
    public void handle(Request request, DescribeRelationsRequest message) {
        request.on(controllerLoop)
                .execute(() -> request.respond(DescribeRelationsResponse.builder()
                        .relations(catalog.relations().stream()
                                .map(DescribeRelationsHandler::describe)
                                .toList())
                        .build()));
    }

    private static DescribedRelation describe(Relation relation) {
        return new DescribedRelation(
                relation.name(),
                relation.meaning(),
                relation.columns().stream()
                        .map(column ->
                                new DescribedColumn(column.name(), column.type().toString(), column.meaning()))
                        .toList());
    }
}
