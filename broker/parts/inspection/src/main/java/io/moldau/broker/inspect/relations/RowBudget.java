package io.moldau.broker.inspect.relations;

import io.moldau.broker.relations.Row;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the heap that rows take together, by an estimate of their size. Any thread. */
public final class RowBudget {
    private static final int ROW_BYTES = 40;
    /** A reference and a boxed number; small numbers and truth values take less. */
    private static final int VALUE_BYTES = 16;

    private final AtomicLong leftBytes;

    public RowBudget(long bytes) {
        this.leftBytes = new AtomicLong(bytes);
    }

    /** Counts a row, and returns whether all rows so far fit. */
    public boolean charge(Row row) {
        long bytes = ROW_BYTES + (long) VALUE_BYTES * row.size();
        for (int column = 0; column < row.size(); column++) {
            Object value = row.get(column);
            if (value instanceof String text) {
                bytes += text.length();
            } else if (value instanceof List<?> list) {
                bytes += (long) Integer.BYTES * list.size();
            }
        }
        return leftBytes.addAndGet(-bytes) >= 0;
    }
}
