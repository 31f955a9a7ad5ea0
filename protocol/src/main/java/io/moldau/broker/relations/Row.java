package io.moldau.broker.relations;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The values of one row, in the order of its columns; see {@code ColumnType}. Immutable, and equal by value. */
public final class Row {
    private final @Nullable Object[] values;

    private Row(@Nullable Object[] values) {
        this.values = values;
    }

    /** A row that takes over the array: the caller must not change it. */
    public static Row of(@Nullable Object... values) {
        return new Row(values);
    }

    /** The number of columns. */
    public int size() {
        return values.length;
    }

    /** The value of a column, or null if it is unknown. */
    public @Nullable Object get(int column) {
        return values[column];
    }

    /** All values; a view. */
    public List<@Nullable Object> values() {
        return Collections.unmodifiableList(Arrays.asList(values));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Row row && Arrays.equals(values, row.values);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(values);
    }

    @Override
    public String toString() {
        return Arrays.toString(values);
    }
}
