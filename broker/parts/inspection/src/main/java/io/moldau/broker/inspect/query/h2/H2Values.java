package io.moldau.broker.inspect.query.h2;

import io.moldau.broker.relations.Row;
import io.moldau.protocol.relations.ColumnType;
import io.moldau.protocol.relations.Relation;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.h2.engine.SessionLocal;
import org.h2.util.JSR310Utils;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueBigint;
import org.h2.value.ValueBoolean;
import org.h2.value.ValueDouble;
import org.h2.value.ValueInteger;
import org.h2.value.ValueNull;
import org.h2.value.ValueVarchar;
import org.jspecify.annotations.Nullable;

/** Converts between the values of rows and those of H2. Stateless. */
final class H2Values {
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private H2Values() {}

    static TypeInfo typeOf(ColumnType type) {
        return switch (type) {
            case INTEGER -> TypeInfo.TYPE_BIGINT;
            case REAL -> TypeInfo.TYPE_DOUBLE;
            case TEXT -> TypeInfo.TYPE_VARCHAR;
            case BOOLEAN -> TypeInfo.TYPE_BOOLEAN;
            case TIMESTAMP -> TypeInfo.TYPE_TIMESTAMP_TZ;
            case INTEGER_ARRAY -> TypeInfo.getTypeInfo(Value.ARRAY, -1, 0, TypeInfo.TYPE_INTEGER);
        };
    }

    static Value[] toH2(Row row, Relation relation, SessionLocal session) {
        Value[] values = new Value[row.size()];
        Arrays.setAll(
                values,
                column -> toH2(row.get(column), relation.columns().get(column).type(), session));
        return values;
    }

    private static Value toH2(@Nullable Object value, ColumnType type, SessionLocal session) {
        if (value == null) {
            return ValueNull.INSTANCE;
        }
        return switch (type) {
            case INTEGER -> ValueBigint.get((Long) value);
            case REAL -> ValueDouble.get((Double) value);
            case TEXT -> ValueVarchar.get((String) value);
            case BOOLEAN -> ValueBoolean.get((Boolean) value);
            case TIMESTAMP -> JSR310Utils.instantToValue(Instant.ofEpochMilli((Long) value));
            case INTEGER_ARRAY -> {
                List<?> list = (List<?>) value;
                Value[] elements = new Value[list.size()];
                Arrays.setAll(elements, index -> ValueInteger.get((Integer) list.get(index)));
                yield ValueArray.get(TypeInfo.TYPE_INTEGER, elements, session);
            }
        };
    }

    /** What no column type can hold exactly becomes text, except that fractions are rounded to doubles. */
    static @Nullable Object fromH2(Value value, SessionLocal session) {
        return switch (value.getValueType()) {
            case Value.NULL -> null;
            case Value.BOOLEAN -> value.getBoolean();
            case Value.TINYINT, Value.SMALLINT, Value.INTEGER, Value.BIGINT -> value.getLong();
            case Value.NUMERIC, Value.DECFLOAT, Value.REAL, Value.DOUBLE -> number(value);
            case Value.TIMESTAMP, Value.TIMESTAMP_TZ -> TIME.format(JSR310Utils.valueToInstant(value, session));
            case Value.ARRAY -> array((ValueArray) value);
            case Value.BINARY, Value.VARBINARY, Value.BLOB -> HexFormat.of().formatHex(value.getBytes());
            default -> value.getString();
        };
    }

    private static Object number(Value value) {
        if (!Double.isFinite(value.getDouble())) {
            return value.getString();
        }
        BigDecimal exact = value.getBigDecimal().stripTrailingZeros();
        if (exact.scale() > 0) {
            return exact.doubleValue();
        }
        return exact.toBigInteger().bitLength() < Long.SIZE ? exact.longValue() : value.getString();
    }

    private static Object array(ValueArray array) {
        List<Integer> elements = new ArrayList<>();
        for (Value element : array.getList()) {
            boolean isWhole = element instanceof ValueInteger || element instanceof ValueBigint;
            if (!isWhole || element.getLong() != (int) element.getLong()) {
                return array.getString();
            }
            elements.add(element.getInt());
        }
        return elements;
    }
}
