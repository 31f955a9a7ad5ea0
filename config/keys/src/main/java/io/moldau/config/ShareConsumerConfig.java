package io.moldau.config;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A share consumer's configuration: immutable and validated as a whole.
 *
 * @param consumer the connections and the sizes of fetches
 * @param groupId not empty
 * @param maxPollIntervalMs after so long without a poll the member leaves its group, until the next poll
 * @param explicit whether the user acknowledges each record
 * @param recordLimit whether a fetch locks at most {@code max.poll.records}, even if that splits a batch
 */
public record ShareConsumerConfig(
        ConsumerConfig consumer, String groupId, int maxPollIntervalMs, boolean explicit, boolean recordLimit) {
    /** The group has each of these as a setting of its own, with {@code share.} before the name. */
    private static final List<String> OF_THE_GROUP =
            List.of("auto.offset.reset", "isolation.level", "session.timeout.ms", "heartbeat.interval.ms");

    private static final List<String> OF_OTHER_GROUPS = List.of(
            "enable.auto.commit",
            "group.instance.id",
            "group.protocol",
            "group.remote.assignor",
            "partition.assignment.strategy");

    /**
     * Reads and validates a share consumer's properties.
     *
     * @throws ConfigException if there is a problem, such as a key that only other consumers have
     */
    public static ShareConsumerConfig of(Map<String, String> properties) {
        ConfigValidation validation = new ConfigValidation();
        OF_THE_GROUP.stream()
                .filter(properties::containsKey)
                .forEach(key ->
                        validation.problem(key + ": is not for a share consumer; set share." + key + " of the group"));
        OF_OTHER_GROUPS.stream()
                .filter(properties::containsKey)
                .forEach(key -> validation.problem(key + ": is not for a share consumer"));
        if (properties.get("group.id") == null) {
            validation.problem("group.id: a share consumer needs one");
        }
        validation.throwIfRefused();
        ConsumerConfig consumer = ConsumerConfig.of(properties);
        ConsumerGroupConfig group = Objects.requireNonNull(consumer.group());
        Settings settings = Settings.of(KeyTable.consumer(), properties);
        return new ShareConsumerConfig(
                consumer,
                group.groupId(),
                group.maxPollIntervalMs(),
                settings.getString("share.acknowledgement.mode").equalsIgnoreCase("explicit"),
                settings.getString("share.acquire.mode").equalsIgnoreCase("record_limit"));
    }
}
