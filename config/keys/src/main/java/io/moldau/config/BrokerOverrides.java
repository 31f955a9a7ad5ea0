package io.moldau.config;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * A broker's dynamic settings, which override its properties file (KIP-226). Immutable.
 *
 * @param own settings for this broker alone
 * @param defaults settings for all brokers without one of their own
 */
public record BrokerOverrides(Map<String, String> own, Map<String, String> defaults) {

    /** No dynamic settings. */
    public static final BrokerOverrides NONE = new BrokerOverrides(Map.of(), Map.of());

    public BrokerOverrides {
        own = Map.copyOf(own);
        defaults = Map.copyOf(defaults);
    }

    /**
     * Why a dynamic setting is refused, with key and value; empty if it is accepted. Moldau accepts every setting that
     * Kafka accepts and that weakens no protection, with or without an effect here: plug-ins and Kafka brokers read the
     * same settings.
     *
     * @param forAll whether the setting is for all brokers
     */
    public static Optional<String> problemOf(String name, String value, boolean forAll) {
        ConfigKey key = KeyTable.broker().find(name);
        if (name.endsWith("sasl.jaas.config")) {
            // CVE-2025-27819
            return Optional.of(name + ": no client may choose login modules; set it in the broker's properties file");
        } else if (key != null && name.startsWith("ssl.") && key.effect() == KeyEffect.AT_ONCE) {
            return Optional.of(name + ": changes for one listener at a time, as listener.name.<listener>." + name);
        }
        return settingProblem(name, value, forAll)
                .or(() -> Optional.ofNullable(key).flatMap(known -> known.refusal(value)));
    }

    private static Optional<String> settingProblem(String name, String value, boolean forAll) {
        ConfigKey key = KeyTable.broker().find(name);
        if (key == null) {
            return Optional.empty();
        } else if (key.scope() == UpdateScope.READ_ONLY) {
            return Optional.of(name + ": a change takes a restart; set it in the broker's properties file");
        } else if (forAll && key.scope() == UpdateScope.PER_BROKER) {
            return Optional.of(name + ": applies to a single broker, and cannot be set for all");
        }
        try {
            key.parse(value);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(key.show(value) + ": " + e.getMessage());
        }
    }

    /** Why a stored setting has no effect on a running broker; empty if it takes effect at once. */
    public static Optional<String> caveatOf(String name) {
        return switch (KeyTable.broker().findOrUnknown(name).effect()) {
            case NONE, REFUSED -> Optional.of(name + " is stored, and has no effect in Moldau");
            case FROM_FILE ->
                Optional.of(name
                        + " is stored, and has no effect: Moldau reads it from the broker's properties file alone");
            case AT_START -> Optional.of(name + " is stored, and has no effect until the broker restarts");
            case AT_ONCE -> Optional.empty();
        };
    }

    /** The names of the settings that are new or have another value than before. */
    public Set<String> changedSince(BrokerOverrides before) {
        Set<String> changed = new TreeSet<>();
        own.forEach((name, value) -> addIf(!value.equals(before.own.get(name)), name, changed));
        defaults.forEach((name, value) -> addIf(!value.equals(before.defaults.get(name)), name, changed));
        return changed;
    }

    private static void addIf(boolean isChanged, String name, Set<String> changed) {
        if (isChanged) {
            changed.add(name);
        }
    }

    /** Only the settings that take effect at once. */
    BrokerOverrides atOnce() {
        return new BrokerOverrides(atOnce(own), atOnce(defaults));
    }

    private static Map<String, String> atOnce(Map<String, String> values) {
        Map<String, String> some = new HashMap<>(values);
        some.keySet().removeIf(name -> caveatOf(name).isPresent());
        return some;
    }

    /** Only the settings that are allowed here and have a valid value. */
    BrokerOverrides valid(Consumer<String> ignored) {
        return new BrokerOverrides(valid(own, false, ignored), valid(defaults, true, ignored));
    }

    private static Map<String, String> valid(Map<String, String> values, boolean forAll, Consumer<String> ignored) {
        Map<String, String> valid = new HashMap<>();
        values.forEach((name, value) ->
                settingProblem(name, value, forAll).ifPresentOrElse(ignored, () -> valid.put(name, value)));
        return valid;
    }
}
