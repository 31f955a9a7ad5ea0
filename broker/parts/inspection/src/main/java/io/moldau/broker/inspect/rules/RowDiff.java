package io.moldau.broker.inspect.rules;

import io.moldau.broker.inspect.rules.datalog.Tuple;
import io.moldau.broker.relations.Row;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The difference between two lists of rows, whatever their order. */
record RowDiff(List<Row> removed, List<Row> added) {
    /**
     * Owners mostly list their rows in the same order, so only rows that differ from the one in their place are hashed.
     */
    static RowDiff between(List<Row> before, List<Row> after) {
        RowDiff diff = new RowDiff(new ArrayList<>(), new ArrayList<>());
        Map<Tuple, Integer> copies = new LinkedHashMap<>();
        for (int i = 0; i < Math.max(before.size(), after.size()); i++) {
            if (i < before.size() && i < after.size() && Objects.equals(before.get(i), after.get(i))) {
                continue;
            }
            if (i < before.size()) {
                copies.merge(Conversions.tuple(before.get(i)), -1, Integer::sum);
            }
            if (i < after.size()) {
                copies.merge(Conversions.tuple(after.get(i)), 1, Integer::sum);
            }
        }
        copies.forEach((tuple, change) -> {
            for (int i = 0; i < Math.abs(change); i++) {
                (change < 0 ? diff.removed : diff.added).add(Conversions.row(tuple));
            }
        });
        return diff;
    }
}
