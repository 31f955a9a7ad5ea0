package io.moldau.broker.inspect.rules.datalog;

import java.util.List;
import java.util.Set;

/** The name of a relation, with the names and the types of its columns in the same order. */
public record Signature(String name, List<String> columns, List<ValueType> types) {
    ValueType typeOf(String column) {
        return types.get(columns.indexOf(column));
    }

    /** This relation with only some of its columns. */
    Signature project(Set<String> wanted) {
        List<String> kept = columns.stream().filter(wanted::contains).toList();
        return new Signature(name, kept, kept.stream().map(this::typeOf).toList());
    }
}
