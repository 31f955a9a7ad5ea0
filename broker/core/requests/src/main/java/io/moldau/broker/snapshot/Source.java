package io.moldau.broker.snapshot;

import io.moldau.broker.relations.Row;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.relations.Relation;
import io.moldau.protocol.relations.View;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Provides this broker's rows of a relation.
 *
 * <p>A client needs Describe on the cluster to read any relation. It sees a row only if it may also describe the
 * resources in the columns {@code topic}, {@code group_id} and {@code transactional_id}.
 *
 * @param permissions what a client needs besides: on the cluster, or on the resource in one of those columns
 * @param cache see {@link #caching}
 * @param <T> the immutable object behind one row
 */
public record Source<T>(
        View<T> view,
        Scope scope,
        List<Permission> permissions,
        Capture<T> capture,
        @Nullable Source<Row> cache) {
    /** Which brokers have the rows of a relation. */
    public enum Scope {
        /** Each broker has its own rows, and the relation is their union. */
        EACH_BROKER,
        /** Each broker has all rows. */
        ANY_BROKER,
        /** The controller has all rows. */
        CONTROLLER
    }

    /** Takes the current state from its owner. */
    @FunctionalInterface
    public interface Capture<T> {
        /**
         * Begins on the controller loop.
         *
         * @return completes on any thread; a background thread iterates once, and may block. A failure tells
         *     the user why the rows are missing
         */
        CompletableFuture<? extends Iterable<T>> begin();
    }

    /**
     * What a capture yields if it has only some of its items.
     *
     * @param reason tells the user why others may be missing
     */
    public record Partial<T>(Iterable<T> items, String reason) implements Iterable<T> {
        @Override
        public Iterator<T> iterator() {
            return items.iterator();
        }
    }

    /** A source that needs no further permission. */
    public Source(View<T> view, Scope scope, Capture<T> capture) {
        this(view, scope, List.of(), capture, null);
    }

    /**
     * A source whose items follow from captured state.
     *
     * @param state as {@link Capture#begin}
     * @param items runs on a background thread
     */
    public static <S, T> Source<T> derived(
            View<T> view, Scope scope, Supplier<CompletableFuture<S>> state, Function<S, Stream<T>> items) {
        return new Source<>(
                view,
                scope,
                () -> state.get()
                        .<Iterable<T>>thenApply(
                                captured -> () -> items.apply(captured).iterator()));
    }

    /** This source, for clients with a further permission only. */
    public Source<T> requiring(Permission permission) {
        return new Source<>(
                view,
                scope,
                Stream.concat(permissions.stream(), Stream.of(permission)).toList(),
                capture,
                cache);
    }

    /**
     * This source with a cheaper way to some of its columns, for readers that come often.
     *
     * @param rows captures these columns, as current as ever, and reuses the rows that have not changed
     */
    public Source<T> caching(List<String> columns, Capture<Row> rows) {
        return new Source<>(
                view,
                scope,
                permissions,
                capture,
                new Source<>(View.ofRows(relation().select(columns)), scope, rows));
    }

    /** The relation with all its columns. */
    public Relation relation() {
        return view.relation();
    }
}
