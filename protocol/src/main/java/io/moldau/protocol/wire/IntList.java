package io.moldau.protocol.wire;

import java.util.AbstractList;
import java.util.RandomAccess;

/**
 * An immutable list of unboxed ints, for int32 arrays in decoded messages. Equal to any other {@code List<Integer>}
 * with the same values.
 */
public final class IntList extends AbstractList<Integer> implements RandomAccess {

    private final int[] values;

    IntList(int[] values) {
        this.values = values;
    }

    /** Copies the values. */
    public static IntList of(int... values) {
        return new IntList(values.clone());
    }

    /** The value at {@code index}, unboxed. */
    public int getInt(int index) {
        return values[index];
    }

    @Override
    public Integer get(int index) {
        return values[index];
    }

    @Override
    public int size() {
        return values.length;
    }
}
