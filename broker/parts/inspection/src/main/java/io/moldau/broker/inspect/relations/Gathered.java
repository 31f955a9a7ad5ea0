package io.moldau.broker.inspect.relations;

import io.moldau.broker.relations.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Relations from all brokers. Each broker and each of its loops captures at another moment, so rows may disagree. */
public record Gathered(List<Fragment> fragments) {
    /** The rows of a relation, from the brokers that provided theirs. */
    public List<Row> rows(String relation) {
        List<Row> rows = new ArrayList<>();
        fragments.stream()
                .filter(fragment -> fragment.relation().equals(relation))
                .forEach(fragment -> rows.addAll(fragment.rows()));
        return rows;
    }

    /** The brokers of which a fragment is missing, each with the first reason. */
    public SortedMap<Integer, String> missing() {
        SortedMap<Integer, String> missing = new TreeMap<>();
        for (Fragment fragment : fragments) {
            if (fragment.failure() != null) {
                missing.putIfAbsent(fragment.broker(), fragment.failure());
            }
        }
        return missing;
    }
}
