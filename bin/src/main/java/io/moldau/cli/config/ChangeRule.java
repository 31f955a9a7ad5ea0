package io.moldau.cli.config;

import io.moldau.config.ConfigKey;
import io.moldau.config.UpdateScope;

/** Says how a key can be changed: by a command, by a restart, or not at all. */
final class ChangeRule {

    private ChangeRule() {}

    static String ofTopic(ConfigKey key) {
        return key.isEffective()
                ? "at once: moldau config set " + key.name() + "=<value> --topic <topic>"
                : "stored with the topic, and without effect in Moldau so far";
    }

    static String ofBroker(ConfigKey key) {
        String command = "moldau config set " + key.name() + "=<value> "
                + (key.scope() == UpdateScope.PER_BROKER ? "--broker <id>" : "--broker <id> or --broker-defaults");
        return switch (key.effect()) {
            case NONE -> "accepted, and without effect in Moldau so far";
            case REFUSED -> "only the default is accepted";
            case FROM_FILE -> "in the broker's properties file, then restart the broker";
            case AT_START ->
                key.scope() == UpdateScope.READ_ONLY
                        ? "in the broker's properties file, then restart the broker"
                        : command + ", then restart the broker";
            case AT_ONCE -> "at once: " + command;
        };
    }
}
