package io.moldau.protocol.relations;

/**
 * One column of a relation.
 *
 * @param name lower case, with underscores between words
 * @param meaning for operators, with the unit
 */
public record Column(String name, ColumnType type, String meaning) {}
