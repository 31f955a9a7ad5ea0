package io.moldau.config;

/**
 * The limits of SQL queries.
 *
 * @param timeoutMs for the evaluation; gathering the rows may take half of it in addition
 * @param maxRows of a result
 * @param heapBytes of the process that evaluates
 */
public record QueryConfig(boolean enabled, int timeoutMs, int maxRows, long heapBytes) {
    /** Reads the limits from a broker's settings. */
    public static QueryConfig of(Settings settings) {
        return new QueryConfig(
                settings.getBoolean("moldau.query.enable"),
                settings.getInt("moldau.query.timeout.ms"),
                settings.getInt("moldau.query.max.rows"),
                settings.getLong("moldau.query.heap.bytes"));
    }
}
