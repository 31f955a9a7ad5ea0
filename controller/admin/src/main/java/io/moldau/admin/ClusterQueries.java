package io.moldau.admin;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeRelationsRequest;
import io.moldau.protocol.message.DescribeRelationsResponse;
import io.moldau.protocol.message.DescribeRelationsResponse.DescribedRelation;
import io.moldau.protocol.message.MetadataRequest;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.message.MetadataResponse.MetadataResponseBroker;
import io.moldau.protocol.message.QueryRequest;
import io.moldau.protocol.message.QueryResponse;
import io.moldau.protocol.relations.RowCodec;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** {@link QueryAdmin} over APIs of Moldau's own: asks any broker, and the others if that one answers no queries. */
final class ClusterQueries implements QueryAdmin {
    private final RequestRouter router;

    ClusterQueries(RequestRouter router) {
        this.router = router;
    }

    @Override
    public CompletableFuture<List<DescribedRelation>> schema() {
        return send(DescribeRelationsRequest.builder().build(), DescribeRelationsResponse.class, response -> {
            ResponseErrors.check(response.errorCode());
            return response.relations();
        });
    }

    @Override
    public CompletableFuture<PartialResult<Answer>> query(String sql, int maxBytes) {
        return send(new QueryRequest(sql, maxBytes), QueryResponse.class, ClusterQueries::answer);
    }

    private static PartialResult<Answer> answer(QueryResponse response) {
        ResponseErrors.check(response.errorCode(), response.errorMessage());
        SortedMap<Integer, String> missing = new TreeMap<>();
        response.missing()
                .forEach(each -> missing.put(
                        each.broker(), "rows of broker " + each.broker() + " are missing: " + each.reason()));
        return new PartialResult<>(
                new Answer(
                        response.columns(),
                        RowCodec.decode(response.rows()),
                        response.truncated(),
                        response.filteredRelations()),
                missing);
    }

    private <R extends ApiMessage, T> CompletableFuture<T> send(
            ApiMessage request, Class<R> type, Function<R, T> read) {
        IntFunction<CompletableFuture<T>> sendTo =
                broker -> router.sendToBroker(broker, request, request.apiKey().highestVersion(), type, read);
        MetadataRequest brokers = MetadataRequest.builder().topics(List.of()).build();
        return unlessRefused(
                router.sendToAny(request, type).thenApply(read),
                () -> router.sendToAny(brokers, MetadataResponse.class)
                        .thenCompose(metadata -> tryEach(metadata.brokers().iterator(), sendTo)));
    }

    private static <T> CompletableFuture<T> tryEach(
            Iterator<MetadataResponseBroker> brokers, IntFunction<CompletableFuture<T>> sendTo) {
        if (!brokers.hasNext()) {
            throw new ApiException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "no broker of this cluster answers queries: that takes a Moldau broker with moldau.query.enable=true");
        }
        return unlessRefused(sendTo.apply(brokers.next().nodeId()), () -> tryEach(brokers, sendTo));
    }

    private static <T> CompletableFuture<T> unlessRefused(
            CompletableFuture<T> attempt, Supplier<CompletableFuture<T>> next) {
        return attempt.exceptionallyCompose(failure -> Futures.unwrap(failure) instanceof ApiException refused
                        && (refused.error() == ErrorCode.UNSUPPORTED_VERSION
                                || refused.error() == ErrorCode.POLICY_VIOLATION)
                ? next.get()
                : attempt);
    }
}
