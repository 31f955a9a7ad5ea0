package io.moldau.broker.inspect.rules.datalog;

/** A place in a rule file. Lines and columns count from 1. */
public record Position(String file, int line, int column) {
    @Override
    public String toString() {
        return file + ":" + line + ":" + column;
    }
}
