package io.moldau.broker.plugin;

/** What the broker counts for each plug-in. */
public enum PluginMetric {
    /** Calls that have begun. */
    CALLS,
    /** Calls that have returned or thrown. */
    ENDED,
    /** Calls that have thrown, or have found no thread. */
    ERRORS,
    /** Calls whose caller has given up. */
    TIMEOUTS,
    /** The time in calls that have ended, in microseconds. */
    MICROS,
    /** Calls that have ended after {@link Plugin#SLOW_MS} or more. */
    SLOW,
    /** The time in those. */
    SLOW_MICROS
}
