package io.moldau.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rules for the settings of one group, within the bounds that a broker has for them. */
public final class GroupOverrides {

    private static final String SESSION = "consumer.session.timeout.ms";
    private static final String HEARTBEAT = "consumer.heartbeat.interval.ms";
    private static final String ASSIGNMENT = "consumer.assignment.interval.ms";

    /** The prefix of the broker's key for a key of groups. */
    private static final String OF_BROKER = "group.";

    /** The prefixes of the keys for the types of groups that have heartbeats and sessions. */
    private static final List<String> TYPES = List.of("consumer.", "share.");

    private static final Pattern DEAD_LETTER_TOPIC = Pattern.compile("(?!__|\\.\\.?$)[a-zA-Z0-9._-]{0,249}");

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
            return brokenRule(key, key.parse(value), broker).map(rule -> key.show(value) + ": " + rule);
        } catch (IllegalArgumentException e) {
            return Optional.of(key.show(value) + ": " + e.getMessage());
        }
    }

    private static Optional<String> brokenRule(ConfigKey key, Object value, Settings broker) {
        if (isBounded(key)) {
            return outOfBounds(key.name(), (Integer) value, broker);
        } else if (key.name().equals(ShareSettings.START)
                && ShareSettings.Start.parse(value.toString()).isEmpty()) {
            return Optional.of("the duration must be in ISO 8601 and not negative, as in by_duration:P1DT2H");
        } else if (key.name().equals(ShareSettings.DEAD_LETTERS)
                && !DEAD_LETTER_TOPIC.matcher(value.toString()).matches()) {
            return Optional.of("must be empty, or a topic's name that does not begin with __");
        }
        return Optional.empty();
    }

    /** A broker has a lowest and a highest value for each key whose default it gives. */
    private static boolean isBounded(ConfigKey key) {
        return !key.fallbacks().isEmpty();
    }

    /** Why groups have no key of this name. */
    public static String whyUnknown(String name) {
        if (name.startsWith("streams.")) {
            return name + " is a key of Streams groups, which Moldau does not have";
        }
        return "groups have no key " + name
                + KeyTable.group()
                        .nearest(name)
                        .map(similar -> "; did you mean " + similar + "?")
                        .orElseGet(() -> KeyTable.group().keys().stream()
                                .map(ConfigKey::name)
                                .collect(Collectors.joining(", ", ", only ", "")));
    }

    /** The contradictions between settings of a group that are each valid. */
    public static List<String> contradictionsIn(Map<String, String> overrides, Settings broker) {
        Settings group = settings(overrides, broker);
        Optional<String> backoff = group.getInt(ShareSettings.MAX_BACKOFF) == 0
                ? Optional.empty()
                : group.orderProblem(ShareSettings.BACKOFF, ShareSettings.MAX_BACKOFF);
        // A broker's own contradiction must not keep a group's other keys from being set.
        Stream<String> rare = TYPES.stream()
                .filter(type -> overrides.containsKey(type + "heartbeat.interval.ms")
                        || overrides.containsKey(type + "session.timeout.ms"))
                .flatMap(type -> tooRare(group, type).stream());
        return Stream.concat(rare, backoff.stream()).toList();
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

    /** Like {@link #inForce}, for a share group. */
    public static ShareSettings ofShareGroup(Map<String, String> stored, Settings broker) {
        Settings group = settings(stored, broker);
        return ShareSettings.of(group, name -> bounded(name, group));
    }

    /** What Kafka 4 refuses in a broker's own values. Kafka 3.9 ignores them, so a file may have them all the same. */
    static List<String> problemsOfBroker(Settings broker) {
        Stream<String> beyond = KeyTable.group().keys().stream()
                .filter(GroupOverrides::isBounded)
                .flatMap(key -> {
                    String name = OF_BROKER + key.name();
                    int value = broker.getInt(name);
                    return outOfBounds(key.name(), value, broker)
                            .map(rule -> name + "=" + value + ": " + rule)
                            .stream();
                });
        return Stream.concat(beyond, TYPES.stream().flatMap(type -> tooRare(broker, OF_BROKER + type).stream()))
                .toList();
    }

    private static Optional<String> tooRare(Settings settings, String prefix) {
        String heartbeat = prefix + "heartbeat.interval.ms";
        String session = prefix + "session.timeout.ms";
        int heartbeatMs = settings.getInt(heartbeat);
        int sessionMs = settings.getInt(session);
        return heartbeatMs < sessionMs
                ? Optional.empty()
                : Optional.of(heartbeat + "=" + heartbeatMs + ": must be below " + session + "=" + sessionMs);
    }

    private static Optional<String> outOfBounds(String name, int value, Settings broker) {
        String min = bound("min", name);
        String max = bound("max", name);
        if (value < broker.getInt(min)) {
            return Optional.of("must be at least " + min + "=" + broker.getInt(min));
        }
        return value > broker.getInt(max)
                ? Optional.of("must be at most " + max + "=" + broker.getInt(max))
                : Optional.empty();
    }

    private static int bounded(String name, Settings group) {
        int value = group.getInt(name);
        Settings broker = group.broker();
        return group.isSet(name)
                ? Math.max(broker.getInt(bound("min", name)), Math.min(value, broker.getInt(bound("max", name))))
                : value;
    }

    private static String bound(String end, String name) {
        return OF_BROKER + name.replaceFirst("\\.", "." + end + ".");
    }
}
