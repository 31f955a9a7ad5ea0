package io.moldau.protocol.relations;

import java.util.List;

/**
 * The name and the columns of a relation. Immutable.
 *
 * @param name lower case, with underscores between words
 * @param meaning what one row stands for
 */
public record Relation(String name, String meaning, List<Column> columns) {
    public Relation {
        columns = List.copyOf(columns);
    }

    /** The names of the columns, in order. */
    public List<String> columnNames() {
        return columns.stream().map(Column::name).toList();
    }

    /** The position of a column, or −1 if there is none of that name. */
    public int indexOf(String column) {
        return columnNames().indexOf(column);
    }

    /**
     * The projection on some columns, in the given order. Brokers compute and send only these.
     *
     * @throws IllegalArgumentException if a column does not exist
     */
    public Relation select(List<String> names) {
        return new Relation(name, meaning, names.stream().map(this::column).toList());
    }

    /**
     * The column of that name.
     *
     * @throws IllegalArgumentException if there is none
     */
    public Column column(String column) {
        int index = indexOf(column);
        if (index < 0) {
            throw new IllegalArgumentException(name + " has no column " + column);
        }
        return columns.get(index);
    }
}
