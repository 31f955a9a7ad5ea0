package io.moldau.cli.preflight;

import io.moldau.admin.ConfigValue;
import io.moldau.config.ConfigKey;
import io.moldau.config.ConfigSource;
import io.moldau.config.KeyTable;
import io.moldau.controller.cluster.ConfigEntity;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the keys whose values change with the replacement, in either direction. */
record SettingDifferences(Subject subject, Report report) {

    /** A key's description has Kafka's default exactly where that differs. */
    private static final Pattern KAFKAS_DEFAULT = Pattern.compile("\\(Kafka(?: 3\\.9)?: ([^)]*)\\)");

    /** The checks of the disks and of the broker's id compare what these keys mean. */
    private static final Set<String> COMPARED_ELSEWHERE = Set.of("log.dir", "log.dirs", "broker.id", "node.id");

    private static final String AUTHORIZER = "authorizer.class.name";

    void examine() {
        defaults();
        LiveCluster cluster = subject.cluster();
        if (cluster != null) {
            runningBroker(cluster);
            unread(cluster);
        }
    }

    private void defaults() {
        List<String> changes = new ArrayList<>();
        for (ConfigKey key : KeyTable.broker().keys()) {
            Matcher kafkas = KAFKAS_DEFAULT.matcher(key.doc());
            if (kafkas.find() && !COMPARED_ELSEWHERE.contains(key.name()) && !isSet(key.name())) {
                changes.add(key.name() + " from "
                        + (subject.isBackToKafka()
                                ? key.defaultValue() + " to " + kafkas.group(1)
                                : kafkas.group(1) + " to " + key.defaultValue()));
            }
        }
        if (!changes.isEmpty()) {
            report.warning(
                    "default",
                    "keys that are not set change their values: " + String.join(", ", changes),
                    "these defaults decide how fast a broker works and notices failures",
                    "nothing, or set a key in the file to keep its value");
        }
    }

    private boolean isSet(String key) {
        return subject.file().written().containsKey(key)
                || subject.stored(ConfigEntity.broker(subject.broker())).containsKey(key)
                || subject.stored(ConfigEntity.defaultBroker()).containsKey(key);
    }

    /** Finds the options {@code --override} of the running broker, and edits of its file that it has not read. */
    private void runningBroker(LiveCluster cluster) {
        String authorizer = cluster.value(subject.broker(), AUTHORIZER);
        if (!authorizer.isEmpty() && subject.file().value(AUTHORIZER).isEmpty()) {
            report.obstacle(
                    "authorizer",
                    "broker " + subject.broker() + " runs with " + AUTHORIZER + "=" + authorizer
                            + ", and the file has no authorizer",
                    "every client could do everything on the new broker",
                    "add the key to the file, or pass the broker's --override; if no authorizer is wanted, restart the broker without it first");
        }
        List<String> differences = new ArrayList<>();
        for (String key :
                cluster.settings().getOrDefault(subject.broker(), Map.of()).keySet()) {
            String written = subject.file().written().get(key);
            cluster.value(subject.broker(), key, ConfigSource.STATIC_BROKER_CONFIG)
                    .filter(running ->
                            !COMPARED_ELSEWHERE.contains(key) && (written == null || !isSame(running, written)))
                    .ifPresent(running -> differences.add(key + "=" + running));
        }
        if (!differences.isEmpty()) {
            report.warning(
                    "running_settings",
                    "broker " + subject.broker() + " runs with settings that "
                            + subject.file().path() + " does not have: " + String.join(", ", differences),
                    "the file has changed since the broker's start, or the start had --override; " + subject.successor()
                            + " gets only what you give it",
                    "unless the change is meant, add them to the file, or pass the same --override here and at the start");
        }
    }

    /** Finds keys that were added after the broker's start, or that Kafka overlooks behind a byte order mark. */
    private void unread(LiveCluster cluster) {
        Map<String, ConfigValue> running = cluster.settings().getOrDefault(subject.broker(), Map.of());
        List<String> keys = new ArrayList<>();
        subject.file().written().forEach((key, written) -> {
            ConfigValue found = running.get(key);
            if (found != null
                    && !COMPARED_ELSEWHERE.contains(key)
                    && !isSame(cluster.value(subject.broker(), key), written)
                    && found.layers().stream()
                            .noneMatch(layer -> layer.source() == ConfigSource.STATIC_BROKER_CONFIG
                                    && layer.name().equals(key))) {
                keys.add(key);
            }
        });
        if (!keys.isEmpty()) {
            report.warning(
                    "unread_settings",
                    "broker " + subject.broker() + " runs without these keys of "
                            + subject.file().path() + ": " + String.join(", ", keys),
                    "the file has changed since the broker's start, or Kafka overlooks a key behind a byte order mark; "
                            + subject.successor() + " may apply them for the first time",
                    "unless the change is meant, remove them from the file");
        }
    }

    /** A broker may describe a value as it has parsed it. */
    private static boolean isSame(String running, String written) {
        String one = running.replaceAll("\\s", "");
        String other = written.replaceAll("\\s", "");
        try {
            return one.equalsIgnoreCase(other) || new BigDecimal(one).compareTo(new BigDecimal(other)) == 0;
        } catch (NumberFormatException e) {
            return false;
        }
    }
}
