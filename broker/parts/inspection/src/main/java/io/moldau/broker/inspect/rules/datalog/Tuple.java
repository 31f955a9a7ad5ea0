package io.moldau.broker.inspect.rules.datalog;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable row, with values as {@link ValueType} describes them. Only the rows of input relations may hold null.
 * The rows of one relation are ordered, which also keeps hash tables fast when clients choose names that collide.
 */
public final class Tuple implements Comparable<Tuple> {
    /** With the usual 31, numbered topics and their partitions collide all the time. */
    private static final int HASH_FACTOR = 0x9E3779B1;

    /** The objects of a row, with its entry in a hash table. */
    private static final int ROW_BYTES = 128;

    /** A reference, and a boxed number or the headers of a text. */
    private static final int VALUE_BYTES = 40;

    private final @Nullable Object[] values;

    private Tuple(@Nullable Object[] values) {
        this.values = values;
    }

    /** Takes over the array: the caller must not change it afterwards. */
    public static Tuple of(@Nullable Object... values) {
        return new Tuple(values);
    }

    /** The value of a column, counted from 0. */
    public @Nullable Object get(int column) {
        return values[column];
    }

    /** An unmodifiable view of the values. */
    public List<@Nullable Object> values() {
        return Collections.unmodifiableList(Arrays.asList(values));
    }

    /** The row with only these columns, in this order. */
    public Tuple project(int[] columns) {
        @Nullable Object[] projected = new Object[columns.length];
        for (int i = 0; i < columns.length; i++) {
            projected[i] = values[columns[i]];
        }
        return new Tuple(projected);
    }

    /** Estimates the heap of a held row, as if it shared no text. It does share its arrays: rules build none. */
    long heapBytes() {
        long bytes = ROW_BYTES;
        for (Object value : values) {
            bytes += VALUE_BYTES + (value instanceof String text ? (long) Character.BYTES * text.length() : 0);
        }
        return bytes;
    }

    Tuple with(int column, @Nullable Object value) {
        @Nullable Object[] changed = values.clone();
        changed[column] = value;
        return new Tuple(changed);
    }

    @Override
    public int compareTo(Tuple other) {
        return Arrays.compare(values, other.values, ValueType::compare);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Tuple tuple && Arrays.equals(values, tuple.values);
    }

    @Override
    public int hashCode() {
        int hash = 0;
        for (Object value : values) {
            hash = (hash + Objects.hashCode(value)) * HASH_FACTOR;
        }
        return hash;
    }

    @Override
    public String toString() {
        return Arrays.toString(values);
    }
}
