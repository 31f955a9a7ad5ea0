package io.moldau.broker.inspect.rules.datalog;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The type of a column, a variable or a constant. */
public enum ValueType {
    /** A {@link Long}. */
    INTEGER,
    /** A finite {@link Double} other than negative zero. */
    REAL,
    /** A {@link String}. */
    TEXT,
    /** A {@link Boolean}. */
    BOOLEAN,
    /** An immutable list of {@link Integer}s, such as broker ids. */
    ARRAY;

    boolean isNumber() {
        return this == INTEGER || this == REAL;
    }

    /** Orders two values of one type, or two numbers. Null comes first. */
    static int compare(@Nullable Object left, @Nullable Object right) {
        if (left == null || right == null) {
            return Boolean.compare(left != null, right != null);
        }
        if (left instanceof Long first && right instanceof Long second) {
            return first.compareTo(second);
        }
        if (left instanceof Number first && right instanceof Number second) {
            return Double.compare(first.doubleValue(), second.doubleValue());
        }
        return left.toString().compareTo(right.toString());
    }

    /** The value of type real for a number, or null if the number is not finite. */
    public static @Nullable Double real(double number) {
        // The addition turns negative zero into zero, which Double.equals tells apart.
        return Double.isFinite(number) ? number + 0.0 : null;
    }

    /** As rule files spell it. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
