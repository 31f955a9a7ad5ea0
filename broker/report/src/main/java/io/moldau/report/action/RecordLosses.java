package io.moldau.report.action;

import io.moldau.admin.ConfigValue;
import io.moldau.config.ConfigSource;
import io.moldau.config.KeyTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Says which records a change of a topic's settings deletes or puts at risk. */
final class RecordLosses {
    private static final String POLICY = "cleanup.policy";
    private static final String AGE = "retention.ms";
    private static final String SIZE = "retention.bytes";
    private static final String TIERED = "remote.storage.enable";
    private static final String UNCLEAN = "unclean.leader.election.enable";

    private final Map<String, String> before = new HashMap<>();
    private final Map<String, String> after = new HashMap<>();

    /** Brokers do not report a default that their file gives in hours or minutes. */
    private boolean isAgeUnknown;

    /** @param change one that the brokers have found valid */
    RecordLosses(List<ConfigValue> present, ConfigChange change) {
        for (ConfigValue each : present) {
            String value = each.value();
            String next = each.isSetByTopic() && change.unset().contains(each.name()) ? inherited(each) : value;
            if (value != null) {
                before.put(each.name(), value);
            }
            if (next != null) {
                after.put(each.name(), next);
            }
            isAgeUnknown |= next == null && each.name().equals(AGE);
        }
        after.putAll(change.set());
    }

    private static @Nullable String inherited(ConfigValue value) {
        return value.layers().stream()
                .filter(layer -> layer.source() != ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .findFirst()
                .filter(layer -> layer.name().endsWith(value.name()))
                .map(layer -> layer.value())
                .orElse(null);
    }

    /** A line for each loss; none if the topic keeps at least what it keeps now. */
    List<String> warnings() {
        List<String> lines = new ArrayList<>();
        String keys = has(before, "delete") ? "" : " The last record of a key goes too.";
        if (isAgeUnknown ? has(after, "delete") : limit(after, AGE) < limit(before, AGE)) {
            lines.add("This deletes the records that are older than "
                    + (isAgeUnknown ? "the brokers' default retention" : duration(limit(after, AGE))) + "." + keys);
        }
        if (limit(after, SIZE) < limit(before, SIZE)) {
            lines.add("This deletes the oldest records of each partition that is larger than " + limit(after, SIZE)
                    + " bytes." + keys);
        }
        if (has(after, "compact") && !has(before, "compact")) {
            lines.add(
                    "Compaction deletes all but the last record of each key, and the topic refuses records without a key.");
        } else if (has(before, "compact") && !has(after, "compact")) {
            lines.add("Compaction ends: replaced records and tombstones stay until retention deletes them.");
        }
        if (isOn(before, TIERED) && !isOn(after, TIERED) && isOn(after, "remote.log.delete.on.disable")) {
            lines.add("This deletes the records that only the bucket has.");
        }
        if (isOn(after, UNCLEAN) && !isOn(before, UNCLEAN)) {
            lines.add(
                    "A replica that is not in sync may lead, and the partition then loses the records that it lacks.");
        }
        return lines;
    }

    private static String value(Map<String, String> settings, String key) {
        return settings.getOrDefault(
                        key, Objects.requireNonNull(KeyTable.topic().get(key).defaultValue()))
                .strip();
    }

    private static boolean has(Map<String, String> settings, String policy) {
        return value(settings, POLICY).contains(policy);
    }

    private static boolean isOn(Map<String, String> settings, String key) {
        return Boolean.parseBoolean(value(settings, key));
    }

    /** The highest long if retention deletes nothing by this key. */
    private static long limit(Map<String, String> settings, String key) {
        long limit = Long.parseLong(value(settings, key));
        return limit < 0 || !has(settings, "delete") ? Long.MAX_VALUE : limit;
    }

    /** As a user types it, such as {@code 1h30m}. */
    private static String duration(long ms) {
        Duration time = Duration.ofMillis(ms);
        return ms == 0
                ? "0ms"
                : part(time.toDays(), "d")
                        + part(time.toHoursPart(), "h")
                        + part(time.toMinutesPart(), "m")
                        + part(time.toSecondsPart(), "s")
                        + part(time.toMillisPart(), "ms");
    }

    private static String part(long count, String unit) {
        return count == 0 ? "" : count + unit;
    }
}
