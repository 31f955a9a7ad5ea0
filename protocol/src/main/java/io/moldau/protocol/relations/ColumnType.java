package io.moldau.protocol.relations;

import java.util.Locale;

/** The type of a column, and the class of its values in a {@code Row}. Any value may be null: it is unknown. */
public enum ColumnType {
    /** A {@link Long}. */
    INTEGER,
    /** A {@link Double}. */
    REAL,
    /** A {@link String}. */
    TEXT,
    /** A {@link Boolean}. */
    BOOLEAN,
    /** A {@link Long}: milliseconds since the epoch. */
    TIMESTAMP,
    /** A {@code List<Integer>}, such as broker ids. */
    INTEGER_ARRAY;

    /** The name that users see. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
