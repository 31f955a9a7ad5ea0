package io.moldau.config;

/**
 * How the controller evaluates rules and invariants.
 *
 * @param intervalMs from one sample of the cluster to the next; 0 for no evaluation
 * @param maxTimeMs for one loaded rule and one sample
 * @param maxRows of all loaded rules together
 */
public record RulesConfig(int intervalMs, int maxTimeMs, int maxRows) {
    /** Whether rules are evaluated at all. */
    public boolean isEnabled() {
        return intervalMs > 0;
    }

    static RulesConfig of(Settings settings) {
        return new RulesConfig(
                settings.getInt("moldau.rules.interval.ms"),
                settings.getInt("moldau.rules.max.time.ms"),
                settings.getInt("moldau.rules.max.rows"));
    }
}
