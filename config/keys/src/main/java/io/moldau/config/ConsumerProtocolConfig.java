package io.moldau.config;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * What a coordinator applies to a group of the consumer protocol (KIP-848). Immutable.
 *
 * @param assignors the names that members may choose from, the default first; not empty
 * @param maxSize the most members
 * @param upgrades whether a classic group with members may change to the consumer protocol
 * @param downgrades whether a group with classic members only changes back
 * @param heartbeatIntervalMs the longest interval that a member is given
 * @param assignmentIntervalMs the shortest time between two assignments
 */
public record ConsumerProtocolConfig(
        List<String> assignors,
        int maxSize,
        boolean upgrades,
        boolean downgrades,
        int sessionTimeoutMs,
        int heartbeatIntervalMs,
        int assignmentIntervalMs) {
    private static final List<String> ASSIGNORS = List.of("uniform", "range");

    /** The settings of every group that has none of its own. Leaves out the assignors that Moldau does not have. */
    public static ConsumerProtocolConfig of(Settings broker) {
        List<String> assignors = broker.getList("group.consumer.assignors").stream()
                .map(ConsumerProtocolConfig::assignorName)
                .filter(ASSIGNORS::contains)
                .distinct()
                .toList();
        int sessionMs = broker.getInt("group.consumer.session.timeout.ms");
        String policy = broker.getString("group.consumer.migration.policy").toLowerCase(Locale.ROOT);
        return new ConsumerProtocolConfig(
                assignors.isEmpty() ? ASSIGNORS : assignors,
                broker.getInt("group.consumer.max.size"),
                policy.equals("bidirectional") || policy.equals("upgrade"),
                policy.equals("bidirectional") || policy.equals("downgrade"),
                sessionMs,
                inTime(broker.getInt("group.consumer.heartbeat.interval.ms"), sessionMs),
                broker.getInt("group.consumer.assignment.interval.ms"));
    }

    /** These settings with other times, in milliseconds. */
    ConsumerProtocolConfig withTimes(int sessionMs, int heartbeatMs, int assignmentMs) {
        return new ConsumerProtocolConfig(
                assignors, maxSize, upgrades, downgrades, sessionMs, inTime(heartbeatMs, sessionMs), assignmentMs);
    }

    /** With heartbeats as rare as the session timeout, every member would expire. */
    static int inTime(int heartbeatMs, int sessionMs) {
        return heartbeatMs < sessionMs ? heartbeatMs : Math.max(1, sessionMs / 3);
    }

    /** What is wrong with a broker's keys of this protocol and of share groups. None of it prevents a start. */
    static List<String> warnings(Settings broker) {
        Stream<String> lacking = broker.getList("group.consumer.assignors").stream()
                .filter(name -> !ASSIGNORS.contains(assignorName(name)))
                .map(name -> "group.consumer.assignors: " + name + " is left out; Moldau has only uniform and range");
        return Stream.concat(
                        lacking,
                        GroupOverrides.problemsOfBroker(broker).stream()
                                .map(problem -> problem + "; Kafka 4 would not start"))
                .toList();
    }

    private static String assignorName(String nameOrClass) {
        return switch (nameOrClass) {
            case "org.apache.kafka.coordinator.group.assignor.UniformAssignor" -> "uniform";
            case "org.apache.kafka.coordinator.group.assignor.RangeAssignor" -> "range";
            default -> nameOrClass;
        };
    }
}
