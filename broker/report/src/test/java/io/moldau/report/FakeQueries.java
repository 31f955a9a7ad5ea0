package io.moldau.report;

import io.moldau.admin.PartialResult;
import io.moldau.admin.QueryAdmin;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.DescribeRelationsResponse.DescribedColumn;
import io.moldau.protocol.message.DescribeRelationsResponse.DescribedRelation;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Answers queries with what a test has prepared, and fails like a cluster that is gone when nothing is left. */
public final class FakeQueries implements QueryAdmin {
    public final Deque<PartialResult<Answer>> answers = new ArrayDeque<>();

    @Override
    public CompletableFuture<List<DescribedRelation>> schema() {
        return CompletableFuture.completedFuture(List.of(
                new DescribedRelation("topics", "A topic", List.of(new DescribedColumn("topic", "text", "Its name")))));
    }

    @Override
    public CompletableFuture<PartialResult<Answer>> query(String sql, int maxBytes) {
        return answers.isEmpty()
                ? CompletableFuture.failedFuture(new ApiException(ErrorCode.NETWORK_EXCEPTION, "no answer"))
                : CompletableFuture.completedFuture(answers.remove());
    }
}
