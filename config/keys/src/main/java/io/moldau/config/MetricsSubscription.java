package io.moldau.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Which clients push which of their metrics, and how often (KIP-714). Immutable. */
public final class MetricsSubscription {

    /** The key of the time between two pushes. */
    public static final String INTERVAL = "interval.ms";

    private static final String METRICS = "metrics";
    private static final String MATCH = "match";

    private final List<String> metrics;
    private final int intervalMs;
    private final List<ClientMatch> match;

    private MetricsSubscription(Settings settings) {
        this.metrics = settings.getList(METRICS);
        this.intervalMs = settings.getInt(INTERVAL);
        this.match = settings.getList(MATCH).stream().map(ClientMatch::parse).toList();
    }

    /**
     * Reads stored settings.
     *
     * @throws IllegalArgumentException if one is invalid: without its match, a subscription would reach every client
     */
    public static MetricsSubscription of(Map<String, String> stored, Settings broker) {
        stored.forEach((name, value) -> problemOf(name, value).ifPresent(problem -> {
            throw new IllegalArgumentException(problem);
        }));
        return new MetricsSubscription(settings(stored, broker));
    }

    /** The valid ones of a subscription's stored settings, over their defaults. */
    public static Settings settings(Map<String, String> stored, Settings broker) {
        return Settings.ofStored(KeyTable.subscription(), ConfigSource.DYNAMIC_CLIENT_METRICS_CONFIG, stored, broker);
    }

    /** Why a subscription cannot have this setting; empty if it can. */
    public static Optional<String> problemOf(String name, String value) {
        ConfigKey key = KeyTable.subscription().find(name);
        if (key == null) {
            return Optional.of(
                    "subscriptions have no key " + name + ", only " + INTERVAL + ", " + MATCH + " and " + METRICS);
        }
        try {
            if (key.parse(value) instanceof List<?> elements && name.equals(MATCH)) {
                elements.forEach(element -> ClientMatch.parse(element.toString()));
            }
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(key.show(value) + ": " + e.getMessage());
        }
    }

    /** Prefixes of the names of metrics, or {@code *}. */
    public List<String> metrics() {
        return metrics;
    }

    /** The milliseconds between two pushes. */
    public int intervalMs() {
        return intervalMs;
    }

    /**
     * Whether a client meets all conditions.
     *
     * @param client gives the value of a selector such as {@code client_id}, or null if the client has none
     */
    public boolean matches(Function<String, @Nullable String> client) {
        return match.stream().allMatch(each -> each.matches(client.apply(each.selector())));
    }
}
