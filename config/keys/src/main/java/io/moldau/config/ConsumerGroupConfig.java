package io.moldau.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The group settings of a consumer.
 *
 * @param groupId not empty
 * @param instanceId null for a dynamic member
 * @param assignors names of assignors in order of preference, at least one
 * @param maxPollIntervalMs also this member's rebalance timeout
 * @param excludeInternalTopics whether pattern subscriptions exclude internal topics
 */
public record ConsumerGroupConfig(
        String groupId,
        @Nullable String instanceId,
        List<String> assignors,
        int sessionTimeoutMs,
        int heartbeatIntervalMs,
        int maxPollIntervalMs,
        boolean autoCommit,
        int autoCommitIntervalMs,
        boolean excludeInternalTopics) {

    private static final String PACKAGE = "org.apache.kafka.clients.consumer.";

    /** The assignors by short name and by the name of Kafka's class. */
    private static final Map<String, String> ASSIGNORS = Map.of(
            "range",
            "range",
            PACKAGE + "RangeAssignor",
            "range",
            "roundrobin",
            "roundrobin",
            PACKAGE + "RoundRobinAssignor",
            "roundrobin",
            "sticky",
            "sticky",
            PACKAGE + "StickyAssignor",
            "sticky",
            "cooperative-sticky",
            "cooperative-sticky",
            PACKAGE + "CooperativeStickyAssignor",
            "cooperative-sticky");

    static @Nullable ConsumerGroupConfig of(Settings settings, ConfigValidation validation) {
        String groupId = settings.findString("group.id");
        if (groupId == null) {
            if (settings.isSet("enable.auto.commit") && settings.getBoolean("enable.auto.commit")) {
                validation.problem("enable.auto.commit=true: needs a group.id to commit to");
            }
            return null;
        }
        int sessionTimeoutMs = settings.getInt("session.timeout.ms");
        int heartbeatIntervalMs = settings.getInt("heartbeat.interval.ms");
        if (heartbeatIntervalMs >= sessionTimeoutMs) {
            validation.problem("heartbeat.interval.ms=" + heartbeatIntervalMs
                    + ": must be less than session.timeout.ms=" + sessionTimeoutMs);
        }
        return new ConsumerGroupConfig(
                groupId,
                settings.findString("group.instance.id"),
                assignors(settings, validation),
                sessionTimeoutMs,
                heartbeatIntervalMs,
                settings.getInt("max.poll.interval.ms"),
                settings.getBoolean("enable.auto.commit"),
                settings.getInt("auto.commit.interval.ms"),
                settings.getBoolean("exclude.internal.topics"));
    }

    private static List<String> assignors(Settings settings, ConfigValidation validation) {
        List<String> names = new ArrayList<>();
        for (String text : settings.getList("partition.assignment.strategy")) {
            String name = ASSIGNORS.get(text);
            if (name == null) {
                validation.problem("partition.assignment.strategy=" + text
                        + ": must be range, roundrobin, sticky or cooperative-sticky");
            } else if (names.contains(name)) {
                validation.problem("partition.assignment.strategy=" + text + ": is named twice");
            } else {
                names.add(name);
            }
        }
        if (names.isEmpty() && validation.clean()) {
            validation.problem("partition.assignment.strategy=: must name at least one");
        }
        return List.copyOf(names);
    }
}
