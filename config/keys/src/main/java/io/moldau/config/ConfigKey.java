package io.moldau.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One configuration key.
 *
 * @param defaultValue the value as text, or null if the key has no default
 * @param allowed restricts the values beyond the type
 * @param scope whether the value may change at run time in Kafka; for broker keys only
 * @param isHidden whether Kafka lists the key only where it is set
 * @param fallbacks keys that supply the value if this one is not set; the first match counts
 * @param doc one line; empty for a key without effect; for a refused key, the feature that Moldau lacks
 */
public record ConfigKey(
        String name,
        ConfigType type,
        @Nullable String defaultValue,
        Allowed allowed,
        UpdateScope scope,
        boolean isHidden,
        KeyEffect effect,
        List<Fallback> fallbacks,
        String doc) {

    /**
     * Another key that supplies the value, possibly in another unit.
     *
     * @param factor converts a non-negative number to this key's unit: 3,600,000 from hours to ms
     * @param isSynonym whether clients see it as another name of this key
     */
    public record Fallback(String name, long factor, boolean isSynonym) {

        /** A synonym in the same unit. */
        static Fallback synonym(String name) {
            return new Fallback(name, 1, true);
        }
    }

    /** A key that is in no table: a plug-in's, or a misspelt one. Its value counts as a secret. */
    static ConfigKey unknown(String name) {
        return new ConfigKey(
                name,
                ConfigType.UNKNOWN,
                null,
                Allowed.parse(""),
                UpdateScope.CLUSTER_WIDE,
                false,
                KeyEffect.NONE,
                List.of(),
                "");
    }

    /** The variant of this key for one listener; if it is not set, this key's value applies. */
    ConfigKey ofListener(String prefixed) {
        List<Fallback> sources = new ArrayList<>(List.of(Fallback.synonym(name)));
        sources.addAll(fallbacks);
        return new ConfigKey(prefixed, type, null, allowed, scope, isHidden, effect, List.copyOf(sources), doc);
    }

    /** Whether the key has an effect in Moldau. */
    public boolean isEffective() {
        return effect != KeyEffect.NONE && effect != KeyEffect.REFUSED;
    }

    /** Whether the value is secret. */
    public boolean sensitive() {
        return type == ConfigType.PASSWORD || type == ConfigType.UNKNOWN;
    }

    /**
     * Parses and validates a value.
     *
     * @throws IllegalArgumentException if it is invalid; the message completes "key=value: "
     */
    Object parse(String text) {
        Object value;
        try {
            value = type.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + slipIn(text).orElseGet(() -> advice(text)), e);
        }
        if (!allowed.accepts(value)) {
            throw new IllegalArgumentException(allowed.describe() + slipIn(text).orElse(""));
        }
        return value;
    }

    /** What other formats allow beside a value, and properties take for a part of it. */
    private static Optional<String> slipIn(String text) {
        if (text.contains("#")) {
            return Optional.of("; a comment needs a line of its own");
        }
        return text.strip().matches("\".*\"|'.*'") ? Optional.of("; leave out the quotes") : Optional.empty();
    }

    /** What to write in the place of a value that is not of this key's type. Kafka reads the same files and nodes. */
    private String advice(String text) {
        return Units.number(this, text)
                .map(number -> type == ConfigType.INT && number > Integer.MAX_VALUE
                        ? "; the most is " + Integer.MAX_VALUE
                        : "; write " + number + ", as Kafka reads only plain numbers")
                .orElse("");
    }

    /** Whether {@code text}, which is valid, equals the default. */
    boolean isDefault(String text) {
        return defaultValue == null ? text.isBlank() : type.parse(text).equals(type.parse(defaultValue));
    }

    /** Why this valid value is refused: it asks for a protection that Moldau lacks. Empty if it does not. */
    Optional<String> refusal(String text) {
        return effect == KeyEffect.REFUSED && !isDefault(text)
                ? Optional.of(show(text) + ": " + doc)
                : Optional.empty();
    }

    /** This key's value in stored settings, which may not be validated; null if it is missing or invalid. */
    @Nullable
    Object findIn(Map<String, String> settings) {
        String text = settings.get(name);
        try {
            return text == null ? null : parse(text);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** {@code key=value} for a message, without the value of a sensitive key. */
    String show(String value) {
        return name + "=" + (sensitive() ? "[hidden]" : value);
    }
}
