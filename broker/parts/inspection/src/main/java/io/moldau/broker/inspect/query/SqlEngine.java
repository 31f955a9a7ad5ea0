package io.moldau.broker.inspect.query;

import io.moldau.broker.inspect.relations.RowBudget;
import io.moldau.broker.relations.Row;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.relations.Relation;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Evaluates SQL, off the loops and within limits of its own. Any thread may call. A future completes on any thread, and
 * fails with an {@link ApiException} whose message is for the user.
 */
public interface SqlEngine {
    /** The engine of a broker that answers no queries. */
    SqlEngine DISABLED = new SqlEngine() {
        @Override
        public CompletableFuture<List<Relation>> resolve(String sql, List<Relation> schema) {
            return refusal();
        }

        @Override
        public CompletableFuture<QueryResult> evaluate(String sql, Map<Relation, List<Row>> tables, int maxBytes) {
            return refusal();
        }

        private <T> CompletableFuture<T> refusal() {
            return CompletableFuture.failedFuture(
                    new ApiException(ErrorCode.POLICY_VIOLATION, "this broker has moldau.query.enable=false"));
        }
    };

    /** Checks that a text is one query, and finds the relations that it reads. */
    CompletableFuture<List<Relation>> resolve(String sql, List<Relation> schema);

    /**
     * Evaluates a query.
     *
     * @param maxBytes the heap that the decoded result may take, as {@link RowBudget} counts it
     */
    CompletableFuture<QueryResult> evaluate(String sql, Map<Relation, List<Row>> tables, int maxBytes);
}
