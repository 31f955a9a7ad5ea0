package io.moldau.broker.inspect.rules.datalog;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Derives a row from each way to satisfy its atoms and constraints. Without any, it is a fact.
 *
 * @param head a term for each column of {@code relation}; in the column of an aggregate, its argument
 * @param variables how many distinct variables the rule has
 */
record Rule(
        String relation,
        List<Term> head,
        @Nullable Aggregate aggregate,
        List<Atom> atoms,
        List<Constraint> constraints,
        int variables,
        Position at) {
    /** Combines the derivations that agree in all other columns of the head. */
    record Aggregate(Aggregator aggregator, int column) {}

    enum Aggregator {
        COUNT,
        SUM,
        MIN,
        MAX;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
