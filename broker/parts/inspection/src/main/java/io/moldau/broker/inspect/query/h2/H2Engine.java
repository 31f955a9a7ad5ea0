package io.moldau.broker.inspect.query.h2;

import io.moldau.broker.inspect.query.QueryResult;
import io.moldau.broker.inspect.query.SqlEngine;
import io.moldau.broker.relations.Row;
import io.moldau.config.QueryConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.relations.Relation;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates SQL in the query worker. A query starts the worker if none runs. The worker ends when a query exceeds a
 * limit, when it is idle, and with the broker's process. The thread {@code query} talks to it and owns the state.
 */
public final class H2Engine implements SqlEngine {
    private static final long MAX_IDLE_MS = 300_000;

    /** The start of the worker does not count against the time of a query, as it is slow on a busy machine. */
    private static final long START_TIMEOUT_MS = 240_000;

    private final QueryConfig config;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, new DefaultThreadFactory("query", true));
    private @Nullable WorkerProcess worker;
    private Future<?> idleTimer = CompletableFuture.completedFuture(null);

    private H2Engine(QueryConfig config) {
        this.config = config;
        thread.setRemoveOnCancelPolicy(true);
    }

    /** The engine of a broker with these settings. Starts neither a thread nor a process yet. */
    public static SqlEngine of(QueryConfig config) {
        return config.enabled() ? new H2Engine(config) : SqlEngine.DISABLED;
    }

    @Override
    public CompletableFuture<List<Relation>> resolve(String sql, List<Relation> schema) {
        Map<Relation, List<Row>> empty = new LinkedHashMap<>();
        schema.forEach(relation -> empty.put(relation, List.of()));
        return submit(new WorkerRequest(sql, true, empty, 0, 0))
                .thenApply(read -> schema.stream()
                        .filter(relation -> read.columns().contains(relation.name()))
                        .toList());
    }

    @Override
    public CompletableFuture<QueryResult> evaluate(String sql, Map<Relation, List<Row>> tables, int maxBytes) {
        return submit(new WorkerRequest(sql, false, tables, config.maxRows(), maxBytes));
    }

    private CompletableFuture<QueryResult> submit(WorkerRequest request) {
        return CompletableFuture.supplyAsync(() -> call(request), thread);
    }

    private QueryResult call(WorkerRequest request) {
        if (request.sql().length() > WorkerRequest.MAX_SQL_CHARS) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST, "a query has at most " + WorkerRequest.MAX_SQL_CHARS + " characters");
        }
        idleTimer.cancel(false);
        WorkerProcess running = runningWorker();
        try {
            return running.call(request, config.timeoutMs());
        } finally {
            idleTimer = thread.schedule(running::kill, MAX_IDLE_MS, TimeUnit.MILLISECONDS);
        }
    }

    private WorkerProcess runningWorker() {
        if (worker == null || !worker.isAlive()) {
            try {
                worker = new WorkerProcess(config.heapBytes());
            } catch (IOException e) {
                throw new ApiException(
                        ErrorCode.UNKNOWN_SERVER_ERROR, "the broker cannot start its query worker: " + e.getMessage());
            }
            worker.call(new WorkerRequest("select 1", false, Map.of(), 1, Integer.MAX_VALUE), START_TIMEOUT_MS);
        }
        return worker;
    }
}
