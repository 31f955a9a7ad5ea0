package io.moldau.protocol.relations;

import io.moldau.broker.relations.Row;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Defines a relation over objects that their owner already has: each column is a function of one object. Immutable;
 * each method that adds a column returns a new view.
 *
 * @param <T> the immutable object behind one row
 */
public final class View<T> {
    /** Computes the value of a column, or null if it is unknown. Runs off the loops. */
    @FunctionalInterface
    public interface Getter<T, V> {
        @Nullable
        V get(T item);
    }

    private final Relation relation;
    private final List<Getter<T, ?>> getters;
    private final boolean isOfRows;

    private View(Relation relation, List<Getter<T, ?>> getters, boolean isOfRows) {
        this.isOfRows = isOfRows;
        this.relation = relation;
        this.getters = getters;
    }

    /** A view without columns. */
    public static <T> View<T> named(String name, String meaning) {
        return new View<>(new Relation(name, meaning, List.of()), List.of(), false);
    }

    /** The view of rows that already have the columns of a relation. */
    public static View<Row> ofRows(Relation relation) {
        return new View<>(
                relation,
                IntStream.range(0, relation.columns().size())
                        .<Getter<Row, ?>>mapToObj(column -> row -> row.get(column))
                        .toList(),
                true);
    }

    /** Adds a column of whole numbers. */
    public View<T> integer(String name, String meaning, Getter<T, Number> getter) {
        return with(new Column(name, ColumnType.INTEGER, meaning), item -> {
            Number value = getter.get(item);
            return value == null || value instanceof Long ? value : Long.valueOf(value.longValue());
        });
    }

    /** Adds a column of fractions. */
    public View<T> real(String name, String meaning, Getter<T, Double> getter) {
        return with(new Column(name, ColumnType.REAL, meaning), getter);
    }

    /** Adds a column with the text of any object. */
    public View<T> text(String name, String meaning, Getter<T, Object> getter) {
        return with(new Column(name, ColumnType.TEXT, meaning), item -> {
            Object value = getter.get(item);
            return value == null ? null : value.toString();
        });
    }

    /** Adds a column of truth values. */
    public View<T> bool(String name, String meaning, Getter<T, Boolean> getter) {
        return with(new Column(name, ColumnType.BOOLEAN, meaning), getter);
    }

    /** Adds a column of times, in milliseconds since the epoch; negative ones and {@link Long#MAX_VALUE} are null. */
    public View<T> timestamp(String name, String meaning, Getter<T, Long> getter) {
        return with(new Column(name, ColumnType.TIMESTAMP, meaning), item -> {
            Long ms = getter.get(item);
            return ms == null || ms < 0 || ms == Long.MAX_VALUE ? null : ms;
        });
    }

    /** Adds a column of lists. */
    public View<T> integers(String name, String meaning, Getter<T, List<Integer>> getter) {
        return with(new Column(name, ColumnType.INTEGER_ARRAY, meaning), getter);
    }

    /** Adds the columns {@code topic} and {@code partition}. */
    public View<T> partition(Function<T, TopicPartition> getter) {
        return text("topic", "The name of the topic", item -> getter.apply(item).topic())
                .integer(
                        "partition",
                        "The number of the partition",
                        item -> getter.apply(item).partition());
    }

    private View<T> with(Column column, Getter<T, ?> getter) {
        List<Column> columns = new ArrayList<>(relation.columns());
        columns.add(column);
        List<Getter<T, ?>> all = new ArrayList<>(getters);
        all.add(getter);
        return new View<>(new Relation(relation.name(), relation.meaning(), columns), all, false);
    }

    /** The relation that this view defines. */
    public Relation relation() {
        return relation;
    }

    /**
     * Makes rows with some columns. A column that this view lacks is null, because a newer broker may ask for it during
     * a rolling upgrade.
     */
    public Function<T, Row> projection(List<String> columns) {
        int[] indexes = columns.stream().mapToInt(relation::indexOf).toArray();
        if (isOfRows && columns.equals(relation.columnNames())) {
            return Row.class::cast;
        }
        return item -> {
            @Nullable Object[] values = new Object[indexes.length];
            for (int i = 0; i < values.length; i++) {
                values[i] = indexes[i] < 0 ? null : getters.get(indexes[i]).get(item);
            }
            return Row.of(values);
        };
    }
}
