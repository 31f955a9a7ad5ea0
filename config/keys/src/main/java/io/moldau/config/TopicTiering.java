package io.moldau.config;

/**
 * What a topic's settings say about tiered storage.
 *
 * @param enabled whether older records live in the bucket
 * @param copyDisabled whether uploads pause
 * @param deleteOnDisable whether the end of tiering deletes the records that only the bucket has; otherwise they return
 *     to the disks
 * @param localMaxAgeMs how long uploaded records stay on the disks as well; -1 for no limit
 * @param localMaxBytes the size above which a replica deletes uploaded records from its disk; -1 for no limit
 */
public record TopicTiering(
        boolean enabled, boolean copyDisabled, boolean deleteOnDisable, long localMaxAgeMs, long localMaxBytes) {
    public static final String ENABLE = "remote.storage.enable";

    /** The value of a local limit that stands for the limit of both tiers. */
    private static final long AS_RETENTION = -2;

    public static TopicTiering of(TopicConfig topic) {
        Settings settings = topic.settings();
        long ageMs = settings.getLong("local.retention.ms");
        long bytes = settings.getLong("local.retention.bytes");
        return new TopicTiering(
                settings.getBoolean(ENABLE),
                settings.getBoolean("remote.log.copy.disable"),
                settings.getBoolean("remote.log.delete.on.disable"),
                ageMs == AS_RETENTION ? topic.retention().maxAgeMs() : ageMs,
                bytes == AS_RETENTION ? topic.retention().maxBytes() : bytes);
    }
}
