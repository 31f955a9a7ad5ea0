package io.moldau.broker.inspect.query;

import io.moldau.broker.inspect.relations.Catalog;
import io.moldau.broker.inspect.relations.Gathered;
import io.moldau.broker.inspect.relations.Gatherer;
import io.moldau.broker.inspect.relations.RowAccess;
import io.moldau.broker.relations.Row;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.snapshot.Source;
import io.moldau.config.QueryConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.QueryRequest;
import io.moldau.protocol.message.QueryResponse;
import io.moldau.protocol.message.QueryResponse.MissingBroker;
import io.moldau.protocol.relations.Relation;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.ContainedLoop;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Answers queries: finds the relations that one reads, gathers their rows, drops those that its client may not see, and
 * lets the engine evaluate. One query runs at a time, which bounds the rows in the heap. On the controller loop.
 */
public final class Queries {
    /** How many queries may run or wait. */
    static final int MAX_QUERIES = 8;

    private final Catalog catalog;
    private final Gatherer gatherer;
    private final SqlEngine engine;
    private final Loop loop;
    private final Background background;
    private final int gatherTimeoutMs;

    /** The first one runs. */
    private final Deque<Execution> queue = new ArrayDeque<>();

    public Queries(
            Catalog catalog,
            Gatherer gatherer,
            SqlEngine engine,
            Loop loop,
            Background background,
            QueryConfig config) {
        this.catalog = catalog;
        this.gatherer = gatherer;
        this.engine = engine;
        this.loop = loop;
        this.background = background;
        this.gatherTimeoutMs = config.timeoutMs() / 2;
    }

    /**
     * Answers a query. Any thread.
     *
     * @return completes on the loop, with a response that may hold an error; a query that is cancelled while it waits
     *     does not run
     */
    public CompletableFuture<QueryResponse> answer(QueryRequest request, Access access) {
        Execution execution = new Execution(request, access);
        loop.execute(() -> {
            if (queue.size() == MAX_QUERIES) {
                execution.response.complete(failure(new ApiException(
                        ErrorCode.THROTTLING_QUOTA_EXCEEDED,
                        "the broker has " + MAX_QUERIES + " queries already; try again later")));
                return;
            }
            queue.add(execution);
            if (queue.size() == 1) {
                runNext();
            }
        });
        return execution.response;
    }

    private void runNext() {
        queue.removeIf(waiting -> waiting.response.isCancelled());
        Execution next = queue.peek();
        if (next != null) {
            var unused = next.run()
                    .whenCompleteAsync(
                            (response, error) -> {
                                queue.remove();
                                next.response.complete(error == null ? response : failure(explained(error)));
                                runNext();
                            },
                            loop);
        }
    }

    private ApiException explained(Throwable error) {
        if (error.getCause() instanceof ApiException refusal) {
            return refusal;
        }
        loop.onContained("a query", new IllegalStateException(error));
        return new ApiException(ErrorCode.UNKNOWN_SERVER_ERROR, "the query failed; the log of the broker says why");
    }

    /** The response to a query that has failed. */
    public static QueryResponse failure(ApiException error) {
        return QueryResponse.builder()
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .build();
    }

    /** One query. Its steps run on several threads, one after the other. */
    private final class Execution {
        private final QueryRequest request;
        private final Access access;
        private final CompletableFuture<QueryResponse> response = new CompletableFuture<>();
        private final Map<Relation, Source<?>> read = new LinkedHashMap<>();
        private final List<String> filtered = new ArrayList<>();
        private final List<MissingBroker> missing = new ArrayList<>();

        Execution(QueryRequest request, Access access) {
            this.request = request;
            this.access = access;
        }

        CompletableFuture<QueryResponse> run() {
            Map<String, Source<?>> sources = catalog.sources();
            return engine.resolve(
                            request.sql(),
                            sources.values().stream().map(Source::relation).toList())
                    .thenCompose(relations -> gather(relations, sources))
                    .thenCompose(tables -> engine.evaluate(request.sql(), tables, request.maxBytes()))
                    .thenApply(result -> QueryResponse.builder()
                            .columns(result.columns())
                            .rows(result.rows())
                            .truncated(result.isTruncated())
                            .filteredRelations(filtered)
                            .missing(missing)
                            .build());
        }

        private CompletableFuture<Map<Relation, List<Row>>> gather(
                List<Relation> relations, Map<String, Source<?>> sources) {
            relations.forEach(relation -> read.put(relation, Objects.requireNonNull(sources.get(relation.name()))));
            return decided(this::requireRelations)
                    .thenCompose(asked -> {
                        requireRelations(access);
                        CompletableFuture<Gathered> gathered = new CompletableFuture<>();
                        gatherer.gather(relations, gatherTimeoutMs, gathered::complete);
                        return gathered;
                    })
                    .thenCompose(gathered ->
                            decided(pass -> askForRows(pass, gathered)).thenCompose(asked -> filter(gathered)));
        }

        private void requireRelations(Access granted) {
            read.values().forEach(source -> RowAccess.requireRelation(source, granted));
        }

        private void askForRows(Access pass, Gathered gathered) {
            read.forEach(
                    (relation, source) -> gathered.rows(relation.name()).forEach(new RowAccess(source, pass)::test));
        }

        /** Completes when a plug-in has answered, if there is one. */
        private CompletableFuture<Boolean> decided(Consumer<Access> questions) {
            CompletableFuture<Boolean> decided = new CompletableFuture<>();
            Loop failing = new ContainedLoop(loop, decided::completeExceptionally);
            Function<Access, Boolean> pass = asked -> {
                if (asked.isPlugin()) {
                    questions.accept(asked);
                }
                return true;
            };
            failing.run(() -> access.decide(failing, pass, decided::complete));
            return decided;
        }

        private CompletableFuture<Map<Relation, List<Row>>> filter(Gathered gathered) {
            CompletableFuture<Map<Relation, List<Row>>> tables = new CompletableFuture<>();
            background.run(() -> visible(gathered), loop, (rows, error) -> {
                if (error == null) {
                    tables.complete(rows);
                } else {
                    tables.completeExceptionally(error);
                }
            });
            return tables;
        }

        /** The engine never has a hidden row, so neither an aggregate nor an error message can reveal one. */
        private Map<Relation, List<Row>> visible(Gathered gathered) {
            gathered.missing().forEach((broker, reason) -> missing.add(new MissingBroker(broker, reason)));
            Map<Relation, List<Row>> tables = new LinkedHashMap<>();
            read.forEach((relation, source) -> {
                List<Row> all = gathered.rows(relation.name());
                List<Row> rows =
                        all.stream().filter(new RowAccess(source, access)).toList();
                tables.put(relation, rows);
                if (rows.size() < all.size()) {
                    filtered.add(relation.name());
                }
            });
            return tables;
        }
    }
}
