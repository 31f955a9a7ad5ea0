package io.moldau.report.health;

import io.moldau.admin.ConfigValue;
import io.moldau.admin.LogDirDescription;
import io.moldau.config.ConfigSource;
import io.moldau.config.LogMoveConfig;
import io.moldau.config.TopicCreationConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings in force.
 *
 * @param topics by topic, then key
 * @param brokers by broker, then key
 */
public record ClusterSettings(
        Map<String, Map<String, ConfigValue>> topics, Map<Integer, Map<String, ConfigValue>> brokers) {

    static final String LEADER_THROTTLE = "leader.replication.throttled.replicas";
    static final String FOLLOWER_THROTTLE = "follower.replication.throttled.replicas";

    private static final List<String> RATES =
            List.of("leader.replication.throttled.rate", "follower.replication.throttled.rate");

    /**
     * A replication throttle.
     *
     * @param option names the topic or the broker on a command line
     */
    record Throttle(String option, String key, String value) {
        @Override
        public String toString() {
            return key + "=" + value + " (" + option + ")";
        }
    }

    /** A topic's value, or this default when it is not known. */
    String ofTopic(String topic, String key, String otherwise) {
        return value(topics.get(topic), key, otherwise);
    }

    /** A topic's numeric value, or this default when it is not known. */
    long ofTopic(String topic, String key, long otherwise) {
        return Long.parseLong(ofTopic(topic, key, Long.toString(otherwise)));
    }

    /** The numeric value on the first broker that has this key, or this default when none has it. */
    long ofAnyBroker(String key, long otherwise) {
        return brokers.values().stream()
                .filter(values -> values.containsKey(key))
                .findFirst()
                .map(values -> Long.parseLong(value(values, key, Long.toString(otherwise))))
                .orElse(otherwise);
    }

    /** The brokers on which a key has this value because nothing sets it. */
    List<Integer> withDefault(String key, String value) {
        return brokers.entrySet().stream()
                .filter(broker -> {
                    ConfigValue found = broker.getValue().get(key);
                    return found != null
                            && found.source() == ConfigSource.DEFAULT_CONFIG
                            && value.equals(found.value());
                })
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Whether Moldau's brokers create internal topics with fewer replicas than configured; up to 0.3.0 they always do. */
    boolean growsInternalTopics() {
        return brokers.values().stream()
                .allMatch(values -> !values.containsKey(TopicCreationConfig.GROW)
                        || Boolean.parseBoolean(value(
                                values,
                                TopicCreationConfig.GROW,
                                Boolean.toString(
                                        value(values, "zookeeper.connect", "").isEmpty()))));
    }

    /** The highest numeric value that a broker has, or 0. */
    long highestOfBrokers(String key) {
        return brokers.values().stream()
                .mapToLong(values -> Long.parseLong(value(values, key, "0").strip()))
                .max()
                .orElse(0);
    }

    /** Whether a log directory takes no new replica. A relative path starts at a directory that is unknown here. */
    boolean isCordoned(LogDirDescription directory) {
        return Stream.of(value(brokers.get(directory.broker()), LogMoveConfig.CORDONED, "")
                        .split(",", -1))
                .map(name -> name.strip().replaceFirst("^(\\./)+", "").replaceFirst("/+$", ""))
                .anyMatch(name -> directory.path().equals(name)
                        || (!name.isEmpty() && directory.path().endsWith("/" + name)));
    }

    /** The throttles in the settings of topics and in the dynamic settings of brokers. */
    List<Throttle> throttles() {
        List<Throttle> found = new ArrayList<>();
        topics.forEach((topic, values) -> List.of(LEADER_THROTTLE, FOLLOWER_THROTTLE)
                .forEach(key -> add(value(values, key, ""), key, "--topic " + topic, found)));
        brokers.forEach((broker, values) -> RATES.forEach(key -> {
            ConfigValue rate = values.get(key);
            if (rate != null && rate.source() == ConfigSource.DYNAMIC_BROKER_CONFIG) {
                add(value(values, key, ""), key, "--broker " + broker, found);
            }
        }));
        return found;
    }

    private static void add(String value, String key, String option, List<Throttle> to) {
        if (!value.isEmpty()) {
            to.add(new Throttle(option, key, value));
        }
    }

    private static String value(@Nullable Map<String, ConfigValue> values, String key, String otherwise) {
        ConfigValue found = values == null ? null : values.get(key);
        String value = found == null ? null : found.value();
        return value == null ? otherwise : value;
    }
}
