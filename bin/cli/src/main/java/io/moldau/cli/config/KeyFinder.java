package io.moldau.cli.config;

import io.moldau.admin.ConfigResource;
import io.moldau.cli.common.Failure;
import io.moldau.config.ConfigKey;
import io.moldau.config.KeyTable;
import java.util.List;
import java.util.Optional;

/** Finds the key that a user typed, and suggests the right one when there is none of that name. */
final class KeyFinder {

    private static final int MAX_SUGGESTIONS = 5;

    private KeyFinder() {}

    static KeyTable table(ConfigResource resource) {
        return resource.type() == ConfigResource.Type.TOPIC ? KeyTable.topic() : KeyTable.broker();
    }

    /** The table that has the key, or a similar key; the topic table if both have it. */
    static KeyTable tableOf(String name) {
        boolean isOfTopics = KeyTable.topic().find(name) != null
                || (KeyTable.broker().find(name) == null
                        && KeyTable.topic().nearest(name).isPresent());
        return isOfTopics ? KeyTable.topic() : KeyTable.broker();
    }

    /**
     * The key of this name.
     *
     * @throws Failure with a suggestion if there is none
     */
    static ConfigKey find(KeyTable table, String name) {
        ConfigKey key = table.find(name);
        if (key == null) {
            throw new Failure((table == KeyTable.topic() ? "topics" : "brokers") + " have no key " + name
                    + suggestion(table, name).orElse("; moldau config get --all shows all keys"));
        }
        return key;
    }

    /** Refuses a name that is probably misspelt. A broker accepts others, which may belong to a plug-in. */
    static void check(KeyTable table, String name) {
        if (table == KeyTable.topic() || suggestion(table, name).isPresent()) {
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
        if (table == KeyTable.topic()) {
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
