package io.moldau.broker.inspect.rules.datalog;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Terms that stand for some columns of a table. Null in one of these columns matches nothing, as in SQL. */
final class RowPattern {
    private final RelationRows table;
    private final int[] columns;
    private final Term[] terms;

    /** @param terms by the number of their column */
    RowPattern(RelationRows table, SortedMap<Integer, Term> terms) {
        this.table = table;
        this.columns = terms.keySet().stream().mapToInt(Integer::intValue).toArray();
        this.terms = terms.values().toArray(Term[]::new);
    }

    RelationRows table() {
        return table;
    }

    /** The part of this pattern whose terms pass a test. */
    RowPattern filter(Predicate<Term> test) {
        SortedMap<Integer, Term> kept = new TreeMap<>();
        for (int i = 0; i < terms.length; i++) {
            if (test.test(terms[i])) {
                kept.put(columns[i], terms[i]);
            }
        }
        return new RowPattern(table, kept);
    }

    Stream<Integer> slots() {
        return Arrays.stream(terms).flatMap(Term::variables).map(Term.Variable::slot);
    }

    /** The values of the terms, or null if one has none. */
    @Nullable
    Tuple evaluate(@Nullable Object[] bindings) {
        @Nullable Object[] values = new Object[terms.length];
        for (int i = 0; i < terms.length; i++) {
            values[i] = terms[i].evaluate(bindings);
            if (values[i] == null) {
                return null;
            }
        }
        return Tuple.of(values);
    }

    /** The entries that match, when all variables are bound. */
    Collection<RelationRows.Entry> find(@Nullable Object[] bindings) {
        Tuple key = evaluate(bindings);
        return key == null ? List.of() : table.find(columns, key);
    }

    /** See {@link RelationRows#bytesToFind}. */
    long bytesToFind() {
        return table.bytesToFind(columns);
    }

    /** Binds all variables to the values in a row, and returns whether the row matches. */
    boolean bind(Tuple row, @Nullable Object[] bindings) {
        for (int i = 0; i < terms.length; i++) {
            if (terms[i] instanceof Term.Variable variable) {
                bindings[variable.slot()] = row.get(columns[i]);
            }
        }
        // This tests the constants, and the variables that occur twice.
        for (int i = 0; i < terms.length; i++) {
            Object value = row.get(columns[i]);
            if (value == null || !value.equals(terms[i].evaluate(bindings))) {
                return false;
            }
        }
        return true;
    }

    /** The values of a row in the columns of this pattern. */
    Tuple keyOf(Tuple row) {
        return row.project(columns);
    }
}
