package io.moldau.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The rules for the settings of one group, within the bounds that a broker has for them. */
public final class GroupOverrides {

    private static final String SESSION = "consumer.session.timeout.ms";
    private static final String HEARTBEAT = "consumer.heartbeat.interval.ms";
    private static final String ASSIGNMENT = "consumer.assignment.interval.ms";

    /** The prefix of the broker's key for a key of groups. */
    private static final String OF_BROKER = "group.";

    private GroupOverrides() {}

    /** The valid ones of a group's stored settings, over those of the broker. */
    public static Settings settings(Map<String, String> stored, Settings broker) {
        return Settings.ofStored(KeyTable.group(), ConfigSource.DYNAMIC_GROUP_CONFIG, stored, broker);
    }

    /** Why a group cannot have this setting; empty if it can. */
    public static Optional<String> problemOf(String name, String value, Settings broker) {
        ConfigKey key = KeyTable.group().find(name);
        if (key == null) {
            return Optional.of(whyUnknown(name));
        }
        try {
            int ms = (Integer) key.parse(value);
            return outOfBounds(name, ms, broker).map(rule -> key.show(value) + ": " + rule);
        } catch (IllegalArgumentException e) {
            return Optional.of(key.show(value) + ": " + e.getMessage());
        }
    }

    /** Why groups have no key of this name. */
    public static String whyUnknown(String name) {
        if (name.startsWith("share.") || name.startsWith("streams.")) {
            return name + " is a key of " + (name.startsWith("share.") ? "share" : "Streams")
                    + " groups, which Moldau does not have";
        }
        return "groups have no key " + name + ", only " + ASSIGNMENT + ", " + HEARTBEAT + " and " + SESSION;
    }

    /** The contradictions between settings of a group that are each valid. */
    public static List<String> contradictionsIn(Map<String, String> overrides, Settings broker) {
        return tooRare(settings(overrides, broker), "").stream().toList();
    }

    /**
     * What the coordinator applies to a group. The broker's bounds may have changed since the settings were stored: a
     * value beyond one counts as that bound.
     */
    public static ConsumerProtocolConfig inForce(Map<String, String> stored, Settings broker) {
        Settings group = settings(stored, broker);
        return ConsumerProtocolConfig.of(broker)
                .withTimes(bounded(SESSION, group), bounded(HEARTBEAT, group), bounded(ASSIGNMENT, group));
    }

    /** What Kafka 4 refuses in a broker's own values. Kafka 3.9 ignores them, so a file may have them all the same. */
    static List<String> problemsOfBroker(Settings broker) {
        Stream<String> beyond = Stream.of(ASSIGNMENT, HEARTBEAT, SESSION).flatMap(name -> {
            int ms = broker.getInt(OF_BROKER + name);
            return outOfBounds(name, ms, broker).map(rule -> OF_BROKER + name + "=" + ms + ": " + rule).stream();
        });
        return Stream.concat(beyond, tooRare(broker, OF_BROKER).stream()).toList();
    }

    private static Optional<String> tooRare(Settings settings, String prefix) {
        int heartbeatMs = settings.getInt(prefix + HEARTBEAT);
        int sessionMs = settings.getInt(prefix + SESSION);
        return heartbeatMs < sessionMs
                ? Optional.empty()
                : Optional.of(prefix + HEARTBEAT + "=" + heartbeatMs + ": must be below " + prefix + SESSION + "="
                        + sessionMs);
    }

    private static Optional<String> outOfBounds(String name, int ms, Settings broker) {
        String min = bound("min", name);
        String max = bound("max", name);
        if (ms < broker.getInt(min)) {
            return Optional.of("must be at least " + min + "=" + broker.getInt(min));
        }
        return ms > broker.getInt(max)
                ? Optional.of("must be at most " + max + "=" + broker.getInt(max))
                : Optional.empty();
    }

    private static int bounded(String name, Settings group) {
        int ms = group.getInt(name);
        Settings broker = group.broker();
        return group.isSet(name)
                ? Math.max(broker.getInt(bound("min", name)), Math.min(ms, broker.getInt(bound("max", name))))
                : ms;
    }

    private static String bound(String end, String name) {
        return OF_BROKER + name.replace("consumer.", "consumer." + end + ".");
    }
}
