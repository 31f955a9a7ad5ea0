package io.moldau.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The group settings of a consumer.
 *
 * @param groupId not empty
 * @param instanceId null for a dynamic member
 * @param assignors names of the classic assignors in order of preference, at least one
 * @param maxPollIntervalMs also this member's rebalance timeout
 * @param excludeInternalTopics whether pattern subscriptions exclude internal topics
 * @param remoteAssignor the coordinator's assignor in the consumer protocol; null leaves the choice to the coordinator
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
        boolean excludeInternalTopics,
        Protocol protocol,
        @Nullable String remoteAssignor) {

    /** How a member gets its partitions. */
    public enum Protocol {
        /** All members join, and one of them assigns the partitions. */
        CLASSIC,
        /** The coordinator assigns them, in its responses to heartbeats (KIP-848). */
        CONSUMER
    }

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

    /**
     * The constructor of version 0.4.0, for the classic protocol.
     *
     * @deprecated use {@link ConsumerConfig#of}
     */
    @Deprecated(since = "0.5.0")
    @SuppressWarnings("InlineMeSuggester") // its annotation would be one more dependency
    public ConsumerGroupConfig(
            String groupId,
            @Nullable String instanceId,
            List<String> assignors,
            int sessionTimeoutMs,
            int heartbeatIntervalMs,
            int maxPollIntervalMs,
            boolean autoCommit,
            int autoCommitIntervalMs,
            boolean excludeInternalTopics) {
        this(
                groupId,
                instanceId,
                assignors,
                sessionTimeoutMs,
                heartbeatIntervalMs,
                maxPollIntervalMs,
                autoCommit,
                autoCommitIntervalMs,
                excludeInternalTopics,
                Protocol.CLASSIC,
                null);
    }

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
        String protocolName = settings.getString("group.protocol");
        Protocol protocol = Protocol.valueOf(protocolName.toUpperCase(Locale.ROOT));
        List<String> ofOtherProtocol = protocol == Protocol.CLASSIC
                ? List.of("group.remote.assignor")
                : List.of("heartbeat.interval.ms", "partition.assignment.strategy");
        ofOtherProtocol.stream()
                .filter(settings::isSet)
                .forEach(key -> validation.warning(key + " has no effect with group.protocol=" + protocolName));
        if (protocol == Protocol.CLASSIC && heartbeatIntervalMs >= sessionTimeoutMs) {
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
                settings.getBoolean("exclude.internal.topics"),
                protocol,
                settings.findString("group.remote.assignor"));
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
