package io.moldau.broker.inspect.rules;

import io.moldau.broker.inspect.rules.datalog.Declaration;
import io.moldau.broker.inspect.rules.datalog.Signature;
import io.moldau.broker.inspect.rules.datalog.Tuple;
import io.moldau.broker.inspect.rules.datalog.ValueType;
import io.moldau.broker.relations.Row;
import io.moldau.protocol.relations.Column;
import io.moldau.protocol.relations.ColumnType;
import io.moldau.protocol.relations.Relation;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Translates between the relations of the catalog and those of the Datalog engine, which knows nothing of the broker.
 */
final class Conversions {
    private Conversions() {}

    static Signature signature(Relation relation) {
        return new Signature(
                relation.name(),
                relation.columnNames(),
                relation.columns().stream()
                        .map(column -> valueType(column.type()))
                        .toList());
    }

    private static ValueType valueType(ColumnType type) {
        return switch (type) {
            case INTEGER, TIMESTAMP -> ValueType.INTEGER;
            case REAL -> ValueType.REAL;
            case TEXT -> ValueType.TEXT;
            case BOOLEAN -> ValueType.BOOLEAN;
            case INTEGER_ARRAY -> ValueType.ARRAY;
        };
    }

    static Relation relation(Declaration declaration) {
        Signature signature = declaration.signature();
        List<Column> columns = IntStream.range(0, signature.columns().size())
                .mapToObj(i -> new Column(
                        signature.columns().get(i), columnType(signature.types().get(i)), ""))
                .toList();
        String meaning = "%s (%s in %s)"
                .formatted(
                        declaration.meaning(),
                        declaration.purpose(),
                        declaration.at().file());
        return new Relation(declaration.name(), meaning.strip(), columns);
    }

    private static ColumnType columnType(ValueType type) {
        return switch (type) {
            case INTEGER -> ColumnType.INTEGER;
            case REAL -> ColumnType.REAL;
            case TEXT -> ColumnType.TEXT;
            case BOOLEAN -> ColumnType.BOOLEAN;
            case ARRAY -> ColumnType.INTEGER_ARRAY;
        };
    }

    static Tuple tuple(Row row) {
        @Nullable Object[] values = new Object[row.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = row.get(i) instanceof Double number ? ValueType.real(number) : row.get(i);
        }
        return Tuple.of(values);
    }

    static Row row(Tuple tuple) {
        return Row.of(tuple.values().toArray());
    }
}
