package io.moldau.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The keys of Cruise Control's reporter, with its defaults.
 *
 * @param producer the properties of the producer, which serve the admin client too
 * @param creation null if the topic is left as it is
 */
public record CruiseControlConfig(
        String topic,
        long intervalMs,
        Map<String, String> producer,
        @Nullable Creation creation) {

    static final String PREFIX = "cruise.control.metrics.";

    private static final String CLIENT = PREFIX + "reporter.";
    private static final String INTERVAL = "metrics.reporting.interval.ms";

    /**
     * The topic as the reporter creates it.
     *
     * @param minInSyncReplicas below 1 for the cluster's default
     * @param timeoutMs of each attempt
     */
    public record Creation(
            int partitions,
            short replicationFactor,
            int minInSyncReplicas,
            long retentionMs,
            long timeoutMs,
            int attempts) {}

    /**
     * Reads the keys.
     *
     * @param properties of the broker's file, never dynamic settings: these keys choose servers, files and logins
     * @param bootstrap the address to write to if the properties name none
     * @throws ConfigException that names a key with an invalid value
     */
    public static CruiseControlConfig of(Map<String, String> properties, HostPort bootstrap) {
        Map<String, String> producer = new HashMap<>(Map.of(
                "bootstrap.servers", bootstrap.toString(),
                "client.id", "CruiseControlMetricsReporter",
                "linger.ms", "1000",
                "batch.size", "800000",
                "retries", "5",
                "compression.type", "gzip"));
        properties.forEach((name, value) -> {
            if (name.startsWith(CLIENT)) {
                producer.put(name.substring(CLIENT.length()), value);
            }
        });
        List.of(INTERVAL, "kubernetes.mode", "create.retries").forEach(producer::remove);
        return new CruiseControlConfig(
                properties
                        .getOrDefault(PREFIX + "topic", "__CruiseControlMetrics")
                        .strip(),
                number(properties, CLIENT + INTERVAL, 60_000, 1, Long.MAX_VALUE),
                Map.copyOf(producer),
                creation(properties));
    }

    /** As the reporter does, this creates no topic unless both its partitions and its replicas are set. */
    private static @Nullable Creation creation(Map<String, String> properties) {
        String topic = PREFIX + "topic.";
        String wanted = properties.getOrDefault(topic + "auto.create", "false").strip();
        if (!wanted.equalsIgnoreCase("true") && !wanted.equalsIgnoreCase("false")) {
            throw new ConfigException(topic + "auto.create=" + wanted + ": must be true or false");
        }
        Creation creation = new Creation(
                (int) number(properties, topic + "num.partitions", -1, -1, Integer.MAX_VALUE),
                (short) number(properties, topic + "replication.factor", -1, -1, Short.MAX_VALUE),
                (int) number(properties, topic + "min.insync.replicas", -1, -1, Short.MAX_VALUE),
                number(properties, topic + "retention.ms", 18_000_000, -1, Long.MAX_VALUE),
                number(properties, topic + "auto.create.timeout.ms", 10_000, 0, Long.MAX_VALUE),
                (int) number(properties, topic + "auto.create.retries", 5, 0, Integer.MAX_VALUE));
        boolean isPossible =
                creation.partitions() > 0 && creation.replicationFactor() >= Math.max(1, creation.minInSyncReplicas());
        return Boolean.parseBoolean(wanted) && isPossible ? creation : null;
    }

    private static long number(Map<String, String> properties, String key, long otherwise, long low, long high) {
        String text = properties.get(key);
        String problem = key + "=" + text + ": must be a number from " + low + " to " + high;
        try {
            long value = text == null ? otherwise : Long.parseLong(text.strip());
            if (value < low || value > high) {
                throw new ConfigException(problem);
            }
            return value;
        } catch (NumberFormatException e) {
            throw new ConfigException(problem, e);
        }
    }

    /** Without the producer's properties, which hold secrets. */
    @Override
    public String toString() {
        return topic + " every " + intervalMs + " ms";
    }
}
