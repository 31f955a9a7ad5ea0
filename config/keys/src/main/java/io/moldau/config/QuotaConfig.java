package io.moldau.config;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * How far clients may exceed their quotas for a moment, and the limits on connections that Kafka counts as quotas.
 *
 * @param windowSeconds the longest delay for too much request time or too many connections of one address
 * @param burstSeconds a client that was idle may use the quota of this many seconds at once
 * @param mutationBurstSeconds the burst, in seconds of quota, for controller mutations
 * @param maxConnectionRate new connections per second on all listeners that clients use (KIP-612)
 * @param listenerConnectionRates new connections per second, for the listeners that have a limit of their own
 * @param listenerConnections maximum open connections, for the listeners that have a limit of their own (KIP-402)
 */
public record QuotaConfig(
        int windowSeconds,
        long burstSeconds,
        long mutationBurstSeconds,
        int maxConnectionRate,
        Map<String, Integer> listenerConnectionRates,
        Map<String, Integer> listenerConnections) {

    /** No limit on connections. */
    public static final int UNLIMITED = Integer.MAX_VALUE;

    static QuotaConfig of(Settings settings, List<Endpoint> listeners) {
        int windowSeconds = settings.getInt("quota.window.size.seconds");
        // Kafka divides a burst by the time of all windows but the current one.
        long wholeWindows = Math.max(1, settings.getInt("quota.window.num") - 1);
        return new QuotaConfig(
                windowSeconds,
                wholeWindows * windowSeconds,
                (long) settings.getInt("controller.quota.window.num")
                        * settings.getInt("controller.quota.window.size.seconds"),
                settings.getInt("max.connection.creation.rate"),
                byListener(settings, listeners, "max.connection.creation.rate"),
                byListener(settings, listeners, "max.connections"));
    }

    /** A listener's limit holds in addition to the broker's, so the key without a prefix is not its default. */
    private static Map<String, Integer> byListener(Settings settings, List<Endpoint> listeners, String key) {
        return listeners.stream()
                .map(Endpoint::listener)
                .distinct()
                .filter(listener -> settings.isSetFor(listener, key))
                .collect(Collectors.toUnmodifiableMap(
                        listener -> listener,
                        listener -> settings.ofListener(listener).getInt(key)));
    }
}
