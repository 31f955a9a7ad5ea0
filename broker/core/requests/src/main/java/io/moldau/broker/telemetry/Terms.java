package io.moldau.broker.telemetry;

import io.moldau.config.MetricsSubscription;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/**
 * What all subscriptions together ask of one client. Immutable.
 *
 * @param id differs when the terms do; each broker computes the same
 * @param metrics prefixes of names, or {@code *} alone; empty if the client is to push nothing
 */
public record Terms(int id, List<String> metrics, int intervalMs) {

    /** How often a client asks again, whatever its subscriptions say. */
    private static final int MAX_INTERVAL_MS = 300_000;

    private static final int MIN_LIFETIME_MS = 60_000;
    private static final String ALL = "*";

    static Terms of(Client client, List<MetricsSubscription> subscriptions) {
        TreeSet<String> prefixes = new TreeSet<>();
        int intervalMs = MAX_INTERVAL_MS;
        for (MetricsSubscription subscription : subscriptions) {
            if (subscription.matches(client::attribute)) {
                prefixes.addAll(subscription.metrics());
                intervalMs = Math.min(intervalMs, subscription.intervalMs());
            }
        }
        List<String> metrics = prefixes.contains(ALL) ? List.of(ALL) : List.copyOf(prefixes);
        return new Terms(Objects.hash(client.id().toString(), metrics, intervalMs), metrics, intervalMs);
    }

    boolean asksFor(String metric) {
        return metrics.stream().anyMatch(prefix -> prefix.equals(ALL) || metric.startsWith(prefix));
    }

    /** How long the values of a push stay without the next. */
    long lifetimeMs() {
        return Math.max(MIN_LIFETIME_MS, 3L * intervalMs);
    }
}
