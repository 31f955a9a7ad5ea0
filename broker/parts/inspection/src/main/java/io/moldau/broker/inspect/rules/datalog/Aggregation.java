package io.moldau.broker.inspect.rules.datalog;

import java.math.BigDecimal;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** The groups of a rule with an aggregate. A group without derivations has no row, nor has one whose sum overflows. */
final class Aggregation {
    private static final class Group {
        private long derivations;

        /** Exact, so that the result does not depend on the order in which reals came and went. */
        private BigDecimal sum = BigDecimal.ZERO;

        /** For min and max: the weight of each value, since any may become the extreme. */
        private final NavigableMap<Object, Long> values = new TreeMap<>(ValueType::compare);

        /** As of the last flush. */
        private @Nullable Object result;
    }

    private final Rule.Aggregate aggregate;
    private final Map<Tuple, Group> groups = new HashMap<>();
    private final Map<Tuple, Group> changed = new LinkedHashMap<>();
    private long valueCount;
    private long heapBytes;
    private boolean isReal;

    Aggregation(Rule.Aggregate aggregate) {
        this.aggregate = aggregate;
    }

    /**
     * Adds derivations, or removes them if {@code weight} is negative. The row has the aggregate's argument in its
     * column.
     */
    void add(Tuple row, long weight) {
        Tuple key = row.with(aggregate.column(), null);
        Object value = Objects.requireNonNull(row.get(aggregate.column()));
        Group group = groups.computeIfAbsent(key, first -> {
            heapBytes += key.heapBytes();
            return new Group();
        });
        changed.put(key, group);
        group.derivations = Math.addExact(group.derivations, weight);
        switch (aggregate.aggregator()) {
            case COUNT, SUM -> {
                isReal = value instanceof Double;
                BigDecimal exact = isReal ? BigDecimal.valueOf((Double) value) : BigDecimal.valueOf((Long) value);
                group.sum = group.sum.add(exact.multiply(BigDecimal.valueOf(weight)));
            }
            case MIN, MAX -> {
                int before = group.values.size();
                group.values.merge(value, weight, Long::sum);
                group.values.remove(value, 0L);
                int added = group.values.size() - before;
                valueCount += added;
                heapBytes += added * row.heapBytes();
            }
        }
    }

    /** Withdraws the old row of each changed group with weight -1, and passes on its new row with weight 1. */
    void flush(ObjLongConsumer<Tuple> target) {
        changed.forEach((key, group) -> {
            if (group.result != null) {
                target.accept(key.with(aggregate.column(), group.result), -1);
            }
            if (group.derivations == 0) {
                groups.remove(key);
                heapBytes -= key.heapBytes();
                return;
            }
            group.result = resultOf(group);
            if (group.result != null) {
                target.accept(key.with(aggregate.column(), group.result), 1);
            }
        });
        changed.clear();
    }

    private @Nullable Object resultOf(Group group) {
        return switch (aggregate.aggregator()) {
            case COUNT, SUM -> valueOf(group.sum);
            case MIN -> group.values.firstKey();
            case MAX -> group.values.lastKey();
        };
    }

    private @Nullable Object valueOf(BigDecimal sum) {
        if (isReal) {
            return ValueType.real(sum.doubleValue());
        }
        return sum.toBigInteger().bitLength() < Long.SIZE ? sum.longValue() : null;
    }

    /** The estimated heap of the groups and values. */
    long heapBytes() {
        return heapBytes;
    }

    /** The groups and values in memory. */
    long size() {
        return groups.size() + valueCount;
    }
}
