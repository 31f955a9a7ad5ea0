package io.moldau.config;

import java.util.List;

/**
 * A broker's settings of tiered storage. Immutable.
 *
 * @param settings all of the broker's, for the keys that one class alone reads
 */
public record RemoteConfig(Settings settings) {
    public static final String ENABLE = "remote.log.storage.system.enable";
    public static final String URL = "moldau.remote.url";

    /** The topic in which Kafka lists the segments that it has tiered. */
    public static final String KAFKA_METADATA_TOPIC = "__remote_log_metadata";

    /** The plug-in through which Kafka reaches its remote storage. */
    public static final String KAFKA_PLUGIN = "remote.log.storage.manager.class.name";

    /** Why Moldau does not replace a Kafka broker that has tiered topics. */
    public static final String KAFKA_TIERED =
            "Moldau cannot read what Kafka has tiered, and those records would seem to be lost";

    /** What to do about {@link #KAFKA_TIERED}. */
    public static final String KAFKA_TIERED_REMEDY =
            "while Kafka runs, copy each tiered topic to one without tiered storage and delete it; then remove the keys remote.log.* from every broker, and delete the topic "
                    + KAFKA_METADATA_TOPIC;

    public static RemoteConfig of(Settings settings) {
        return new RemoteConfig(settings);
    }

    public boolean enabled() {
        return settings.getBoolean(ENABLE);
    }

    /** The address of the bucket; empty if it is not set. */
    public String url() {
        return settings.getString(URL);
    }

    /** How often a replica looks for work, in milliseconds. */
    public long intervalMs() {
        return settings.getLong("remote.log.manager.task.interval.ms");
    }

    /** How long after a sweep another one looks for the writes that have landed late, in milliseconds. */
    public long recheckMs() {
        return settings.getLong("moldau.remote.orphans.recheck.ms");
    }

    /** The wait after a first failure, in milliseconds. */
    public long retryMs() {
        return settings.getLong("remote.log.manager.task.retry.backoff.ms");
    }

    /** The longest wait after failures, in milliseconds. */
    public long maxRetryMs() {
        return settings.getLong("remote.log.manager.task.retry.backoff.max.ms");
    }

    /** Whether these are the settings of Kafka's own tiered storage. */
    public boolean isKafkas() {
        return enabled() && settings.findString(KAFKA_PLUGIN) != null;
    }

    /** One line for each default of a local limit that lies above the default for both tiers. */
    public List<String> contradictions() {
        return TopicTiering.localAboveTotal(settings, "log.");
    }

    /** An address without what does not tell two buckets apart. */
    public static String plainUrl(String url) {
        return url.strip().replaceFirst("/+$", "");
    }
}
