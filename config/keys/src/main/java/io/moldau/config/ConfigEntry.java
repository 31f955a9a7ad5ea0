package io.moldau.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A key with its value in force and the source of that value, as in DescribeConfigs responses.
 *
 * @param value null if the key has no value, or a secret one
 * @param synonyms every source that sets the value, strongest first; the first one is in force
 */
public record ConfigEntry(ConfigKey key, @Nullable String value, ConfigSource source, List<Synonym> synonyms) {

    /**
     * One source that sets the value, possibly under another name and in another unit.
     *
     * @param value null if it is secret
     */
    public record Synonym(String name, @Nullable String value, ConfigSource source) {}

    /** This entry with only the synonyms from the source {@code only}. */
    ConfigEntry from(ConfigSource only) {
        return new ConfigEntry(
                key,
                value,
                source,
                synonyms.stream().filter(synonym -> synonym.source() == only).toList());
    }

    /** Whether no source sets this key. */
    public boolean isDefault() {
        return source == ConfigSource.DEFAULT_CONFIG;
    }
}
