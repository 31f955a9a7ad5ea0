package io.moldau.report;

import io.moldau.admin.ConfigResource;
import io.moldau.config.ConfigKey;
import io.moldau.config.GroupOverrides;
import io.moldau.config.KeyTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the key that a user typed, and suggests the right one when there is none of that name. */
public final class KeyFinder {

    private static final int MAX_SUGGESTIONS = 5;

    private KeyFinder() {}

    /** The keys that a resource has. */
    public static KeyTable table(ConfigResource resource) {
        return switch (resource.type()) {
            case TOPIC -> KeyTable.topic();
            case GROUP -> KeyTable.group();
            case CLIENT_METRICS -> KeyTable.subscription();
            case BROKER, BROKER_LOGGER -> KeyTable.broker();
        };
    }

    /** What has the keys of a table, as its option names it. */
    public static String owner(KeyTable table) {
        return Map.of(KeyTable.topic(), "topic", KeyTable.group(), "group", KeyTable.subscription(), "subscription")
                .getOrDefault(table, "broker");
    }

    /** The table that has the key, or a similar key; the topic table if both have it. */
    public static KeyTable tableOf(String name) {
        for (KeyTable table : List.of(KeyTable.group(), KeyTable.subscription())) {
            if (table.find(name) != null) {
                return table;
            }
        }
        boolean isOfTopics = KeyTable.topic().find(name) != null
                || (KeyTable.broker().find(name) == null
                        && KeyTable.topic().nearest(name).isPresent());
        return isOfTopics ? KeyTable.topic() : KeyTable.broker();
    }

    /**
     * The key of this name.
     *
     * @throws RefusalException with a suggestion if there is none
     */
    public static ConfigKey find(KeyTable table, String name) {
        ConfigKey key = table.find(name);
        if (key == null && table == KeyTable.group()) {
            throw new RefusalException(GroupOverrides.whyUnknown(name));
        } else if (key == null) {
            throw new RefusalException(owner(table) + "s have no key " + name
                    + suggestion(table, name).orElse("; moldau config get --all shows all keys"));
        }
        return key;
    }

    /** Refuses a name that is probably misspelt. A broker accepts others, which may belong to a plug-in. */
    public static void check(KeyTable table, String name) {
        if (table != KeyTable.broker() || suggestion(table, name).isPresent()) {
            find(table, name);
        }
    }

    private static Optional<String> suggestion(KeyTable table, String name) {
        return counterpart(table, name)
                .or(() -> table.nearest(name))
                .map(near -> "; did you mean " + near + "?")
                .or(() -> similar(table, name));
    }

    /** The topic-level synonym of a broker key, or the reverse: retention.ms and log.retention.ms. */
    private static Optional<String> counterpart(KeyTable table, String name) {
        if (table != KeyTable.broker()) {
            return table.keys().stream()
                    .filter(key -> key.fallbacks().stream()
                            .anyMatch(broker -> broker.name().equals(name)))
                    .map(ConfigKey::name)
                    .findFirst();
        }
        return Optional.ofNullable(KeyTable.topic().find(name))
                .flatMap(topic ->
                        topic.fallbacks().stream().map(ConfigKey.Fallback::name).findFirst());
    }

    private static Optional<String> similar(KeyTable table, String part) {
        List<String> names = table.keys().stream()
                .map(ConfigKey::name)
                .filter(name -> name.contains(part))
                .limit(MAX_SUGGESTIONS)
                .toList();
        return names.isEmpty() ? Optional.empty() : Optional.of("; did you mean " + String.join(", ", names) + "?");
    }
}
