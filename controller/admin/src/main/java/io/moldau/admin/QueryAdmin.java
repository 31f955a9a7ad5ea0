package io.moldau.admin;

import io.moldau.broker.relations.Row;
import io.moldau.protocol.message.DescribeRelationsResponse.DescribedRelation;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads the cluster as relations. Needs one Moldau broker. Results fail as described in {@link Admin}. */
public interface QueryAdmin {
    /**
     * The rows that answer a query.
     *
     * @param isTruncated whether a limit has cut further rows
     * @param filteredRelations the relations of which ACLs hide rows from this client
     */
    record Answer(List<String> columns, List<Row> rows, boolean isTruncated, List<String> filteredRelations) {}

    /** The relations with their columns. */
    CompletableFuture<List<DescribedRelation>> schema();

    /**
     * Lets a broker evaluate SQL over the rows of all brokers.
     *
     * @param maxBytes about how much heap the rows of the answer may take; the broker has limits of its own
     */
    CompletableFuture<PartialResult<Answer>> query(String sql, int maxBytes);
}
