package io.moldau.config;

/**
 * A broker's settings of tiered storage. Immutable.
 *
 * @param settings all of the broker's, for the keys that one class alone reads
 */
public record RemoteConfig(Settings settings) {
    public static final String ENABLE = "remote.log.storage.system.enable";
    public static final String URL = "moldau.remote.url";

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

    /** The wait after a first failure, in milliseconds. */
    public long retryMs() {
        return settings.getLong("remote.log.manager.task.retry.backoff.ms");
    }

    /** The longest wait after failures, in milliseconds. */
    public long maxRetryMs() {
        return settings.getLong("remote.log.manager.task.retry.backoff.max.ms");
    }
}
