package io.moldau.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What a topic's settings say about tiered storage.
 *
 * @param enabled whether older records live in the bucket; never for a compacted topic, whatever is stored
 * @param copyDisabled whether uploads pause
 * @param deleteOnDisable whether the end of tiering deletes the records that only the bucket has; otherwise they return
 *     to the disks
 * @param localMaxAgeMs how long uploaded records stay on the disks as well; -1 for no limit
 * @param localMaxBytes the size above which a replica deletes uploaded records from its disk; -1 for no limit
 */
public record TopicTiering(
        boolean enabled, boolean copyDisabled, boolean deleteOnDisable, long localMaxAgeMs, long localMaxBytes) {
    public static final String ENABLE = "remote.storage.enable";
    public static final String COPY_DISABLE = "remote.log.copy.disable";
    public static final String DELETE_ON_DISABLE = "remote.log.delete.on.disable";
    public static final String LEADER_WAITS = "moldau.remote.leader.wait.enable";

    static final String COMPACTED =
            ENABLE + "=true: a topic cannot be both tiered and compacted; it needs cleanup.policy=delete";

    /** The value of a local limit that stands for the limit of both tiers. */
    private static final long AS_RETENTION = -2;

    public static TopicTiering of(TopicConfig topic) {
        Settings settings = topic.settings();
        long ageMs = settings.getLong("local.retention.ms");
        long bytes = settings.getLong("local.retention.bytes");
        boolean isAsked = settings.getBoolean(ENABLE);
        boolean isOverruled = isAsked && topic.compaction().enabled();
        return new TopicTiering(
                isAsked && !isOverruled,
                settings.getBoolean(COPY_DISABLE),
                // Only an operator who ends the tiering gives records up.
                settings.getBoolean(DELETE_ON_DISABLE) && !isOverruled && !topic.isUnconfirmed(),
                ageMs == AS_RETENTION ? topic.retention().maxAgeMs() : ageMs,
                bytes == AS_RETENTION ? topic.retention().maxBytes() : bytes);
    }

    /** Whether a topic's overrides set one of the boolean keys to true. */
    public static boolean isOn(String key, Map<String, String> overrides) {
        return KeyTable.topic().get(key).findIn(overrides) instanceof Boolean isOn && isOn;
    }

    /** What is wrong with the settings of a topic that asks for tiering. */
    static List<String> contradictionsIn(Settings topic) {
        List<String> found = new ArrayList<>();
        if (topic.getList("cleanup.policy").contains("compact")) {
            found.add(COMPACTED);
        }
        found.addAll(localAboveTotal(topic, ""));
        return found;
    }

    /** One line for each local limit above that of both tiers; a broker's keys have the prefix {@code log.}. */
    static List<String> localAboveTotal(Settings settings, String prefix) {
        List<String> found = new ArrayList<>();
        for (String limit : List.of("retention.ms", "retention.bytes")) {
            long total = settings.getLong(prefix + limit);
            long local = settings.getLong(prefix + "local." + limit);
            if (total >= 0 && (local == -1 || local > total)) {
                found.add(prefix + "local." + limit + "=" + local + ": must be from 0 to " + prefix + limit + "="
                        + total + ", which covers both tiers, or -2");
            }
        }
        return found;
    }
}
