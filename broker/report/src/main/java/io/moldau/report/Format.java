package io.moldau.report;

/** The output format of a command. */
public enum Format {
    /** Columns for people. */
    TEXT,
    /**
     * One JSON document, or one per line for an endless output, for programs. New versions add fields but never remove
     * any.
     */
    JSON;

    @Override
    public String toString() {
        return name().toLowerCase(java.util.Locale.ROOT);
    }
}
