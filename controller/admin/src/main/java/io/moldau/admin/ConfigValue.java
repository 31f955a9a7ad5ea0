package io.moldau.admin;

import io.moldau.config.ConfigEntry.Synonym;
import io.moldau.config.ConfigSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One key of a configuration, with the value in force.
 *
 * @param value null when it has none, or when it is sensitive
 * @param source where the value comes from
 * @param readOnly whether the key cannot be changed at run time
 * @param layers every source that sets the key, highest precedence first; the first is in force. A default may be
 *     absent
 */
public record ConfigValue(
        String name,
        @Nullable String value,
        ConfigSource source,
        boolean readOnly,
        boolean sensitive,
        List<Synonym> layers) {

    /**
     * The constructor of version 0.1.0.
     *
     * @deprecated pass the source
     */
    @Deprecated(since = "0.3.0")
    @SuppressWarnings("InlineMeSuggester") // its annotation would be one more dependency
    public ConfigValue(String name, @Nullable String value, boolean overridden) {
        this(
                name,
                value,
                overridden ? ConfigSource.DYNAMIC_TOPIC_CONFIG : ConfigSource.DEFAULT_CONFIG,
                false,
                false,
                List.of());
    }

    /**
     * The method of version 0.1.0.
     *
     * @deprecated use {@link #isSetByTopic}
     */
    @Deprecated(since = "0.3.0")
    @SuppressWarnings("InlineMeSuggester") // its annotation would be one more dependency
    public boolean overridden() {
        return isSetByTopic();
    }

    /** Whether the topic itself sets it. */
    public boolean isSetByTopic() {
        return source == ConfigSource.DYNAMIC_TOPIC_CONFIG;
    }
}
