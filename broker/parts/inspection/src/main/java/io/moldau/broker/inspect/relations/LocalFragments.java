package io.moldau.broker.inspect.relations;

import io.moldau.broker.relations.Row;
import io.moldau.broker.snapshot.Source;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.FetchRelationsRequest;
import io.moldau.protocol.message.FetchRelationsRequest.WantedRelation;
import io.moldau.protocol.message.FetchRelationsResponse;
import io.moldau.protocol.relations.RowCodec;
import io.moldau.protocol.relations.View;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Captures this broker's fragments. The owners hand over their state, and background threads make the rows. */
public final class LocalFragments {
    /** The rows of one gathering take at most this part of the heap. */
    private static final int HEAP_DIVISOR = 8;

    /** More captures would occupy the background threads, which also flush the logs. */
    private static final int MAX_CAPTURES = 32;

    private final int brokerId;
    private final Catalog catalog;
    private final Loop loop;
    private final Background background;
    private final Clock clock;
    private final long maxBytes;
    private int captures;

    /** @param loop the controller loop */
    public LocalFragments(
            int brokerId, Catalog catalog, Loop loop, Background background, Clock clock, long heapBytes) {
        this.brokerId = brokerId;
        this.catalog = catalog;
        this.loop = loop;
        this.background = background;
        this.clock = clock;
        this.maxBytes = heapBytes / HEAP_DIVISOR;
    }

    int brokerId() {
        return brokerId;
    }

    /** The heap that the rows of one gathering may take. */
    long maxBytes() {
        return maxBytes;
    }

    /**
     * Answers another broker. Any thread.
     *
     * @param done runs once, on the controller loop
     */
    public void answer(FetchRelationsRequest request, Consumer<FetchRelationsResponse> done) {
        loop.run(() -> capture(
                request,
                fragments -> background.run(
                        () -> encode(fragments),
                        loop,
                        (response, error) -> done.accept(
                                response != null ? response : encode(missing(request, brokerId, reason(error)))))));
    }

    private static FetchRelationsResponse encode(List<Fragment> fragments) {
        return FetchRelationsResponse.builder()
                .fragments(fragments.stream()
                        .map(each -> new FetchRelationsResponse.RelationFragment(
                                each.relation(), each.failure(), each.capturedAtMs(), RowCodec.encode(each.rows())))
                        .toList())
                .build();
    }

    /** Captures a fragment for each relation of a request; on the controller loop, like {@code done}. */
    public void capture(FetchRelationsRequest request, Consumer<List<Fragment>> done) {
        if (captures >= MAX_CAPTURES) {
            done.accept(missing(request, brokerId, "it is busy with other queries"));
            return;
        }
        captures++;
        Map<String, Source<?>> sources = catalog.sources();
        RowBudget budget = new RowBudget(Math.min(maxBytes, request.maxBytes()));
        Gather.<WantedRelation, Fragment>each(
                loop,
                request.relations(),
                (wanted, captured) -> {
                    // The removal keeps a request that repeats a name from repeating the work.
                    Source<?> source = sources.remove(wanted.name());
                    if (source == null) {
                        captured.accept(Fragment.missing(wanted.name(), brokerId, "it does not have this relation"));
                    } else if (source.cache() != null
                            && source.cache().relation().columnNames().containsAll(wanted.columns())) {
                        capture(source.cache(), wanted, budget, captured);
                    } else {
                        capture(source, wanted, budget, captured);
                    }
                },
                fragments -> {
                    captures--;
                    done.accept(fragments);
                });
    }

    private <T> void capture(Source<T> source, WantedRelation wanted, RowBudget budget, Consumer<Fragment> done) {
        long nowMs = clock.wallMs();
        BiConsumer<@Nullable Fragment, @Nullable Throwable> finish = (fragment, error) ->
                done.accept(fragment == null ? Fragment.missing(wanted.name(), brokerId, reason(error)) : fragment);
        var unused = CompletableFuture.completedFuture(source.capture())
                .thenCompose(capture -> capture.begin())
                .whenComplete((items, error) -> {
                    if (error == null) {
                        background.run(
                                () -> new Fragment(
                                        wanted.name(),
                                        brokerId,
                                        nowMs,
                                        rows(source.view(), items, wanted, budget),
                                        items instanceof Source.Partial<?> partial ? partial.reason() : null),
                                loop,
                                finish);
                    } else {
                        finish.accept(null, error);
                    }
                });
    }

    private static <T> List<Row> rows(View<T> view, Iterable<T> items, WantedRelation wanted, RowBudget budget) {
        Function<T, Row> projection = view.projection(wanted.columns());
        List<Row> rows = new ArrayList<>();
        for (T item : items) {
            Row row = projection.apply(item);
            if (!budget.charge(row)) {
                throw new ApiException(
                        ErrorCode.MESSAGE_TOO_LARGE,
                        "its rows of " + wanted.name() + " need more of the heap than a query may take");
            }
            rows.add(row);
        }
        return rows;
    }

    /** The fragments of a broker that does not answer a request. */
    static List<Fragment> missing(FetchRelationsRequest request, int broker, String reason) {
        return request.relations().stream()
                .map(wanted -> Fragment.missing(wanted.name(), broker, reason))
                .toList();
    }

    /** Words a failure for the user. */
    static String reason(@Nullable Throwable error) {
        Throwable cause = error instanceof CompletionException ? error.getCause() : error;
        return cause == null || cause.getMessage() == null ? String.valueOf(cause) : cause.getMessage();
    }
}
